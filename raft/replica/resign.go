package replica

import (
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/voters"
)

// Resign makes the leader of the given term step down, for a fault that only the caller can see. Unlike a transfer, it
// needs no replication. The server may have the longest log and would win again, so it does not campaign until another
// one is elected, or a few election timeouts have passed.
//
// Resign reports whether the server stepped down. It stays the leader unless the other reachable voters are a quorum.
func (r *Replica) Resign(term raft.Term) bool {
	resigned := false
	err := r.command(func(l *loop) { resigned = l.resign(term) })
	return err == nil && resigned
}

func (l *loop) resign(term raft.Term) bool {
	status := l.core.Status()
	if status.Role != raft.Leader || status.Term != term {
		return false
	}

	reachable := map[raft.NodeID]bool{}
	for _, p := range status.Peers {
		reachable[p.ID] = p.Active && !p.Lost
	}
	if !voters.Majority(status.Configuration, func(id raft.NodeID) bool { return reachable[id] }) {
		return false
	}

	// Votes can split, and a server skips one election timeout for each higher priority.
	l.resignedUntil = l.turnStart + time.Duration(len(status.Peers))*l.abstainFor
	l.core.StepDown()
	l.updateAbstention()
	return true
}

// tickResignation lets a server that has resigned campaign again.
func (l *loop) tickResignation() {
	if l.resignedUntil != 0 && (l.core.Leader() != raft.None || l.turnStart >= l.resignedUntil) {
		l.resignedUntil = 0
		l.updateAbstention()
	}
}
