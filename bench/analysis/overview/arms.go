package overview

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
)

// Combinations names the on/off combinations of batching and pipelining.
func Combinations() []string { return []string{"neither", "pipelining", "batching", "both"} }

// Combination returns the index of an arm in [Combinations]. ok is false unless both are axes of the arm.
func Combination(arm string) (index int, ok bool) {
	axes, values := analysis.Axes(arm)
	for _, axis := range []string{"batching", "pipelining"} {
		i := slices.Index(axes, axis)
		if i < 0 {
			return 0, false
		}
		if isOn(values[i]) {
			index += slices.Index(Combinations(), axis)
		}
	}
	return index, true
}

func isOn(value string) bool { return value == "on" || value == "true" }

// ArmName names an arm by its transport and its other axes, such as "QUIC with hints". If the arms differ in one other
// axis only, it names that, as in "log=segments" or "etcd".
func ArmName(arm *result.Arm) string {
	name, _ := arm.Config["transport"].(string)
	var rest []string
	axes, values := analysis.Axes(arm.Name)
	if len(axes) == 1 && (axes[0] == "system" || axes[0] == "program") {
		return values[0]
	} else if !OverTransport(arm) {
		return arm.Name
	}

	for i, axis := range axes {
		switch {
		case axis == "transport" || axis == "stack":
			name = values[i]
		case axis != "disconnect_hints":
			rest = append(rest, "("+axis+"="+values[i]+")")
		case isOn(values[i]):
			rest = append(rest, "with hints")
		}
	}

	return strings.TrimSpace(strings.ToUpper(name) + " " + strings.Join(rest, " "))
}

// OverTransport reports whether [ArmName] begins with a transport.
func OverTransport(arm *result.Arm) bool {
	axes, _ := analysis.Axes(arm.Name)
	return len(axes) != 1 || slices.Contains([]string{"transport", "stack", "disconnect_hints"}, axes[0])
}

// Overloaded reports whether an open loop achieved less than half of its rate, which no late generator explains.
func Overloaded(p result.OpenPoint) bool { return p.AchievedPerS < p.OfferedPerS/2 }
