package result

import (
	"math"
	"slices"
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

// SteadyHistograms reads the response times of the steady phases from intervals.hlog, by arm name. It omits an
// interval that also has operations of another phase, so each run may lack up to 250 ms at either end. The map is empty
// if the file is missing.
func (r *Result) SteadyHistograms() (map[string]*ArmHistograms, error) {
	spans, arms := r.steadySpans(), map[string]*ArmHistograms{}
	for i, err := range r.Intervals() {
		if err != nil {
			return nil, err
		}
		steady := spans[i.Arm]
		run := sort.Search(len(steady), func(n int) bool { return steady[n].fromUs > i.From.Microseconds() }) - 1
		if run < 0 || i.To.Microseconds() > steady[run].toUs {
			continue
		}
		arm := arms[i.Arm]
		if arm == nil {
			arm = &ArmHistograms{OperationHistograms: newOperationHistograms()}
			for range steady {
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

// steadySpan is the steady phase of a run, extended to the next operation that was scheduled.
type steadySpan struct{ fromUs, toUs int64 }

// steadySpans returns the spans of each arm, in order.
func (r *Result) steadySpans() map[string][]steadySpan {
	const open = math.MaxInt64
	spans, phases := map[string][]steadySpan{}, map[string]string{}
	for i := range r.Timeline {
		b := &r.Timeline[i]
		steady, begins := b.Phase == "steady", b.Phase != phases[b.Arm]
		phases[b.Arm] = b.Phase
		if s := spans[b.Arm]; len(s) > 0 && s[len(s)-1].toUs == open && (steady && begins || !steady && b.Offered > 0) {
			s[len(s)-1].toUs = b.StartUs
		}
		if steady && begins {
			spans[b.Arm] = append(spans[b.Arm], steadySpan{b.StartUs, open})
		}
	}
	return spans
}

// splitResponses separates reads from writes in the steady phases of an earlier release. It does nothing if the
// interval log cannot be read; [Result.Intervals] reports that error.
func (r *Result) splitResponses() {
	unsplit := func(a Arm) bool {
		load, _ := a.Config["load"].(map[string]any)
		share, _ := load["read_share"].(float64)
		return a.Steady != nil && a.Steady.ReadResponseUs.N == 0 && share > 0 && share < 1
	}
	if !slices.ContainsFunc(r.Summary.Arms, unsplit) {
		return
	}
	histograms, _ := r.SteadyHistograms()
	for _, arm := range r.Summary.Arms {
		h := histograms[arm.Name]
		if h == nil || !unsplit(arm) {
			continue
		}
		arm.Steady.ReadResponseUs, arm.Steady.WriteResponseUs = h.quantiles()
		if len(h.Runs) != len(arm.SteadyRuns) {
			continue
		}
		for i := range arm.SteadyRuns {
			arm.SteadyRuns[i].ReadResponseUs, arm.SteadyRuns[i].WriteResponseUs = h.Runs[i].quantiles()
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
