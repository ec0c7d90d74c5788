package saturation

import (
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/harness/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
)

// window decides when an attempt has been measured for long enough. Periods of host interference are excluded, and the
// attempt is extended by the same amount of time. It implements loadgen.Recorder.
type window struct {
	observe.WindowNote
	host   *hostwatch.Meter // nil if no periods may be excluded
	length time.Duration
	slo    time.Duration
	// slowMax is 1% of the planned operations. The attempt fails if more operations than this exceed the SLO.
	slowMax int
	// slowEnd is set if the most recent half window had more than slowMax/2 slow operations, excluding its worst stall.
	// The attempt then fails, because a fast start must not compensate for a later slowdown.
	slowEnd bool

	mu   sync.Mutex
	slow []time.Duration // intended start times of the operations that failed or exceeded the SLO
}

// sampleDelay is how far the host monitor's samples may lag behind the current time.
const sampleDelay = 500 * time.Millisecond

// Record implements loadgen.Recorder.
func (w *window) Record(op *loadgen.Op) {
	if op.Outcome != loadgen.OK || op.Done-op.Intended > w.slo {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.slow = append(w.slow, op.Intended)
	}
}

// excluded returns the disjoint parts of [from, to) that host interference affected. Each stall is extended by its own
// length, to let the resulting backlog drain.
func (w *window) excluded(from, to time.Duration) hostwatch.Spans {
	stalls := w.host.Between(from-sampleDelay, to).Stalls()
	for i, s := range stalls {
		stalls[i] = hostwatch.Span{From: s.From - w.slo, To: s.To + s.Length()}
	}
	return hostwatch.Merge(stalls).Within(from, to)
}

// over reports whether the attempt can end now. replace is false if the interference lasted too long to be excluded, in
// which case the whole window counts.
func (w *window) over(now time.Duration) (over, replace bool) {
	from, to := w.Window()
	if to == 0 || now < from {
		return false, false
	}

	spans := w.excluded(from, now)
	slow := 0
	replace = hostwatch.Total(spans) <= 5*time.Second+w.length/4
	if !replace {
		spans = nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	recent := 0
	worst := 0
	perSecond := map[time.Duration]int{}
	for _, t := range w.slow {
		if t < from || t >= now-sampleDelay || spans.Contain(t) {
			continue
		}
		slow++
		if t >= now-w.length/2 {
			recent++
			perSecond[t/time.Second]++
		}
	}

	for second, n := range perSecond {
		worst = max(worst, n+perSecond[second+1]) // a stall can straddle two one-second buckets
	}
	w.slowEnd = recent-worst > w.slowMax/2
	return now-from-hostwatch.Total(spans) >= w.length || slow > w.slowMax || w.slowEnd, replace
}

// statsWithout summarizes the operations that were scheduled in [from, to) but not in any of the spans.
func statsWithout(ops observe.Ops, from, to time.Duration, spans hostwatch.Spans) loadgen.Stats {
	if len(spans) == 0 {
		return ops.Stats(from, to)
	}
	kept := ops.Where(func(e *loadgen.Entry) bool { return !spans.Contain(e.Intended) })
	s := kept.Stats(from, to)
	length := (to - from - hostwatch.Total(spans)).Seconds()
	s.OfferedPerS = s.OfferedPerS * s.DurationS / length
	s.AchievedPerS = s.AchievedPerS * s.DurationS / length
	s.DurationS = length
	return s
}

// checkedOneIn is the sampling ratio for the keys whose history is checked. It applies to searches that end with a long
// confirmation attempt, which perform millions of writes.
const checkedOneIn = 16

// keySample is a Recorder that traces only the operations on sampled keys.
type keySample struct{ trace *loadgen.Trace }

func sampled(key uint64) bool { return key%checkedOneIn == 0 }

// Record implements loadgen.Recorder.
func (s keySample) Record(op *loadgen.Op) {
	if key, _ := loadgen.KeyNumber(op.Key); sampled(key) {
		s.trace.Record(op)
	}
}
