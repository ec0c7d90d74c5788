package observe

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// BinWidth is the full resolution of the timeline; see [Resolution].
const BinWidth = 10 * time.Millisecond

// Timeline returns all bins of a run, including empty ones (see T10 in docs/contributing/testing.md). Offered and
// Shed are binned by intended start, and the other outcomes by completion time. InFlight is the count at the end of the
// bin. A bin's p99 includes no neighbor from another step of the labels.
func Timeline(ops Ops, r Resolution, arm Clock, labels Labels) []result.TimelineBin {
	bins, edges := []result.TimelineBin{}, []time.Duration{r.from} // bin i is [edges[i], edges[i+1])
	for at := r.from; at < r.to; {
		end := r.end(at, BinWidth)
		bins = append(bins, result.TimelineBin{
			Arm:       arm.Name,
			StartUs:   arm.Us(at),
			WidthUs:   arm.Us(end) - arm.Us(at),
			Phase:     r.phases.at(at),
			P50Us:     -1,
			P99Us:     -1,
			MaxUs:     -1,
			P99FromUs: -1,
			P99ToUs:   -1,
			Run:       arm.Run,
			UnixUs:    arm.UnixUs(at),
		})
		at, edges = end, append(edges, end)
	}

	n := len(bins)
	recent := 0
	index := func(at time.Duration) (int, bool) {
		if at < r.from || at >= edges[n] {
			return 0, false
		}
		if at < edges[recent] || at >= edges[recent+1] {
			next, _ := slices.BinarySearch(edges, at+1)
			recent = next - 1
		}
		return recent, true
	}

	// A bin is complete once an operation is scheduled after it. Until then, its InFlight is the change within the bin.
	responses := map[int][]int64{}
	tail := p99Windows{bins: bins, enough: stats.MinSample(0.99)}
	complete := 0
	inflight := int64(0)
	completeUpTo := func(end int) {
		for ; complete < min(end, n); complete++ {
			bin := &bins[complete]
			inflight += bin.InFlight
			bin.InFlight = max(0, inflight)
			setLatencies(bin, responses[complete])
			tail.add(complete, responses[complete])
			if next := complete + 1; next == n || bins[next].Phase != bin.Phase ||
				labels.stepAt(edges[next]) != labels.stepAt(edges[complete]) {
				tail.end(complete)
			}
			delete(responses, complete)
		}
	}

	for e := range ops.InFlight(r.from, edges[n]) {
		if at, ok := index(e.Intended); ok {
			completeUpTo(at)
			bins[at].Offered++
			if e.Outcome == loadgen.Shed {
				bins[at].Shed++
				continue
			}
			bins[at].InFlight++
		}

		at, ok := index(e.Done)
		if !ok {
			continue
		}

		bins[at].InFlight--
		switch e.Outcome {
		case loadgen.OK:
			bins[at].OK++
			responses[at] = append(responses[at], (e.Done - e.Intended).Microseconds())
		case loadgen.Failed:
			bins[at].Failed++
		case loadgen.Unknown:
			bins[at].Unknown++
		case loadgen.Shed:
		}
	}

	completeUpTo(n)
	return bins
}

func setLatencies(bin *result.TimelineBin, responsesUs []int64) {
	if n := len(responsesUs); n > 0 {
		slices.Sort(responsesUs)
		bin.P50Us, bin.MaxUs = stats.Median(responsesUs), responsesUs[n-1]
	}
}
