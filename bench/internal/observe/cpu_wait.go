package observe

import (
	"iter"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/loadgen"
)

// Shortened returns the operations with each reply earlier by the result of by for the operation's lifetime. A reply
// never precedes the intended start.
func (ops Ops) Shortened(by func(from, to time.Duration) time.Duration) Ops {
	return ops.withLatency(func(e *loadgen.Entry) time.Duration { return max(0, e.Response()-by(e.Intended, e.Done)) })
}

// withLatency returns the operations with other response times. It leaves the unsuccessful ones as they are.
func (ops Ops) withLatency(of func(*loadgen.Entry) time.Duration) Ops {
	return func(from, to time.Duration) iter.Seq[*loadgen.Entry] {
		return func(yield func(*loadgen.Entry) bool) {
			var e loadgen.Entry
			for original := range ops.InFlight(from, to) {
				e = *original
				if e.Outcome == loadgen.OK {
					e.Done = e.Intended + of(original)
					e.Sent = min(e.Sent, e.Done)
				}
				if inFlight(&e, from, to) && !yield(&e) {
					return
				}
			}
		}
	}
}

// BoundCPUWait adds the latencies that the period [from, to) has at least if no process waits for a CPU. shortened are
// the measured operations, each without the longest wait that it can have had. A nil shortened adds nothing.
//
// No operation is taken to be faster than the fastest one of its kind and region. Where the links set the latency, that
// limits the estimate to the time that the operations really lost.
func (p *Period) BoundCPUWait(measured, shortened Ops, regions ClientRegions, from, to time.Duration) {
	if shortened == nil {
		return
	}

	type class struct {
		kind   loadgen.OpKind
		origin int
	}
	classOf := func(e *loadgen.Entry) class { return class{e.Kind, int(e.Origin)} }

	fastest := map[class]time.Duration{}
	for e := range measured.Due(from, to) {
		if known, ok := fastest[classOf(e)]; e.Outcome == loadgen.OK && (!ok || e.Response() < known) {
			fastest[classOf(e)] = e.Response()
		}
	}

	ops := shortened.withLatency(func(e *loadgen.Entry) time.Duration { return max(e.Response(), fastest[classOf(e)]) })
	bounds, s := PeriodOf(ops, from, to)
	p.WithoutCPUWait = &bounds.All
	p.RegionsWithoutCPUWait = regions.Totals(ops, from, to)
	if p.Run != nil {
		phase := SteadyPhase{From: from, To: to, Regions: regions}
		p.Run.WithoutCPUWait = new(phase.latencies(ops, s, waitedOf(ops, from, to)))
	}
}

// withoutCPUWait pools the bounds of the periods. It returns nil unless each of them has some.
func withoutCPUWait(periods []Period) *result.RunLatencies {
	if len(periods) == 0 {
		return nil
	}

	var all []*loadgen.Totals
	var regions []RegionTotals
	var runs []result.SteadyRun
	for i := range periods {
		p := &periods[i]
		if p.WithoutCPUWait == nil {
			return nil
		}
		all = append(all, p.WithoutCPUWait)
		regions = append(regions, p.RegionsWithoutCPUWait...)
		if p.Run != nil {
			runs = append(runs, result.SteadyRun{})
			metric.CopyLatencies(&runs[len(runs)-1], p.Run.WithoutCPUWait)
		}
	}

	h := loadgen.NewHistograms()
	for _, totals := range all {
		h.AddTotals(totals)
	}
	return pooledLatencies(h, regions, runs)
}
