package saturation

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/harness/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
)

// window decides when an attempt has been measured for long enough. Time in which the host was disturbed does not
// count, and is replaced at the end. It is a loadgen.Recorder.
type window struct {
	observe.WindowNote
	host   *hostwatch.Meter // nil if no time may be replaced
	length time.Duration
	slo    time.Duration
	// slowMax is 1% of the planned operations. With more slow ones, the attempt is a miss.
	slowMax int
	// slowEnd is set if the last half of the length exceeded its share of slowMax even without its worst stall. That is a
	// miss too: the fast start of an empty cluster must not offset what follows.
	slowEnd bool

	mu   sync.Mutex
	slow []time.Duration // the intended starts of the operations that exceeded the objective
}

// sampleDelay is the time until the host's samples describe an instant.
const sampleDelay = 500 * time.Millisecond

// Record implements loadgen.Recorder.
func (w *window) Record(op *loadgen.Op) {
	if op.Outcome != loadgen.OK || op.Done-op.Intended > w.slo {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.slow = append(w.slow, op.Intended)
	}
}

// excluded returns the disjoint parts of [from, to) that the host disturbed. Each stall is followed by as much time
// again, in which its backlog drains.
func (w *window) excluded(from, to time.Duration) (spans []hostwatch.Span) {
	stalls := w.host.Between(from-sampleDelay, to).Stalls()
	slices.SortFunc(stalls, func(a, b hostwatch.Span) int { return cmp.Compare(a.From, b.From) })
	for _, s := range stalls {
		s.From, s.To = max(from, s.From-w.slo), min(to, s.To+s.Length())
		if n := len(spans); n > 0 && s.From <= spans[n-1].To {
			spans[n-1].To = max(spans[n-1].To, s.To)
		} else if s.Length() > 0 {
			spans = append(spans, s)
		}
	}
	return spans
}

func within(spans []hostwatch.Span, t time.Duration) bool {
	return slices.ContainsFunc(spans, func(s hostwatch.Span) bool { return s.From <= t && t < s.To })
}

// over reports whether the attempt can end now. replace is false if the host was disturbed for too long, so that the
// whole window must count.
func (w *window) over(now time.Duration) (over, replace bool) {
	from, to := w.Window()
	if to == 0 || now < from {
		return false, false
	}
	spans, slow := w.excluded(from, now), 0
	replaced := hostwatch.Total(spans)
	if replaced > 5*time.Second+w.length/4 {
		return now-from >= w.length, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	recent, worst, perSecond := 0, 0, map[time.Duration]int{}
	for _, t := range w.slow {
		if t < from || t >= now-sampleDelay || within(spans, t) {
			continue
		}
		if slow++; t >= now-w.length/2 {
			recent++
			perSecond[t/time.Second]++
		}
	}
	for second, n := range perSecond {
		worst = max(worst, n+perSecond[second+1]) // a stall can span two seconds
	}
	w.slowEnd = recent-worst > w.slowMax/2
	return now-from-replaced >= w.length || slow > w.slowMax || w.slowEnd, true
}

// statsWithout summarizes the operations that were due in [from, to) but not in the spans.
func statsWithout(entries []loadgen.Entry, from, to time.Duration, spans []hostwatch.Span) loadgen.Stats {
	if len(spans) == 0 {
		return loadgen.StatsOf(entries, from, to)
	}
	kept := slices.DeleteFunc(slices.Clone(entries), func(e loadgen.Entry) bool { return within(spans, e.Intended) })
	s, length := loadgen.StatsOf(kept, from, to), (to - from - hostwatch.Total(spans)).Seconds()
	s.OfferedPerS, s.AchievedPerS = s.OfferedPerS*s.DurationS/length, s.AchievedPerS*s.DurationS/length
	s.DurationS = length
	return s
}

// checkedOneIn is the sampling of keys whose history is checked in a search with a confirmation, which writes millions.
const checkedOneIn = 16

// keySample passes the operations of one key in checkedOneIn to a trace.
type keySample struct{ trace *loadgen.Trace }

func sampled(key uint64) bool { return key%checkedOneIn == 0 }

// Record implements loadgen.Recorder.
func (s keySample) Record(op *loadgen.Op) {
	if key, _ := loadgen.KeyNumber(op.Key); sampled(key) {
		s.trace.Record(op)
	}
}
