package run

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/raft/replica"
)

// judgeNetwork checks that the lab emulated the configured network, without extra delay or loss.
func (r *Run) judgeNetwork(n result.Network) {
	r.judgeLateness(r.steadyWire.Lateness.At, r.quorumRTTUs(n.ConfiguredRTTUs))
	if p50 := n.RTTUs.P50; p50 != nil && finding.Material(*p50-n.ConfiguredRTTUs, n.ConfiguredRTTUs) {
		r.Report(finding.WireSlow, finding.Values{"rtt_ms": *p50 / 1000, "configured_ms": n.ConfiguredRTTUs / 1000})
	}
	if n.LostByWire > 0 {
		r.Report(finding.WireLoss, finding.Values{"packets": n.LostByWire})
	}
}

// steadyElections returns the length of the steady phase and the number of elections in it, which are all spurious.
func (r *Run) steadyElections() (time.Duration, int) {
	n := 0
	spans := []hostwatch.Span{r.observed.faultFree()}
	if r.sliced != nil {
		spans = r.sliced.slices
	}
	for i := range r.observed.Events {
		e := &r.observed.Events[i]
		during := func(s hostwatch.Span) bool { return e.At >= s.From && e.At < s.To }
		if e.Event.Kind == replica.EventLeader && slices.ContainsFunc(spans, during) {
			n++
		}
	}
	return hostwatch.Total(spans), n
}

// noteNetwork records and checks the network emulator's report, if there is a lab.
func (r *Run) noteNetwork() error {
	n, err := r.Cluster.Network(r.Number, r.earlierWire, r.steadyWire)
	if n == nil {
		return err
	}

	if !scenario.Foreign(r.Scenario) { // other systems do not report election events
		calm, elections := r.steadyElections()
		n.CalmS = calm.Seconds()
		n.CalmElections = elections
	}

	r.observed.network = n
	r.judgeNetwork(*n)
	return nil
}
