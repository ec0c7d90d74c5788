package replica

import "github.com/raftmark/raftmark/raft"

// traceListChunk is how many records are read per lock acquisition. The event loop and the transport share that lock.
const traceListChunk = 128

// count returns how many traces are kept.
func (t *tracer) count() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return int(t.head - t.oldest)
}

// list returns the traces, oldest first, and the index of the last evicted trace.
func (t *tracer) list() (list []Trace, after raft.Index) {
	at := uint64(0)
	done := false
	for !done {
		list, after, at, done = t.more(list, after, at)
	}
	return list, after
}

// more appends up to traceListChunk traces to list, starting at the given position in the ring buffer. It returns the
// next position and whether the list is complete. If the given position has been overwritten, the list restarts from
// the oldest record. Traces whose entries were replaced since the previous call are dropped.
func (t *tracer) more(list []Trace, after raft.Index, at uint64) (_ []Trace, _ raft.Index, next uint64, done bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if at <= t.oldest {
		list = list[:0]
		after = t.after
		at = t.oldest
	}
	if at > t.head {
		list = list[:uint64(len(list))-(at-t.head)]
		at = t.head
	}

	for at > t.oldest && len(list) > 0 && list[len(list)-1].ID != t.ring[(at-1)%t.max].id {
		list = list[:len(list)-1]
		at--
	}

	for end := min(t.head, at+traceListChunk); at < end; at++ {
		list = append(list, t.ring[at%t.max].trace())
	}
	return list, after, at, at == t.head
}

// trace converts the record to a Trace that shares no memory with it.
func (r *traceRecord) trace() Trace {
	return Trace{
		ID:        r.id,
		Proposed:  r.proposed,
		Batched:   r.batched,
		Appended:  r.appended,
		Answered:  r.answered,
		Peers:     append([]TracePeer(nil), r.peer[:r.peers]...),
		Received:  r.received,
		Writing:   r.writing,
		Durable:   r.durable,
		Committed: r.committed,
		Applied:   r.applied,
		Batch:     int(r.batch),
		Written:   int(r.written),
	}
}
