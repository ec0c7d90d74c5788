package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"al.essio.dev/pkg/shellescape"
	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/applies"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/equalize"
	"github.com/raftmark/raftmark/internal/textfile"
)

// systemFlags select system files for raftmark bench. A system file describes how to run a third-party system.
type systemFlags struct {
	names []string // file names or built-in systems
	set   []string
	files []*systemfile.File // loaded from names
}

func (f *systemFlags) bind(cmd *cobra.Command) {
	cmd.Flags().StringSliceVar(&f.names, "system", nil,
		"measure another system: a system file, or one of "+strings.Join(systemfile.Builtin(), ", ")+
			"; several are compared")
	cmd.Flags().StringArrayVar(&f.set, "set", nil, "with --system: NAME=VALUE sets a variable of the file (repeatable)")
}

// systemAsScenario returns an error if name, which was given as a scenario, is a valid system file.
func systemAsScenario(name string) error {
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() { // a pipe cannot be read again
		if _, err := systemfile.Load(name); err == nil {
			return fmt.Errorf("%s is a system file, not a scenario; run: raftmark bench quick --system %s", name,
				shellescape.Quote(name))
		}
	}
	return nil
}

// systemAxis turns -L system=A,B into --system A,B. A closed-loop scenario keeps the -L flag, which in that case
// selects the Raft libraries to compare.
func (f *benchFlags) systemAxis(s *scenario.Scenario) error {
	for i, axis := range f.axes {
		list, ok := strings.CutPrefix(axis, "system=")
		if !ok || s.Closed != nil || strings.EqualFold(list, scenario.SystemRaftmark) {
			continue
		}
		if len(f.system.names) > 0 {
			return fmt.Errorf("-L %s: must be left out with --system, which accepts a list", axis)
		}
		f.system.names, f.axes = strings.Split(list, ","), slices.Delete(slices.Clone(f.axes), i, i+1)
		return f.systemAxis(s)
	}
	return nil
}

// onSystems adapts the named scenario to the selected system files, if there are any.
func (f *benchFlags) onSystems(name string, s *scenario.Scenario) error {
	if err := f.systemAxis(s); err != nil {
		return err
	}
	if len(f.system.names) == 0 && s.Placement == scenario.PlacementTestbed && bench.BuiltinYAML(name) != nil {
		f.system.names = slices.Clone(s.Axes["system"]) // only for built-in scenarios, because system files run commands
	}
	if len(f.system.names) == 0 {
		return nil
	}

	var files []*systemfile.File
	for i, name := range f.system.names {
		f.system.names[i] = strings.TrimSpace(name)
		file, err := systemfile.Load(f.system.names[i])
		if err != nil {
			return err
		}
		files = append(files, file)
	}

	f.system.files = files
	f.spellVariables(s, files)
	ownLoss := slices.ContainsFunc(files, func(file *systemfile.File) bool { _, ok := file.Vars()["loss"]; return ok })
	for i, axis := range f.axes {
		if isLoss(axis) && !ownLoss { // a variable of that name takes precedence over the shorthand
			f.axes[i] = "link." + axis
		}
	}

	if f.measured == nil {
		if err := f.onTestbed(s, name, files); err != nil {
			return err
		}
	}
	equalize.UseWholeRuns(s, files, bench.BuiltinYAML(name) != nil, f.budget)

	for _, text := range f.system.set {
		key, value, ok := strings.Cut(text, "=")
		if !ok || key == "" {
			return fmt.Errorf("--set %q: must be NAME=VALUE", text)
		}
		if slices.ContainsFunc(f.axes, func(axis string) bool { return strings.HasPrefix(axis, key+"=") }) {
			return fmt.Errorf("--set %s conflicts with -L %s", text, key)
		}
		if !slices.ContainsFunc(files, func(file *systemfile.File) bool { return file.Uses(key) }) {
			f.notes = append(f.notes, fmt.Sprintf("%s: --set %s has no effect: no command or request uses it", s.Name, key))
		}
		delete(s.Axes, key)
		if err := s.Set("vars."+key, value); err != nil {
			return err
		}
	}

	return nil
}

// equalizeSystems gives compared systems equal conditions, where neither the flags nor the named scenario set them.
func (f *benchFlags) equalizeSystems(cmd *cobra.Command, name string, s *scenario.Scenario) {
	mayLengthen := bench.BuiltinYAML(name) != nil && !f.given(cmd)("duration")
	if note := equalize.Systems(s, f.system.files, mayLengthen); note != "" {
		f.notes = append(f.notes, s.Name+": "+note)
	}

	shownElsewhere := f.lenient && s.Name == overview.Loaded // the overview's other failover part has the pauses
	if bench.BuiltinYAML(name) != nil && !shownElsewhere && equalize.AddSilentFailure(s, f.system.files) {
		f.notes = append(f.notes, s.Name+": the fault leader-pause is added, because a system can notice a crash "+
			"sooner than a silent leader")
	}
}

// spellVariables gives the values of variables with one_of the spelling of their system file, in s and in the flags.
func (f *benchFlags) spellVariables(s *scenario.Scenario, files []*systemfile.File) {
	spell := func(key string, values []string) []string {
		for i := range values {
			for _, file := range files {
				values[i] = file.Spelling(strings.TrimPrefix(key, "vars."), values[i])
			}
		}
		return values
	}

	for _, flags := range [][]string{f.axes, f.system.set} {
		for i, flag := range flags {
			if key, list, ok := strings.Cut(flag, "="); ok {
				flags[i] = key + "=" + strings.Join(spell(key, strings.Split(list, ",")), ",")
			}
		}
	}

	for key, values := range s.Axes {
		spell(key, values)
	}
	for key, value := range s.Vars {
		s.Vars[key] = spell(key, []string{value})[0]
	}
}

// onTestbed changes the scenario to run on the systems that files describe. Settings that do not apply to those systems
// are dropped from a built-in scenario, with a note. In a user's scenario, they are an error.
func (f *benchFlags) onTestbed(s *scenario.Scenario, name string, files []*systemfile.File) error {
	builtin := bench.BuiltinYAML(name) != nil
	on, dropped := scenario.OnTestbed(*s, files[0].Name)
	if len(f.hosts) > 0 {
		on = scenario.OnHosts(on)
	}
	if len(dropped) > 0 && !builtin {
		return fmt.Errorf("%s: must be left out with --system: only raftmark's own nodes have these settings; "+
			"to vary the file's vars in a scenario, set placement: %s", strings.Join(dropped, ", "), scenario.PlacementTestbed)
	}
	if len(dropped) > 0 {
		f.notes = append(f.notes, fmt.Sprintf("%s: left out, because only raftmark's own nodes have them: %s", s.Name,
			strings.Join(dropped, ", ")))
	}

	var names []string
	nodes := 0 // all systems use the largest cluster size among them
	for _, file := range files {
		names = append(names, file.Name)
		p, err := file.Product(nil)
		if err != nil {
			return err
		}
		nodes = max(nodes, p.Nodes)

		if builtin && p.LeaderUnknown && (on.Leader != "" || on.Axes[scenario.AxisLeader] != nil) {
			on.Leader = ""
			delete(on.Axes, scenario.AxisLeader)
			f.notes = append(f.notes, "the leader is not placed, because "+file.Name+" has no leader query")
		}
		if !builtin || on.Safety != nil { // a safety search records what it leaves out
			continue
		}

		possible := func(plan scenario.FaultPlan) bool {
			return plan.Kind != faultkind.NoOp && testbed.Unsupported(p, plan.Kind) == ""
		}
		if !slices.ContainsFunc(on.Faults, possible) { // only control trials would remain, so validation rejects it
			continue
		}

		on.Faults = slices.DeleteFunc(on.Faults, func(plan scenario.FaultPlan) bool {
			why := testbed.Unsupported(p, plan.Kind)
			if why != "" {
				f.notes = append(f.notes, fmt.Sprintf("%s: the fault %s is left out: %s", s.Name, plan.Kind, why))
			}
			return why != ""
		})
	}

	if builtin && on.Safety == nil && scenario.Remote(on) {
		f.omitLocalFaults(&on)
	}
	if !sizeIsChosen(name, *s) {
		on.Nodes = nodes
		if !slices.ContainsFunc(files, func(file *systemfile.File) bool { return file.Nodes() != 0 }) {
			on.Nodes = max(nodes, len(f.hosts))
		}
	}

	byFlag := slices.ContainsFunc(f.axes, func(axis string) bool { return strings.HasPrefix(axis, "nodes=") })
	for _, file := range files {
		sizes := cmp.Or(strings.Join(on.Axes["nodes"], ","), strconv.Itoa(on.Nodes))
		if !byFlag && len(on.Regions) == 0 && file.Nodes() != 0 && sizes != strconv.Itoa(file.Nodes()) {
			f.notes = append(f.notes, fmt.Sprintf("%s: runs with nodes=%s, but %s has nodes: %d; use -L nodes=%[4]d",
				s.Name, sizes, file.Position("nodes"), file.Nodes()))
		}
	}

	*s = on
	return s.Axis("system=" + strings.Join(names, ","))
}

// omitLocalFaults removes the faults that cannot be injected on remote hosts, with a note. If only control trials would
// remain, it removes none, so that validation rejects the scenario.
func (f *benchFlags) omitLocalFaults(s *scenario.Scenario) {
	whyNot := func(plan scenario.FaultPlan) string {
		_, why := applies.Match(applies.Refused, applies.OfFault(plan.Kind), []string{applies.Remote})
		return why
	}
	possible := func(plan scenario.FaultPlan) bool { return plan.Kind != faultkind.NoOp && whyNot(plan) == "" }
	if !slices.ContainsFunc(s.Faults, possible) {
		return
	}

	s.Faults = slices.DeleteFunc(s.Faults, func(plan scenario.FaultPlan) bool {
		why := whyNot(plan)
		if why != "" {
			f.notes = append(f.notes, fmt.Sprintf("%s: skipping the fault %s, because %s", s.Name, plan.Kind, why))
		}
		return why != ""
	})
}

// scenarioSets reports whether the user's scenario file has a key, even if its value is the default.
func scenarioSets(name, path string) bool {
	if bench.BuiltinYAML(name) != nil {
		return false
	}
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() { // a pipe cannot be read again
		return true
	}
	text, err := textfile.Read(name)
	if err != nil {
		return true
	}
	doc, err := textfile.Parse(text)
	return err != nil || textfile.Find(doc.Root, path) != nil
}

// enterLab re-executes the command in the network lab (network namespaces with emulated links) if a scenario needs it.
// The result here is true if this process should run the benchmark itself.
func enterLab(scenarios []scenario.Scenario) (here bool, err error) {
	i := slices.IndexFunc(scenarios, scenario.InLab)
	if i < 0 {
		return true, nil
	}

	here, err = inLab()
	if cause := errors.Unwrap(err); cause != nil && scenarios[i].Placement == scenario.PlacementTestbed {
		var kinds []string
		for _, plan := range scenarios[i].Faults {
			if testbed.NeedsHosts(plan.Kind) {
				kinds = append(kinds, plan.Kind)
			}
		}
		if len(kinds) == 0 {
			return false, fmt.Errorf("cannot emulate the links of %s: %w", scenarios[i].Name, cause)
		}
		return false, fmt.Errorf("cannot inject %s: %w", strings.Join(kinds, ", "), cause)
	}

	return here, err
}
