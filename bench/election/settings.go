package election

import (
	"context"
	"fmt"
)

// Of runs a study of the given timeouts with pre-vote and check-quorum. For each setting, it simulates o.Trials leader
// crashes under load, and o.Hours hours without crashes or load. Study.Arms and Study.Steady are in the same order as
// the settings.
func Of(ctx context.Context, o Options, settings ...Timeouts) (*Study, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, fmt.Errorf("options of the election study: %w", err)
	}

	s := &Study{Options: o}
	for _, t := range settings {
		a := Arm{Timeouts: t, Protocol: product(), Ending: Crash, Priorities: Equal, Load: true, Model: o.Model}
		a.Name = a.name()
		s.Arms = append(s.Arms, a)
		a.Load = false // load would only slow down the simulation
		a.Name = a.name()
		s.Steady = append(s.Steady, a)
	}

	if err := work(ctx, o, append(s.hourJobs(ctx), s.trialJobs(ctx)...)); err != nil {
		return nil, err
	}
	return s, nil
}
