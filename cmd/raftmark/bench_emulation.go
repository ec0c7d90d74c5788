package main

import (
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/scenario"
)

// moveToLab moves a local cluster into the network lab, or returns why that is impossible.
func (f *benchFlags) moveToLab(s *scenario.Scenario, available func() error) error {
	switch {
	case s.Placement != scenario.PlacementProcess:
		return fmt.Errorf("the lab does not support placement %s", s.Placement)
	case f.live || s.Course != nil || s.Exchange != nil:
		return errors.New("the lab does not support --live, operational scenarios or transport benchmarks")
	}

	if err := available(); err != nil {
		return err
	}
	s.Placement = scenario.PlacementNetns
	return nil
}

// preferLab moves a local cluster with the axis loss into the network lab, where TCP loses real packets. It precedes
// the flags, because the lab has more settings.
func (f *benchFlags) preferLab(s *scenario.Scenario, available func() error) {
	if bench.HasAxis(*s, f.axes, "loss") {
		_ = f.moveToLab(s, available) // requireLab reports the error, if an arm needs the lab
	}
}

// requireLab moves the final scenario into the network lab if an arm would otherwise get only a model of the network
// that the axes loss and rtt ask for. It returns an error if that is impossible. The keys of link ask for the model.
func (f *benchFlags) requireLab(s *scenario.Scenario, available func() error) error {
	need, model := bench.NeedsLab(*s, f.axes)
	if need == "" {
		return nil
	}

	if err := f.moveToLab(s, available); err != nil {
		return fmt.Errorf("%s needs the network lab (%s): %w", need, model, err)
	}
	return nil
}

// onService adapts a scenario to running servers. It refuses one with an emulated network or disk, because the result
// would have the scenario's name, but not its conditions.
func onService(s *scenario.Scenario, servers int) error {
	arms, _ := scenario.Arms(*s) // a scenario that is valid only for a service emulates nothing
	for _, arm := range arms {
		if a := arm.Scenario; scenario.ShapesTraffic(a) || !a.SyncDelay.IsZero() {
			return fmt.Errorf("scenario %s: running servers (--targets) cannot apply its link settings or sync_delay: "+
				"leave them out, or use another scenario", s.Name)
		}
	}

	*s = scenario.OnService(*s, servers)
	return nil
}
