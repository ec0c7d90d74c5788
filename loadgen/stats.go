package loadgen

import (
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/internal/readable"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// Quantiles are order statistics of one sample. A quantile is nil if the sample is too small to give it a two-sided 95%
// confidence interval.
type Quantiles struct {
	N    int      `json:"n"`
	Min  *float64 `json:"min,omitempty"`
	P50  *float64 `json:"p50"`
	P90  *float64 `json:"p90,omitempty"`
	P95  *float64 `json:"p95,omitempty"`
	P99  *float64 `json:"p99"`
	P999 *float64 `json:"p999,omitempty"`
	Max  *float64 `json:"max,omitempty"`
}

// At returns the value at the given quantile, which must be 0 (the minimum), 0.5, 0.9, 0.95, 0.99, 0.999 or 1. ok is
// false for any other quantile, or if the sample is too small.
func (q Quantiles) At(quantile float64) (value float64, ok bool) {
	return readable.At(quantile, q.Min, q.P50, q.P90, q.P95, q.P99, q.P999, q.Max)
}

// String returns the quantiles as JSON.
func (q Quantiles) String() string { return readable.Text(q) }

// Stats summarizes the operations in a window.
type Stats struct {
	From         time.Duration `json:"from_ns"`
	To           time.Duration `json:"to_ns"`
	DurationS    float64       `json:"duration_s"`
	Closed       bool          `json:"closed"`         // if set, response time equals service time
	OfferedPerS  float64       `json:"offered_per_s"`  // rate of operations scheduled in the window
	AchievedPerS float64       `json:"achieved_per_s"` // rate of acknowledged operations; see setWindow
	ResponseUs   Quantiles     `json:"response_us"`    // all operations; unsuccessful ones are censored
	ServiceUs    Quantiles     `json:"service_us"`     // successful operations only
	SendLagUs    Quantiles     `json:"send_lag_us"`    // all dispatched operations
	FailedUs     Quantiles     `json:"failed_us"`      // response time of failed operations, uncensored
	UnknownUs    Quantiles     `json:"unknown_us"`     // uncensored response time of operations with an unknown outcome
	Offered      int64         `json:"offered"`
	OK           int64         `json:"ok"`
	Failed       int64         `json:"failed"`
	Unknown      int64         `json:"unknown"`
	Shed         int64         `json:"shed"`
	Attempts     int64         `json:"attempts"`
	Redirects    int64         `json:"redirects"`

	// Held counts the writes that waited in the backlog, whether they were then sent or shed.
	Held int64 `json:"held,omitempty"`

	Connections connpool.Usage `json:"connections,omitzero"`
	Late        int64          `json:"late"`     // operations dispatched more than 1 ms after their intended start
	Early       int64          `json:"early"`    // operations dispatched too early, which is a pacing error
	Negative    int64          `json:"negative"` // negative latencies, which were recorded as zero
	Capped      int64          `json:"capped"`   // latencies clamped to HistogramMax
	Censored    int64          `json:"censored"` // response time samples that are only lower bounds
	// ReadResponseUs and WriteResponseUs divide ResponseUs by operation. They are empty unless there were both.
	ReadResponseUs  Quantiles `json:"read_response_us,omitzero"`
	WriteResponseUs Quantiles `json:"write_response_us,omitzero"`
	// Hits and Misses count the successful reads that found a value, and those that did not.
	Hits   int64 `json:"hits,omitempty"`
	Misses int64 `json:"misses,omitempty"`
	// Swapped and Unswapped count the successful compare-and-sets that wrote their value, and those that found an
	// unexpected value and changed nothing.
	Swapped   int64 `json:"swapped,omitempty"`
	Unswapped int64 `json:"unswapped,omitempty"`
	// Limited counts the operations that a resource limit of the generator delayed or failed; see [Op.NoteLimit].
	Limited int64 `json:"limited,omitempty"`
	// Reasons lists the errors of failed and unknown operations, most frequent first, or is nil. It is a pointer so
	// that Stats stays comparable.
	Reasons *[]Reason `json:"reasons,omitempty"`
	// Self describes GC pauses and clock steps in the generator's process. It is nil if they were not monitored, for
	// example in statistics computed from a stored trace.
	Self *Self `json:"self,omitempty"`
}

// String returns the statistics as JSON.
func (s Stats) String() string { return readable.Text(s) }

// countResult counts what a successful read or compare-and-set found.
func (s *Stats) countResult(op *Op) {
	switch {
	case op.Kind == CAS && op.Swapped:
		s.Swapped++
	case op.Kind == CAS:
		s.Unswapped++
	case op.Kind != Get:
	case op.Value == nil:
		s.Misses++
	default:
		s.Hits++
	}
}

// setWindow sets the window and computes the offered and achieved rates. The achieved rate is the rate of
// acknowledgements in the window, which a closed loop counts in shares; see [ClosedWork]. An open loop uses a second
// estimate if that is higher: the rate of successful operations scheduled in the window. This estimate includes replies
// that arrive after the window, so it is discounted by growth, the slope of the response time (see trend).
func (s *Stats) setWindow(from, to time.Duration, acked, growth float64) {
	s.From = from
	s.To = to
	if length := to - from; length > 0 {
		s.DurationS = length.Seconds()
		s.OfferedPerS = float64(s.Offered) / s.DurationS
		s.AchievedPerS = acked / s.DurationS
		if s.Closed { // its requests come in the same waves as its replies
			s.OfferedPerS = s.AchievedPerS + float64(s.NotOK())/s.DurationS
		} else {
			s.AchievedPerS = max(s.AchievedPerS, float64(s.OK)/s.DurationS/(1+growth))
		}
	}
}

func quantilesOf(h *hdrhistogram.Histogram) Quantiles { return Quantiles(stats.OrderOfHistogram(h)) }
