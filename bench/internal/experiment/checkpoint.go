package experiment

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"
)

// Checkpoint describes the last complete round of a comparison. An experiment continues only from there, because the
// runs of a round are compared with each other and must be close in time.
type Checkpoint struct {
	Rounds int           // the number of complete rounds
	Next   []string      // the arms of the next round
	Took   time.Duration // the length of the last round
}

// tracked is a variable that [Track] has registered.
type tracked struct {
	keep, undo func()
	kept       any // points to the variable's value after the last complete round
}

// Track makes a variable part of the experiment's checkpoints. A checkpoint is a shallow copy, so its cost does not
// grow with the records, and undoing a round drops what that round has appended.
//
// T must be plain data that JSON preserves. Runs may assign its fields and append to its slices. They must not modify
// an element that an earlier round has appended, so T cannot use a map to accumulate.
func Track[T any](e *Experiment, records *T) {
	kept := new(T)
	e.tracked = append(e.tracked, tracked{
		keep: func() { *kept = *records },
		undo: func() { *records = *kept },
		kept: kept,
	})
}

// TrackEach returns an empty, tracked T for each arm.
func TrackEach[T any](e *Experiment) map[*Arm]*T {
	return Each(e, func(*Arm) *T {
		records := new(T)
		Track(e, records)
		return records
	})
}

// checkpoint sets e.Last after a round of a comparison, unless an interruption may have cut that round short. Without a
// budget, it only serves a later round that fills the disk.
func (e *Experiment) checkpoint(ctx context.Context, number int, next []*Arm, took time.Duration) {
	compares := len(e.Arms) > 1 && e.Scenario.Safety == nil
	if !compares || (e.Pairs == nil && len(next) == 0) || ctx.Err() != nil {
		return
	}

	e.Last = &Checkpoint{Rounds: number, Next: names(next), Took: took}
	for _, t := range e.tracked {
		t.keep()
	}
}

// Undo drops the records after e.Last, which must not be nil.
func (e *Experiment) Undo() {
	e.Final = nil
	for _, t := range e.tracked {
		t.undo()
	}
}

// Kept returns pointers to copies of the tracked variables, as they were at e.Last.
func (e *Experiment) Kept() (all []any) {
	for _, t := range e.tracked {
		all = append(all, t.kept)
	}
	return all
}

// WriteRecords writes the records of the rounds up to e.Last, as one line of JSON per tracked variable.
func (e *Experiment) WriteRecords(w io.Writer) error {
	lines := json.NewEncoder(w)
	for _, kept := range e.Kept() {
		if err := lines.Encode(kept); err != nil {
			return err
		}
	}
	return nil
}

// Resume gives a new experiment the records that [Experiment.WriteRecords] wrote at c, for the same scenario.
// [Experiment.EachRound] then continues with the next round.
func (e *Experiment) Resume(c *Checkpoint, records io.Reader) error {
	lines := json.NewDecoder(records)
	lines.DisallowUnknownFields()
	for _, kept := range e.Kept() {
		if err := lines.Decode(kept); err != nil {
			return fmt.Errorf("read the records of %d rounds: %w", c.Rounds, err)
		}
	}

	e.Last = c
	e.Undo()
	return nil
}

// FitNextRound prepares a resumed experiment for a new deadline. If the next round does not fit, its runs are short.
// Even a small budget has time for one such round.
func (e *Experiment) FitNextRound() {
	_, arms := e.firstRound()
	if e.Clock.Now()+expected(arms) > e.Deadline {
		e.lengthen(arms, nil)
	}
	var round time.Duration
	for _, arm := range arms {
		took := *arm.took()
		round += took
		if took == 0 {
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
