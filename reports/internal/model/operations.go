package model

import (
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/plot"
)

// taker is a callback that receives an operation, its arm and its response time (see [Waited]).
type taker func(a *Arm, op *result.OpRow, response float64)

// EachOp reads the recorded operations in a single pass and passes each one to every callback.
func (s *Study) EachOp(takers ...taker) error {
	s.opsRead = true
	byName := map[string]*Arm{}
	for _, a := range s.Arms {
		byName[a.Name] = a
	}

	for op, err := range s.Ops() {
		if err != nil {
			return err
		}
		response := Waited(&op)
		for _, take := range takers {
			take(byName[op.Arm], &op, response)
		}
	}
	return nil
}

// ReadRest reads and validates the records that the report did not use, so that a corrupt result never gets a report.
func (s *Study) ReadRest() error {
	if !s.opsRead {
		if err := s.EachOp(); err != nil {
			return err
		}
	}
	if !s.IntervalsRead {
		for _, err := range s.Intervals() {
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// Waited returns the response time of an operation in microseconds. It returns +Inf if the operation did not succeed,
// so that errors never improve a percentile.
func Waited(op *result.OpRow) float64 {
	if op.Outcome != "ok" {
		return math.Inf(1)
	}
	return max(0, float64(op.DoneUs-op.IntendedUs))
}

// GaveUp returns the microseconds from the intended start until the operation completed or the client gave up. It
// returns 0 if the operation was never sent.
func GaveUp(op *result.OpRow) float64 {
	if op.DoneUs < op.IntendedUs {
		return 0
	}
	return float64(op.DoneUs - op.IntendedUs)
}

// Add records the response time of an operation and, if it succeeded, its service time.
func (l *Latencies) Add(op *result.OpRow, response float64) {
	weight := float64(op.SampledOneIn)
	l.Response.Add(response, weight)
	if op.Outcome == "ok" && op.SentUs >= 0 && op.DoneUs >= op.SentUs {
		l.Service.Add(float64(op.DoneUs-op.SentUs), weight)
	}
}

// Merge adds the operations of another sample.
func (l *Latencies) Merge(other *Latencies) {
	l.Response.Merge(&other.Response)
	l.Service.Merge(&other.Service)
}

// Line returns the percentiles of the sample for a chart. It has none if the sample is too small for a median.
func (l *Latencies) Line(label string) plot.SpectrumArm {
	if l.Response.Len() < stats.MinSample(.5) {
		return plot.SpectrumArm{Label: label}
	}
	return plot.SpectrumArm{Label: label, Response: Percentiles(&l.Response), Service: Percentiles(&l.Service)}
}

// Percentiles returns the percentiles of a sample. It omits the percentiles that are infinite or that need a larger
// sample.
func Percentiles(w *stats.Weighted) []plot.Percentile {
	qs := plot.SpectrumQuantiles(w.Len())
	var line []plot.Percentile
	for i, us := range w.Quantiles(qs) {
		if math.IsInf(us, 1) {
			break // the remaining operations did not succeed
		}
		line = append(line, plot.Percentile{Q: qs[i], Us: us})
	}
	return line
}

// P50 returns the median.
func P50(q result.Quantiles) *float64 { return q.P50 }

// P99 returns the 99th percentile.
func P99(q result.Quantiles) *float64 { return q.P99 }
