package raft

// pause lets a leader notice that its own process was paused ([Config.TickNanos]).
//
// The timers count the ticks that the driver saw, so a resumed leader believes that no time has passed. If it has been
// replaced, the entries that it appends are overwritten, and their clients never learn the outcome. A leader whose
// clock shows that it was silent for long enough to be replaced is therefore in doubt: it accepts no proposal until a
// majority has answered a new heartbeat round. Safety does not depend on this.
type pause struct {
	sentAt int64  // clock at the last heartbeat or AppendEntries
	round  uint64 // Seq of the heartbeat round that ends the doubt, or 0
}

// InDoubt reports whether this server is a leader that was paused, and that no majority has confirmed since. A driver
// should queue its proposals until the server is confirmed or steps down.
func (c *Core) InDoubt() bool { return c.pause.round != 0 }

// noticePause starts a heartbeat round if the followers may have given up on this leader.
func (c *Core) noticePause() {
	if c.role != Leader || c.cfg.TickNanos == 0 || (c.clock-c.pause.sentAt)/c.cfg.TickNanos < int64(c.pauseLimit()) {
		return
	}
	c.sendHeartbeats()
	c.pause.round = c.seq
	c.endDoubt() // a sole voter is its own majority
}

// pauseLimit returns the shortest silence, in ticks, after which a follower may campaign. A timeout can expire one tick
// early, because its first tick may directly follow a message. The interval between two heartbeats is never a pause.
func (c *Core) pauseLimit() int {
	timeout := c.cfg.ElectionTicksMin
	if c.cfg.AdaptiveTimeout {
		timeout = min(timeout, silenceHeartbeats*c.cfg.HeartbeatTicks)
	}
	return max(timeout-1, c.cfg.HeartbeatTicks+1)
}

// endDoubt ends the doubt once a majority has answered. Replies that were queued during the pause have an older Seq.
func (c *Core) endDoubt() {
	if c.InDoubt() && c.quorumPosition((*Core).answeredBy) >= c.pause.round {
		c.pause.round = 0
	}
}
