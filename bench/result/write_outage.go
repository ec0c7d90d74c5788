package result

import (
	"slices"
	"sync"

	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// correctionMinMs is the increase up to which a stored outage is kept.
const correctionMinMs = 10

// correctOutages lengthens the outages that earlier releases ended with a successful read, and adds a warning for each
// affected arm and fault kind.
func (r *Result) correctOutages() {
	writes := sync.OnceValue(r.acknowledgedWrites)
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		for j := range arm.Faults {
			f, corrected, code := &arm.Faults[j], 0, FindingCode(finding.OutageCorrected)
			for k := range r.Trials {
				t := &r.Trials[k]
				if t.Arm != arm.Name || t.Kind != f.Kind || t.ReadOutageMs >= 0 || t.NoFailoverMs > 0 {
					continue
				}
				// No write was acknowledged between these two times, so their distance is a lower bound. Without the
				// time of an election, they may lie anywhere in the trial, and only the operations show the outage.
				from, to, exact := t.LastAckUs, t.FirstWriteUs, false
				if t.CommitUs < 0 && t.Kind != KindNoOp && len(writes()[t.Arm]) > 0 {
					from, to = longestGap(writes()[t.Arm], t.CommandUs, t.EndUs)
					exact = to < t.EndUs
				}
				if ms := float64(to-from) / 1e3; from >= 0 && ms > t.OutageMs+correctionMinMs {
					t.LastAckUs, t.FirstAckUs, t.FirstWriteUs, t.OutageMs = from, to, to, ms
					if corrected++; !exact {
						code = finding.OutageCorrectedBound
					}
				}
			}
			if corrected > 0 {
				r.summarizeOutages(arm.Name, f)
				r.addFinding(arm, NewFinding(code, 0, finding.Values{"kind": f.Kind, "corrected": corrected, "trials": f.Trials}))
			}
		}
	}
}

// summarizeOutages recomputes the quantiles that depend on the start and the end of the outages.
func (r *Result) summarizeOutages(arm string, f *FaultSummary) {
	if f.NoFailover != nil {
		return // see Censor
	}
	values, phases := r.samples(arm, f.Kind)
	f.OutageMs = Quantiles(stats.OrderOf(values[metric.Outage]))
	for name := range f.PhasesMs {
		f.PhasesMs[name] = Quantiles(stats.OrderOf(phases[name]))
	}
}

// acknowledgedWrites returns the sorted completion times of each arm's successful writes, from the periods in which all
// operations were stored. It returns nil if the file cannot be read; [Result.Ops] reports that error.
func (r *Result) acknowledgedWrites() map[string][]int64 {
	writes := map[string][]int64{}
	for op, err := range r.Ops() {
		if err != nil {
			return nil
		}
		if op.Kind != "get" && op.Outcome == "ok" && op.SampledOneIn == 1 {
			writes[op.Arm] = append(writes[op.Arm], op.DoneUs)
		}
	}
	for _, times := range writes {
		slices.Sort(times)
	}
	return writes
}

// longestGap returns the longest interval between the sorted times that overlaps [start, end], truncated at end.
func longestGap(times []int64, start, end int64) (from, to int64) {
	const storedBeforeUs = 1e6 // all operations are stored from this long before a fault
	first, _ := slices.BinarySearch(times, start+1)
	past, _ := slices.BinarySearch(times, max(start+1, end))
	last := start
	if first > 0 && times[first-1] >= start-storedBeforeUs {
		last = times[first-1]
	}
	for _, at := range append(times[first:past:past], end) {
		if at-last > to-from {
			from, to = last, at
		}
		last = at
	}
	return from, to
}
