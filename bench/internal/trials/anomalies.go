package trials

import (
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// anomalies are the findings about one trial, before they are tagged with its fault kind and number.
type anomalies []result.Finding

func anomaly(code result.FindingCode, values finding.Values) anomalies {
	return anomalies{result.NewFinding(code, 0, values)}
}

// anomaliesOf returns the anomalies of a trial.
func anomaliesOf(
	t trialRecord, out observe.Gap, e observe.Election, terms int, first, recovered time.Duration,
) anomalies {
	traits := t.traits()
	if t.inTurn { // leader changes cannot be observed
		traits.Election = faultkind.ElectionPossible
		traits.Mixed = false
	}

	switch {
	case out.Open:
		return anomaly(finding.OutageUnfinished, nil)
	case traits.Election == faultkind.ElectionSure && !traits.All && t.silent && terms == 0:
		return anomaly(finding.OldLeaderReturned, nil)
	case traits.Election == faultkind.ElectionSure && e.Commit == observe.Never && !t.silent:
		return anomaly(finding.NoNewLeader, nil)
	case traits.Mixed && traits.All && terms == 0:
		return anomaly(finding.NoNewLeader, finding.Values{finding.Detail: "all nodes were restarted"})
	case traits.Election == faultkind.ElectionNone && (e.Commit != observe.Never || (t.silent && terms > 0)):
		return anomaly(finding.SpuriousElection, finding.Values{"condition": whySpurious(t)})
	case t.recover == observe.Never:
		return anomaly(finding.NotRecovered, nil)
	case e.Commit != observe.Never && t.node != 0 && out.To != first && !traits.Orderly:
		return anomaly(finding.OutageAfterFailover, finding.Values{"after_ms": out.To - first})
	case recovered == observe.Never && t.kind != faultkind.NoOp: // a control trial's longest gap may be at its very end
		return anomaly(finding.RecoveryUnknown, finding.Values{"window_ms": observe.RecoveryWindow})
	}

	return nil
}

// noFailover returns the anomalies of a trial that waited in vain for a failover.
func noFailover(waitedMs float64, out observe.Gap) anomalies {
	odd := anomaly(finding.NoFailover, finding.Values{"within_s": finding.FloorSeconds(waitedMs)})
	if out.Open {
		odd = append(odd, anomaly(finding.OutageUnfinished, nil)...)
	}
	return odd
}

// stalled returns a warning about a trial's stall, if it has one.
func (t *trialRecord) stalled(stall gap) anomalies {
	if stall.length() == 0 {
		return nil
	}
	return anomaly(finding.TrialStalled, finding.Values{"stall_ms": stall.length(), "after_ms": stall.From - t.inject})
}

// whySpurious explains why a trial needed no election.
func whySpurious(t trialRecord) string {
	switch traits := t.traits(); {
	case t.node == 0:
		return "no fault was injected"
	case traits.Follower:
		return "the fault affected only a follower"
	case traits.Links:
		return "it could still reach a majority"
	default:
		return "its disk was only slow"
	}
}

// locate tags the findings with the run, the fault kind and the trial number.
func (t *trialRecord) locate(run int, findings []result.Finding) []result.Finding {
	return observe.In(run, finding.Values{finding.Fault: t.kind, finding.Trial: t.number}, findings...)
}
