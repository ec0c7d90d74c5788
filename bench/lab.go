package bench

import (
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// EnterLab re-executes this program in the network lab: Linux namespaces in which [Run] can create the emulated
// networks of [scenario.PlacementNetns]. The child gets the same arguments and standard streams. In the parent,
// EnterLab returns the child's exit code. In the child, entered is false, and err reports any missing prerequisite:
//
//	if entered, code, err := bench.EnterLab(); entered || err != nil {
//		...
//		os.Exit(code)
//	}
func EnterLab() (entered bool, code int, err error) {
	if netlab.Inside() {
		return false, 0, netlab.Ready()
	}
	code, err = netlab.Enter()
	return err == nil, code, err
}

// NeedsLab returns what the axes loss and rtt ask for, if an arm would get only a model of it outside of the network
// lab, and the way to ask for that model. Both are empty otherwise. flags are the values of -L.
func NeedsLab(s Scenario, flags []string) (need, model string) {
	if scenario.InLab(s) || s.Placement == scenario.PlacementTestbed || s.Exchange != nil {
		return "", "" // nothing is modeled
	}

	arms, _ := scenario.Arms(s) // the caller validates the scenario
	switch {
	case HasAxis(s, flags, "loss") && slices.ContainsFunc(arms, modelsLoss):
		return "packet loss on TCP", "-L link.loss in place of loss models it as a stall"
	case HasAxis(s, flags, "rtt") && slices.ContainsFunc(arms, ModelsDelay):
		return "a round trip that TCP's congestion control sees", "-L link.delay in place of rtt models it above the kernel"
	default:
		return "", ""
	}
}

// HasAxis reports whether the scenario varies an axis, or one of the values of -L sets it.
func HasAxis(s Scenario, flags []string, axis string) bool {
	sets := func(flag string) bool { return strings.HasPrefix(flag, axis+"=") }
	return s.Axes[axis] != nil || slices.ContainsFunc(flags, sets)
}

// modelsLoss reports whether an arm outside of the network lab would stall its connections instead of losing packets.
func modelsLoss(arm scenario.Arm) bool {
	return arm.Scenario.Link.Loss > 0 && transportkind.Named(arm.Scenario.Transport).Network == transportkind.OverTCP
}

// ModelsDelay reports whether an arm selects a congestion control that would not see its delay.
func ModelsDelay(arm scenario.Arm) bool {
	s := arm.Scenario
	return analysis.ModeledDelay(s.Placement, s.Transport, s.Congestion, time.Duration(s.Link.Delay))
}
