package safety

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Kind implements the experiment that searches for safety violations.
type Kind struct {
	*run.Clusters
	coverage map[*experiment.Arm][]result.FaultCoverage
}

// New returns the Kind for an experiment.
func New(e *experiment.Experiment) *Kind {
	e.RepeatsLeft = 0 // timing does not matter, so no run is repeated
	k := &Kind{coverage: experiment.Each(e, func(a *experiment.Arm) (rows []result.FaultCoverage) {
		for _, s := range round(a.Scenario.Faults, nil) {
			if row := (result.FaultCoverage{Fault: s.String()}); !slices.Contains(rows, row) {
				rows = append(rows, row)
			}
		}
		return rows
	})}
	k.Clusters = run.NewClusters(e, func(r *run.Run) run.Procedure { return &search{Run: r, kind: k} })
	return k
}

// KeepsAllOps returns false, because the history file already has every operation.
func (*search) KeepsAllOps(time.Duration) bool { return false }

// Record counts the operations that were sent during each fault. A run is invalid unless a fault took effect, and at
// least one successful read was sent after the first fault.
func (r *search) Record(m *run.Measurement, a *experiment.Arm) (notes run.Notes) {
	rows := r.kind.coverage[a]
	rowOf := func(e episode) *result.FaultCoverage {
		return &rows[slices.IndexFunc(rows, func(row result.FaultCoverage) bool { return row.Fault == e.name })]
	}
	for _, e := range r.episodes {
		rowOf(e).Injected++
		if e.failover > 0 {
			rowOf(e).Failovers++
		}
	}

	reads := 0
	hitLeader := r.targets <= 1 || r.deposed()
	for op := range m.Ops.All() {
		if op.Outcome == loadgen.OK && !op.Kind.Writes() && len(r.episodes) > 0 && op.Sent >= r.episodes[0].from {
			reads++
		}
		e, ok := r.episodeAt(op.Sent)
		if !ok || op.Outcome == loadgen.Shed {
			continue
		}
		row := rowOf(e)
		afterFailover := hitLeader && e.failover > 0 && op.Sent >= e.failover
		if afterFailover && r.clients.NodeOf(op.Seq) == e.node {
			row.ToDeposed++
		}
		if op.Outcome == loadgen.OK {
			row.Acknowledged++
		}
	}

	for _, round := range r.order.checked {
		if e, ok := r.episodeAt(round.sent); ok {
			rowOf(e).Pipelined += round.commands
		}
	}

	if reads == 0 { // each fault is preceded by an acknowledged write
		notes.Report(finding.SafetyUntested, r.Number, finding.Values{"faults": len(r.episodes), "reads": reads})
	}
	return notes
}

// episodeAt returns the episode that was in progress at the given time, if any.
func (r *search) episodeAt(at time.Duration) (episode, bool) {
	i := sort.Search(len(r.episodes), func(i int) bool { return r.episodes[i].to > at })
	if i == len(r.episodes) || at < r.episodes[i].from {
		return episode{}, false
	}
	return r.episodes[i], true
}

// Summarise adds the coverage to the cluster's summary.
func (k *Kind) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	findings := k.SummariseClusters(arm, sum)
	report := func(code result.FindingCode, values finding.Values) {
		findings = append(findings, result.NewFinding(code, 0, values))
	}
	sum.Coverage = k.coverage[arm]

	var missed []string
	for _, row := range sum.Coverage {
		if row.Injected == 0 {
			missed = append(missed, row.Fault)
		}
	}

	if len(missed) > 0 {
		report(finding.LeftOut,
			finding.Values{"what": strings.Join(missed, ", "), finding.Detail: "it ended before they took effect"})
	}
	if arm.Product != nil && !arm.Product.Ordered {
		report(finding.LeftOut, finding.Values{
			"what":         "the order within a connection",
			finding.Detail: "the system file does not promise it with the key ordered",
		})
	}
	if scenario.CanFailOver(arm.Scenario) && !slices.ContainsFunc(sum.Coverage, testedDeposed) {
		report(finding.DeposedUntested, nil)
	}

	return findings
}

// testedDeposed reports whether operations were sent to a deposed leader behind a partition.
func testedDeposed(row result.FaultCoverage) bool { return row.ToDeposed > 0 && deposes(row.Fault) }
