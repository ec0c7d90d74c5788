package overview

import (
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// gateOf joins the checks of all parts, or returns nil if there are none. A part without a result may have thresholds
// too, so the gate then does not pass.
func gateOf(parts []Part) *result.Gate {
	gate := result.Gate{Outcome: result.GatePassed}
	var unread []string
	for _, p := range parts {
		switch {
		case p.Study == nil:
			unread = append(unread, p.Name)
		case p.Results.Gate != nil:
			gate.Outcome = gate.Outcome.Worst(p.Results.Gate.Outcome)
			for _, c := range p.Results.Gate.Checks {
				c.Arm = p.Name + ": " + format.Arm(p.Calls.Of(c.Arm))
				gate.Checks = append(gate.Checks, c)
			}
		}
	}
	if len(gate.Checks) == 0 {
		return nil
	}

	if len(unread) > 0 {
		gate.Outcome = gate.Outcome.Worst(result.GateInconclusive)
		gate.Checks = append(gate.Checks, result.Check{
			Threshold: "any others",
			Arm:       format.Listed(unread),
			Outcome:   result.GateInconclusive,
			Note:      "no result",
		})
	}
	return &gate
}
