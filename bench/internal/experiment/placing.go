package experiment

import (
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// Placing records the attempts to put an arm's leader in its default place on hosts.
type Placing struct {
	// Immovable is set once the system has failed to move its leader.
	Immovable bool
	// Started counts the clusters that were started since then. Kept counts those that elected the leader in its place.
	Started, Kept int
	// GaveUp says why clusters were measured with the leader in any place. It is empty if none was.
	GaveUp string
	// Wandered is set if a trial began with the leader in another place.
	Wandered bool
}

// Findings says how the attempts have affected the runs.
func (p Placing) Findings() (findings []result.Finding) {
	add := func(code result.FindingCode, values finding.Values) {
		findings = append(findings, result.NewFinding(code, 0, values))
	}

	if p.GaveUp != "" {
		add(finding.LeaderUnplaced, finding.Values{finding.Detail: p.GaveUp})
		return findings
	}
	if p.Kept < p.Started {
		add(finding.LeaderByChance, finding.Values{"kept": p.Kept, "started": p.Started})
	}
	if p.Wandered {
		add(finding.LeaderUnplaced, finding.Values{finding.AfterFault: true, finding.Detail: "only after a fault"})
	}
	return findings
}
