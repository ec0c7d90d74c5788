package run

import (
	"testing"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// An addition after the end of a run would be missing from the result.
func TestFinishedRunRefusesObservations(t *testing.T) {
	for name, add := range map[string]func(*Run){
		"Report":       func(r *Run) { r.Report(finding.HealFailed, nil) },
		"RecordAction": func(r *Run) { r.RecordAction(result.EventKill, 1, "") },
		"Note":         func(r *Run) { r.Note([]fault.Step{{Kind: result.EventKill}}) },
		"EndPhase":     func(r *Run) { r.EndPhase() },
		"AddStages":    func(r *Run) { r.AddStages(observe.StageSample{}, faultkind.LeaderKill) },
		"CountErrors":  func(r *Run) { r.CountErrors(r.NewTrace(1)) },
		"CountReads":   func(r *Run) { r.CountReads(loadgen.Stats{}) },
		"SetLoads":     func(r *Run) { r.SetLoads(nil, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			r := New(scenario.Default(), 1, clock.New(), nil)
			add(r)
			r.finish()

			defer func() {
				if recover() == nil {
					t.Error("got no panic after finish, want a violated invariant")
				}
			}()
			add(r)
		})
	}
}
