package replica

// QueueUsage holds the number of bytes or items in each queue of a replica.
type QueueUsage struct {
	ProposalBytes, MessageBytes                 int
	WriteBytes, ApplyBytes, StoreBytes          int
	Fetches, ChunkReads, Compactions, Proposals int
}

// QueueUsage returns the current size of each queue.
func (r *Replica) QueueUsage() QueueUsage {
	var usage QueueUsage
	r.inbox.mu.Lock()
	usage.ProposalBytes = r.inbox.proposalBytes
	usage.MessageBytes = r.inbox.messageBytes
	usage.Proposals = len(r.inbox.todo.proposals)
	r.inbox.mu.Unlock()
	r.writes.each(func(t *writeTask) {
		for i := range t.spans {
			usage.WriteBytes += entriesSize(t.spans[i].Entries)
		}
	})

	r.applies.each(func(t *applyTask) { usage.ApplyBytes += entriesSize(t.apply.Span.Entries) })
	r.snapshotTasks.each(func(t *snapshotTask) {
		if t.store != nil {
			usage.StoreBytes += len(t.store.Chunk.Data)
		}
		if t.read != nil {
			usage.ChunkReads++
		}
	})

	r.fetches.mu.Lock()
	usage.Fetches = len(r.fetches.items)
	r.fetches.mu.Unlock()
	r.compactions.mu.Lock()
	usage.Compactions = len(r.compactions.items)
	r.compactions.mu.Unlock()
	return usage
}

func (q *queue[T]) each(visit func(*T)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for i := range q.items {
		visit(&q.items[i])
	}
}
