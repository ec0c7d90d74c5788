package replica

import (
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// Sentinel errors. Match them with errors.Is.
var (
	// ErrBusy means that a proposal was rejected because a queue is full, or too slow for Options.ProposalTimeout. It was
	// definitely not applied.
	ErrBusy = errors.New("proposal queue full")
	// ErrDiskFull means that a proposal was rejected because this server's disk is full, its log has reached
	// Options.LogBytesMax, or too few servers have space to form a quorum. The proposal was definitely not applied.
	ErrDiskFull = errors.New("disk full")
	// ErrUnknown means that the outcome of a proposal or membership change is unknown: it may or may not take effect.
	ErrUnknown = errors.New("proposal outcome unknown")
	// ErrTooLarge means that a proposal exceeds the maximum entry size. It was definitely not applied.
	ErrTooLarge = errors.New("proposal too large")
	// ErrUnconfirmed means that no leader confirmed a read in time. [Definite] is true for it, because a read has no
	// effect.
	ErrUnconfirmed = errors.New("read not confirmed in time")
	// ErrRolledBack means that another leader overwrote a membership change. It definitely did not take effect.
	ErrRolledBack = errors.New("membership change was rolled back")
	// ErrNoMembers means that a server that was once a voter was started without the cluster's initial configuration, and
	// its log was written by an older release that did not store that configuration.
	ErrNoMembers = errors.New("the initial cluster membership is unknown")
	// ErrNotTransferred means that the target of a leadership transfer did not become the leader.
	ErrNotTransferred = errors.New("leadership was not transferred")
)

// ErrNotLeader means that a request was rejected because this node is not the leader. It definitely had no effect.
type ErrNotLeader struct {
	// Leader is the leader known to this node, or raft.None.
	Leader raft.NodeID
}

// Error implements error.
func (e ErrNotLeader) Error() string {
	if e.Leader == raft.None {
		return "not the leader; no leader known"
	}
	return fmt.Sprintf("not the leader; the leader is node %d", e.Leader)
}

// Is makes the error match raft.ErrNotLeader.
func (e ErrNotLeader) Is(target error) bool { return target == raft.ErrNotLeader }

// Definite reports whether err guarantees that a proposal, membership change or read did not and will not take effect.
func Definite(err error) bool {
	if errors.Is(err, ErrUnknown) {
		return false
	}
	for _, definite := range [...]error{
		ErrBusy, ErrDiskFull, ErrTooLarge, ErrUnconfirmed, ErrRolledBack, ErrNotTransferred,
		raft.ErrClosed, raft.ErrNotLeader, raft.ErrTermNotCommitted, raft.ErrTransferring, raft.ErrChangePending,
		raft.ErrNotMember, raft.ErrMember, raft.ErrIDUsed, raft.ErrBadChange, raft.ErrNotCaughtUp, raft.ErrNoQuorum,
		raft.ErrNotVoter, raft.ErrBusy,
	} {
		if errors.Is(err, definite) {
			return true
		}
	}
	return false
}
