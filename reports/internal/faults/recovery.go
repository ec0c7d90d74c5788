package faults

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// Recovery describes how a fault kind affects an arm's throughput and latency. Values are medians over trials unless
// noted otherwise.
type Recovery struct {
	Trials int // 0 if the arm has no such trials or no timeline
	// Dip100ms and Dip1s are the largest throughput shortfalls in any 100 ms and 1 s window, as fractions of the offered
	// load.
	Dip100ms, Dip1s float64
	Backlog         float64 // the peak number of operations in flight
	PeakUs          float64 // the longest response time of an acknowledged operation
	Shed            bool    // the in-flight limit capped the backlog in some trial
	// Us is the recovery time in microseconds; see [result.Trial.RecoveryUs]. It is +Inf unless most trials
	// recovered.
	Us          float64
	Unrecovered int     // trials that ended without a recovery
	Relapsed    int     // unrecovered trials whose latency was briefly normal, e.g. until the killed node restarted
	WaitedUs    float64 // the duration of the shortest unrecovered trial
}

// RecoveryOf computes the recovery from the timeline and the trials.
func RecoveryOf(s *model.Study, a *model.Arm, kind string) Recovery {
	r := Recovery{WaitedUs: math.Inf(1)}
	var short, long, backlogs, times, peaks []float64
	for _, t := range a.Trials[kind] {
		bins := between(a.Bins, t.CommandUs, t.EndUs)
		if t.CommandUs < 0 || len(bins) == 0 {
			continue
		}

		peak := slices.MaxFunc(bins, func(x, y result.TimelineBin) int { return cmp.Compare(x.InFlight, y.InFlight) })
		slowest := slices.MaxFunc(bins, func(x, y result.TimelineBin) int { return cmp.Compare(x.MaxUs, y.MaxUs) })
		peaks = append(peaks, float64(max(0, slowest.MaxUs)))
		us := recoveryUs(s, t)
		if math.IsInf(us, 1) {
			r.Unrecovered++
			r.WaitedUs = min(r.WaitedUs, float64(t.EndUs-t.CommandUs))
			if t.RecoverUs >= 0 {
				r.Relapsed++
			}
		}

		short, long = append(short, dip(a.Bins, t, 100_000)), append(long, dip(a.Bins, t, 1_000_000))
		backlogs, times = append(backlogs, float64(peak.InFlight)), append(times, us)
		r.Trials++
		r.Shed = r.Shed || t.Shed > 0
	}

	if r.Trials > 0 {
		r.Dip100ms, r.Dip1s, r.Backlog = *model.Median(short), *model.Median(long), *model.Median(backlogs)
		r.PeakUs = *model.Median(peaks)
		r.Us = math.Inf(1)
		if 2*r.Unrecovered < r.Trials {
			r.Us = *model.Median(times)
		}
	}
	return r
}

// recoveryUs returns a trial's recovery time, or +Inf if latency was never back to normal.
func recoveryUs(s *model.Study, t result.Trial) float64 {
	if t.RecoverUs < 0 || timedOut(s, t) {
		return math.Inf(1)
	}
	return float64(t.RecoveryUs())
}

// recoveryCell formats the median recovery time of some trials. If most of them were degraded until the healing, that
// time is mainly the length of the fault, so the cell counts from the healing.
func recoveryCell(us float64, trials ...result.Trial) table.Cell {
	if math.IsInf(us, 1) {
		return table.Cell{Text: "not recovered", Tone: table.Bad}
	}

	var afterHealing []float64
	for _, t := range trials {
		switch degraded, known := t.DegradedUntilHealed(); {
		case degraded && !known:
			return table.Of("not measured")
		case degraded:
			afterHealing = append(afterHealing, float64(t.RecoverUs-t.HealUs))
		}
	}
	if 2*len(afterHealing) < max(1, len(trials)) {
		return format.TimeCell(us)
	}
	return table.Of("until healed + " + format.Duration(*model.Median(afterHealing)))
}

// timedOut reports whether the benchmark gave up waiting for normal latency and for all nodes to catch up.
func timedOut(s *model.Study, t result.Trial) bool {
	return slices.ContainsFunc(s.Summary.Findings, func(f result.Finding) bool {
		return f.Code == finding.NotRecovered && f.Arm == t.Arm && f.Values[finding.Fault] == t.Kind &&
			f.Values[finding.Trial] == float64(t.Trial)
	})
}

// between returns the bins that start in [from, to).
func between(bins []result.TimelineBin, from, to int64) []result.TimelineBin {
	index := func(us int64) int {
		i, _ := slices.BinarySearchFunc(bins, us, func(b result.TimelineBin, us int64) int {
			return cmp.Compare(b.StartUs, us)
		})
		return i
	}
	return bins[index(from):max(index(from), index(to))]
}

// dip returns the largest shortfall of acknowledgements in any window that ends within a trial. The shortfall is
// relative to the operations scheduled in that window, so that variation in arrivals does not count as a dip.
func dip(all []result.TimelineBin, t result.Trial, windowUs int64) (worst float64) {
	bins := between(all, t.CommandUs-windowUs, t.EndUs)
	var offered, ok int64
	first := 0
	for _, b := range bins {
		offered += b.Offered
		ok += b.OK
		for ; b.StartUs-bins[first].StartUs >= windowUs; first++ {
			offered -= bins[first].Offered
			ok -= bins[first].OK
		}
		if b.StartUs >= t.CommandUs && offered > 0 {
			worst = max(worst, 1-float64(ok)/float64(offered))
		}
	}

	return worst
}

// BacklogText returns the peak backlog, as a lower bound if operations were shed.
func (r Recovery) BacklogText() string {
	if r.Shed {
		return "≥ " + format.Grouped(int64(r.Backlog))
	}
	return format.Grouped(int64(r.Backlog))
}

// Failure describes the trials that did not recover, or returns "" if all trials recovered.
func (r Recovery) Failure() string {
	if r.Unrecovered == 0 {
		return ""
	}
	what := "did not recover"
	if r.Relapsed == r.Unrecovered {
		what = "recovered only briefly"
	}
	return fmt.Sprintf("the cluster %s in %d of %s (observed for %s)", what, r.Unrecovered,
		format.Plural(r.Trials, "trial"), format.AtLeast(r.WaitedUs))
}

func (s *Trials) recoveryTable(kind string) *table.Table {
	accepted := ""
	if p99 := s.Setting("trial.recovered_p99"); p99 != "" {
		accepted = " A p99 of up to " + p99 + " also counts as recovered."
	}

	t := s.Table("Recovery from "+kind+": medians over trials. The throughput dip is the share of the offered rate that "+
		"is missing in the worst window. The backlog counts operations in flight. The recovery time runs from the fault "+
		"until the backlog has drained and p99 is within twice, or within 10 ms of, its steady-state value. It "+
		"includes a later outage, but not the normal service before that."+accepted, 0,
		"dip, worst 100 ms", "dip, worst second", "peak backlog", "peak latency", "recovery time", "trials not recovered")
	for _, a := range s.Arms {
		if r := RecoveryOf(s.Study, a, kind); r.Trials > 0 {
			a.Row(t, table.Ofn("%.0f%%", 100*r.Dip100ms), table.Ofn("%.0f%%", 100*r.Dip1s), table.Of(r.BacklogText()),
				format.TimeCell(r.PeakUs), recoveryCell(r.Us, a.Trials[kind]...), format.Bad(int64(r.Unrecovered)))
		}
	}

	return t
}

// unrecovered returns a caution if any trial ended without a recovery.
func (s *Trials) unrecovered() []string {
	all := Recovery{WaitedUs: math.Inf(1)}
	for _, kind := range s.Kinds {
		for _, a := range s.Arms {
			r := RecoveryOf(s.Study, a, kind)
			all.Trials += r.Trials
			all.Unrecovered += r.Unrecovered
			all.Relapsed += r.Relapsed
			all.WaitedUs = min(all.WaitedUs, r.WaitedUs)
		}
	}
	if all.Unrecovered == 0 {
		return nil
	}
	return []string{format.Titled(all.Failure()) + "."}
}
