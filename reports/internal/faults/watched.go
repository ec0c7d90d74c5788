package faults

import (
	"cmp"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// watched is a trial whose operations are kept for a chart.
type watched struct {
	arm   *model.Arm
	trial result.Trial
	// rank says why the trial was selected, such as "the longest outage". It may be empty.
	rank     string
	n        int   // the number of trials among which this trial was ranked
	from, to int64 // an operation is kept if it is scheduled or completes in this range
	ops      []result.OpRow
}

// watchedOpsMax is the maximum number of operations that are kept per trial.
const watchedOpsMax = 200_000

// watch starts collecting the operations of a trial. It is idempotent.
func (s *Trials) watch(a *model.Arm, t result.Trial) *watched {
	for _, w := range s.watching {
		if w.arm == a && w.trial.Kind == t.Kind && w.trial.Trial == t.Trial {
			return w
		}
	}
	w := &watched{arm: a, trial: t, from: t.CommandUs - beforeFault, to: max(t.EndUs, t.InjectUs+afterFaultMin)}
	if e := s.aligned[a][t.Kind]; e != nil {
		w.from = min(w.from, t.InjectUs-beforeFault)
		w.to = max(w.to, t.InjectUs-beforeFault+int64(e.bins)*e.bin)
	}
	s.watching = append(s.watching, w)
	return w
}

func (w *watched) add(op *result.OpRow) {
	due := op.IntendedUs >= w.from && op.IntendedUs < w.to
	ended := op.DoneUs >= w.from && op.DoneUs < w.to
	if (due || ended) && len(w.ops) < watchedOpsMax {
		w.ops = append(w.ops, *op)
	}
}

// watchMedianAndWorst selects the trials to draw individually. For each fault kind, it selects the worst trial of each
// arm, and the median trial of the arm with the longest median outage. A median over all arms might not be typical of
// any of them.
func (s *Trials) watchMedianAndWorst() {
	for _, kind := range s.Kinds {
		var slowest *model.Arm
		var median result.Trial
		var worst *watched
		own := 0
		all := 0
		for _, a := range s.Arms {
			trials := slices.DeleteFunc(slices.Clone(a.Trials[kind]), func(t result.Trial) bool { return t.InjectUs < 0 })
			if len(trials) == 0 {
				continue
			}
			slices.SortStableFunc(trials, func(x, y result.Trial) int { return cmp.Compare(x.OutageMs, y.OutageMs) })
			all += len(trials)
			if w := s.watch(a, trials[len(trials)-1]); worst == nil || w.trial.OutageMs >= worst.trial.OutageMs {
				worst = w
			}
			if t := trials[(len(trials)-1)/2]; slowest == nil || t.OutageMs > median.OutageMs {
				slowest = a
				median = t
				own = len(trials)
			}
		}

		if worst != nil {
			worst.rank = "the longest outage"
			worst.n = all
			w := s.watch(slowest, median)
			w.rank = medianRank
			w.n = own
		}
	}
}

const medianRank = "the median outage"

// watchedOf returns the watched trials of a fault kind, in the order of selection.
func (s *Trials) watchedOf(kind string) []*watched {
	return slices.DeleteFunc(slices.Clone(s.watching), func(w *watched) bool { return w.trial.Kind != kind })
}

// The window around a fault, in microseconds.
const (
	beforeFault   = 500_000
	afterFaultMin = 1_000_000
	afterFaultMax = 10_000_000
)

// afterHealing is the minimum number of milliseconds shown after a fault ends.
const afterHealing = 1000

// alignedTrials holds the trials of one fault kind in one arm, aligned so that each fault is at time 0.
type alignedTrials struct {
	windows []model.Window // one per trial, in chronological order
	bin     int64          // microseconds
	bins    int
	// acked[trial][bin] counts acknowledgements. responses[bin] holds the response times of the operations scheduled in
	// that bin, over all trials.
	acked     [][]float64
	responses [][]float64
}

// alignKind aligns the trials of a fault kind. All arms get the same window and bins, so that they can be compared.
func (s *Trials) alignKind(kind string) {
	worst := 0.0
	offered := 0.0
	for _, a := range s.Arms {
		if most, ok := a.Outages(kind).Max(); ok {
			worst = max(worst, most)
		}
		if a.Steady != nil {
			offered = max(offered, a.Steady.OfferedPerS)
		}
	}

	shown := worst * 1.75
	if kindOf(kind).Lasts() {
		shown = s.lasted(kind) + afterHealing
	}

	after := int64(math.Ceil(shown/500)) * 500_000
	after = min(max(min(after, s.untilNext(kind)), afterFaultMin), afterFaultMax)
	bin := int64(10_000)
	for _, wider := range []int64{20_000, 50_000, 100_000} {
		if offered*float64(bin)/1e6 < 5 {
			bin = wider
		}
	}

	for _, a := range s.Arms {
		if len(a.Trials[kind]) > 0 {
			s.aligned[a][kind] = newAlignedTrials(a.Trials[kind], bin, after)
		}
	}
}

// lasted returns the longest time for which a fault of this kind was active, in milliseconds.
func (s *Trials) lasted(kind string) float64 {
	longest := 0.0
	for _, a := range s.Arms {
		for _, t := range a.Trials[kind] {
			longest = max(longest, float64(t.HealUs-t.InjectUs)/1e3)
		}
	}
	return longest
}

// untilNext returns the shortest time from a fault of this kind to the next fault, in microseconds, rounded down to a
// multiple of 500 ms.
func (s *Trials) untilNext(kind string) int64 {
	least := int64(afterFaultMax)
	for _, a := range s.Arms {
		for _, t := range a.Trials[kind] {
			for _, others := range a.AllTrials() {
				for _, next := range others {
					if next.CommandUs > t.InjectUs {
						least = min(least, next.CommandUs-t.InjectUs)
					}
				}
			}
		}
	}
	return least / 500_000 * 500_000
}

func newAlignedTrials(trials []result.Trial, bin, after int64) *alignedTrials {
	e := &alignedTrials{bin: bin, bins: int((beforeFault + after) / bin)}
	for _, t := range trials {
		if t.InjectUs >= 0 {
			e.windows = append(e.windows, model.Window{
				From: t.InjectUs - beforeFault,
				To:   t.InjectUs - beforeFault + int64(e.bins)*bin,
			})
		}
	}

	slices.SortFunc(e.windows, func(a, b model.Window) int { return int(a.From - b.From) })
	e.acked = make([][]float64, len(e.windows))
	for i := range e.acked {
		e.acked[i] = make([]float64, e.bins)
	}

	e.responses = make([][]float64, e.bins)
	return e
}

// add counts an operation in every trial whose window it falls in; windows may overlap.
func (e *alignedTrials) add(op *result.OpRow, response float64) {
	e.each(op.IntendedUs, func(_, bin int) { e.responses[bin] = append(e.responses[bin], response) })
	if op.Outcome == "ok" {
		e.each(op.DoneUs, func(trial, bin int) { e.acked[trial][bin] += float64(op.SampledOneIn) })
	}
}

func (e *alignedTrials) each(t int64, visit func(trial, bin int)) {
	first, _ := model.Find(e.windows, t)
	for i := first; i < len(e.windows) && e.windows[i].From <= t; i++ {
		if t < e.windows[i].To {
			visit(i, int((t-e.windows[i].From)/e.bin))
		}
	}
}

// empty reports whether the windows contain no operations.
func (e *alignedTrials) empty() bool {
	for _, values := range e.responses {
		if len(values) > 0 {
			return false
		}
	}
	return true
}
