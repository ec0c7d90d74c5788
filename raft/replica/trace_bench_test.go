package replica

import (
	"fmt"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// BenchmarkTrace measures the cost of tracing per entry on three servers, for several batch sizes. The cost includes
// recording every step of a commit, and the additional clock reads.
func BenchmarkTrace(b *testing.B) {
	for _, batchSize := range []int{1, 64} {
		for _, samplingInterval := range []int{16, 128} {
			b.Run(fmt.Sprintf("batch=%d/one_in=%d", batchSize, samplingInterval), func(b *testing.B) {
				b.ReportAllocs()
				c := newTracedCluster(samplingInterval)
				for entries := 0; entries < b.N; entries += batchSize {
					c.commit(batchSize)
				}
			})
		}
	}
}

// BenchmarkTraceShared measures contention on the lock of a leader's tracer. Several goroutines concurrently record the
// steps for a batch of 64 entries, while another goroutine lists the traces continuously.
func BenchmarkTraceShared(b *testing.B) {
	c := newTracedCluster(16)
	for range 8192 * 16 / 64 {
		c.commit(64) // fill the tracer's ring buffer
	}

	t := &c.tracers[0]
	stop := make(chan struct{})
	listCounts := make(chan int)
	go func() {
		listCount := 0
		for {
			select {
			case <-stop:
				listCounts <- listCount
				return
			default:
				_, _ = t.list()
				listCount++
			}
		}
	}()

	lastSpan := raft.Span{Prev: raft.EntryID{Term: 1, Index: c.lastIndex - 64}, Entries: c.span.Entries}
	b.SetParallelism(4)
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			t.wrote([]raft.Span{lastSpan}, 1, 2)
			t.acked(&raft.Message{From: 2, Term: 1, Match: c.lastIndex}, 3)
			t.applied(&lastSpan, 4)
		}
	})

	b.StopTimer()
	close(stop)
	b.ReportMetric(float64(<-listCounts)/b.Elapsed().Seconds(), "lists/s")
}

// tracedCluster simulates commits by calling the tracers of three servers in the same order as real replicas.
type tracedCluster struct {
	r         *Replica // used only for its clock
	tracers   [3]tracer
	lastIndex raft.Index
	span      raft.Span
}

func newTracedCluster(samplingInterval int) *tracedCluster {
	c := &tracedCluster{r: &Replica{started: time.Now()}}
	for i := range c.tracers {
		c.tracers[i] = newTracer(samplingInterval, 8192)
	}
	return c
}

// commit records every step of committing a batch of the given size.
func (c *tracedCluster) commit(batchSize int) {
	leader := &c.tracers[0]
	for len(c.span.Entries) < batchSize {
		c.span.Entries = append(c.span.Entries, raft.Entry{Term: 1, Kind: raft.EntryCommand})
	}

	span := raft.Span{Prev: raft.EntryID{Term: 1, Index: c.lastIndex}, Entries: c.span.Entries[:batchSize]}
	c.lastIndex = span.LastIndex()
	now := c.r.clock()
	for i := range batchSize {
		proposalTime := c.r.clock() // Replica.Propose also reads the clock once per proposal
		if id := (raft.EntryID{Term: 1, Index: span.Prev.Index + raft.Index(i) + 1}); leader.samples(id.Index) {
			leader.mu.Lock()
			leader.lead(1)
			if record := leader.begin(id, 1); record != nil {
				record.proposed = proposalTime
				record.batched = now
			}
			leader.mu.Unlock()
		}
	}

	now = c.r.clock()
	for peer := raft.NodeID(2); peer <= 3; peer++ {
		follower := &c.tracers[peer-1]
		leader.mu.Lock()
		leader.sent(&raft.Message{Kind: raft.MsgAppend, To: peer, Term: 1, Span: span}, now)
		leader.mu.Unlock()
		if follower.samplesAny(&span) {
			follower.received(&span, 1, c.r.clock())
		}
		follower.wrote([]raft.Span{span}, now, now)
		if follower.samplesAny(&span) {
			follower.applied(&span, c.r.clock())
		}
		leader.acked(&raft.Message{From: peer, Term: 1, Match: c.lastIndex}, c.r.clock())
	}

	leader.wrote([]raft.Span{span}, now, now)
	if leader.samplesAny(&span) {
		leader.applied(&span, c.r.clock())
	}

	for i := range batchSize {
		if id := (raft.EntryID{Term: 1, Index: span.Prev.Index + raft.Index(i) + 1}); leader.samples(id.Index) {
			leader.answered(id, c.r.clock())
		}
	}
}

// The tracer allocates a ring buffer once, and must not allocate per entry.
func TestTraceAllocatesNothingForAnEntry(t *testing.T) {
	c := newTracedCluster(1)
	c.commit(8)
	if got := testing.AllocsPerRun(100, func() { c.commit(8) }); got > 0 {
		t.Errorf("tracing 8 entries on 3 servers made %v allocations, want 0", got)
	}
}
