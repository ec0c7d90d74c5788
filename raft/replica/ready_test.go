package replica

import (
	"errors"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// The applier is the goroutine that applies committed entries and completes their proposals. The applier's queue can
// close while the event loop processes a raft.Ready. The event loop must then complete those proposals itself.
func TestProposalsCompleteWhenApplierExitsDuringReady(t *testing.T) {
	l := &loop{Replica: &Replica{applies: newQueue[applyTask]()}}
	var outcomes []error
	l.pending = []*Proposal{{
		ID:   raft.EntryID{Term: 1, Index: 1},
		Done: func(p *Proposal) { outcomes = append(outcomes, p.Err) },
	}}
	l.ready.Apply = []raft.Apply{{Upto: 1}}
	l.applies.close()
	l.handleReady()
	if len(outcomes) != 1 || !errors.Is(outcomes[0], ErrUnknown) {
		t.Errorf("the proposal completed with the errors %v, want exactly one ErrUnknown", outcomes)
	}
}
