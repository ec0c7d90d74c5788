package link

import (
	"sync"

	"github.com/raftmark/raftmark/raft"
)

// tryWriter is an Outgoing that can accept a message without blocking and without a system call.
type tryWriter interface {
	// TryWrite writes all of m or nothing, and returns the frame size. It never runs concurrently with Write or Probe.
	TryWrite(m raft.Message) (bytes int, ok bool)
}

// direct lends the connection of an idle sender to the callers of Node.Send, which saves a goroutine handoff.
type direct struct {
	mu    sync.Mutex
	out   tryWriter // nil unless the sender waits, and has written all messages that it took
	wrote bool      // since open
}

func (d *direct) open(out Outgoing) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.out, _ = out.(tryWriter)
	d.wrote = false
}

// close returns the connection to the sender, and reports whether a message was written since open.
func (d *direct) close() (wrote bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.out = nil
	return d.wrote
}

// writeDirect writes m on the caller's goroutine, if no earlier message is waiting and the connection accepts it.
func (s *sender) writeDirect(m *raft.Message) bool {
	d := &s.direct
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.out == nil || !s.queue.empty() || s.peer.ctx.Err() != nil {
		return false
	}
	bytes, ok := d.out.TryWrite(*m)
	if ok {
		d.wrote = true
		s.peer.node.counters.lanes[s.lane].sent(1, bytes)
	}
	return ok
}
