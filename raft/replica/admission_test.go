package replica

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// bottleneck models replication as one queue with a rate, followed by a fixed delay.
type bottleneck struct {
	bytesPerS float64
	delay     time.Duration
}

// saturatedLog appends as much as an admission window allows, in steps of a virtual millisecond.
type saturatedLog struct {
	admission
	now, busyUntil time.Duration
	applied        raft.Index
	dueAt          []time.Duration // when each entry in flight is applied
}

// run returns the used share of the bottleneck's rate, and the maximum time that a caller could have waited.
func (s *saturatedLog) run(b bottleneck, size int, length time.Duration) (utilization float64, slowest time.Duration) {
	p := &Proposal{Data: make([]byte, size)}
	service := time.Duration(float64(p.size()) / b.bytesPerS * float64(time.Second))
	for end := s.now + length; s.now < end; s.now += time.Millisecond {
		for len(s.dueAt) > 0 && s.dueAt[0] <= s.now {
			s.dueAt = s.dueAt[1:]
			s.applied++
			utilization += float64(service) / float64(length)
		}
		s.advance(1, s.applied, s.now)

		for s.admits(0, p.size()) {
			s.busyUntil = max(s.busyUntil, s.now) + service
			s.dueAt = append(s.dueAt, s.busyUntil+b.delay)
			slowest = max(slowest, s.waitMax()+s.busyUntil+b.delay-s.now)
			p.ID.Index = s.applied + raft.Index(len(s.dueAt))
			s.appended([]*Proposal{p}, s.now)
		}
	}
	return utilization, slowest
}

func TestAdmissionWindowFollowsTheBottleneck(t *testing.T) {
	const ms = time.Millisecond
	for _, size := range []int{16 << 10, 256 << 10} {
		s := saturatedLog{timeout: 1500 * ms}
		for _, b := range []bottleneck{
			{20e6, 150 * ms}, {20e6, ms}, {20e6, 250 * ms}, {20e6, 30 * ms}, {2e6, ms}, {1e6, 30 * ms}, {20e6, 400 * ms},
		} {
			s.run(b, size, 6*time.Second)
			utilization, slowest := s.run(b, size, 6*time.Second)
			if utilization < 0.9 || slowest >= s.timeout {
				t.Errorf("%d B through %+v: got %.2f of the rate and replies within %v, want 0.9 and %v", size, b,
					utilization, slowest, s.timeout)
			}
		}
	}
}

func TestOneStallKeepsTheAdmissionWindow(t *testing.T) {
	s := saturatedLog{timeout: 1500 * time.Millisecond}
	b := bottleneck{20e6, time.Millisecond}
	s.run(b, 16<<10, time.Second)
	before := s.window

	s.now += 2 * time.Second
	s.run(b, 16<<10, time.Millisecond)
	if s.window < before {
		t.Errorf("got a window of %d B after the stall, want at least %d", s.window, before)
	}
}

// With group commit, the first entry of a batch takes as long as the last one. That time is not the base latency.
func TestAdmissionWindowSettlesIfBatchesCommitAtOnce(t *testing.T) {
	a := admission{timeout: 1500 * time.Millisecond}
	data := make([]byte, 16<<10)
	var now time.Duration
	var last raft.Index
	for range 20 {
		a.advance(1, last, now)
		var batch []*Proposal
		for a.admits(sizeOf(batch), len(data)+raft.EntryOverheadBytes) {
			last++
			batch = append(batch, &Proposal{Data: data, ID: raft.EntryID{Index: last}})
		}
		a.appended(batch, now)
		now += time.Duration(sizeOf(batch)) * time.Microsecond
	}

	if a.latest > a.timeout/2 || a.window < 2*admissionMinBytes {
		t.Errorf("at 1 MB/s: got commits of %v with a window of %d B", a.latest, a.window)
	}
}

func TestStallIsNotTheBaseLatency(t *testing.T) {
	a := admission{timeout: 1500 * time.Millisecond}
	a.advance(1, 0, 0)
	const batches = 5
	for i := range raft.Index(batches) {
		a.appended([]*Proposal{{ID: raft.EntryID{Index: i + 1}}}, time.Duration(i)*time.Millisecond)
	}
	a.advance(1, batches, 2500*time.Millisecond)

	if a.target() > a.timeout/2 {
		t.Errorf("got a target of %v after one stall, want at most %v", a.target(), a.timeout/2)
	}
}

func TestStallUnderOverloadShortensTheQueueForAWhile(t *testing.T) {
	s := saturatedLog{timeout: 1500 * time.Millisecond}
	b := bottleneck{20e6, time.Millisecond}
	s.run(b, 16<<10, 3*time.Second)
	before := s.window

	s.limiting = true
	s.now += time.Second
	utilization, _ := s.run(b, 16<<10, 10*time.Second)
	if s.window > before/2 || utilization < 0.9 {
		t.Errorf("got %d B and %.2f of the rate, want at most half of %d B, and 0.9", s.window, utilization, before)
	}

	s.run(b, 16<<10, time.Minute)
	if s.window < before*9/10 {
		t.Errorf("a minute later: got %d B, want about %d", s.window, before)
	}
}

func TestSmallBatchThatCommitsWithALargeOneIsNotTheBaseLatency(t *testing.T) {
	a := admission{timeout: 1500 * time.Millisecond}
	a.advance(1, 0, 0)
	before := a.base

	a.appended([]*Proposal{{ID: raft.EntryID{Index: 1}, Data: make([]byte, 256<<10)}}, 0)
	a.appended([]*Proposal{{ID: raft.EntryID{Index: 2}, Data: make([]byte, 512<<10)}}, 0)
	a.advance(1, 2, time.Second)
	if a.base != before {
		t.Errorf("got a base latency of %v, want %v", a.base, before)
	}
}

func TestWindowThatHoldsBackACallerIsFull(t *testing.T) {
	for inflight, want := range map[int]bool{512 << 10: false, 1000 << 10: true} {
		l := loop{
			admission: admission{timeout: time.Second, window: 1 << 20, inflight: inflight},
			pending:   []*Proposal{{Admitted: true}},
		}
		if got := l.windowIsFull(); got != want {
			t.Errorf("with %d B in flight: got %v, want %v", inflight, got, want)
		}
	}
}
