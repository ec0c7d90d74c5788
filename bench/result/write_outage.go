package result

import (
	"slices"
	"sync"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// correctionMinMs is the increase up to which a stored outage is kept.
const correctionMinMs = 10

// correctOutages lengthens the outages that earlier releases ended with a successful read, and adds a warning for each
// affected arm and fault kind.
func (r *Result) correctOutages() {
	acknowledged := sync.OnceValue(r.acknowledgedOps)
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		for j := range arm.Faults {
			f, corrected, code := &arm.Faults[j], 0, FindingCode(finding.OutageCorrected)
			for k := range r.Trials {
				t := &r.Trials[k]
				if t.Arm != arm.Name || t.Kind != f.Kind || t.ReadOutageMs >= 0 || t.NoFailoverMs > 0 {
					continue
				}

				ops, found := acknowledged()[t.Arm]
				if found && !ops.reads {
					continue
				}

				from, to, exact := writeGap(t, ops.writes)
				if ms := float64(to-from) / 1e3; from >= 0 && ms > t.OutageMs+correctionMinMs {
					if to == t.EndUs {
						to = -1 // no write ended the outage
					}
					t.LastAckUs = from
					t.FirstAckUs = to
					t.FirstWriteUs = to
					t.OutageMs = ms
					corrected++
					if !exact {
						code = finding.OutageCorrectedBound
						f.OutageLowerBound = true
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

// writeGap returns an interval of a trial without an acknowledged write. Unless it is exact, it is a lower bound.
func writeGap(t *Trial, writes []int64) (from, to int64, exact bool) {
	switch {
	case len(writes) == 0:
	case t.CommitUs < 0 && t.Kind != faultkind.NoOp:
		// Without the time of an election, the stored times may lie anywhere in the trial.
		from, to = longestGap(writes, max(t.CommandUs, t.InjectUs), t.EndUs)
		return from, to, to < t.EndUs
	case t.FirstWriteUs < 0 && t.FirstAckUs >= 0:
		// Either no write followed, or the release did not store its time.
		if i, _ := slices.BinarySearch(writes, t.FirstAckUs); i < len(writes) {
			return t.LastAckUs, min(writes[i], t.EndUs), false
		}
		return t.LastAckUs, t.EndUs, false
	}
	return t.LastAckUs, t.FirstWriteUs, false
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

// armOps describes the successful operations of an arm.
type armOps struct {
	writes []int64 // the sorted completion times, from the periods in which all operations were stored
	reads  bool    // a read succeeded
}

// acknowledgedOps returns the successful operations by arm. It returns nil if the file cannot be read; [Result.Ops]
// reports that error.
func (r *Result) acknowledgedOps() map[string]armOps {
	arms := map[string]armOps{}
	for op, err := range r.Ops() {
		if err != nil {
			return nil
		}
		ops := arms[op.Arm]
		if op.Outcome == "ok" && op.Kind == "get" {
			ops.reads = true
		} else if op.Outcome == "ok" && op.SampledOneIn == 1 {
			ops.writes = append(ops.writes, op.DoneUs)
		}
		arms[op.Arm] = ops
	}

	for _, ops := range arms {
		slices.Sort(ops.writes)
	}
	return arms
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
			from = last
			to = at
		}
		last = at
	}
	return from, to
}
