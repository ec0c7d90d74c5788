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
}

// Findings says how the attempts have affected the runs.
func (p Placing) Findings() []result.Finding {
	switch {
	case p.GaveUp != "":
		return []result.Finding{result.NewFinding(finding.LeaderUnplaced, 0, finding.Values{finding.Detail: p.GaveUp})}
	case p.Kept < p.Started:
		values := finding.Values{"kept": p.Kept, "started": p.Started}
		return []result.Finding{result.NewFinding(finding.LeaderByChance, 0, values)}
	}
	return nil
}
