package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// transferWait is a pending Transfer or TransferLeadership call.
type transferWait struct {
	to   raft.NodeID // target, or None for any voter
	term raft.Term   // term in which the transfer started
	done chan error  // capacity 1
}

// Transfer transfers leadership to the given voter, and waits until that voter is the leader. If the target is
// raft.None, the core picks one. Proposals are queued during the transfer. ErrNotTransferred means that a node other
// than the target is the leader. If the error wraps ErrUnknown, the outcome is not known yet.
func (r *Replica) Transfer(ctx context.Context, to raft.NodeID) error {
	w := &transferWait{to: to, done: make(chan error, 1)}
	var err error
	if stopped := r.command(func(l *loop) {
		w.term = l.core.Term()
		if err = l.transfer(to); err == nil {
			l.transfers = append(l.transfers, w)
		}
	}); stopped != nil {
		return stopped
	}
	if err != nil {
		return err
	}
	return r.await(ctx, w.done)
}

// TransferLeadership transfers leadership to a voter that the core picks, and waits until that voter is the leader.
// This node can then stop without the cluster waiting for an election timeout. TransferLeadership returns nil
// immediately if this node is not the leader or is the only voter. If a transfer is already in progress,
// TransferLeadership waits for it. The errors are those of Transfer. Give ctx a deadline, because a partitioned leader
// may wait indefinitely.
func (r *Replica) TransferLeadership(ctx context.Context) error {
	w := &transferWait{to: raft.None, done: make(chan error, 1)}
	if stopped := r.command(func(l *loop) { l.beginTransfer(w) }); stopped != nil {
		return stopped
	}
	return r.await(ctx, w.done)
}

func (l *loop) beginTransfer(w *transferWait) {
	if l.core.Role() != raft.Leader || l.isOnlyVoter() {
		w.done <- nil
		return
	}
	w.term = l.core.Term()
	if err := l.transfer(raft.None); err != nil && !errors.Is(err, raft.ErrTransferring) {
		w.done <- err
		return
	}
	l.transfers = append(l.transfers, w)
}

// isOnlyVoter reports whether there is no other voter.
func (l *loop) isOnlyVoter() bool {
	configuration, _ := l.core.Configuration()
	return !slices.ContainsFunc(configuration.Members, func(m raft.Member) bool {
		return m.ID != l.id && (m.Voter || m.Outgoing)
	})
}

// transfer starts a leadership transfer.
func (l *loop) transfer(to raft.NodeID) error {
	if err := l.core.Transfer(to); err != nil {
		return l.refusal(err)
	}
	l.meter.transfers.Add(1)
	return nil
}

// transferring reports whether a leadership transfer is in progress. Proposals are queued during the transfer (thesis
// §3.10), and for at most one election timeout after this server steps down. If the transfer fails, this server
// proposes them. Otherwise it rejects them with the new leader's ID, so that callers need not search for the leader.
// A leader that is in doubt after a pause queues its proposals in the same way.
func (l *loop) transferring() bool {
	if l.core.TransferTo() != raft.None || l.core.InDoubt() {
		l.successorBy = l.turnStart + l.electionMin
		return true
	}
	if l.core.Leader() != raft.None || l.turnStart >= l.successorBy {
		return false
	}
	configuration, _ := l.core.Configuration()
	_, member := configuration.Member(l.id) // a removed server will not learn who the leader is
	return member
}

// outcomeOfTransfer returns the outcome of a leadership transfer, and whether it is known yet.
func (l *loop) outcomeOfTransfer(w *transferWait) (err error, settled bool) {
	leader := l.core.Leader()
	term := l.core.Term()
	switch {
	case term == w.term:
		resumed := l.core.Role() == raft.Leader && l.core.TransferTo() == raft.None
		if !resumed {
			return nil, false
		}
	case leader == raft.None:
		return nil, false
	case leader == w.to, w.to == raft.None && leader != l.id:
		return nil, true
	}
	return fmt.Errorf("%w: the leader is node %d", ErrNotTransferred, leader), true
}
