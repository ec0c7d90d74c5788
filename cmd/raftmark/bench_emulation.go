package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// hasAxis reports whether the scenario varies an axis, or a flag sets it.
func (f *benchFlags) hasAxis(s *scenario.Scenario, axis string) bool {
	sets := func(flag string) bool { return strings.HasPrefix(flag, axis+"=") }
	return s.Axes[axis] != nil || slices.ContainsFunc(f.axes, sets)
}

// moveToLab moves a local cluster into the network lab, or returns why that is impossible.
func (f *benchFlags) moveToLab(s *scenario.Scenario, available func() error) error {
	switch {
	case s.Placement != scenario.PlacementProcess:
		return fmt.Errorf("the lab does not support placement %s", s.Placement)
	case f.live || s.Course != nil || s.Exchange != nil:
		return errors.New("the lab does not support --live, operational scenarios or transport benchmarks")
	}

	if err := available(); err != nil {
		return err
	}
	s.Placement = scenario.PlacementNetns
	return nil
}

// preferLab moves a local cluster with the axis loss into the network lab, where TCP loses real packets. It precedes
// the flags, because the lab has more settings.
func (f *benchFlags) preferLab(s *scenario.Scenario, available func() error) {
	if f.hasAxis(s, "loss") {
		_ = f.moveToLab(s, available) // requireLab reports the error, if an arm needs the lab
	}
}

// requireLab moves the final scenario into the network lab if an arm would otherwise get only a model of the network
// that the axes loss and rtt ask for. It returns an error if that is impossible. The keys of link ask for the model.
func (f *benchFlags) requireLab(s *scenario.Scenario, available func() error) error {
	if scenario.InLab(*s) || s.Placement == scenario.PlacementTestbed || s.Exchange != nil {
		return nil // nothing is modeled
	}

	arms, _ := scenario.Arms(*s) // the caller validates the scenario
	var need, model string
	switch {
	case f.hasAxis(s, "loss") && slices.ContainsFunc(arms, modelsLoss):
		need = "packet loss on TCP"
		model = "-L link.loss in place of loss models it as a stall"
	case f.hasAxis(s, "rtt") && slices.ContainsFunc(arms, modelsDelay):
		need = "a round trip that TCP's congestion control sees"
		model = "-L link.delay in place of rtt models it above the kernel"
	default:
		return nil
	}

	if err := f.moveToLab(s, available); err != nil {
		return fmt.Errorf("%s needs the network lab (%s): %w", need, model, err)
	}
	return nil
}

// modelsLoss reports whether an arm outside of the network lab would stall its connections instead of losing packets.
func modelsLoss(arm scenario.Arm) bool {
	return arm.Scenario.Link.Loss > 0 && transportkind.Named(arm.Scenario.Transport).Network == transportkind.OverTCP
}

// modelsDelay reports whether an arm selects a congestion control that would not see its delay.
func modelsDelay(arm scenario.Arm) bool {
	s := arm.Scenario
	return analysis.ModeledDelay(s.Placement, s.Transport, s.Congestion, time.Duration(s.Link.Delay))
}

// onService adapts a scenario to running servers. It refuses one with an emulated network or disk, because the result
// would have the scenario's name, but not its conditions.
func onService(s *scenario.Scenario, servers int) error {
	arms, _ := scenario.Arms(*s) // a scenario that is valid only for a service emulates nothing
	for _, arm := range arms {
		if a := arm.Scenario; !a.Link.IsZero() || scenario.HasPlaces(a) || !a.ClientLink.IsZero() || a.SyncDelay > 0 {
			return fmt.Errorf("scenario %s: running servers (--targets) cannot apply its link settings or sync_delay: "+
				"leave them out, or use another scenario", s.Name)
		}
	}

	*s = scenario.OnService(*s, servers)
	return nil
}
