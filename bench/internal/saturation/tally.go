package saturation

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
)

const (
	// windowBins is the number of bins in a window of the length saturation.confirm.
	windowBins = 600
	// slowShareMax is the share of the operations that may exceed a limit on p99.
	slowShareMax = 0.01
)

// bin counts the bad operations that were scheduled in one short period.
type bin struct {
	hostwatch.Span
	slow   int // exceeded the limit, or failed
	failed int
}

// bins are in chronological order. They have gaps where disturbed time is omitted.
type bins []bin

// tally counts the operations of a load by their intended start.
type tally struct {
	from, width time.Duration
	all         bins
}

// binAt returns the bin that contains t, which must not be before the tally's start.
func (y *tally) binAt(t time.Duration) *bin {
	i := int((t - y.from) / y.width)
	for len(y.all) <= i {
		from := y.from + time.Duration(len(y.all))*y.width
		y.all = append(y.all, bin{From: from, To: from + y.width})
	}
	return &y.all[i]
}

// last returns the latest windowBins bins that lie within [from, to) and outside the omitted time, or all of them if
// there are fewer.
func (y *tally) last(from, to time.Duration, omitted hostwatch.Spans) (kept bins) {
	y.binAt(max(to, y.from))
	for _, b := range slices.Backward(y.all) {
		if b.From < from || len(kept) == windowBins {
			break
		}
		if b.To <= to && len(omitted.Within(b.From, b.To)) == 0 {
			kept = append(kept, b)
		}
	}

	slices.Reverse(kept)
	return kept
}

func (all bins) sum() (total bin) {
	for _, b := range all {
		total.slow += b.slow
		total.failed += b.failed
	}
	return total
}

// tail returns the last n bins, or all if there are fewer.
func (all bins) tail(n int) bins { return all[max(0, len(all)-n):] }

// period returns the time that the bins cover. There must be at least one.
func (all bins) period() period {
	spans := make([]hostwatch.Span, len(all))
	for i, b := range all {
		spans[i] = b.Span
	}

	whole := hostwatch.Span{From: all[0].From, To: all[len(all)-1].To}
	return period{Span: whole, omitted: hostwatch.Merge(spans).Gaps(whole.From, whole.To)}
}

// slowWithoutWorstStall counts the slow operations, except for those of the worst two consecutive seconds. One stall
// can straddle two.
func (all bins) slowWithoutWorstStall() int {
	var second time.Duration
	var previous, current, worst int // the slow operations of the second before, of this second, and of the worst two
	for _, b := range all {
		if next := b.From / time.Second; next != second {
			previous = 0
			if next == second+1 {
				previous = current
			}
			second = next
			current = 0
		}
		current += b.slow
		worst = max(worst, previous+current)
	}
	return all.sum().slow - worst
}

// usable returns the longest tail of the bins with which a window can begin, if slowMax operations of a window may be
// slow. No operation may fail. Each period of half a window may have half of slowMax, apart from its worst stall,
// because a fast start must not compensate for a later slowdown.
func (all bins) usable(slowMax int) bins {
	slow := 0
	for i, b := range slices.Backward(all) {
		slow += b.slow
		half := all[i:min(len(all), i+windowBins/2)]
		if b.failed > 0 || slow > slowMax || (b.slow > 0 && slow > slowMax/2 && half.slowWithoutWorstStall() > slowMax/2) {
			return all[i+1:]
		}
	}
	return all
}
