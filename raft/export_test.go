package raft

// Held describes a core's memory usage, for tests.
type Held struct {
	UncommittedBytes, DiskBytes, ApplyBytes int
	Reads                                   int
	Inflight                                int // maximum number of messages in flight to one follower
}

// Held returns the core's memory usage.
func (c *Core) Held() Held {
	held := Held{
		UncommittedBytes: c.uncommittedBytes, DiskBytes: c.disk.bytes, ApplyBytes: c.applyBytes, Reads: c.reads.len(),
	}
	for i := range c.peers {
		held.Inflight = max(held.Inflight, c.peers[i].progress.Window.Len())
	}
	return held
}

// Ticks returns the number of calls to Tick.
func (c *Core) Ticks() uint64 { return c.ticks }

// ForgetRivals erases the pre-vote ordering state (see order.go). If a test calls it after each message, the core
// behaves like an older release without pre-vote ordering.
func (c *Core) ForgetRivals() { c.order = order{} }
