package saturation

import (
	"cmp"
	"fmt"
	"math"
	"sort"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/resp"
)

const (
	// The shares of the spare disk space that one attempt may take. A short attempt leaves space for the long ones, and
	// a descent for a lower rate, unless one has already lasted. Compactions always need some.
	shortSpaceShare, confirmSpaceShare, lastSpaceShare = 0.25, 0.7, 0.85
	// fallSpaceShare is the share at which a load that takes longer than planned is stopped.
	fallSpaceShare = 0.9
	// unflushedBytes is the data that a node may have accepted without having written it to its state.
	unflushedBytes = 32 << 20
	// traceOpBytes is the temporary disk space that the benchmark takes per operation.
	traceOpBytes = 40
)

// spareBytes returns the free disk space, and the part of it that the search may use.
func (r *search) spareBytes() (free, spare float64) {
	s := r.Scenario
	free = r.kind.freeBytes()
	if scenario.UsesLocalDisk(s) {
		return free, free - scenario.DiskReserve(s) - float64(s.Nodes)*unflushedBytes
	}
	return free, free
}

// bytesFor estimates the disk space that the given number of further operations takes.
func (r *search) bytesFor(operations float64) float64 {
	earlier := 0.0
	for _, p := range r.points {
		earlier += float64(p.acked)
	}
	rows := scenario.AllOpsBytes(r.Scenario, earlier+operations) // they are written after the search
	return scenario.DataGrowth(r.Scenario, earlier, operations) + operations*traceOpBytes + rows
}

// highestFitting returns the highest index of the grid, up to wanted, whose attempt fits into a share of the spare
// disk space. The first rate is always tried. If it returns a lower index, it records the lowest rate above the index
// lasts that does not fit.
func (r *search) highestFitting(wanted, lasts int, length scenario.Duration, share float64) int {
	o := r.Scenario.Saturation
	free, spare := r.spareBytes()
	index := wanted
	for index > 0 && r.bytesFor(rateOf(o, index)*time.Duration(o.Warmup+length).Seconds()) > share*spare {
		index--
	}

	if index < wanted {
		r.diskLimit = finding.Values{"rate": scenario.Rate(rateOf(o, max(index, lasts)+1)), "free_mb": free / 1e6}
	}
	return index
}

// fittingStart returns the index of the first short attempt. If that of saturation.start does not fit on the disk, the
// search begins at its lowest rate.
func (r *search) fittingStart() int {
	o := r.Scenario.Saturation
	_, spare := r.spareBytes()
	if r.bytesFor(rateOf(o, r.rates.start)*time.Duration(o.Warmup+o.Hold).Seconds()) > shortSpaceShare*spare {
		return 0
	}
	return r.rates.start
}

// fitDescent lowers the start of the next descent to a rate whose data fits on the disk. It returns false if that rate
// has already lasted.
func (r *search) fitDescent(l *lasting) bool {
	share := confirmSpaceShare
	if l.knee >= 0 {
		share = lastSpaceShare
	}

	if fitting := r.highestFitting(l.next, l.knee, r.Scenario.Saturation.Confirm, share); fitting < l.next {
		l.next = fitting
		l.first = fitting
		r.cause = result.CauseDisk
	}
	return l.more()
}

// operationsMax returns the number of operations that a falling load may offer. It runs for longer than
// saturation.confirm after a miss, and must not fill the disk. The first rate has no limit.
func (r *search) operationsMax(index int) float64 {
	if index == 0 {
		return math.Inf(1)
	}

	_, spare := r.spareBytes()
	return float64(sort.Search(math.MaxInt, func(n int) bool { return r.bytesFor(float64(n)) > fallSpaceShare*spare }))
}

// limits returns a warning for each limit of the benchmark that may have ended the search at the given index.
func (r *search) limits(knee int) (findings []result.Finding) {
	o := r.Scenario.Saturation
	switch {
	case knee == topOf(o):
		findings = append(findings,
			result.NewFinding(finding.SearchRangeLimit, r.Number, finding.Values{"rate": scenario.Rate(rateOf(o, knee))}))
	case r.diskLimit != nil && r.rates.bound != result.BoundSystem:
		findings = append(findings, result.NewFinding(finding.SearchDiskLimit, r.Number, r.diskLimit))
	}

	findings = append(findings, r.loadLimit()...)
	size, _ := connpool.Parse(r.Scenario.Load.Conns) // the scenario is valid
	return append(findings, inflightLimit(r.Number, r.attempts(), knee, cmp.Or(size.Min, connpool.DefaultMin))...)
}

// boundCause returns why the knee at the given index is a lower bound, or "" if it is not one.
func (r *search) boundCause(knee int) string {
	switch {
	case r.rates.bound == result.BoundSystem:
		return ""
	case knee == r.rates.top:
		return result.CauseRate
	case r.rates.bound == result.BoundRange:
		return r.cause
	}

	if p := r.invalidBound(); p != nil {
		return p.cause()
	}
	return result.CauseGenerator
}

// invalidBound returns the invalid attempt that ended the search, or nil.
func (r *search) invalidBound() (last *heldPoint) {
	for _, p := range r.attempts() {
		if r.rates.bound == result.BoundGenerator && p.number == r.rates.high && p.outcome == result.OutcomeInvalid {
			last = p
		}
	}
	return last
}

// loadLimit returns a warning if the search ended at a rate that saturated the load's own host or link.
func (r *search) loadLimit() []result.Finding {
	p := r.invalidBound()
	if p == nil {
		return nil
	}
	return observe.In(r.Number, finding.Values{finding.At: "at " + scenario.Rate(p.rate).String()}, p.loadLimit()...)
}

// inflightLimit warns if the client's limit on the requests in flight may have caused a miss above the knee. Any
// overload fills the pipelines, so it also requires that the latency at the knee would fill half of them.
func inflightLimit(run int, points []*heldPoint, knee, conns int) []result.Finding {
	var held, missed *heldPoint
	for _, p := range points {
		if p.number == knee && p.outcome == result.OutcomeHeld {
			held = p
		} else if p.number > knee && p.outcome != result.OutcomeHeld && (missed == nil || p.number <= missed.number) {
			missed = p
		}
	}

	depth := resp.Options{}.WithDefaults().InflightPerConnMax
	if held == nil || missed == nil || missed.stats.Connections.DepthMax < depth {
		return nil
	}
	if needed := missed.rate * observe.OrAbsent(held.stats.ServiceUs.P50) / 1e6; needed < float64(conns*depth)/2 {
		return nil
	}

	return []result.Finding{result.NewFinding(finding.GeneratorLimit, run, finding.Values{
		finding.At:     "at " + scenario.Rate(missed.rate).String(),
		finding.Detail: fmt.Sprintf("it allows %d requests in flight; raise --conns", conns*depth),
	})}
}
