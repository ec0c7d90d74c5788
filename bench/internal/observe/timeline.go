package observe

import (
	"cmp"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// BinWidth is the full resolution of the timeline; see [Resolution].
const BinWidth = 10 * time.Millisecond

// Names of the fault-free phases. A fault phase is named after its fault.
const (
	PhaseStart   = "start"
	PhasePreload = "preload"
	PhaseWarmup  = "warmup"
	PhaseSteady  = "steady"
	PhaseSettle  = "settle"
	PhaseDrain   = "drain"
)

// span is a phase of a run: [from, to) on the host's clock.
type span struct {
	name     string
	from, to time.Duration
}

// PhaseLog records the phases of a run. Each phase ends where the next one begins.
type PhaseLog struct{ spans []span }

// Begin ends the current phase and starts a new one.
func (p *PhaseLog) Begin(name string, at time.Duration) {
	p.End(at)
	p.spans = append(p.spans, span{name: name, from: at, to: at})
}

// End ends the current phase.
func (p *PhaseLog) End(at time.Duration) {
	if n := len(p.spans); n > 0 {
		p.spans[n-1].to = at
	}
}

// at returns the name of the phase at t. Queries may come in any order.
func (p *PhaseLog) at(t time.Duration) string {
	i, found := slices.BinarySearchFunc(p.spans, t, func(s span, t time.Duration) int { return int(s.from - t) })
	if !found {
		i--
	}
	if i < 0 || len(p.spans) == 0 {
		return PhaseStart
	}
	return p.spans[i].name
}

// Timeline returns all bins of a run, including empty ones (see T10 in docs/contributing/testing.md). Offered and
// Shed are binned by intended start, and the other outcomes by completion time. InFlight is the count at the end of the
// bin.
func Timeline(ops Ops, r Resolution, arm Clock) []result.TimelineBin {
	bins, edges := []result.TimelineBin{}, []time.Duration{r.from} // bin i is [edges[i], edges[i+1])
	for at := r.from; at < r.to; {
		end := r.end(at, BinWidth)
		bins = append(bins, result.TimelineBin{
			Arm:     arm.Name,
			StartUs: arm.Us(at),
			WidthUs: (end - at).Microseconds(),
			Phase:   r.phases.at(at),
			P50Us:   -1,
			P99Us:   -1,
			MaxUs:   -1,
		})
		at, edges = end, append(edges, end)
	}

	n := len(bins)
	recent := 0
	index := func(at time.Duration) (int, bool) {
		if at < r.from || at >= edges[n] {
			return 0, false
		}
		if at < edges[recent] || at >= edges[recent+1] {
			next, _ := slices.BinarySearch(edges, at+1)
			recent = next - 1
		}
		return recent, true
	}

	// A bin is complete once an operation is scheduled after it. Until then, its InFlight is the change within the bin.
	responses := map[int][]int64{}
	complete := 0
	inflight := int64(0)
	completeUpTo := func(end int) {
		for ; complete < min(end, n); complete++ {
			bin := &bins[complete]
			inflight += bin.InFlight
			bin.InFlight = max(0, inflight)
			setLatencies(bin, responses[complete])
			delete(responses, complete)
		}
	}

	for e := range ops.InFlight(r.from, edges[n]) {
		if at, ok := index(e.Intended); ok {
			completeUpTo(at)
			bins[at].Offered++
			if e.Outcome == loadgen.Shed {
				bins[at].Shed++
				continue
			}
			bins[at].InFlight++
		}

		at, ok := index(e.Done)
		if !ok {
			continue
		}

		bins[at].InFlight--
		switch e.Outcome {
		case loadgen.OK:
			bins[at].OK++
			responses[at] = append(responses[at], (e.Done - e.Intended).Microseconds())
		case loadgen.Failed:
			bins[at].Failed++
		case loadgen.Unknown:
			bins[at].Unknown++
		case loadgen.Shed:
		}
	}

	completeUpTo(n)
	return bins
}

func setLatencies(bin *result.TimelineBin, responsesUs []int64) {
	if n := len(responsesUs); n > 0 {
		slices.Sort(responsesUs)
		bin.P50Us, bin.MaxUs = stats.Median(responsesUs), responsesUs[n-1]
		if n >= stats.MinSample(0.99) {
			bin.P99Us = stats.Quantile(responsesUs, 0.99)
		}
	}
}

// Clock converts a run's clock to an arm's clock: microseconds since the arm's epoch. Runs of different arms are
// interleaved, so an arm's clock skips the time between its runs. Within a run, it is the run's clock minus a constant.
// The run's clock is the host's, or the stitched one for a run in slices.
type Clock struct {
	Name   string
	offset time.Duration // arm = run - offset
}

// Next returns the clock for a new run. The parameters from and armFrom are the run's start time on the run's clock
// and on the arm's clock, respectively.
func (c Clock) Next(from, armFrom time.Duration) Clock {
	c.offset = from - armFrom
	return c
}

// Us converts a time on the run's clock to microseconds on the arm's clock. It returns -1 for [Never].
func (c Clock) Us(at time.Duration) int64 {
	if at == Never {
		return -1
	}
	return (at - c.offset).Microseconds()
}

// intervalWidth is the full resolution of intervals.hlog (see R7 in docs/contributing/rules.md). It is
// long enough to yield a latency distribution at a few hundred operations per second, and short enough to isolate an
// outage.
const intervalWidth = 250 * time.Millisecond

// class is the key of a histogram.
type class struct {
	outcome loadgen.Outcome
	kind    loadgen.OpKind
}

// intervals aggregates operations by class and by the interval of their intended start.
type intervals struct {
	arm      string
	at       func(time.Duration) time.Duration // converts a host timestamp to the arm's clock
	out      *result.IntervalsWriter
	res      Resolution
	from, to time.Duration // the current interval
	seen     []class       // classes seen in this run; each gets a line even in an empty interval
	sums     map[class]*hdrhistogram.PackedHistogram
}

// WriteIntervals writes a run's response time histograms, one set per interval.
func WriteIntervals(out *result.IntervalsWriter, arm Clock, ops Ops, r Resolution) error {
	i := intervals{
		arm:  arm.Name,
		out:  out,
		res:  r,
		from: r.from,
		to:   r.end(r.from, intervalWidth),
		sums: map[class]*hdrhistogram.PackedHistogram{},
		at:   func(at time.Duration) time.Duration { return time.Duration(arm.Us(at)) * time.Microsecond },
	}

	for e := range ops.All() {
		for e.Intended >= i.to {
			if err := i.flush(); err != nil {
				return err
			}
		}
		i.add(e)
	}
	return i.flush()
}

func (i *intervals) add(e *loadgen.Entry) {
	c := class{e.Outcome, e.Kind}
	h := i.sums[c]
	if h == nil {
		h = hdrhistogram.NewPacked(int64(loadgen.HistogramMin), int64(loadgen.HistogramMax), loadgen.HistogramDigits)
		i.sums[c] = h
		i.seen = append(i.seen, c)
		slices.SortFunc(i.seen, func(x, y class) int {
			return cmp.Or(cmp.Compare(x.outcome, y.outcome), cmp.Compare(x.kind, y.kind))
		})
	}
	response := min(max(responseOf(e), loadgen.HistogramMin), loadgen.HistogramMax)
	_ = h.RecordValue(int64(response)) // cannot fail, because response is clamped
}

// flush writes the current interval and starts the next one.
func (i *intervals) flush() error {
	for _, c := range i.seen {
		h := i.sums[c]
		err := i.out.Write(i.arm, c.outcome.String(), c.kind.String(), i.at(i.from), i.at(i.to), h)
		if err != nil {
			return err
		}
		h.Reset()
	}
	i.from, i.to = i.to, i.res.end(i.to, intervalWidth)
	return nil
}
