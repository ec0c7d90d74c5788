package ab

import (
	"context"
	"errors"
	"sync"
	"time"
)

// Profile holds the CPU profiles and the diagnosis of one build under the concurrent load.
type Profile struct {
	// Nodes has one CPU profile per node, in pprof's format.
	Nodes [][]byte
	// Operations is the number of operations completed during profiling.
	Operations int
	Diagnosis  Diagnosis
}

// profile collects CPU profiles of the baseline and candidate builds at the same time, while the load alternates
// between their clusters. If it returns an error, the profiles hold any data that was collected.
func (r *runner) profile(ctx context.Context, all clusters, l *load) (base, candidate Profile, err error) {
	all[Control] = nil
	var profiles [arms]Profile
	var profileErr, diagnosisErr error
	var observers sync.WaitGroup
	observers.Go(func() {
		profileErr = all.each(func(arm Arm, c Cluster) (err error) {
			if profiler, ok := c.(Profiler); ok {
				profiles[arm].Nodes, err = profiler.Profile(ctx, r.Profile)
			}
			return err
		})
	})

	observers.Go(func() {
		diagnosisErr = all.each(func(arm Arm, c Cluster) (err error) {
			if diagnoser, ok := c.(Diagnoser); ok {
				profiles[arm].Diagnosis, err = diagnoser.Diagnose(ctx, r.Profile)
			}
			return err
		})
	})

	// The load stops when profiling ends. Running it during the download of the profiles would inflate Operations.
	_, profiler := all[New].(Profiler)
	_, diagnoser := all[New].(Diagnoser)
	for began := time.Now(); (profiler || diagnoser) && err == nil && time.Since(began) < r.Profile; {
		var round Round
		round, _, err = r.round(ctx, all, l, r.orders(1)[0])
		for arm, turn := range round.Turns {
			profiles[arm].Operations += turn.OK
		}
	}

	observers.Wait()
	return profiles[Base], profiles[New], errors.Join(err, profileErr, diagnosisErr)
}
