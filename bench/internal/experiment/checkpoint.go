package experiment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/memento"
)

// Checkpoint is the state of a comparison after a complete round. An experiment continues only from
// there, because the runs of a round are compared with each other and must be close in time.
type Checkpoint struct {
	Rounds int           // the number of complete rounds
	Next   []string      // the arms of the next round
	Took   time.Duration // the length of the last round
	State  []byte        `json:"-"` // everything that the arms and the kind have accumulated
}

// state returns the arguments for package memento.
func (e *Experiment) state() (shared, roots []any) {
	shared = []any{e, e.Host, e.Progress}
	roots = []any{e.Kind, &e.Measured}
	for _, arm := range e.Arms {
		shared = append(shared, arm)
		roots = append(roots, arm, &arm.Scenario.Runs)
	}
	return shared, roots
}

// checkpoint sets e.Last after a round of a comparison, unless an interruption may have cut that round short. Without a
// budget, it only serves a later round that fills the disk.
func (e *Experiment) checkpoint(ctx context.Context, number int, next []*Arm, took time.Duration) {
	compares := len(e.Arms) > 1 && e.Scenario.Safety == nil
	if !compares || (e.Pairs == nil && len(next) == 0) || e.Kind == nil || ctx.Err() != nil {
		return
	}
	shared, roots := e.state()
	state, err := memento.Save(shared, roots...)
	e.Last = &Checkpoint{Rounds: number, Next: names(next), Took: took, State: state}
	if err != nil {
		e.Last = nil
		e.Progress.NoteFailure("round %d has no checkpoint: %v", number, err)
	}
}

// Restore returns the experiment to a checkpoint, after which [Experiment.EachRound] continues.
func (e *Experiment) Restore(c *Checkpoint) error {
	e.Last = c
	e.Final = nil
	shared, roots := e.state()
	if err := memento.Restore(c.State, shared, roots...); err != nil {
		return fmt.Errorf("restore round %d: %w", c.Rounds, err)
	}
	return nil
}

// FitNextRound prepares a restored experiment for a new deadline. If the next round does not fit, its runs are short.
// Even a small budget has time for one such round.
func (e *Experiment) FitNextRound() {
	_, arms := e.firstRound()
	if e.Clock.Now()+expected(arms) > e.Deadline {
		e.lengthen(arms, nil)
	}
	var round time.Duration
	for _, arm := range arms {
		took, known := arm.took[arm.SteadyOnly]
		round += took
		if !known {
			round = e.Last.Took
			break
		}
	}
	e.Deadline = max(e.Deadline, e.Clock.Now()+round*3/2)
}

// firstRound returns the round with which the measurement starts or continues.
func (e *Experiment) firstRound() (number int, arms []*Arm) {
	if e.Last == nil {
		return 1, e.Arms
	}
	left := func(a *Arm) bool { return !slices.Contains(e.Last.Next, a.Name) }
	return e.Last.Rounds + 1, slices.DeleteFunc(slices.Clone(e.Arms), left)
}
