package result

import (
	"fmt"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// NoFailover describes the trials of one fault kind in which no server took over before the benchmark timed out and
// healed the fault. Their outages are right-censored: only a lower bound is known.
type NoFailover struct {
	Trials   int     `json:"trials"`
	WithinMs float64 `json:"within_ms"` // the minimum Trial.NoFailoverMs
}

// String returns, for example, "no failover within 7 s". The time is rounded down, so it stays a lower bound.
func (n NoFailover) String() string {
	return fmt.Sprintf("no failover within %g s", finding.FloorSeconds(n.WithinMs))
}

// Censor records t if it has the summary's fault kind and had no failover. It then clears the quantiles: including the
// trial would measure the benchmark's own timeout, and excluding it would bias the quantiles downward.
func (s *FaultSummary) Censor(t Trial) {
	if t.Kind != s.Kind || t.NoFailoverMs <= 0 {
		return
	}
	if s.NoFailover == nil {
		s.NoFailover = &NoFailover{WithinMs: t.NoFailoverMs}
	}
	s.NoFailover.Trials++
	s.NoFailover.WithinMs = min(s.NoFailover.WithinMs, t.NoFailoverMs)
	for _, f := range metric.Fault.Fields() {
		*s.quantiles(f) = Quantiles{}
	}
	s.OutageLowMs = Quantiles{}
	s.ReadOutageLowMs = Quantiles{}
	for name := range s.PhasesMs {
		s.PhasesMs[name] = Quantiles{}
	}
}

// censoredShare is the fraction of a fault's duration that an outage must cover to count as a missing failover. It is
// below 1 because requests in flight are still answered after the fault begins.
const censoredShare = 0.9

// findNoFailovers marks the trials in which clients got no successful reply until the benchmark healed the fault.
// Earlier releases stored those trials as ordinary outages.
func (r *Result) findNoFailovers() {
	for i := range r.Trials {
		t := &r.Trials[i]
		kind, _ := faultkind.Find(t.Kind)
		waited := t.HealUs - t.InjectUs
		if t.NoFailoverMs > 0 || !kind.WatchLeader || t.InjectUs < 0 || t.LastAckUs < 0 || waited <= 0 ||
			(t.FirstAckUs >= 0 && t.FirstAckUs < t.HealUs) || float64(t.HealUs-t.LastAckUs) < censoredShare*float64(waited) ||
			1e3*t.OutageMs < censoredShare*float64(waited) {
			continue
		}

		t.NoFailoverMs = float64(t.HealUs-max(t.InjectUs, t.LastAckUs)) / 1e3
		for j := range r.Summary.Arms {
			arm := &r.Summary.Arms[j]
			if arm.Name != t.Arm {
				continue
			}
			f := NewFinding(finding.NoFailover, 0, finding.Values{
				finding.Fault: t.Kind,
				finding.Trial: t.Trial,
				"within_s":    finding.FloorSeconds(t.NoFailoverMs),
			})
			f.Severity = SeverityNote // do not change the stored verdict
			r.addFinding(arm, f)
			for k := range arm.Faults {
				arm.Faults[k].Censor(*t)
			}
		}
	}
}

func (r *Result) addFinding(arm *Arm, f Finding) {
	f.Arm = arm.Name
	arm.Validity, r.Summary.Findings = append(arm.Validity, f.Line()), append(r.Summary.Findings, f)
}
