package experiment

import (
	"math/rand/v2"
	"slices"

	"github.com/raftmark/raftmark/bench/system/turns"
)

// Trials are the fault trials of one run. The runs of a round have the same kinds in the same order.
type Trials struct {
	Kinds []string // one per trial
	// Run runs the trial with the given index. If more is false, the run skips its remaining trials.
	Run func(trial int) (more bool, err error)
}

// TakeTrialTurns waits for the other runs, and runs each trial in turns with theirs, while the other clusters are
// paused. If s is nil, the trials follow each other at once.
func (s *Participant) TakeTrialTurns(cluster turns.Pausable, t Trials) (err error) {
	if s != nil {
		_, err = s.TakeTurns(Load{Cluster: cluster, trials: &t})
		return err
	}

	for trial, more := 0, true; trial < len(t.Kinds) && more && err == nil; trial++ {
		more, err = t.Run(trial)
	}
	return err
}

// takeTrialTurns runs the first trial of all loads, then the second, and so on. The order of the loads is balanced
// within each kind of fault. After an error, failed is the index of the load that caused it.
func takeTrialTurns(random *rand.Rand, loads []Load) (failed int, err error) {
	waiting := turns.NewWaiting(pausable(loads))
	defer waiting.ResumeAll()

	kinds := loads[0].trials.Kinds
	orders := map[string][][]int{}
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(kinds))) {
		orders[kind] = turns.Orders(random, len(loads), len(kinds))
	}

	stopped := make([]bool, len(loads))
	for trial, kind := range kinds {
		for _, i := range orders[kind][0] {
			if stopped[i] {
				continue
			}

			waiting.KeepAlive() // now, so that the next one is as late in the trial as possible
			waiting.RunOnly(i)
			more, err := loads[i].trials.Run(trial)
			if err != nil {
				return i, err
			}
			stopped[i] = !more
		}
		orders[kind] = orders[kind][1:]
	}
	return 0, nil
}
