package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/applies"
	sequence "github.com/raftmark/raftmark/cmd/raftmark/internal/overview"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/stats"
)

// overviewPart is a scenario of the overview, with its own copy of the flags.
type overviewPart struct {
	scenario.Scenario
	flags  benchFlags
	custom bool // it comes from the user's file
}

// derivePlan derives from the flags and the user's file, which may be nil, what the overview measures.
func (o *overviewCommand) derivePlan(cmd *cobra.Command, file *scenario.Overlay) (sequence.Plan, error) {
	p := sequence.Plan{Budget: o.budget, File: file, Axes: append(axesOf(file, o.axes), o.axes...)}
	p.NoBBR = p.IsDeployment() && lacksBBR()
	has := map[string]bool{
		applies.Overview: true,
		"--no-faults":    o.noFaults,
		applies.Testbed:  len(o.system.names) > 0,
		applies.Service:  o.measured != nil,
		applies.Remote:   len(o.hosts) > 0,
	}

	if len(o.system.names) > 1 {
		p.Compared = "system"
	}

	for _, setting := range p.Axes {
		axis, values, _ := strings.Cut(setting, "=")
		switch {
		case axis == "system" && values != scenario.SystemRaftmark:
			has[applies.Testbed] = true
		case axis == "program":
			has[applies.Program] = true
		case axis == "loss" && strings.Trim(values, "0.%") != "":
			has[applies.Loss] = true
		}
	}

	if second := p.Compare(); second != "" {
		origin := "axis"
		if slices.Contains(o.axes, second) {
			origin = "-L"
		}
		return p, fmt.Errorf("%s %s: must have one value, because the overview already compares %s; for several axes, "+
			"run raftmark bench %s", origin, second, p.Compared, overview.Latency)
	}

	if o.budget < 0 {
		return p, fmt.Errorf("--budget %v: must be above 0", o.budget)
	}

	has[applies.Comparison] = p.Compared != ""
	has[applies.Arms] = p.Compared != "" || (!has[applies.Testbed] && !has[applies.Service])
	has["--budget"] = p.Compared != "" || o.budget > 0
	p.Features = applies.Present(has)

	// The parts check the other flags.
	return p, applies.Check(applies.Present(map[string]bool{
		"--resume":    cmd.Flags().Changed("resume"),
		"--budget":    o.budget > 0,
		"--precision": o.precision != 0,
		"--trials":    o.trials != 0,
		"--profile":   o.profile != "",
	}), p.Features...)
}

// parts returns the parts that apply, in order, and an index that lists the others. A file replaces the built-in part
// that has its name, or else applies to all of them.
func (o *overviewCommand) parts(cmd *cobra.Command, files []string) ([]*overviewPart, overview.Index, error) {
	given, err := readOverviewFiles(files, o.axes)
	if err == nil {
		o.plan, err = o.derivePlan(cmd, given.overlay)
	}
	o.ofFile = given.thresholds
	plan := o.plan
	index := overview.Index{Parts: map[string]string{}, Omitted: map[string]string{}, Compared: plan.ComparedAxis()}
	if err != nil {
		return nil, index, err
	}
	if plan.File != nil {
		index.Description = strings.Join(strings.Fields(plan.File.Scenario.Description), " ")
	}

	named := map[string]*overviewPart{}
	for _, name := range slices.Sorted(maps.Keys(given.replacements)) {
		if named[name], err = o.part(cmd, plan, name, given.replacements[name]); err != nil {
			return nil, index, err
		}
	}

	var parts []*overviewPart
	for _, name := range overview.Parts() {
		_, why := applies.Match(applies.Omitted, applies.Part(name), plan.Features)
		why = cmp.Or(why, plan.WhyNot(name))
		if named[name] == nil && !slices.Contains(plan.BuiltInParts(), name) {
			continue
		}
		if name == overview.Loaded && named[overview.Sustained] == nil {
			why = cmp.Or(why, "The failure under a heavy load is left out, because it needs the sustained throughput.")
			if p := named[name]; p != nil && len(p.Thresholds) > 0 {
				return nil, index, fmt.Errorf("%s: thresholds: cannot be checked without the part %s",
					given.replacements[name], overview.Sustained)
			}
			delete(named, name)
		}

		if named[name] == nil && why == "" {
			named[name], err = o.part(cmd, plan, name, "")
			optional := name == overview.Batching || // most settings of node processes do not exist in one process
				(name != overview.Latency && (errors.Is(err, errNoEffect) || (plan.File != nil && cannotFail(err))))
			if err != nil && !optional {
				return nil, index, err
			} else if err != nil {
				why = "The scenario " + name + " is left out: " + secrets(os.Args).Text(exit.OneLine(err).Error()) + "."
			}
		}

		if p := named[name]; name == overview.Regions && p != nil && !p.custom && p.Axes[scenario.AxisLeader] == nil {
			why = "The leader cannot be placed, because the system file has no leader query."
			delete(named, name)
		}

		if named[name] == nil {
			index.Omitted[name] = why
			continue
		}
		parts = append(parts, named[name])
	}

	// The sustained throughput sets the rate of the loaded part, so a built-in part follows the transports of a file.
	sustained := named[overview.Sustained]
	loaded := named[overview.Loaded]
	if loaded != nil && sustained.custom != loaded.custom && plan.Compared == "" {
		from := sustained
		to := loaded
		if loaded.custom {
			from = loaded
			to = sustained
		}
		sequence.CopyTransports(&to.Scenario, &from.Scenario)
	}

	parts[0].flags.notes = slices.Concat(given.notes, parts[0].flags.notes)
	return parts, index, nil
}

// part loads one part from a file, or else from its built-in scenario.
func (o *overviewCommand) part(cmd *cobra.Command, plan sequence.Plan, name, file string) (*overviewPart, error) {
	p := &overviewPart{flags: o.benchFlags, custom: file != ""}
	f := &p.flags
	f.lenient = true
	f.budget = 0
	f.ignored = []string{"no-faults", "budget"} // the overview leaves out parts, and shares the budget
	for _, flag := range o.flagsInEffect(cmd) {
		if bound, _ := applies.Match(applies.Skipped, flag, []string{applies.Part(name)}); bound != "" {
			f.ignored = append(f.ignored, strings.TrimPrefix(flag, "--"))
		}
	}

	f.amend = func(s *scenario.Scenario) {
		if !p.custom {
			plan.Shape(s)
		} else if len(s.Faults) > 0 {
			f.ignored = slices.DeleteFunc(f.ignored, func(flag string) bool { return flag == "no-faults" })
		}
		if plan.Budget > 0 || !p.custom {
			plan.ShareBudget(s)
		}
		f.axes = plan.AxesOf(s)
		if p.custom {
			f.axes = plan.WithoutFile(o.axes).AxesOf(s)
		}
	}

	var err error
	if p.Scenario, err = f.scenario(cmd, cmp.Or(file, name)); err != nil {
		return nil, err
	}
	if plan.Compared != "" && name != overview.Batching && len(p.Axes) > 1 && !plan.IsDeployment() {
		return nil, fmt.Errorf("%s: axes: must be left out, because the overview compares %s", file, plan.Compared)
	}

	own, err := thresholdsOfFile(cmp.Or(file, name))
	if err != nil {
		return nil, err
	}
	return p, f.addThresholds(&p.Scenario, own...)
}

// assignThresholds gives each threshold to the part that answers for its metric. The others have different loads.
// The part sustained answers only for the headline throughput. It has one run and, by default, one transport, so a
// limit on anything else, or on compared sides, needs the rounds of capacity. A limit on the error rate goes to each
// part that can decide it, because a single error makes any other part invalid.
func assignThresholds(parts []*overviewPart, thresholds []bench.Threshold, compared bool) error {
	order := []string{
		overview.Throughput, overview.Sustained, overview.Capacity, overview.Latency, overview.Standard, overview.RegionLoss,
	}
	parts = slices.DeleteFunc(slices.Clone(parts), func(p *overviewPart) bool { return !slices.Contains(order, p.Name) })
	slices.SortFunc(parts, func(a, b *overviewPart) int {
		return slices.Index(order, a.Name) - slices.Index(order, b.Name)
	})

	for _, t := range thresholds {
		able := slices.DeleteFunc(slices.Clone(parts), func(p *overviewPart) bool { return t.Possible(p.Scenario) != nil })
		if len(able) == 0 {
			return t.Possible(parts[0].Scenario)
		}

		preferred := slices.IndexFunc(able, func(p *overviewPart) bool {
			return p.Name != overview.Sustained || (!compared && t.Metric == metric.Throughput)
		})
		chosen := slices.DeleteFunc(slices.Clone(able), func(p *overviewPart) bool {
			return !t.LimitsErrors() || t.Decidable(p.Scenario) != nil
		})
		if len(chosen) == 0 {
			chosen = append(chosen, able[max(0, preferred)])
		}
		for _, p := range chosen {
			p.addTrialsFor(t)
			if err := p.flags.addThresholds(&p.Scenario, t); err != nil {
				return err
			}
		}
	}

	return nil
}

// addTrialsFor gives the built-in part region-loss the trials that a threshold on a median needs. It has fewer by
// default, because they take long.
func (p *overviewPart) addTrialsFor(t bench.Threshold) {
	if p.Name != overview.RegionLoss || p.custom || p.flags.trials > 0 || t.Decidable(p.Scenario) == nil {
		return
	}
	longer := p.Clone()
	longer.Faults[0].Trials = stats.MinSample(0.5)
	if t.Decidable(longer) == nil {
		p.Scenario = longer
	}
}
