package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/loadgen"
)

// workloadAxis is the axis that compares workload presets.
const workloadAxis = "load.workload"

// axesOfWorkloadFlags maps each workload flag to the axes of a scenario that it replaces.
func axesOfWorkloadFlags() map[string][]string {
	return map[string][]string{
		"workload":   {workloadAxis, "keys", "key_dist", "read_share", "payload", "load.preload"},
		"payload":    {"payload"},
		"keys":       {"keys"},
		"key-dist":   {"key_dist"},
		"read-share": {"read_share"},
		"mix":        {"read_share"},
		"preload":    {"load.preload"},
		"hot-share":  nil,
		"filler":     nil,
	}
}

// overrideWorkload applies the flags that bench shares with load. A single --payload size also applies to the
// scenarios that have no key-value operations.
func (f *benchFlags) overrideWorkload(s *scenario.Scenario, given func(string) bool) error {
	_, sizes, _ := loadgen.ParseSizes(f.workload.Payload) // Set reports the error
	oneSize := given("payload") && sizes.Dist == ""

	flags := slices.DeleteFunc(slices.Sorted(maps.Keys(axesOfWorkloadFlags())), func(flag string) bool {
		return !given(flag)
	})
	hasAxis := (s.Axes[workloadAxis] != nil && !given("workload")) ||
		slices.ContainsFunc(f.axes, func(axis string) bool { return strings.HasPrefix(axis, workloadAxis+"=") })
	if hasAxis && len(flags) > 0 {
		return fmt.Errorf("--%s: %w: the axis %s overwrites it", flags[0], errNoEffect, workloadAxis)
	}

	flags = slices.DeleteFunc(flags, func(flag string) bool { return flag == "payload" && oneSize })
	if err := f.applyWorkloadFlags(s, flags); err != nil || !oneSize {
		return err
	}

	delete(s.Axes, "payload")
	if err := s.Set("payload", f.workload.Payload); err != nil {
		return fmt.Errorf("--payload: %w", err)
	}
	return nil
}

func (f *benchFlags) applyWorkloadFlags(s *scenario.Scenario, flags []string) error {
	if len(flags) == 0 {
		return nil
	}
	given := func(flag string) bool { return slices.Contains(flags, flag) }
	if s.Closed != nil || s.Exchange != nil {
		return fmt.Errorf("--%s: %w: scenario %s has no key-value operations", flags[0], errNoEffect, s.Name)
	}

	w := s.Workload()
	notes, err := f.workload.Apply(&w, given)
	if err != nil {
		return err
	}
	f.notes = append(f.notes, notes...)

	s.SetWorkload(w)
	if f.workload.SetsPreload() {
		s.Load.AllowMisses = !w.Preload
	}
	for _, flag := range flags {
		for _, axis := range axesOfWorkloadFlags()[flag] {
			delete(s.Axes, axis)
		}
	}
	return nil
}
