package run

import (
	"runtime"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
)

// LoadLimit returns a finding if the load saturated its own host or network link during a span.
func (r *Run) LoadLimit(s hostwatch.Span) []result.Finding {
	findings := r.hosts.LoadLimit(r.Host.Between(s.From, s.To), r.firstLeader)
	for i := range findings {
		findings[i].Run = r.Number
	}
	return findings
}

// NodesCPUs returns the number of CPUs that all nodes together can use.
func (r *Run) NodesCPUs() int {
	if r.hosts == nil {
		return runtime.GOMAXPROCS(0)
	}
	return r.hosts.CPUs(r.Scenario.Nodes)
}
