package loadgen

import (
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Range and precision of the histograms.
const (
	HistogramMin    = time.Microsecond
	HistogramMax    = 10 * time.Minute
	HistogramDigits = 3
)

// lateAfter is the send lag above which an operation counts as late.
const lateAfter = time.Millisecond

// Histograms is a Recorder of latency distributions for the operations scheduled within the measurement window:
// response time (in total, by outcome, and of reads and writes), service time and send lag. It uses a fixed amount of
// memory, about 1.5 MB.
type Histograms struct {
	mu       sync.Mutex
	from, to time.Duration

	response  *hdrhistogram.Histogram // all operations; unsuccessful ones are censored samples
	read      *hdrhistogram.Histogram // the reads in response
	write     *hdrhistogram.Histogram // the writes in response
	service   *hdrhistogram.Histogram // successful operations only
	lag       *hdrhistogram.Histogram // all dispatched operations
	byOutcome [Shed + 1]*hdrhistogram.Histogram

	last  time.Duration // the latest timestamp seen
	acked int64         // successful operations that completed in the window, regardless of intended start
	work  ClosedWork    // the same for a closed loop, in shares
	trend trend         // response time trend of successful operations
	why   *reasons      // errors of unsuccessful operations
	stats Stats         // only the counter fields are kept up to date
}

var _ Windowed = (*Histograms)(nil)

// NewHistograms returns empty histograms with an unbounded window.
func NewHistograms() *Histograms {
	h := &Histograms{
		to:       Forever,
		work:     ClosedWork{To: Forever},
		response: newHistogram(),
		service:  newHistogram(),
		lag:      newHistogram(),
		why:      new(reasons),
		read:     newHistogram(),
		write:    newHistogram(),
	}
	for outcome := range h.byOutcome {
		h.byOutcome[outcome] = newHistogram()
	}
	return h
}

func newHistogram() *hdrhistogram.Histogram {
	return hdrhistogram.New(int64(HistogramMin/time.Microsecond), int64(HistogramMax/time.Microsecond), HistogramDigits)
}

// SetWindow implements Windowed.
func (h *Histograms) SetWindow(from, to time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.from = from
	h.to = to
	h.work.From = from
	h.work.To = to
}

// Record implements Recorder.
func (h *Histograms) Record(op *Op) {
	h.mu.Lock()
	defer h.mu.Unlock()

	h.last = max(h.last, op.Intended, op.Done)
	if op.Outcome == OK && op.Done >= h.from && op.Done < h.to {
		h.acked++
	}
	if op.Outcome == OK && op.Closed && op.Seq < PreloadSeq {
		h.work.Add(op.Intended, op.Done)
	}
	if op.Intended < h.from || op.Intended >= h.to {
		return
	}

	h.stats.Offered++
	h.stats.Closed = op.Closed
	switch op.Outcome {
	case OK:
		h.stats.OK++
		h.stats.countResult(op)
		h.trend.add(op.Intended-h.from, op.Done-op.Intended)
		h.record(h.service, op.Done-op.Sent)
	case Failed:
		h.stats.Failed++
	case Unknown:
		h.stats.Unknown++
	case Shed:
		h.stats.Shed++
	}

	if op.Err != nil { // an entry of a trace has lost its error
		h.why.add(op, groupOf(op))
	}
	if op.limited {
		h.stats.Limited++
	}
	if op.held {
		h.stats.Held++
	}

	h.stats.Connections.Record(op.Conns, op.Depth)
	h.stats.Attempts += int64(op.Attempts)
	h.stats.Redirects += int64(op.Redirects)
	if op.Dispatched >= 0 {
		h.recordLag(op.Dispatched - op.Intended)
	}

	ofKind := h.read
	if op.Kind.Writes() {
		ofKind = h.write
	}
	_ = ofKind.RecordValue(h.record(h.response, h.waited(op))) // cannot fail, because the value is clamped
	h.record(h.byOutcome[op.Outcome], op.Done-op.Intended)
}

// waited returns the response time of op. An unsuccessful operation is treated as lasting at least until its deadline,
// so that errors never improve a percentile.
func (h *Histograms) waited(op *Op) time.Duration {
	if op.Outcome == OK {
		return op.Done - op.Intended
	}
	h.stats.Censored++
	return max(op.Done, op.Deadline) - op.Intended
}

func (h *Histograms) recordLag(lag time.Duration) {
	if lag < 0 {
		h.stats.Early++
	}
	if lag > lateAfter {
		h.stats.Late++
	}
	h.record(h.lag, lag)
}

// record adds d to the histogram, rounded up to whole microseconds and to at least 1, so that a latency is never
// understated. A negative duration should not occur; it is counted and treated as zero. It returns the recorded value.
func (h *Histograms) record(into *hdrhistogram.Histogram, d time.Duration) int64 {
	if d < 0 {
		h.stats.Negative++
		d = 0
	}
	if d > HistogramMax {
		h.stats.Capped++
		d = HistogramMax
	}
	us := max(1, int64((d+time.Microsecond-1)/time.Microsecond))
	if err := into.RecordValue(us); err != nil {
		h.stats.Capped++ // unreachable: d is within the range
	}
	return us
}

// Response returns a copy of the response time histogram of all outcomes, in microseconds.
func (h *Histograms) Response() *hdrhistogram.Histogram { return h.clone(h.response) }

// Service returns a copy of the service time histogram of successful operations, in microseconds.
func (h *Histograms) Service() *hdrhistogram.Histogram { return h.clone(h.service) }

func (h *Histograms) clone(of *hdrhistogram.Histogram) *hdrhistogram.Histogram {
	h.mu.Lock()
	defer h.mu.Unlock()
	return of.Clone()
}

// Stats summarizes the recorded operations. If the window has no end, the latest recorded timestamp is used as its end.
func (h *Histograms) Stats() Stats {
	h.mu.Lock()
	defer h.mu.Unlock()

	s := h.stats
	to := h.to
	if to == Forever {
		to = h.last
	}

	acked := float64(h.acked)
	if s.Closed && h.acked > 0 { // without a reply in the window, the loop has stalled
		acked, _ = h.work.Operations()
	}

	s.setWindow(h.from, to, acked, h.trend.growth())
	s.ResponseUs = quantilesOf(h.response)
	if h.read.TotalCount() > 0 && h.write.TotalCount() > 0 {
		s.ReadResponseUs, s.WriteResponseUs = quantilesOf(h.read), quantilesOf(h.write)
	}

	s.ServiceUs = quantilesOf(h.service)
	s.SendLagUs = quantilesOf(h.lag)
	s.FailedUs = quantilesOf(h.byOutcome[Failed])
	s.UnknownUs = quantilesOf(h.byOutcome[Unknown])
	s.Reasons = h.why.sorted()
	return s
}
