package replica

import (
	"math"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

func TestHistogramBoundsAreInclusive(t *testing.T) {
	var h histogram
	for _, d := range []time.Duration{0, time.Millisecond, time.Millisecond + 1, time.Minute} {
		h.observe(d)
	}
	got := h.get()
	for bound, want := range map[float64]uint64{0.00003125: 1, 0.0005: 1, 0.001: 2, 0.002: 3, 16.384: 3} {
		if got.Buckets[bound] != want {
			t.Errorf("bucket with upper bound %v s: got count %d, want %d", bound, got.Buckets[bound], want)
		}
	}
	if got.Count != 4 || math.Abs(got.Seconds-60.002) > 1e-6 {
		t.Errorf("got histogram %+v, want 4 samples that sum to 60.002 s", got)
	}
}

func TestLatencyIsRecordedOnlyForAppliedProposals(t *testing.T) {
	var m latencyMeter
	proposals := []*Proposal{{ID: raft.EntryID{Index: 1}, proposed: time.Second}, {ID: raft.EntryID{Index: 2}}}
	m.applied(3*time.Second, 4*time.Second, proposals, 1)
	if proposalLatency, applyLatency := m.proposal.get(), m.apply.get(); proposalLatency.Count != 1 ||
		math.Round(proposalLatency.Seconds) != 3 || math.Round(applyLatency.Seconds) != 1 {
		t.Errorf("got proposal latencies %+v and Apply latencies %+v, want one proposal of 3 s and one Apply call of 1 s",
			proposalLatency, applyLatency)
	}
}

func BenchmarkLatencyOfProposals(b *testing.B) {
	var m latencyMeter
	proposals := make([]*Proposal, 64)
	for i := range proposals {
		proposals[i] = &Proposal{proposed: time.Duration(i) * time.Microsecond}
	}
	for b.Loop() {
		m.applied(0, time.Millisecond, proposals, 0)
	}
}
