package result

import (
	"cmp"
	"maps"
	"math"
	"sort"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/internal/stats"
)

// OperationHistograms holds the response times of reads and of writes, in microseconds. Neither histogram is nil. They
// are sparse, because a result can have thousands of runs; MergeInto converts them.
type OperationHistograms struct {
	Read, Write *hdrhistogram.PackedHistogram
}

// ArmHistograms holds the response times in the steady phases of an arm.
type ArmHistograms struct {
	OperationHistograms                       // of all runs
	Runs                []OperationHistograms // of each run that has a steady phase, in order
}

// The range and precision of OperationHistograms, which are those of the load generator.
const histogramMaxUs, histogramDigits = int64(10 * time.Minute / time.Microsecond), 3

func newOperationHistograms() OperationHistograms {
	return OperationHistograms{
		Read:  hdrhistogram.NewPacked(1, histogramMaxUs, histogramDigits),
		Write: hdrhistogram.NewPacked(1, histogramMaxUs, histogramDigits),
	}
}

// histogramsIn sums the intervals that lie within each period, by arm name. The periods of an arm are sorted and
// disjoint. Each may lack up to 250 ms at either end. The map is empty if intervals.hlog is missing.
func (r *Result) histogramsIn(spans map[string][]period) (map[string]*ArmHistograms, error) {
	arms := map[string]*ArmHistograms{}
	if len(spans) == 0 {
		return arms, nil
	}

	for i, err := range r.Intervals() {
		if err != nil {
			return nil, err
		}

		own := spans[i.Arm]
		run := sort.Search(len(own), func(n int) bool { return own[n].fromUs > i.From.Microseconds() }) - 1
		if run < 0 || i.To.Microseconds() > own[run].toUs {
			continue
		}

		arm := arms[i.Arm]
		if arm == nil {
			arm = &ArmHistograms{OperationHistograms: newOperationHistograms()}
			for range own {
				arm.Runs = append(arm.Runs, newOperationHistograms())
			}
			arms[i.Arm] = arm
		}

		arm.add(i)
		arm.Runs[run].add(i)
	}

	return arms, nil
}

func (h OperationHistograms) add(i Interval) {
	into := h.Write
	if i.Kind == "get" {
		into = h.Read
	}
	for ns, count := range i.Histogram.ForEachBucket {
		_ = into.RecordValues(min(ns/1000+1, histogramMaxUs), count) // rounds up; fails only if the total overflows
	}
}

// period is a span of time on an arm's clock.
type period struct{ fromUs, toUs int64 }

// steadySpans returns the steady phases of each arm in order, each extended to the next operation that was scheduled.
func (r *Result) steadySpans() map[string][]period {
	const open = math.MaxInt64
	spans := map[string][]period{}
	phases := map[string]string{}
	for i := range r.Timeline {
		b := &r.Timeline[i]
		steady := b.Phase == "steady"
		begins := b.Phase != phases[b.Arm]
		phases[b.Arm] = b.Phase
		if s := spans[b.Arm]; len(s) > 0 && s[len(s)-1].toUs == open && ((steady && begins) || (!steady && b.Offered > 0)) {
			s[len(s)-1].toUs = b.StartUs
		}
		if steady && begins {
			spans[b.Arm] = append(spans[b.Arm], period{b.StartUs, open})
		}
	}

	return spans
}

// splitResponses separates reads from writes where an earlier release measured a constant load. Faults and operational
// steps are not split, because the omitted intervals would hold their slowest operations. It does nothing if the
// interval log cannot be read; [Result.Intervals] reports that error.
func (r *Result) splitResponses() {
	mixed := map[string]*Arm{}
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		load, _ := arm.Config["load"].(map[string]any)
		if share, _ := load["read_share"].(float64); share > 0 && share < 1 {
			mixed[arm.Name] = arm
		}
	}
	r.splitSteady(mixed)
	r.splitShares(mixed)
}

func (r *Result) splitSteady(mixed map[string]*Arm) {
	spans := r.steadySpans()
	maps.DeleteFunc(spans, func(name string, _ []period) bool {
		arm := mixed[name]
		return arm == nil || arm.Steady == nil || arm.Steady.ReadResponseUs.N > 0
	})

	histograms, _ := r.histogramsIn(spans)
	for name, h := range histograms {
		arm := mixed[name]
		arm.Steady.ReadResponseUs, arm.Steady.WriteResponseUs = h.quantiles()
		if len(h.Runs) != len(arm.SteadyRuns) {
			continue
		}
		for i := range arm.SteadyRuns {
			arm.SteadyRuns[i].ReadResponseUs, arm.SteadyRuns[i].WriteResponseUs = h.Runs[i].quantiles()
		}
	}
}

// splitShares splits the attempts at fractions of the knee.
func (r *Result) splitShares(mixed map[string]*Arm) {
	spans, rows := map[string][]period{}, map[string][]*SaturationRow{}
	for i := range r.Saturation {
		row := &r.Saturation[i]
		if row.WriteP50Us > 0 {
			return // this release stored the split
		}
		if arm := mixed[row.Arm]; arm != nil && arm.Saturation != nil && row.Phase == SaturationShare {
			spans[row.Arm], rows[row.Arm] = append(spans[row.Arm], period{row.FromUs, row.ToUs}), append(rows[row.Arm], row)
		}
	}

	histograms, _ := r.histogramsIn(spans)
	us := func(q *float64) float64 { return *cmp.Or(q, new(-1.0)) }
	for name, h := range histograms {
		for i, row := range rows[name] {
			read, write := h.Runs[i].quantiles()
			row.ReadP50Us, row.ReadP99Us, row.WriteP50Us, row.WriteP99Us = us(read.P50), us(read.P99), us(write.P50),
				us(write.P99)
		}
		for i := range mixed[name].Saturation.Shares {
			mixed[name].Saturation.Shares[i].fillMedians(rows[name])
		}
	}
}

// fillMedians computes the medians that are missing, from the last attempt of each run.
func (s *SaturationShares) fillMedians(rows []*SaturationRow) {
	last := map[int]*SaturationRow{}
	for _, row := range rows {
		if row.Share == s.Share {
			last[row.Run] = row
		}
	}

	for median, of := range s.OverRuns() {
		var values []float64
		for _, row := range last {
			if v := of(row); v >= 0 {
				values = append(values, v)
			}
		}
		if median.N == 0 {
			*median = Median(stats.MiddleOf(values))
		}
	}
}

// quantiles returns empty quantiles unless there are both reads and writes.
func (h OperationHistograms) quantiles() (read, write Quantiles) {
	if h.Read.TotalCount() == 0 || h.Write.TotalCount() == 0 {
		return Quantiles{}, Quantiles{}
	}
	of := func(sparse *hdrhistogram.PackedHistogram) Quantiles {
		dense := hdrhistogram.New(1, histogramMaxUs, histogramDigits)
		sparse.MergeInto(dense)
		return Quantiles(stats.OrderOfHistogram(dense))
	}
	return of(h.Read), of(h.Write)
}
