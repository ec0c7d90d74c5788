package saturation

import (
	"cmp"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/connpool"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen/resp"
)

const (
	// The shares of the spare disk space that one attempt may take. A short attempt leaves space for the long ones, and
	// a confirmation for a lower rate, unless one has already lasted. Compactions always need some.
	shortSpaceShare, confirmSpaceShare, lastSpaceShare = 0.25, 0.7, 0.85
	// unflushedBytes is the data that a node may have accepted without having written it to its state.
	unflushedBytes = 32 << 20
	// traceOpBytes is the temporary disk space that the benchmark takes per operation.
	traceOpBytes = 40
)

// highestFitting returns the highest index of the grid, up to wanted, whose attempt fits into a share of the spare
// disk space. The first rate is always tried. It records why it returned a lower index.
func (r *search) highestFitting(wanted int, length scenario.Duration, share float64) int {
	s := r.Scenario
	free := r.kind.freeBytes()
	spare := free
	if scenario.UsesLocalDisk(s) {
		spare -= scenario.DiskReserve(s) + float64(s.Nodes)*unflushedBytes
	}

	earlier := 0.0
	for _, p := range r.points {
		earlier += float64(p.stats.OK)
	}

	index := wanted
	for ; index > 0; index-- {
		operations := rateOf(s.Saturation, index) * time.Duration(s.Saturation.Warmup+length).Seconds()
		if scenario.DataGrowth(s, earlier, operations)+operations*traceOpBytes <= share*spare {
			break
		}
	}

	if index < wanted {
		untried := max(index, r.rates.lasts) + 1
		r.diskLimit = finding.Values{"rate": scenario.Rate(rateOf(s.Saturation, untried)), "free_mb": free / 1e6}
	}
	return index
}

// fitConfirmation lowers the next confirmation to a rate whose data fits on the disk. It returns false if that rate
// has already lasted.
func (r *search) fitConfirmation() bool {
	share := confirmSpaceShare
	if r.rates.lasts >= 0 {
		share = lastSpaceShare
	}
	r.rates.low = r.highestFitting(r.rates.low, r.Scenario.Saturation.Confirm, share)
	return r.rates.low > r.rates.lasts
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

	size, _ := connpool.Parse(r.Scenario.Load.Conns) // the scenario is valid
	return append(findings, inflightLimit(r.Number, r.points, knee, cmp.Or(size.Min, connpool.DefaultMin))...)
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
