package observe

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

// p99Windows gives the bins of a timeline a p99, for which a single bin usually has too few operations. It divides each
// phase or step into consecutive windows that have just enough. The remainder shares the last full window.
type p99Windows struct {
	bins   []result.TimelineBin
	enough int // the minimum number of operations in a window

	first     int     // the first bin of the open window
	responses []int64 // of the open window

	previousFirst int
	previous      []int64 // the responses of the last full window; empty at the start of a phase or step
}

// add takes the sorted response times of the next bin.
func (w *p99Windows) add(bin int, responsesUs []int64) {
	w.responses = append(w.responses, responsesUs...)
	if len(w.responses) >= w.enough {
		w.set(w.first, bin, w.first, w.responses)
		if len(responsesUs) >= w.enough && bin > w.first { // the bin needs no neighbors
			w.set(bin, bin, bin, responsesUs)
		}
		w.previousFirst, w.first = w.first, bin+1
		w.previous, w.responses = w.responses, w.previous[:0]
	}
}

// end closes the open window at the last bin of a phase or a step.
func (w *p99Windows) end(bin int) {
	if len(w.previous) > 0 && len(w.responses) > 0 {
		w.set(w.first, bin, w.previousFirst, append(w.previous, w.responses...))
	}
	w.first = bin + 1
	w.previous, w.responses = w.previous[:0], w.responses[:0]
}

// set gives the bins from first to last the p99 of the responses, which belong to the bins from start to last.
func (w *p99Windows) set(first, last, start int, responsesUs []int64) {
	slices.Sort(responsesUs)
	p99 := stats.Quantile(responsesUs, 0.99)
	for i := first; i <= last; i++ {
		if b := &w.bins[i]; b.OK > 0 { // an outage remains a gap in the series
			b.P99Us, b.P99FromUs, b.P99ToUs = p99, w.bins[start].StartUs, w.bins[last].StartUs+w.bins[last].WidthUs
		}
	}
}
