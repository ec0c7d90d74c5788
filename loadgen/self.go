package loadgen

import (
	"math"
	"runtime/metrics"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// Self records GC pauses and clock steps in the generator's own process during the measured phase. Both can distort the
// measurement.
type Self struct {
	// The number and length of stop-the-world GC pauses. Lengths are the lower bounds of the runtime's histogram
	// buckets, which are about 25% wide.
	GCPauses     int64   `json:"gc_pauses"`
	GCPauseP99Us float64 `json:"gc_pause_p99_us"` // 0 if there were fewer than gcPausesMin pauses
	GCPauseMaxUs float64 `json:"gc_pause_max_us"`
	// ClockStepUs is the change of the wall clock relative to the monotonic clock. Both are slewed alike, so a
	// difference means that the clock was stepped or the host was suspended.
	ClockStepUs float64 `json:"clock_step_us"`
}

const (
	gcPausesMin    = 100 // with fewer pauses, the p99 equals the maximum, which affects few operations
	clockStepMaxUs = 10_000
	gcPauseMetric  = "/sched/pauses/total/gc:seconds"
)

// selfWatch computes Self from two samples of the process.
type selfWatch struct {
	clock  clock.Clock
	wall   func() time.Time // replaced in tests
	ahead  time.Duration
	counts []uint64
	edges  []float64
}

func newSelfWatch(clk clock.Clock) *selfWatch { return &selfWatch{clock: clk, wall: time.Now} }

// begin takes the first sample.
func (w *selfWatch) begin() {
	w.counts, w.edges = gcPauses()
	w.ahead = w.wallAhead()
}

// end takes the second sample and returns the difference.
func (w *selfWatch) end() Self {
	self := Self{ClockStepUs: float64(w.wallAhead()-w.ahead) / float64(time.Microsecond)}
	counts, _ := gcPauses()
	for i := range counts {
		if i < len(w.counts) {
			counts[i] -= w.counts[i]
		}
	}
	self.pauses(counts, w.edges)
	return self
}

// pauses sets the GC pause statistics from a histogram whose bucket i holds counts[i] pauses and has a lower bound of
// edges[i] seconds.
func (s *Self) pauses(counts []uint64, edges []float64) {
	for _, n := range counts {
		s.GCPauses += int64(n)
	}
	below := int64(math.Ceil(0.99 * float64(s.GCPauses)))
	if s.GCPauses < gcPausesMin {
		below = 0
	}

	for i, n := range counts {
		if n == 0 {
			continue
		}
		edge := max(0, edges[i]) * 1e6
		if below > 0 {
			s.GCPauseP99Us = edge
		}
		below -= int64(n)
		s.GCPauseMaxUs = edge
	}
}

// gcPauses reads the runtime's histogram of all GC pauses since the process started. It returns nil if the runtime
// lacks that metric.
func gcPauses() (counts []uint64, edges []float64) {
	sample := []metrics.Sample{{Name: gcPauseMetric}}
	metrics.Read(sample)
	if sample[0].Value.Kind() != metrics.KindFloat64Histogram {
		return nil, nil
	}
	h := sample[0].Value.Float64Histogram()
	return slices.Clone(h.Counts), slices.Clone(h.Buckets)
}

// wallAhead returns the offset of the wall clock from the monotonic clock. It reads the wall clock between two
// monotonic readings several times, and uses the fastest attempt, so that preemption is not mistaken for a clock step.
func (w *selfWatch) wallAhead() time.Duration {
	const attempts = 8
	width, ahead := Forever, time.Duration(0)
	for range attempts {
		before := w.clock.Now()
		wall := w.wall().UnixNano()
		after := w.clock.Now()
		if after-before < width {
			width, ahead = after-before, time.Duration(wall)-(before+after)/2
		}
	}
	return ahead
}
