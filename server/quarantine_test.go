package server

import (
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	transportmem "github.com/raftmark/raftmark/transport/mem"
)

// countingTransport counts the calls to Metrics and TimesRefused.
type countingTransport struct {
	*transportmem.Transport
	metricsCalls, timesRefusedCalls atomic.Int64
}

func (c *countingTransport) Metrics() transport.Metrics {
	c.metricsCalls.Add(1)
	return c.Transport.Metrics()
}

func (c *countingTransport) TimesRefused(reason transport.Refusal) uint64 {
	c.timesRefusedCalls.Add(1)
	return c.Transport.TimesRefused(reason)
}

// On each heartbeat, a node checks whether a peer has refused its handshake. It must not call Metrics for that check,
// because with TCP, Metrics costs one system call per connection.
func TestIdleNodeDoesNotPollTransportMetrics(t *testing.T) {
	var transports []*countingTransport
	startCluster(t, 3, func(c *Config) {
		link, ok := c.PeerTransport.(*transportmem.Transport)
		if !ok {
			t.Fatalf("got a transport of type %T, want the in-memory transport", c.PeerTransport)
		}
		counting := &countingTransport{Transport: link}
		transports = append(transports, counting)
		c.PeerTransport = counting
	})

	initialMetricsCalls := make(map[*countingTransport]int64) // startCluster's readiness check called Metrics
	for _, c := range transports {
		initialMetricsCalls[c] = c.metricsCalls.Load()
	}

	for id, c := range transports {
		initialChecks := c.timesRefusedCalls.Load()
		poll.Until(t, "the node has checked for refusals ten times",
			func() bool { return c.timesRefusedCalls.Load() >= initialChecks+10 })
		if n := c.metricsCalls.Load() - initialMetricsCalls[c]; n > 0 {
			t.Errorf("node %d called Metrics %d times, want 0", raft.NodeID(id+1), n)
		}
	}
}
