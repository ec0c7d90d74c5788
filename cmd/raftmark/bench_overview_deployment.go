package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	sequence "github.com/raftmark/raftmark/cmd/raftmark/internal/overview"
	"github.com/raftmark/raftmark/transport/tcp"
)

// lacksBBR reports whether the kernel has no BBR. A user who may not select it here can still do so in the network lab.
func lacksBBR() bool {
	err := tcp.CheckCongestion("bbr")
	return err != nil && !errors.Is(err, syscall.EPERM)
}

// builtInParts returns the parts that have no file of their own.
func builtInParts(parts []*overviewPart) []*overviewPart {
	return slices.DeleteFunc(slices.Clone(parts), func(p *overviewPart) bool { return p.custom })
}

// adviseDeployment gives the built-in parts of a deployment the election settings that suit its network.
func (o *overviewCommand) adviseDeployment(cmd *cobra.Command, parts []*overviewPart, index *overview.Index) error {
	if !o.plan.IsDeployment() {
		return nil
	}

	d := &overview.Deployment{}
	index.Deployment = d
	for _, p := range parts {
		if p.custom {
			d.Replaced = append(d.Replaced, p.Name)
		}
	}
	builtIn := builtInParts(parts)
	if len(builtIn) == 0 {
		return nil
	}

	first := builtIn[0]
	advice, err := sequence.Advise(cmd.Context(), first.Scenario)
	if err != nil {
		return err
	}
	for _, p := range builtIn {
		advice.Apply(&p.Scenario)
	}

	d.Advice = advice.Reasons
	if scenario.Foreign(first.Scenario) {
		first.flags.notes = append(first.flags.notes, advice.Reasons...)
	}
	if names := scenario.TopologyOf(first.Scenario).Indispensable(); len(first.Regions) > 0 && len(names) > 0 {
		first.flags.notes = append(first.flags.notes,
			"No quorum remains without "+strings.Join(names, " or ")+", so that loss is not measured.")
	}
	if o.plan.LacksBBR() {
		const note = "This kernel lacks BBR, so TLS has its default congestion control, which packet loss can limit. " +
			"To measure BBR, run `sudo modprobe tcp_bbr` first."
		d.Advice = append(d.Advice, note)
		first.flags.notes = append(first.flags.notes, note)
	}
	return nil
}

// chooseForDeployment chooses a value of the compared axis after part i, whose result is in dir. It gives that value to
// the later parts and their options, and records the node settings in the index.
func (o *overviewCommand) chooseForDeployment(i int, dir string, parts []*overviewPart, options []bench.Options) error {
	if !o.plan.IsDeployment() || dir == "" || parts[i].custom ||
		(parts[i].Name != overview.Latency && parts[i].Name != overview.Standard) {
		return nil
	}

	r, err := result.Open(dir)
	if err != nil {
		return fmt.Errorf("choose the settings of the deployment: %w", err)
	}
	o.compared = append(o.compared, analysis.Tabulate(r))
	chosen := sequence.Choose(o.compared...)

	for later := i + 1; later < len(parts); later++ {
		if p := parts[later]; !p.custom {
			o.plan.Adopt(&p.Scenario, chosen)
			options[later].Scenario = p.Scenario
		}
	}

	builtIn := builtInParts(parts)
	settings, arm := o.plan.Advised(builtIn[len(builtIn)-1].Scenario, chosen)
	d := o.sizes.index.Deployment
	d.Chosen = ""
	d.NodeFile = ""
	if len(o.compared[0].Arms) > 1 && !scenario.Foreign(settings) {
		d.Chosen = arm
	}

	failed := func(a result.TableArm) bool { return a.Name == arm && a.Status != result.StatusOK }
	if chosen != "" && !slices.ContainsFunc(o.compared[0].Arms, failed) && !scenario.Foreign(settings) {
		if d.NodeFile, err = scenario.NodeFile(settings); err != nil {
			return fmt.Errorf("write the node settings: %w", err)
		}
	}
	return o.sizes.writeIndex()
}

// cannotFail reports whether a part was refused only because its cluster or load allows no faults.
func cannotFail(err error) bool {
	field, ok := errors.AsType[*scenario.FieldError](err)
	return ok && (field.Field == "faults[0].kind" || field.Field == "load.schedule")
}
