package server

import (
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	transportmem "github.com/raftmark/raftmark/transport/mem"
)

// countingTransport counts the calls to Metrics and TimesRefused.
type countingTransport struct {
	*transportmem.Transport
	metrics, refused atomic.Int64
}

func (c *countingTransport) Metrics() transport.Metrics {
	c.metrics.Add(1)
	return c.Transport.Metrics()
}

func (c *countingTransport) TimesRefused(reason transport.Refusal) uint64 {
	c.refused.Add(1)
	return c.Transport.TimesRefused(reason)
}

// On each heartbeat, a node checks whether a peer has refused its handshake. It must not call Metrics for that check,
// because with TCP, Metrics costs one system call per connection.
func TestIdleNodeDoesNotPollTransportMetrics(t *testing.T) {
	var counted []*countingTransport
	startCluster(t, 3, func(c *Config) {
		link, ok := c.PeerTransport.(*transportmem.Transport)
		if !ok {
			t.Fatalf("got a transport of type %T, want the in-memory transport", c.PeerTransport)
		}
		counting := &countingTransport{Transport: link}
		counted, c.PeerTransport = append(counted, counting), counting
	})
	before := make(map[*countingTransport]int64) // startCluster's readiness check called Metrics
	for _, c := range counted {
		before[c] = c.metrics.Load()
	}
	for id, c := range counted {
		checks := c.refused.Load()
		eventually(t, "the node has checked for refusals ten times", func() bool { return c.refused.Load() >= checks+10 })
		if n := c.metrics.Load() - before[c]; n > 0 {
			t.Errorf("node %d called Metrics %d times, want 0", raft.NodeID(id+1), n)
		}
	}
}
