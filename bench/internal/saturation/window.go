package saturation

import (
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// sampleDelay is how far the host monitor's samples usually lag behind the current time, at most.
	sampleDelay = 500 * time.Millisecond
	// sampleDelayMax is the longest wait for the next sample. A monitor that is later counts as absent.
	sampleDelayMax = 1500 * time.Millisecond
)

// window decides when an attempt at a constant rate has been measured for long enough. Periods of host interference are
// omitted, and the attempt is extended by the same amount of time. It implements [control].
type window struct {
	observe.WindowNote
	host   *hostwatch.Meter // nil if no periods may be omitted
	length time.Duration
	slo    time.Duration
}

// disturbedTime returns the disjoint parts of [from, to) that host interference affected. Each stall is extended by its
// own length, to let the resulting backlog drain.
func disturbedTime(host *hostwatch.Meter, from, to, slo time.Duration) hostwatch.Spans {
	stalls := host.Between(from-sampleDelay, to).Stalls()
	for i, s := range stalls {
		stalls[i] = hostwatch.Span{From: s.From - slo, To: s.To + s.Length()}
	}
	return hostwatch.Merge(stalls).Within(from, to)
}

// omittedMax returns how much disturbed time a load of the given length may omit. With more, all of its time counts.
func omittedMax(length time.Duration) time.Duration { return 5*time.Second + length/4 }

func (w *window) steer(_ *loadgen.Generator, now time.Duration) (over bool) {
	from, to := w.Window()
	if to == 0 || now < from {
		return false
	}

	omitted := hostwatch.Total(disturbedTime(w.host, from, now, w.slo))
	if omitted > omittedMax(w.length) {
		w.host = nil
		omitted = 0
	}
	return now-from-omitted >= w.length
}

// period returns the measured time of a finished attempt.
func (w *window) period() period {
	from, to := w.Window()
	omitted := disturbedTime(w.host, from, to, w.slo)
	if hostwatch.Total(omitted) >= to-from {
		omitted = nil
	}
	return period{From: from, To: to, omitted: omitted}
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

// checkedOneIn is the sampling ratio for the keys whose history is checked. It applies to searches that end with a
// descent, which perform millions of writes.
const checkedOneIn = 16

func sampled(key uint64) bool { return key%checkedOneIn == 0 }
