package resp

// Reserve reserves memory for replies to a late call that the handler may build early, just before a later write takes
// effect. The memory counts against the in-flight limits until the replies are sent. If it is not available at once,
// Reserve returns false, and the write must wait in [Conn.AwaitLate] instead. The call must have begun.
func (call *Call) Reserve(bytes int) bool {
	c := call.conn
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.broken || call.released {
		return true
	}
	if c.inflight+bytes > c.o.InflightBytesMax {
		return false
	}

	taken, ok := c.all.tryTake(bytes)
	if ok {
		call.bytes += bytes
		call.taken += taken
		c.inflight += bytes
		c.taken += taken
	}
	return ok
}

// Charge counts the bytes by which early replies exceed their reservation, because the values have grown since. They
// must fit in [Server.ReplyBytesAvailable]. Charge never blocks, and may be called from any goroutine.
func (call *Call) Charge(bytes int) {
	c := call.conn
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.broken || call.released {
		return
	}
	call.bytes += bytes
	call.built += bytes
	c.inflight += bytes
	c.built.add(bytes)
	c.adjustReservation(call)
}
