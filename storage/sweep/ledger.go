package sweep

import (
	"slices"
	"sync"
)

// Ledger tracks the states in which a component may be found after a crash: the newest acknowledged state, followed by
// the results of the operations in flight.
type Ledger[S any] struct {
	mu     sync.Mutex
	states []S // Invariant: not empty, and states[0] is acknowledged.
	gone   int // number of older states that were dropped from the slice
	failed int // number of the first state begun after the disk failed; 0 if it has not failed
	late   int // number of acknowledged states that began after the disk failed
}

// NewLedger returns a ledger for a component in state s.
func NewLedger[S any](s S) *Ledger[S] { return &Ledger[S]{states: []S{s}} }

// Begin records the state that the next operation produces, and returns a number to pass to Done. Call it before the
// operation.
func (l *Ledger[S]) Begin(s S) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.states = append(l.states, s)
	return l.gone + len(l.states) - 1
}

// Done records that the given state, and thus all earlier ones, was acknowledged.
func (l *Ledger[S]) Done(number int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failed > 0 && number >= l.failed {
		l.late++
	}
	if before := number - l.gone; before > 0 {
		l.states = slices.Clone(l.states[before:])
		l.gone = number
	}
}

// Settle records that the component was opened in state s, which becomes the only possible state.
func (l *Ledger[S]) Settle(s S) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.gone += len(l.states)
	l.states = []S{s}
}

// Possible returns the states that may be found after a crash now, the acknowledged one first.
func (l *Ledger[S]) Possible() []S {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.states)
}

// Fail records a disk failure. No state begun after it may be acknowledged.
func (l *Ledger[S]) Fail() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed = l.gone + len(l.states)
}

// Late returns the number of acknowledged states that were begun after the disk failed.
func (l *Ledger[S]) Late() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.late
}

// Failed reports whether the disk has failed.
func (l *Ledger[S]) Failed() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.failed > 0
}
