package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/live"
	sequence "github.com/raftmark/raftmark/cmd/raftmark/internal/overview"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/format"
)

const overviewDescription = "Commit latency, throughput, batching and pipelining, and failover, on one page."

// overviewCommand implements raftmark bench overview, which runs several scenarios. Each is called a part.
type overviewCommand struct {
	benchFlags
	measure func(context.Context, bench.Options) (bench.Outcome, error)
	plan    sequence.Plan
	sizes   overviewSizes
	ofFile  []bench.Threshold // of the file that applies to all parts

	compared []*result.Table // of the parts by which a deployment chooses its settings
}

func newOverviewCommand(measure func(context.Context, bench.Options) (bench.Outcome, error)) *cobra.Command {
	o := &overviewCommand{measure: measure}
	cmd := &cobra.Command{
		Use:   overview.Name + " [FILE.yaml ...]",
		Short: "Measure commit latency, throughput, batching and pipelining, and failover, and show them on one page",
		Long: `Run short versions of six built-in scenarios, and answer four questions on one page:

  How long does a commit take?          latency
  How much does it sustain?             sustained (a closed loop of 30 s), and
                                        capacity (each transport's throughput,
                                        and its latency at each load)
  What do batching and pipelining buy?  batching-pipelining
  What does a leader failure cost?      standard, and failover-loaded at half
                                        of the sustained throughput

A file with your own cluster and load applies to all parts, and its thresholds act like --threshold. If it has regions
or other emulated links, the page answers the questions of that deployment instead, and ends with the node settings:

  Which transport?                      latency (TLS with BBR, QUIC, and QUIC
                                        with FEC)
  What does a leader failure cost?      standard
  Where should the leader be?           regions
  What does the loss of a region cost?  region-loss

With several values of one axis, or several systems, the page compares them instead of the transports. They are
measured in turns, and the page begins with a table of their values and ratios.

The flags are those of raftmark bench. Each applies to the parts in which it has an effect, and latency and capacity
share --budget. A part that cannot apply is left out, and the page says why.

Each part is an ordinary result with its own report. A scenario file replaces the part that has its name, and one with
the name throughput adds a search for the highest rate within a latency objective. If a part is invalid or fails, the
page says so, and the other parts still run. If a part cannot start on its hosts, the overview ends. On a busy host, a
further row gives the undisturbed time if it differs, or a value is marked as a bound.

The exit code is the most severe one of the parts; see raftmark bench --help. A cluster that does not keep up or
recover in failover-loaded is a result, not an error.`,
		Example: `  raftmark bench overview --dry-run
  raftmark bench overview us.yaml
  raftmark bench overview -L log=pebble,segments
  raftmark bench overview -L stack=tls/bbr,quic/fec -L rtt=50ms -L loss=1%
  raftmark bench overview -L program=./before,./after
  raftmark bench overview --system etcd,raftmark
  raftmark list scenarios sustained > mine.yaml
  raftmark bench overview mine.yaml`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, files []string) error {
			err := o.run(cmd, files)
			return o.service.Redactor().WithCommands(o.ssh, o.kubectl).Error(err)
		},
	}
	o.bind(cmd)

	flags := cmd.Flags()
	flags.Lookup("output").Usage = "directory for the page and its parts, new or empty (default results/<utc>-overview, " +
		"with the parts next to it)"
	flags.Lookup("axis").Usage = "setting of all parts, such as log=segments; one axis may have several values " +
		"to compare (repeatable; see raftmark list axes)"
	flags.Lookup("resume").Hidden = true
	return cmd
}

func (o *overviewCommand) run(cmd *cobra.Command, files []string) error {
	stdout := o.reserveStdout(cmd)
	labels, thresholds, err := o.parse(1)
	if err == nil {
		o.measured, err = o.service.options()
	}
	if err != nil {
		return exit.Usage(err)
	}

	parts, index, err := o.parts(cmd, files)
	if err == nil {
		err = assignThresholds(parts, append(o.ofFile, thresholds...), index.Compared != "")
	}
	if err != nil {
		return exit.Usage(err)
	}
	if err := o.adviseDeployment(cmd, parts, &index); err != nil {
		return startError(cmd, err)
	}
	if err := o.sizeForNetwork(cmd, parts, &index); err != nil {
		return startError(cmd, err)
	}

	dir := outputDir(o.out, overview.Name)
	o.placeParts(dir, parts, index)
	var scenarios []scenario.Scenario
	var notes []string
	var planned time.Duration
	for _, p := range parts {
		scenarios = append(scenarios, p.Scenario)
		notes = append(notes, p.flags.notes...)
		planned += p.Planned()
	}

	stopPage, err := startBenchPage(cmd, o.live && !o.dryRun, scenarios)
	if err != nil {
		return err
	}
	defer stopPage()

	if here, err := enterLab(scenarios); !here {
		return err
	}

	for _, name := range slices.Sorted(maps.Keys(index.Omitted)) {
		notes = append(notes, name+": "+index.Omitted[name])
	}
	for _, note := range format.Distinct(notes...) {
		say(cmd.OutOrStderr(), "", "note: %s", note)
	}

	if o.dryRun {
		cmd.Printf("%s: %s, expected duration %s%s, page in %s\n", overview.Name, format.Plural(len(parts), "part"),
			planned.Round(time.Second), plusPreload(scenarios...), dir)
		return o.printParts(cmd, parts)
	}

	for _, p := range parts {
		if err := p.flags.preflight(cmd, []scenario.Scenario{p.Scenario}); err != nil {
			return startError(cmd, err)
		}
	}

	dir, release, err := claimOutput(o.out, overview.Name)
	if err != nil {
		return err
	}
	defer release()
	o.placeParts(dir, parts, index)
	if err := index.Write(dir); err != nil {
		return fmt.Errorf("create the overview: %w", err)
	}

	interrupt.OutlivePipes()
	page := &reports.Overview{Dir: dir}
	errs := o.runParts(cmd, parts, labels, page)
	rendered, err := page.Finish()
	if err == nil {
		o.printSummary(cmd, rendered)
		live.From(cmd.Context()).AddReport(overview.Name, rendered.Page)
	}

	errs = append(errs, err)
	if o.json {
		errs = append(errs, printStoredTables(stdout, dir))
	}
	worst := slices.MaxFunc(errs, func(a, b error) int { return severity(exit.Of(a)) - severity(exit.Of(b)) })
	if worst == nil {
		return nil
	}
	return exit.Error{Code: exit.Of(worst), Err: errors.Join(errs...)}
}

// runParts runs the parts in order, shows their progress and answers, adds them to the page, and returns their errors.
func (o *overviewCommand) runParts(
	cmd *cobra.Command, parts []*overviewPart, labels map[string]string, page *reports.Overview,
) []error {
	var all []bench.Options
	for _, p := range parts {
		all = append(all, p.flags.options(p.Scenario))
	}

	progress := o.newProgress(cmd)
	return sequence.Run(cmd.Context(), all, func(i int, part bench.Options) (result.Summary, error) {
		part.Labels = labels
		showProgress(cmd, &part, progress.update)
		part.Again = repeatsAllowed(part.Scenario) + 1
		progress.beginPart(i, parts)

		outcome, err := o.measure(cmd.Context(), part)
		err = errors.Join(err, o.sizes.useCalibration(outcome.Summary.Calibration, parts[i+1:], all[i+1:]))
		err = errors.Join(err, o.chooseForDeployment(i, outcome.Dir, parts, all))
		addToPage(page, progress, i, parts)
		if outcome.Dir == "" {
			return outcome.Summary, startError(cmd, err)
		}

		o.printPart(cmd, outcome, parts[i].flags.continuation(part.Scenario, outcome))
		return outcome.Summary, verdictError(cmd, outcome, parts[i].Thresholds, err)
	})
}
