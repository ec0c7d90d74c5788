package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
)

// Thresholds for reporting a cause as the main cause.
const (
	// A cause is dominant if its share is at least majority, or at least plurality and twice the next cause's share.
	majority, plurality        = 0.5, 0.4
	medianMin           Micros = 1_000  // minimum latency that the cause must add to the median
	tailMin             Micros = 10_000 // minimum latency that the cause must add to the slowest 1% of requests
	// In a short run, a single host stall can account for all of the slowest 1% of requests. A cause without a recorded
	// event must therefore appear in stallsMin separate stalls, or add at least longStall of latency.
	stallsMin        = 3
	longStall Micros = 100_000
)

// name sets f.Named if the largest cause is dominant and adds at least the minimum latency.
func (f *Finding) name(minimum Micros) {
	top := f.Causes[0]
	dominates := top.Share >= majority || top.Share >= plurality && top.Share >= 2*f.Causes[1].Share
	f.Named = top.Code != Unknown && dominates && top.Time >= minimum
}

// unless withdraws the main cause if lacking is true: it clears f.Named, and appends the given reason to the summary.
func (f *Finding) unless(lacking bool, why string) {
	if f.Named && lacking {
		f.Named = false
		f.Summary += fmt.Sprintf(" The largest share, %s, is not named as the cause: %s.", f.Causes[0].Code, why)
	}
}

const notContended = "the CPUs were not contended"

func (f *Finding) nameMedian(l ledgers) {
	code := f.Causes[0].Code
	f.name(medianMin)
	f.unless(code == CPU && !slices.ContainsFunc(l.accountants, func(a *accountant) bool { return a.scarce }),
		notContended)
	f.cost = l.all.of(code)
}

func (f *Finding) nameTail(l ledgers) {
	top := f.Causes[0]
	f.name(tailMin)
	f.unless(top.Code == CPU && !slices.ContainsFunc(l.accountants, (*accountant).shortOfCPUInTail), notContended)
	hasEvent := slices.Contains([]Code{LinkLoss, GC, Compaction, Snapshot, Election}, top.Code)
	if f.Named && !hasEvent && top.Time < longStall {
		stalls := 0
		for _, a := range l.accountants {
			stalls += a.stalls(top.Code, l.ordinary.of(top.Code)+float64(tailMin))
		}
		f.unless(stalls < stallsMin, fmt.Sprintf("it was seen in fewer than %d separate stalls", stallsMin))
	}
	f.cost = max(0, l.all.of(top.Code)-l.ordinary.of(top.Code))
}

// stalls counts the disjoint intervals in which a cause delayed a sampled request by at least us microseconds.
func (a *accountant) stalls(code Code, us float64) (count int) {
	requests := slices.Concat(a.Body, a.Tail)
	slices.SortFunc(requests, func(a, b Request) int { return cmp.Compare(a.Intended, b.Intended) })
	var end Micros
	for i := range requests {
		q, took := &requests[i], 0.0
		for _, c := range a.account(q) {
			if c.code == code {
				took += c.us
			}
		}
		if took < us {
			continue
		}
		if q.Intended >= end {
			count++
		}
		end = max(end, q.Done)
	}
	return count
}
