package gate

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// Combine returns the outcome of a limit, given its outcomes over all of the time and in the undisturbed time. A system
// can slow down by itself just while the host is busy, so the limit passes only on the former, and fails only on the
// latter. hostMayHelp is set if a busy host can make the limit easier to meet, as it does by slowing down the base of a
// comparison. A pass then needs both.
func Combine(whole, undisturbed result.GateOutcome, hostMayHelp bool) result.GateOutcome {
	switch {
	case whole == undisturbed:
		return whole
	case whole == result.GatePassed && undisturbed == result.GateInconclusive && !hostMayHelp:
		return result.GatePassed
	case whole == result.GateInconclusive && undisturbed == result.GateFailed:
		return result.GateFailed
	default:
		return result.GateInconclusive
	}
}

// Doubt says why no limit passes in a table, as in "is overloaded", or returns "".
func Doubt(t *result.Table) string {
	switch {
	case t.Status != result.StatusOK:
		return "is " + string(t.Status)
	case t.Unverified:
		return "was not fully verified"
	default:
		return ""
	}
}

// Withhold makes a check inconclusive for a reason, if it passed.
func Withhold(c *result.Check, reason string) {
	if c.Outcome == result.GatePassed {
		c.Outcome = result.GateInconclusive
		c.Note = reason
	}
}

// withholdIfFlattered withholds the pass of a series that may be too good.
func withholdIfFlattered(c *result.Check, s *result.Series) {
	if s.Flattered != "" {
		Withhold(c, "the value may be too good ["+s.Flattered+"]")
	}
}

// Of returns the gate that consists of the checks.
func Of(checks []result.Check) *result.Gate {
	g := &result.Gate{Outcome: result.GatePassed, Checks: checks}
	for _, c := range checks {
		g.Outcome = g.Outcome.Worst(c.Outcome)
	}
	return g
}

// Parts joins the gates of the parts of an overview. The zero value has none.
type Parts struct{ checks, doubts []result.Check }

// Add adds the gate of a part, which may be nil. label returns the name of an arm in the joined gate.
func (p *Parts) Add(name string, status result.Status, g *result.Gate, label func(arm string) string) {
	if g == nil {
		if !status.Quotable() { // a part may overload the system on purpose
			p.addDoubt(name, "the result is "+string(status))
		}
		return
	}

	for _, c := range g.Checks {
		c.Arm = label(c.Arm)
		p.checks = append(p.checks, c)
	}
}

// AddMissing adds a part without a result. It may have had thresholds too, so the joined gate does not pass.
func (p *Parts) AddMissing(name string) { p.addDoubt(name, "no result") }

func (p *Parts) addDoubt(name, note string) {
	doubt := result.Check{Threshold: "any others", Arm: name, Outcome: result.GateInconclusive, Note: note}
	p.doubts = append(p.doubts, doubt)
}

// Gate returns the joined gate, or nil if no part has thresholds.
func (p *Parts) Gate() *result.Gate {
	if len(p.checks) == 0 {
		return nil
	}
	return Of(slices.Concat(p.checks, p.doubts))
}

func onlyBound(cause result.BoundCause) string { return "only a bound, because " + cause.Reason() }
