package server

import (
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// watchCounter is a transport that counts the calls of WatchPorts.
type watchCounter struct {
	PeerTransport
	calls *atomic.Int32
}

func (w watchCounter) WatchPorts(func(raft.NodeID)) { w.calls.Add(1) }

func (watchCounter) ProbePort(raft.NodeID) {}

// The node wraps its transport, which must not hide the transport's Prober from the replica.
func TestNodeWatchesPortsOnlyWithDisconnectHints(t *testing.T) {
	for hints, want := range map[bool]int32{false: 0, true: 1} {
		var calls atomic.Int32
		startCluster(t, 1, func(c *Config) {
			c.Raft.DisconnectHints = &hints
			c.PeerTransport = watchCounter{c.PeerTransport, &calls}
		})
		if got := calls.Load(); got != want {
			t.Errorf("disconnect_hints %v: got %d calls of WatchPorts, want %d", hints, got, want)
		}
	}
}
