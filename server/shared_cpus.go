package server

import (
	"cmp"
	"net"
	"time"

	"github.com/raftmark/raftmark/internal/procs"
)

// sharedHoldMax is the default of RaftLimits.HoldMax if several nodes compete for the host's CPUs.
const sharedHoldMax = 4 * time.Millisecond

// shareCPUs lowers GOMAXPROCS and enables request batching by default if the host has no more CPUs than nodes; see
// package procs. The caller must call c.procs.Return once the node has started.
func (c *Config) shareCPUs() {
	if !c.OwnsProcess {
		return
	}

	loopback := 0
	for _, p := range c.Peers {
		if host, _, _ := net.SplitHostPort(p.Peer); host == "localhost" || net.ParseIP(host).IsLoopback() {
			loopback++
		}
	}
	local := loopback
	if c.PeersAreLocal {
		local = len(c.Peers)
	}

	c.procs = procs.New(local)
	if !c.procs.Shared() {
		return
	}

	// On an emulated network, holding requests would add up to one round trip that real hosts would not wait for.
	if local == loopback {
		c.Raft.HoldMax = cmp.Or(c.Raft.HoldMax, sharedHoldMax)
	}
	c.Logger.Info("sharing CPUs: GOMAXPROCS is 1 except during background work", "local_nodes", local)
}
