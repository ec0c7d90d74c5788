package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// changeWait is a pending ChangeConfig call.
type changeWait struct {
	entry     raft.EntryID // the configuration entry
	joint     bool         // entry is a joint configuration, so the call also waits for C_new
	committed bool
	done      chan error // capacity 1
}

// ChangeConfig applies the membership changes atomically and waits until the final configuration is committed. A change
// of several voters passes through a joint configuration (§6). If [Definite] is true for the error, nothing changed.
// After any other error the outcome is unknown.
func (r *Replica) ChangeConfig(ctx context.Context, changes []raft.Change) error {
	w := &changeWait{done: make(chan error, 1)}
	var err error
	if stopped := r.command(func(l *loop) { err = l.changeConfig(changes, w) }); stopped != nil {
		return stopped
	}
	if err != nil {
		return err
	}
	return r.await(ctx, w.done)
}

// errStopped is the error for a call whose outcome is unknown because the replica stopped.
func errStopped() error { return fmt.Errorf("%w: %w", ErrUnknown, raft.ErrClosed) }

// await waits for the event loop to send a result on done.
func (r *Replica) await(ctx context.Context, done <-chan error) error {
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
	case <-r.done:
		select {
		case err := <-done:
			return err
		default:
			return errStopped()
		}
	}
}

func (l *loop) changeConfig(changes []raft.Change, w *changeWait) error {
	if err := l.core.ChangeConfig(changes); err != nil {
		return l.refusal(err)
	}
	configuration, index := l.core.Configuration()
	w.entry, w.joint = raft.EntryID{Term: l.core.Term(), Index: index}, configuration.Joint()
	l.changes = append(l.changes, w)
	return nil
}

// refusal converts raft.ErrNotLeader to an ErrNotLeader that names the current leader.
func (l *loop) refusal(err error) error {
	if errors.Is(err, raft.ErrNotLeader) {
		return ErrNotLeader{Leader: l.core.Leader()}
	}
	return err
}

// settleChangesAndTransfers completes the ChangeConfig and Transfer calls whose outcome is now known.
func (l *loop) settleChangesAndTransfers() {
	if len(l.changes)+len(l.transfers) == 0 {
		return
	}

	l.changes = slices.DeleteFunc(l.changes, func(w *changeWait) bool {
		err, settled := l.outcomeOfChange(w)
		if settled {
			if err == nil {
				l.meter.configChanges.Add(1)
			}
			w.done <- err
		}
		return settled
	})

	l.transfers = slices.DeleteFunc(l.transfers, func(w *transferWait) bool {
		err, settled := l.outcomeOfTransfer(w)
		if settled {
			if err != nil {
				l.meter.transfersFailed.Add(1)
			}
			w.done <- err
		}
		return settled
	})
}

// outcomeOfChange returns the outcome of a membership change, and whether it is known yet. A truncated entry may still
// commit, because another server may have it and become the leader (Figure 8).
func (l *loop) outcomeOfChange(w *changeWait) (err error, settled bool) {
	if l.core.CommitIndex() < w.entry.Index {
		return nil, false
	}
	if !w.committed {
		leads := l.core.Role() == raft.Leader && l.core.Term() == w.entry.Term
		term, known := l.core.TermAt(w.entry.Index)
		switch {
		case leads || (known && term == w.entry.Term):
			w.committed = true
		case known:
			return fmt.Errorf("%w: entry %v was replaced by an entry of term %d", ErrRolledBack, w.entry, term), true
		default:
			return fmt.Errorf("%w: entry %v is no longer in memory", ErrUnknown, w.entry), true
		}
	}

	if !w.joint {
		return nil, true
	}

	configuration, index := l.core.Configuration()
	return nil, index > w.entry.Index && index <= l.core.CommitIndex() && !configuration.Joint()
}

// Abstain calls [raft.Core.Abstain]. After Abstain(true) returns nil, this server commits no new proposal.
func (r *Replica) Abstain(abstains bool) error {
	return r.command(func(l *loop) {
		l.abstains = abstains
		l.updateAbstention()
	})
}
