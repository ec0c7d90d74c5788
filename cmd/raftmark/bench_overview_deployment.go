package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	sequence "github.com/raftmark/raftmark/cmd/raftmark/internal/overview"
)

// adviseDeployment gives the built-in parts of a deployment the election settings that suit its network.
func (o *overviewCommand) adviseDeployment(cmd *cobra.Command, parts []*overviewPart, index *overview.Index) error {
	if !o.plan.IsDeployment() {
		return nil
	}

	index.Deployment = &overview.Deployment{}
	builtIn := slices.DeleteFunc(slices.Clone(parts), func(p *overviewPart) bool { return p.custom })
	if len(builtIn) == 0 {
		return nil
	}

	advice, err := sequence.Advise(cmd.Context(), builtIn[0].Scenario)
	if err != nil {
		return err
	}
	index.Deployment.Advice = advice.Reasons
	for _, p := range builtIn {
		advice.Apply(&p.Scenario)
	}

	if scenario.Foreign(builtIn[0].Scenario) {
		builtIn[0].flags.notes = append(builtIn[0].flags.notes, strings.Join(advice.Reasons, " "))
	}
	return nil
}

// chooseForDeployment gives the later parts the settings of the best arm of the part latency, whose result is in dir.
// The index records them. all and options hold all parts, of which latency is the first.
func (o *overviewCommand) chooseForDeployment(dir string, all []*overviewPart, options []bench.Options) error {
	r, err := result.Open(dir)
	if err != nil {
		return fmt.Errorf("choose the settings of the deployment: %w", err)
	}

	d := o.sizes.index.Deployment
	d.Chosen = sequence.Choose(analysis.Tabulate(r))
	arms, _ := scenario.Arms(all[0].Scenario) // they have been measured
	arms = slices.DeleteFunc(arms, func(arm scenario.Arm) bool { return arm.Name != d.Chosen })

	for i, p := range all[1:] {
		if !p.custom && d.Chosen != "" {
			o.plan.Adopt(&p.Scenario, d.Chosen)
			options[i+1].Scenario = p.Scenario
		}
	}

	// The page pastes what the failures were measured with. The user may have fixed their transport.
	i := slices.IndexFunc(all, func(p *overviewPart) bool { return p.Name == overview.Standard && !p.custom })
	if i >= 0 && len(arms) > 0 {
		arms, _ = scenario.Arms(all[i].Scenario) // its own run reports an error
	}
	if len(arms) > 0 && !scenario.Foreign(arms[0].Scenario) {
		if d.NodeFile, err = scenario.NodeFile(arms[0].Scenario); err != nil {
			return fmt.Errorf("write the node settings: %w", err)
		}
	}
	return o.sizes.writeIndex()
}
