package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	sequence "github.com/raftmark/raftmark/internal/commands/overview"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports"
)

const overviewDescription = "Commit latency, throughput, batching and pipelining, and failover, on one page."

// overviewCommand implements raftmark bench overview, which runs six scenarios. Each scenario is called a part.
type overviewCommand struct {
	benchFlags
	measure func(context.Context, bench.Options) (bench.Outcome, error)
}

func newOverviewCommand(measure func(context.Context, bench.Options) (bench.Outcome, error)) *cobra.Command {
	o := &overviewCommand{measure: measure}
	cmd := &cobra.Command{
		Use:   overview.Name + " [FILE.yaml ...]",
		Short: "Measure commit latency, throughput, batching and pipelining, and failover, and show them on one page",
		Long: `Run short versions of six built-in scenarios, and answer four questions on one page:

  How long does a commit take?          latency
  How much does it sustain?             capacity (the peak), and throughput (the rate that lasts)
  What do batching and pipelining buy?  batching-pipelining
  What does a leader failure cost?      standard, and failover-loaded at 70% of the sustained rate

Each part is an ordinary result with its own report. A scenario file replaces the part that has its name. If a part is
invalid or fails, the page says so, and the other parts still run. On a busy host, numbers come from the undisturbed
time, or are given as bounds.

The exit code is the most severe one of the parts; see raftmark bench --help. A cluster that does not keep up or
recover in failover-loaded is a result, not an error.`,
		Example: `  raftmark bench overview --dry-run
  raftmark bench overview -L log=segments
  raftmark list scenarios throughput > mine.yaml
  raftmark bench overview mine.yaml`,
		Args: cobra.ArbitraryArgs,
		RunE: o.run,
	}
	flags := cmd.Flags()
	flags.StringVarP(&o.out, "output", "o", "",
		"directory for the page and its parts, new or empty (default results/<utc>-overview, with the parts next to it)")
	flags.StringArrayVarP(&o.axes, "axis", "L", nil,
		"setting of all parts that do not vary it, such as log=segments (repeatable; see raftmark list axes)")
	flags.Uint64Var(&o.seed, "seed", 0, "random seed of all parts")
	flags.StringArrayVar(&o.labels, "label", nil, "key=value to record in the manifests (repeatable)")
	flags.BoolVar(&o.dryRun, "dry-run", false, "check the scenarios, print the parts and the expected duration, and exit")
	flags.StringVar(&o.progress, "progress", progressAuto, "progress format: auto, plain or json")
	flags.BoolVarP(&o.quiet, "quiet", "q", false, "print only the result, without progress")
	return cmd
}

// scenarios returns the scenario of each part, in order.
func (o *overviewCommand) scenarios(cmd *cobra.Command, files []string) ([]bench.Scenario, error) {
	parts := overview.Parts()
	all, custom := make([]bench.Scenario, len(parts)), map[string]bool{}
	for _, setting := range o.axes {
		if strings.Contains(setting, ",") {
			return nil, fmt.Errorf("-L %s: must have one value; to compare several, run raftmark bench %s -L %[1]s", setting,
				overview.Latency)
		}
	}
	for n, source := range slices.Concat(parts, files) {
		s, err := o.part(cmd, source, n < len(parts))
		if err != nil {
			return nil, err
		}
		i := slices.Index(parts, s.Name)
		if i < 0 {
			return nil, fmt.Errorf("%s: name %q: must be the part that it replaces: %s", source, s.Name,
				strings.Join(parts, ", "))
		}
		all[i], custom[s.Name] = s, n >= len(parts)
	}
	// The rate of the loaded part comes from the search, so a built-in part follows the transports of a customized one.
	search, loaded := &all[slices.Index(parts, overview.Throughput)], &all[slices.Index(parts, overview.Loaded)]
	if custom[overview.Throughput] && !custom[overview.Loaded] {
		sequence.CopyTransports(loaded, search)
	} else if custom[overview.Loaded] && !custom[overview.Throughput] {
		sequence.CopyTransports(search, loaded)
	}
	return all, nil
}

// part loads one part, and applies the settings of -L that the part does not vary.
func (o *overviewCommand) part(cmd *cobra.Command, source string, builtin bool) (bench.Scenario, error) {
	f := o.benchFlags
	f.amend = func(s *bench.Scenario) {
		if builtin {
			sequence.Shorten(s)
		}
		f.axes = slices.DeleteFunc(slices.Clone(o.axes), func(setting string) bool {
			axis, _, _ := strings.Cut(setting, "=")
			return s.Axes[axis] != nil || axis == "stack" && s.Axes["transport"] != nil
		})
	}
	s, err := f.scenario(cmd, source)
	o.notes = f.notes
	return s, err
}

func (o *overviewCommand) run(cmd *cobra.Command, files []string) error {
	labels, _, err := o.parse(1)
	if err != nil {
		return exit.Usage(err)
	}
	scenarios, err := o.scenarios(cmd, files)
	if err != nil {
		return exit.Usage(err)
	}
	for _, note := range format.Distinct(o.notes...) {
		say(cmd.OutOrStderr(), "", "note: %s", note)
	}
	usual := outputDir("", overview.Name)
	dir, parent := cmp.Or(o.out, usual), cmp.Or(o.out, filepath.Dir(usual))
	index, planned := overview.Index{Parts: map[string]string{}}, time.Duration(0)
	for _, s := range scenarios {
		index.Parts[s.Name] = strings.TrimSuffix(filepath.Base(usual), overview.Name) + s.Name
		planned += s.Planned()
	}
	if o.dryRun {
		cmd.Printf("%s: %d parts, expected duration %s, page in %s\n", overview.Name, len(scenarios),
			planned.Round(time.Second), dir)
		for _, s := range scenarios {
			o.out = filepath.Join(parent, index.Parts[s.Name])
			if err := o.dry(cmd, []bench.Scenario{s}); err != nil {
				return err
			}
		}
		return nil
	}
	if err := index.Write(dir); err != nil {
		return fmt.Errorf("create the overview: %w", err)
	}
	interrupt.OutlivePipes()
	var parts []bench.Options
	for _, s := range scenarios {
		parts = append(parts, bench.Options{Scenario: s, Dir: filepath.Join(parent, index.Parts[s.Name]), Labels: labels})
	}
	errs := o.runParts(cmd, parts)
	rendered, err := reports.Render(dir)
	if err == nil {
		fmt.Fprintf(cmd.OutOrStdout(), "\n%s\nreport: %s\n", rendered.Headline, rendered.Page)
	}
	errs = append(errs, err)
	worst := slices.MaxFunc(errs, func(a, b error) int { return severity(exit.Of(a)) - severity(exit.Of(b)) })
	if worst == nil {
		return nil
	}
	return exit.Error{Code: exit.Of(worst), Err: errors.Join(errs...)}
}

// runParts runs the parts in order, shows their progress, and returns their errors.
func (o *overviewCommand) runParts(cmd *cobra.Command, parts []bench.Options) []error {
	return sequence.Run(cmd.Context(), parts, func(i int, part bench.Options) (result.Summary, error) {
		progress := newProgressView(cmd.ErrOrStderr(), o.progress, o.quiet)
		part.Report = progress.update
		part.Again = repeats(part.Scenario) + 1
		progress.note(fmt.Sprintf("part %d of %d: %s, about %s", i+1, len(parts), part.Scenario.Name,
			about(part.Scenario.Planned())))
		outcome, err := o.measure(cmd.Context(), part)
		progress.clear()
		return outcome.Summary, printPart(cmd, outcome, err)
	})
}

// printPart prints the location of a part's result, and its findings if the result is not valid. It returns the part's
// error.
func printPart(cmd *cobra.Command, outcome bench.Outcome, err error) error {
	if outcome.Dir == "" {
		return notBegun(cmd, err)
	}
	if outcome.Summary.Verdict != result.VerdictOK || outcome.Summary.Unverified() {
		printFindings(cmd.OutOrStdout(), outcome.Summary)
	}
	printLocations(cmd, outcome)
	return verdict(cmd, outcome, nil, err)
}
