package observe

import (
	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

// QuantilesOf returns the quantiles of values. A quantile is omitted if the sample is too small to estimate it (see R9
// in docs/contributing/rules.md).
func QuantilesOf(values []float64) result.Quantiles { return result.Quantiles(stats.OrderOf(values)) }

// HistogramQuantiles returns the quantiles of a nanosecond histogram in microseconds. A quantile is omitted if the
// sample is too small to estimate it (see R9 in docs/contributing/rules.md).
func HistogramQuantiles(h *hdrhistogram.Histogram) result.Quantiles {
	if h == nil || h.TotalCount() == 0 {
		return result.Quantiles{}
	}

	n := int(h.TotalCount())
	of := func(ns float64) *float64 {
		value := ns / 1000
		return &value
	}
	at := func(quantile float64) *float64 {
		if n < stats.MinSample(quantile) {
			return nil
		}
		return of(stats.InHistogram(h, quantile))
	}

	return result.Quantiles{
		N:    n,
		Min:  of(float64(h.Min())),
		Max:  of(float64(h.Max())),
		P50:  at(0.5),
		P90:  at(0.9),
		P95:  at(0.95),
		P99:  at(0.99),
		P999: at(0.999),
	}
}

// MedianOf returns the median over runs, with its 95% confidence interval if there are enough runs.
func MedianOf(values []float64) result.Median { return result.Median(stats.MiddleOf(values)) }

// OrZero returns the median, or 0 if there is none.
func OrZero(m result.Median) float64 {
	if m.Median == nil {
		return 0
	}
	return *m.Median
}

// OrAbsent returns *v, or -1 if v is nil. Result rows use -1 for unknown values.
func OrAbsent(v *float64) float64 {
	if v == nil {
		return -1
	}
	return *v
}
