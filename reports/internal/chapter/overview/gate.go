package overview

import (
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// gateOf joins the checks of all parts, or returns nil if there are none.
func gateOf(parts []Part) *result.Gate {
	var joined gate.Parts
	for _, p := range parts {
		if p.Study == nil {
			joined.AddMissing(p.Name)
		} else {
			label := func(arm string) string { return p.Name + ": " + format.Arm(p.Calls.Of(arm)) }
			joined.Add(p.Name, p.Results.Status, p.Results.Gate, label)
		}
	}
	return joined.Gate()
}
