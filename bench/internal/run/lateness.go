package run

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// judgeLateness checks what the lab's late packets can have changed in the steady phase. As with send lag, a material
// change of the tail makes the tail an upper bound. One of the median does the same if the run bounds its waits for a
// CPU, and otherwise makes the run invalid. A p99 lateness of at most [finding.LagMinUs] needs no such check.
func (r *Run) judgeLateness(late func(quantile float64) (us float64), rttUs float64) {
	p99 := late(.99)
	if p99 <= finding.LagMinUs {
		return
	}

	limitUs := max(finding.LagMinUs, finding.LagShareMin*rttUs) // a longer delay is material for a round trip
	invalid := func(why string) {
		r.Report(finding.WireLate, finding.Values{"late_ms": p99 / 1000, "limit_ms": limitUs / 1000, finding.Detail: why})
	}
	switch {
	case finding.Material(2*late(.5), rttUs): // this lowers the throughput of a window, however long the latency is
		invalid("the typical round trip was longer than configured")
		return
	case finding.Material(p99, rttUs) && p99 > float64(time.Duration(r.Scenario.Heartbeat).Microseconds()):
		invalid("a delay above the heartbeat interval can trigger timeouts")
		return
	}

	m := r.observing()
	var regions []func(quantile float64) (us float64)
	for _, ops := range r.ClientRegions().Each(m.Ops) {
		if waited := observe.WaitedUs(ops, m.faultFree().From, m.faultFree().To); waited != nil {
			regions = append(regions, waited)
		}
	}

	const hops = 4 // client, leader, follower and back: a link without delay also crosses the relay, and its stalls
	for _, q := range []float64{.5, .9, .95, .99} {
		var added, response float64
		material := slices.ContainsFunc(regions, func(waited func(float64) float64) bool {
			added = addedMax(waited, q, late, hops)
			response = waited(q)
			return finding.Material(added, response)
		})

		switch {
		case !material:
			continue
		case q == .5 && r.cpuWait == nil:
			invalid(fmt.Sprintf("they can explain %.1f ms of the median response time of %.1f ms", added/1000, response/1000))
		default:
			m.inflated = append(m.inflated, result.NewFinding(finding.WireInflated, r.Number, finding.Values{
				"added_us":    added,
				"quantile":    fmt.Sprintf("p%.0f", 100*q),
				"response_us": response,
			}))
		}
		return
	}
}

// addedMax returns an upper bound on what late packets added to the quantile q of the response times. An
// operation waits for hops packets in series, and late returns a quantile of the lateness of one packet.
//
// For any share e, at most e of the operations had a packet that was later than late(1-e/hops), and each other
// operation lost at most hops times that lateness. The late share can have moved the quantile only by those of its
// operations that were close enough below it. This assumes that a stall is independent of an operation's own latency.
// It needs no independence between packets, which a stall would violate.
func addedMax(waited func(float64) float64, q float64, late func(float64) float64, hops int) float64 {
	const steps = 10_000
	above := func(us float64) float64 {
		return 1 - float64(sort.Search(steps, func(i int) bool { return waited(float64(i+1)/steps) >= us }))/steps
	}
	n := float64(hops)
	added := n * late(1)
	for _, e := range []float64{.001, .002, .005, .01, .02, .05, .1, .15, .2, .3, .4} {
		crossed := e
		for range 4 { // each bound on the share that crossed the quantile gives a lower one
			crossed = e * max(0, above(waited(q-crossed)-n*late(1))-(1-q))
		}
		added = min(added, waited(q)-waited(q-crossed)+n*late(1-e/n))
	}
	return added
}
