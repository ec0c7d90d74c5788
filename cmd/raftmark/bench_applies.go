package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/applies"
)

// flagsInEffect returns the given flags, such as "--hosts", except those that are empty, off or meant for other parts.
func (f *benchFlags) flagsInEffect(cmd *cobra.Command) (flags []string) {
	cmd.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
		value := flag.Value.String()
		if f.given(cmd)(flag.Name) && value != "" && value != "[]" && (value != "false" || flag.Value.Type() != "bool") {
			flags = append(flags, "--"+flag.Name)
		}
	})
	return flags
}

func closedLoop(s *scenario.Scenario) bool {
	return s.Exchange != nil || s.Closed != nil || s.Capacity != nil
}

// movingRate reports whether a scenario is an open loop without one steady rate.
func movingRate(s *scenario.Scenario) bool {
	return !closedLoop(s) &&
		(s.Saturation != nil || s.Course != nil || s.Safety != nil || len(s.Load.Steps) > 0 || s.Load.RampTo > 0)
}

// fixedSlices reports whether the arms of an open loop take turns in slices without a budget, at the request of the
// scenario or of a flag.
func fixedSlices(s *scenario.Scenario) bool {
	needsWholeRuns := (len(s.Faults) > 0 && !scenario.Pausable(*s)) || movingRate(s) || scenario.InLab(*s) ||
		scenario.Remote(*s) || s.Placement == scenario.PlacementService
	return s.Interleave == "slices" && s.Budget == 0 && len(s.Axes) > 0 && !needsWholeRuns
}

// featuresAsWritten returns the features of a scenario that the flags may remove.
func featuresAsWritten(s *scenario.Scenario) []string {
	return applies.Present(map[string]bool{
		applies.SpacedFaults: len(s.Faults) > 0 && time.Duration(s.Trial.Settle) >= time.Minute,
		applies.MovingRate:   movingRate(s),
		applies.OpenLoop:     !closedLoop(s) && !movingRate(s),
	})
}

// combine checks the flags against the final scenario and further features, and adds the notes about them.
func (f *benchFlags) combine(cmd *cobra.Command, s *scenario.Scenario, features ...string) error {
	// A scenario can set a budget or slices, and -L can name systems.
	flags := slices.DeleteFunc(f.flagsInEffect(cmd), func(flag string) bool { return flag == "--budget" })
	flags = append(flags, applies.Present(map[string]bool{
		"--budget":            s.Budget > 0,
		"--system":            len(f.system.names) > 0,
		"--interleave slices": fixedSlices(s),
	})...)

	features = append(features, applies.Placement(s.Placement))
	features = append(features, applies.Present(map[string]bool{
		applies.Remote: scenario.Remote(*s),
		applies.Lab:    scenario.InLab(*s),
		applies.Arms:   len(s.Axes) > 0,
		applies.LongRun: !closedLoop(s) && s.Saturation == nil && s.Safety == nil &&
			time.Duration(s.Warmup+s.Steady) >= series.RecordedFrom,
	})...)

	for _, flag := range flags {
		for _, feature := range slices.Concat(flags, features) {
			if _, why := applies.Match(applies.Noted, flag, []string{feature}); why != "" {
				f.notes = append(f.notes, fmt.Sprintf("%s: %s %s", s.Name, flag, why))
			}
		}
	}
	return applies.Check(flags, features...)
}
