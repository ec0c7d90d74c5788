package result

import (
	"maps"
	"slices"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// correctMedians recomputes the medians over trials and runs. For an even sample size, earlier releases stored the
// lower of the two middle values. They also took all numbers of a load level from one run. Such values would disagree
// with the report's charts, which are computed from the raw rows.
func (r *Result) correctMedians() {
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		if len(arm.ClosedRuns) > 0 {
			arm.Closed = ClosedMedians(arm.ClosedRuns)
		}
		if len(arm.OpenRuns) > 1 {
			arm.Open = OpenMedians(arm.OpenRuns)
		}
		for j := range arm.Faults {
			r.correctFault(arm.Name, &arm.Faults[j])
		}
		if arm.Exchange != nil {
			r.correctExchange(arm.Name, arm.Exchange)
		}
		if arm.Saturation != nil {
			r.correctSaturation(arm.Name, arm.Saturation)
		}
	}
}

// samples returns the values of an arm's trials of one fault kind, by metric and by phase.
func (r *Result) samples(arm, kind string) (values, phases map[string][]float64) {
	fields := metric.Fault.Fields()
	values = map[string][]float64{}
	phases = map[string][]float64{}
	for i := range r.Trials {
		t := &r.Trials[i]
		if t.Arm != arm || t.Kind != kind {
			continue
		}
		for _, field := range fields {
			if v, ok := field.Value(t); ok {
				values[field.Name] = append(values[field.Name], v)
			}
		}
		for name, ms := range t.PhasesMs() {
			phases[name] = append(phases[name], ms)
		}
	}

	return values, phases
}

func (r *Result) correctFault(arm string, f *FaultSummary) {
	values, phases := r.samples(arm, f.Kind)
	for _, field := range metric.Fault.Fields() {
		q := f.quantiles(field)
		correctMedian(q.N, &q.P50, values[field.Name])
	}
	for name, q := range f.PhasesMs {
		correctMedian(q.N, &q.P50, phases[name])
		f.PhasesMs[name] = q
	}
}

func (r *Result) correctExchange(arm string, x *Exchange) {
	correct := func(medians map[*Median]func(*ExchangeRow) float64, has func(*ExchangeRow) bool) {
		var rows []*ExchangeRow
		for i := range r.Exchange {
			if row := &r.Exchange[i]; row.Arm == arm && !row.Disturbed() && has(row) {
				rows = append(rows, row)
			}
		}
		correctOver(rows, medians)
	}

	for i := range x.Cells {
		c := &x.Cells[i]
		correct(c.OverRuns(), func(row *ExchangeRow) bool {
			return row.Mode == c.Mode && row.SizeBytes == c.SizeBytes && row.InFlight == c.InFlight
		})
	}

	for i := range x.Heartbeats {
		d := &x.Heartbeats[i]
		correct(d.OverRuns(), func(row *ExchangeRow) bool { return row.Mode == ModeHeartbeat && row.Beside == d.Beside })
	}

	for i := range x.Connections {
		c := &x.Connections[i]
		correct(c.OverRuns(), func(row *ExchangeRow) bool { return row.Mode == ModeConnect && row.Beside == c.How })
	}
}

func (r *Result) correctSaturation(arm string, s *Saturation) {
	var knees []float64
	for _, run := range s.Runs {
		if run.KneePerS != nil {
			knees = append(knees, *run.KneePerS)
		}
	}

	if correctMedian(s.Knee.N, &s.Knee.Median, knees) {
		s.MaxPerS = *s.Knee.Median
	}

	for i := range s.Points {
		p, tried := &s.Points[i], []*SaturationRow{}
		for j := range r.Saturation {
			if row := &r.Saturation[j]; row.Arm == arm && row.Phase == SaturationSearch && row.RatePerS == p.OfferedPerS &&
				row.Outcome != OutcomeInvalid {
				tried = append(tried, row)
			}
		}

		achieved := Median{N: len(tried), Median: &p.AchievedPerS}
		correctOver(tried, map[*Median]func(*SaturationRow) float64{
			&achieved:    func(row *SaturationRow) float64 { return row.AchievedPerS },
			&p.P50OverUs: func(row *SaturationRow) float64 { return row.P50Us },
			&p.P99OverUs: func(row *SaturationRow) float64 { return row.P99Us },
		})

		p.AchievedPerS = *achieved.Median
		if p.P50OverUs.Median != nil && p.P99OverUs.Median != nil {
			p.P50Us, p.P99Us = *p.P50OverUs.Median, *p.P99OverUs.Median
		}
	}

	for i := range s.Shares {
		share, last := &s.Shares[i], map[int]*SaturationRow{}
		for j := range r.Saturation {
			if row := &r.Saturation[j]; row.Arm == arm && row.Phase == SaturationShare && row.Share == share.Share {
				last[row.Run] = row // the last attempt wins
			}
		}
		correctOver(slices.Collect(maps.Values(last)), share.OverRuns())
	}
}

// correctOver applies correctMedian to each median, using one value per row. It skips negative (unmeasured) values.
func correctOver[R any](rows []*R, medians map[*Median]func(*R) float64) {
	for m, of := range medians {
		var values []float64
		for _, row := range rows {
			if v := of(row); v >= 0 {
				values = append(values, v)
			}
		}
		correctMedian(m.N, &m.Median, values)
	}
}

// correctMedian replaces *p50 with the true median if it is the lower middle value of an even-sized sample, and reports
// whether it did. It changes nothing if *p50 or n does not match values.
func correctMedian(n int, p50 **float64, values []float64) bool {
	if *p50 == nil || n == 0 || n%2 == 1 || n != len(values) {
		return false
	}
	slices.Sort(values)
	if **p50 != values[n/2-1] {
		return false
	}
	middle := stats.Median(values)
	*p50 = &middle
	return true
}
