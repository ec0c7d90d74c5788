package result

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/result/metric"
)

// summaryRow is a row of summary.csv. The file is in long format, with one value per row, for use in spreadsheets and
// data frames.
type summaryRow struct {
	Arm      string `csv:"arm"`
	Section  string `csv:"section"` // floor, steady, closed, saturation, fault, stage, safety, calibration, exchange, wire
	Subject  string `csv:"subject"` // for example, the fault kind, stage or closed-loop concurrency
	Metric   string `csv:"metric"`
	Quantile string `csv:"quantile"` // empty for a plain number
	Unit     string `csv:"unit"`
	N        string `csv:"n"`
	Value    string `csv:"value"` // empty when the sample is too small
}

// summaryTable collects rows.
type summaryTable struct{ rows []summaryRow }

func (t *summaryTable) number(arm, section, subject, name, unit string, value float64) {
	t.rows = append(t.rows, summaryRow{
		Arm:     arm,
		Section: section,
		Subject: subject,
		Metric:  name,
		Unit:    unit,
		Value:   formatFloat(value),
	})
}

func (t *summaryTable) quantiles(arm, section, subject, name, unit string, q Quantiles) {
	for _, p := range []struct {
		name   string
		value  *float64
		always bool
	}{
		{"min", q.Min, false}, {"p50", q.P50, true}, {"p90", q.P90, false}, {"p95", q.P95, false},
		{"p99", q.P99, true}, {"p999", q.P999, false}, {"max", q.Max, false},
	} {
		if p.value == nil && !p.always {
			continue
		}

		row := summaryRow{
			Arm:      arm,
			Section:  section,
			Subject:  subject,
			Metric:   name,
			Quantile: p.name,
			Unit:     unit,
			N:        strconv.Itoa(q.N),
		}

		if p.value != nil {
			row.Value = formatFloat(*p.value)
		}
		t.rows = append(t.rows, row)
	}
}

// median adds a median over runs, unless it has no values.
func (t *summaryTable) median(arm, section, subject, name, unit string, m Median) {
	if m.Median != nil {
		t.rows = append(t.rows, summaryRow{
			Arm:      arm,
			Section:  section,
			Subject:  subject,
			Metric:   name,
			Unit:     unit,
			N:        strconv.Itoa(m.N),
			Quantile: "median of runs",
			Value:    formatFloat(*m.Median),
		})
	}
}

// record adds the metrics of a record.
func (t *summaryTable) record(arm, section, subject string, fields []metric.Field, record any) {
	for _, f := range slices.CompactFunc(fields, func(a, b metric.Field) bool { return a.CSV == b.CSV }) {
		if q, ok := f.Pointer(record).(*Quantiles); ok {
			if q.N > 0 || !f.Optional {
				t.quantiles(arm, section, subject, f.CSV, string(f.Unit), *q)
			}
		} else if v, ok := f.Value(record); ok {
			t.number(arm, section, subject, f.CSV, string(f.Unit), v)
		}
	}
}

func formatFloat(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

func writeSummaryCSV(w io.Writer, s Summary) error {
	t := &summaryTable{}
	t.quantiles("", "calibration", "", "fsync", "us", s.Calibration.FsyncUs)
	t.quantiles("", "calibration", "", "rtt", "us", s.Calibration.RTTUs)
	for _, r := range s.Calibration.Transports {
		subject := fmt.Sprintf("transport=%s/payload=%dB", r.Name, r.PayloadBytes)
		if r.Link != "" {
			subject += "/link=" + r.Link
		}
		t.quantiles("", "calibration", subject, "rtt", "us", r.RTTUs)
		t.quantiles("", "calibration", subject, "heartbeat_rtt", "us", r.HeartbeatRTTUs)
	}

	t.quantiles("", "calibration", "", "timer_late", "us", s.Calibration.TimerLateUs)
	t.number("", "calibration", "", "generator_max", "1/s", s.Calibration.GeneratorMaxPerS)
	for _, arm := range s.Arms {
		if arm.FloorUs != nil {
			t.number(arm.Name, "floor", "", "commit", "us", *arm.FloorUs)
		}

		t.steady(arm)
		t.closed(arm)
		t.saturation(arm)
		t.faults(arm)
		t.exchange(arm)
		for _, stage := range slices.Sorted(maps.Keys(arm.StagesUs)) {
			t.quantiles(arm.Name, "stage", stage, "since_proposed", "us", arm.StagesUs[stage])
		}

		t.number(arm.Name, "safety", "", "acked", "1", float64(arm.Safety.Acked))
		t.number(arm.Name, "safety", "", "checkable", "1", float64(arm.Safety.Checkable))
		t.number(arm.Name, "safety", "", "lost", "1", float64(arm.Safety.Lost))
		t.number(arm.Name, "safety", "", "checked_ops", "1", float64(arm.Safety.CheckedOps))
	}

	return encodeCSV(w, t.rows)
}

func (t *summaryTable) steady(arm Arm) {
	s := arm.Steady
	if s == nil {
		return
	}
	t.number(arm.Name, "steady", "", "duration", "s", s.DurationS)
	t.number(arm.Name, "steady", "", "offered", "1/s", s.OfferedPerS)
	t.record(arm.Name, "steady", "", metric.Steady.Fields(), s)
	t.quantiles(arm.Name, "steady", "", "send_lag", "us", s.SendLagUs)
	t.number(arm.Name, "steady", "", "ok", "1", float64(s.OK))
	t.number(arm.Name, "steady", "", "failed", "1", float64(s.Failed))
	t.number(arm.Name, "steady", "", "unknown", "1", float64(s.Unknown))
	t.number(arm.Name, "steady", "", "shed", "1", float64(s.Shed))
}

func (t *summaryTable) closed(arm Arm) {
	for _, p := range arm.Closed {
		subject := fmt.Sprintf("proposers=%d/payload=%dB", p.Proposers, p.PayloadBytes)
		t.record(arm.Name, "closed", subject, p.measured(), &p)
	}
}

func (t *summaryTable) faults(arm Arm) {
	primary := slices.DeleteFunc(metric.Fault.Fields(), func(f metric.Field) bool { return f.Secondary })
	secondary := slices.DeleteFunc(metric.Fault.Fields(), func(f metric.Field) bool { return !f.Secondary })
	for _, f := range arm.Faults {
		t.number(arm.Name, "fault", f.Kind, "trials", "1", float64(f.Trials))
		if n := f.NoFailover; n != nil {
			t.number(arm.Name, "fault", f.Kind, "no_failover_trials", "1", float64(n.Trials))
			t.number(arm.Name, "fault", f.Kind, "no_failover_within", "ms", n.WithinMs)
		}
		t.record(arm.Name, "fault", f.Kind, primary, &f)
		for _, phase := range slices.Sorted(maps.Keys(f.PhasesMs)) {
			t.quantiles(arm.Name, "fault", f.Kind, "phase_"+phase, "ms", f.PhasesMs[phase])
		}
		t.record(arm.Name, "fault", f.Kind, secondary, &f)
		for _, name := range []string{metric.Outage, metric.ReadOutage} {
			if low := f.LowerBounds(name); low.N > 0 {
				t.quantiles(arm.Name, "fault", f.Kind, name+"_low", "ms", low)
			}
		}
	}
}
