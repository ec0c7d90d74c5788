package resp

import (
	"slices"
	"sync"
)

// lateCalls counts the batches of reads whose replies are not built yet. Such a reply is built late: after Complete,
// and after all earlier replies are built. The connection's mutex guards the struct.
type lateCalls struct {
	rendered sync.Cond // signaled when pending falls or the connection breaks
	pending  int
}

// AwaitLate blocks until the replies to all earlier batches of reads are built, so that those reads cannot see a write
// that begins afterwards. It returns immediately if there are no such batches, or if the connection is broken.
func (c *Conn) AwaitLate() {
	c.Flush()
	c.mu.Lock()
	defer c.mu.Unlock()
	for !c.broken && c.late.pending > 0 {
		c.late.rendered.Wait()
	}
}

// rendered records that the replies to the given calls are built, though not necessarily written. It skips a
// batch that has replies left to build.
func (c *Conn) rendered(calls []*Call) {
	if !slices.ContainsFunc(calls, func(call *Call) bool { return call.late }) {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	for _, call := range calls {
		if call.late && call.answered == call.requests {
			c.late.pending--
			call.late = false
		}
	}
	c.late.rendered.Broadcast()
}
