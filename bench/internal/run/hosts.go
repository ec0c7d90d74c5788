package run

import (
	"runtime"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// LoadLimit returns a finding if the load saturated its own host or network link during a span.
func (r *Run) LoadLimit(s hostwatch.Span) []result.Finding {
	findings := r.hosts.LoadLimit(r.Host.Between(s.From, s.To), r.firstLeader)
	for i := range findings {
		findings[i].Run = r.Number
	}
	return findings
}

// judgeSteadyLoadLimit makes all latencies of the steady phase upper bounds if they include the load's own queue.
func (r *Run) judgeSteadyLoadLimit() {
	m, steady := r.observing(), r.Steady()
	for _, f := range r.LoadLimit(steady) {
		f.Values["quantile"] = "p50"
		f.Values[finding.Answered] = m.Ops.AnsweredShare(steady.From, steady.To)
		m.inflated = append(m.inflated, f)
	}
}

// NodesCPUs returns the number of CPUs that all nodes together can use.
func (r *Run) NodesCPUs() int {
	if r.hosts == nil {
		return runtime.GOMAXPROCS(0)
	}
	return r.hosts.CPUs(r.Scenario.Nodes)
}
