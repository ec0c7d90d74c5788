package server

import (
	"sync"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// connected counts the connections to each peer, so that clients are not redirected to an unreachable node.
type connected struct {
	mu          sync.Mutex
	connections map[raft.NodeID]int // has an entry for each peer that has ever connected
}

func (r *connected) observe(e replica.Event) {
	if e.Kind != replica.EventPeerUp && e.Kind != replica.EventPeerDown {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.connections == nil {
		r.connections = map[raft.NodeID]int{}
	}
	if e.Kind == replica.EventPeerUp {
		r.connections[e.Peer]++
	} else if r.connections[e.Peer] > 0 {
		r.connections[e.Peer]--
	}
}

// gone reports whether all connections to a peer have broken. It returns false for a peer that has never connected,
// because that peer may still be starting.
func (r *connected) gone(id raft.NodeID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	connections, met := r.connections[id]
	return met && connections == 0
}
