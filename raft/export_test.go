package raft

// MemoryUsage describes how much data a Raft core keeps in memory.
type MemoryUsage struct {
	UncommittedBytes, DiskBytes, ApplyBytes int
	Reads                                   int
	Inflight                                int // maximum number of messages in flight to one follower
}

// MemoryUsage returns the core's current memory usage.
func (c *Core) MemoryUsage() MemoryUsage {
	usage := MemoryUsage{
		UncommittedBytes: c.uncommittedBytes,
		DiskBytes:        c.disk.bytes,
		ApplyBytes:       c.applyBytes,
		Reads:            c.reads.len(),
	}
	for i := range c.peers {
		usage.Inflight = max(usage.Inflight, c.peers[i].progress.Window.Len())
	}
	return usage
}

// Ticks returns the number of calls to Tick.
func (c *Core) Ticks() uint64 { return c.ticks }

// ResetPreVoteOrder erases the pre-vote ordering state (see order.go). If a test calls this method after each message,
// the core behaves like an older release that has no pre-vote ordering.
func (c *Core) ResetPreVoteOrder() { c.order = order{} }
