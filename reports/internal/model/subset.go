package model

import (
	"iter"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// Only returns a study of the arms for which keep returns true, as if the others had not been measured. The arms keep
// their labels.
func (s *Study) Only(keep func(*Arm) bool) *Study {
	r := *s.Result
	subset := &Study{Result: &r, Results: s.Results, Calls: s.Calls, Hosts: s.Hosts, stored: s.Stored()}
	subset.Arms = slices.DeleteFunc(slices.Clone(s.Arms), func(a *Arm) bool { return !keep(a) })

	r.Summary.Arms = rowsOf(subset, r.Summary.Arms, func(a *result.Arm) string { return a.Name })
	r.Summary.Findings = rowsOf(subset, r.Summary.Findings, func(f *result.Finding) string { return f.Arm })
	r.Trials = rowsOf(subset, r.Trials, func(t *result.Trial) string { return t.Arm })
	r.Timeline = rowsOf(subset, r.Timeline, func(b *result.TimelineBin) string { return b.Arm })
	r.Stages = rowsOf(subset, r.Stages, func(row *result.StageRow) string { return row.Arm })
	r.Events = rowsOf(subset, r.Events, func(e *result.Event) string { return e.Arm })
	r.Exchange = rowsOf(subset, r.Exchange, func(row *result.ExchangeRow) string { return row.Arm })
	r.Saturation = rowsOf(subset, r.Saturation, func(row *result.SaturationRow) string { return row.Arm })

	subset.Kinds = slices.DeleteFunc(slices.Clone(s.Kinds), func(kind string) bool {
		return !slices.ContainsFunc(subset.Arms, func(a *Arm) bool {
			return len(a.AllTrials()[kind]) > 0 ||
				slices.ContainsFunc(a.Faults, func(f result.FaultSummary) bool { return f.Kind == kind })
		})
	})

	if !slices.ContainsFunc(r.Summary.Findings, func(f result.Finding) bool { return f.Severity.Fails() }) {
		r.Summary.Verdict = result.VerdictOK
	}
	return subset
}

// Stored returns the study of all arms from which [Study.Only] derived s, or else s.
func (s *Study) Stored() *Study {
	if s.stored != nil {
		return s.stored
	}
	return s
}

// Ops is like [result.Result.Ops], but omits the arms that [Study.Only] left out.
func (s *Study) Ops() iter.Seq2[result.OpRow, error] {
	return recordsOf(s, s.Result.Ops(), func(op *result.OpRow) string { return op.Arm })
}

// Intervals is like [result.Result.Intervals], but omits the arms that [Study.Only] left out.
func (s *Study) Intervals() iter.Seq2[result.Interval, error] {
	return recordsOf(s, s.Result.Intervals(), func(i *result.Interval) string { return i.Arm })
}

func (s *Study) hasArm(name string) bool {
	return slices.ContainsFunc(s.Arms, func(a *Arm) bool { return a.Name == name })
}

// rowsOf returns the rows that belong to the arms of s.
func rowsOf[T any](s *Study, rows []T, arm func(*T) string) (kept []T) {
	for i := range rows {
		if s.hasArm(arm(&rows[i])) {
			kept = append(kept, rows[i])
		}
	}
	return kept
}

// recordsOf returns the records that belong to the arms of s, and all errors.
func recordsOf[T any](s *Study, records iter.Seq2[T, error], arm func(*T) string) iter.Seq2[T, error] {
	if s.stored == nil {
		return records
	}
	return func(yield func(T, error) bool) {
		for record, err := range records {
			if (err != nil || s.hasArm(arm(&record))) && !yield(record, err) {
				return
			}
		}
	}
}
