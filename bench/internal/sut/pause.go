package sut

import (
	"cmp"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/server"
)

// pauseShare is the part of a node's shortest wall-clock timeout for which it may be paused. The rest is for the
// interval between keep-alives, and for a disk operation that began before the pause.
const pauseShare = 0.7

// pausedNodes pauses the local processes of a cluster between its turns. It implements [turns.Pausable].
//
// Raft's timers count ticks, and a paused node misses its ticks. A pause of all nodes therefore causes no election.
type pausedNodes struct {
	nodes *processes
	clock clock.Clock
	limit time.Duration
	spans hostwatch.Spans // the pauses so far
}

// Pausable returns the cluster if it can be paused between its turns, or else nil.
func (c *Cluster) Pausable() turns.Pausable {
	p, ok := c.system.(*processes)
	if !ok || !scenario.Pausable(c.scenario) {
		return nil
	}

	if c.paused == nil {
		c.paused = &pausedNodes{nodes: p, clock: c.clock, limit: pauseMax(c.settings)}
	}
	return c.paused
}

// Pauses returns the times between turns for which the nodes were paused, on the host's clock.
func (c *Cluster) Pauses() hostwatch.Spans {
	if c.paused == nil {
		return nil
	}
	return c.paused.spans
}

// pauseMax returns the limit for nodes with the given settings. QUIC's idle timeout is twice the dead peer timeout.
func pauseMax(nodes []server.Status) time.Duration {
	defaults := server.Config{Transport: "quic"}.WithDefaults()
	timeout := time.Duration(defaults.DiskStallMax)
	for i := range nodes {
		config := &nodes[i].Config
		timeout = min(timeout, 2*cmp.Or(config.DeadPeerTimeout, defaults.DeadPeerTimeout))
		if config.DiskStallMax > 0 {
			timeout = min(timeout, time.Duration(config.DiskStallMax))
		}
	}
	return time.Duration(pauseShare * float64(timeout))
}

// PauseMax implements turns.Pausable.
func (p *pausedNodes) PauseMax() time.Duration { return p.limit }

// Pause implements turns.Pausable.
func (p *pausedNodes) Pause() {
	p.spans = append(p.spans, hostwatch.Span{From: p.clock.Now()})
	p.signal(syscall.SIGSTOP)
}

// Resume implements turns.Pausable.
func (p *pausedNodes) Resume() {
	p.signal(syscall.SIGCONT)
	p.spans[len(p.spans)-1].To = p.clock.Now()
}

// signal does not use cluster.Node.Pause, which polls until the process has stopped, on macOS by running ps.
func (p *pausedNodes) signal(s syscall.Signal) {
	for _, node := range p.nodes.Cluster.Nodes() {
		if pid := node.Pid(); pid != 0 {
			_ = syscall.Kill(pid, s) // a node that has exited ends the run
		}
	}
}
