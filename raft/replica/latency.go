package replica

import (
	"math/bits"
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// The upper bounds of the buckets double from bucketMin to 16.384 s. bucketMin is chosen so that one bound is 1 ms.
const (
	bucketMin   = time.Millisecond / 32
	bucketCount = 20
)

// Histogram counts durations since the replica started, in the form that Prometheus uses.
type Histogram struct {
	Count   uint64
	Seconds float64 // sum of all durations
	// Buckets maps an upper bound in seconds to the number of durations that are at most that long.
	Buckets map[float64]uint64
}

// Latencies holds the latency histograms of a replica. They count every operation that succeeded, without sampling.
type Latencies struct {
	Proposal Histogram // from Propose until the command is applied
	Read     Histogram // from Read until the state machine can serve it
	Sync     Histogram // a log write, including fsync
	Apply    Histogram // a call of Machine.Apply
}

// Latencies returns the current histograms.
func (r *Replica) Latencies() Latencies {
	m := &r.meter.latency
	return Latencies{Proposal: m.proposal.get(), Read: m.read.get(), Sync: m.sync.get(), Apply: m.apply.get()}
}

type latencyMeter struct{ proposal, read, sync, apply histogram }

// histogram accumulates durations. Callers lock it and read the clock once per batch, so recording a single operation
// needs no clock read or atomic instruction.
type histogram struct {
	mu      sync.Mutex
	counts  [bucketCount + 1]uint64 // the last bucket has no upper bound
	seconds float64                 // sum of all durations; integer nanoseconds could overflow
}

// add records a duration n times. The caller holds the lock.
func (h *histogram) add(d time.Duration, n int64) {
	h.counts[min(bits.Len64(uint64(max(d-1, 0)/bucketMin)), bucketCount)] += uint64(n)
	h.seconds += float64(n) * float64(d) * 1e-9
}

func (h *histogram) observe(d time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.add(d, 1)
}

func (h *histogram) get() Histogram {
	h.mu.Lock()
	counts := h.counts
	seconds := h.seconds
	h.mu.Unlock()
	out := Histogram{Seconds: seconds, Buckets: make(map[float64]uint64, bucketCount)}
	for i, n := range counts {
		out.Count += n
		if i < bucketCount {
			out.Buckets[float64(bucketMin<<i)/float64(time.Second)] = out.Count
		}
	}
	return out
}

// applied records the duration of a Machine.Apply call, and the latencies of the proposals that it completed.
func (m *latencyMeter) applied(began, now time.Duration, waiting []*Proposal, upto raft.Index) {
	m.apply.observe(now - began)
	m.proposal.mu.Lock()
	defer m.proposal.mu.Unlock()
	for _, p := range waiting {
		if p.ID.Index > upto {
			break
		}
		m.proposal.add(now-p.proposed, 1)
	}
}

// served records the latencies of reads that are ready to be served.
func (m *latencyMeter) served(now time.Duration, reads []*Read) {
	m.read.mu.Lock()
	defer m.read.mu.Unlock()
	for _, q := range reads {
		m.read.add(now-q.begun, q.count())
	}
}
