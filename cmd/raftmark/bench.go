package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/live"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/reports"
)

// benchFlags are the flags of raftmark bench. Only the flags that are given override the scenario.
type benchFlags struct {
	rate, duration, warmup, timeout, schedule string
	clients                                   []int
	runs, trials, maxInflight                 int
	precision                                 quantity.ShareFlag
	conns                                     string
	interleave                                string
	budget                                    time.Duration
	seed                                      uint64
	axes, labels, thresholds                  []string
	out, progress, profile, resume            string
	quiet, dryRun, noFaults, pprof, live      bool
	hosts, hostPrograms                       []string
	loadHost, ssh, kubectl                    string
	insecure, json, allOps                    bool
	summary                                   summaryForm
	workload                                  loadcommand.WorkloadFlags
	service                                   serviceFlags
	system                                    systemFlags
	measured                                  *bench.Service           // nil unless --targets names running servers
	amend                                     func(*scenario.Scenario) // if set, applied before the flags
	notes                                     []string                 // notes about settings that have no effect

	// For a part of the overview, which shares its flags with the other parts:
	ignored []string // the flags that are meant for other parts
	lenient bool     // a flag without effect only gets a note
}

func newBenchCommand() *cobra.Command {
	var f benchFlags
	cmd := &cobra.Command{
		Use:   "bench [SCENARIO.yaml|name ...]",
		Short: "Run an experiment on a cluster, then render its report",
		Long: `Run an experiment on a cluster, then render its report.

A scenario is a YAML file or the name of a built-in scenario (see raftmark list). The default is ` +
			bench.DefaultScenarioName + `.
Flags override the scenario in all arms, but --threshold adds to its thresholds.
Each result is written to its own directory.

With --resume DIR and --budget, the benchmark adds rounds to an inconclusive or interrupted result that had a budget.

With --system, the benchmark starts and measures another system, such as etcd, from a system file (see raftmark system).
The variables of that file are axes.

With --targets, it measures running servers, which speak the Redis protocol unless --system describes them.
Faults use your commands in --kill, --stop and --start; {host}, {port}, {address} and {node} are replaced in them.

The exit code gives the outcome:

  0    ok
  1    run error
  2    usage or configuration error
  3    threshold failed
  4    threshold inconclusive
  5    invalid, unverified or overloaded
  6    safety violation
  130  interrupted (partial results are kept and marked)`,
		Example: `  # Run a short first benchmark on a local cluster
  raftmark bench quick

  # Compare two transports until the comparison is decided
  raftmark bench --no-faults -L transport=tls,quic --budget 2m

  # Compare the peak throughput of two systems
  raftmark bench capacity --system etcd,raftmark

  # Measure a cluster that is already running
  raftmark bench quick --no-faults \
      --targets 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003

  # Fail a CI job if the outage is too long
  raftmark bench failover --threshold 'outage.p50<500ms'`,
		RunE: func(cmd *cobra.Command, args []string) error {
			err := f.run(cmd, args)
			return f.service.Redactor().WithCommands(f.ssh, f.kubectl).Error(err)
		},
	}

	cmd.AddCommand(newElectionsCommand(), newOverviewCommand(bench.Run))
	f.bind(cmd)
	return cmd
}

// run validates all scenarios, and then runs them in order.
func (f *benchFlags) run(cmd *cobra.Command, args []string) error {
	stdout := f.reserveStdout(cmd)

	// Choose the source of the scenarios: an earlier result, the arguments or the default.
	load := f.scenario
	if cmd.Flags().Changed("resume") {
		if err := f.checkResume(cmd, args); err != nil {
			return exit.Usage(err)
		}
		load = f.resumed
		args = []string{f.resume}
	}
	if len(args) == 0 {
		args = []string{bench.DefaultScenarioName}
	}

	// Validate the flags and all scenarios, so that a mistake in the last one does not appear after the first has run.
	labels, thresholds, err := f.parse(len(args))
	if err != nil {
		return exit.Usage(err)
	}
	if f.measured, err = f.service.options(); err != nil {
		return exit.Usage(err)
	}

	scenarios := make([]scenario.Scenario, len(args))
	for i, name := range args {
		if scenarios[i], err = load(cmd, name); err != nil {
			return exit.Usage(err)
		}
		own, err := thresholdsOfFile(f.fileOf(name))
		if err == nil {
			err = f.addThresholds(&scenarios[i], append(own, thresholds...)...)
		}
		if err != nil {
			return exit.Usage(err)
		}
	}

	if err := checkTableNames(scenarios); f.json && err != nil {
		return exit.Usage(err)
	}

	// Start the live page and enter the network lab, if they are needed.
	stopPage, err := startBenchPage(cmd, f.live && !f.dryRun, scenarios)
	if err != nil {
		return err
	}
	defer stopPage()

	runHere, err := enterLab(scenarios)
	if !runHere {
		return err
	}
	for _, note := range f.notes { // printed once, after enterLab has re-executed the command
		say(cmd.OutOrStdout(), "", "note: %s", note)
	}

	// Check that the hosts can run the scenarios. A dry run stops after that.
	if f.dryRun {
		return f.printDryRun(cmd, scenarios)
	}
	if err := f.preflight(cmd, scenarios[1:]); err != nil { // bench.Run checks the first
		return startError(cmd, err)
	}

	tables, err := f.runScenarios(cmd, scenarios, labels)
	if f.json {
		err = errors.Join(err, printTables(stdout, scenarios, tables))
	}
	return err
}

// fileOf returns the scenario file that an argument stands for.
func (f *benchFlags) fileOf(arg string) string {
	if f.resume != "" {
		return filepath.Join(arg, result.ScenarioFile)
	}
	return arg
}

// runScenarios runs the scenarios in order, and returns the tables of their results and the most severe error. A bad
// verdict does not stop the later scenarios, but an error or an interruption does.
func (f *benchFlags) runScenarios(
	cmd *cobra.Command, scenarios []scenario.Scenario, labels map[string]string,
) (tables namedTables, worst error) {
	tables = namedTables{}
	for i, scenario := range scenarios {
		if i > 0 && f.summary.compact() {
			fmt.Fprintln(cmd.OutOrStdout())
		}

		table, err := f.runScenario(cmd, scenario, labels)
		if table != nil {
			tables[scenario.Name] = table
		}

		code := exit.Of(err)
		if worst == nil || severity(code) > severity(exit.Of(worst)) {
			worst = err
		}
		if code == exit.Interrupted || code == exit.RunError || code == exit.UsageError {
			break
		}
	}

	return tables, worst
}

// severity ranks exit codes. A command that runs several scenarios returns the code with the highest rank.
func severity(code exit.Code) int {
	order := []exit.Code{
		exit.OK, exit.Inconclusive, exit.Threshold, exit.Invalid, exit.UsageError, exit.RunError, exit.Interrupted,
		exit.Unsafe,
	}
	for i, c := range order {
		if c == code {
			return i
		}
	}
	return len(order)
}

// renderResult is a variable, so that tests can omit the PNG charts.
var renderResult = reports.Render

// runScenario runs a scenario, renders its report and prints the outcome. With --json, it returns the table.
func (f *benchFlags) runScenario(
	cmd *cobra.Command, s scenario.Scenario, labels map[string]string,
) (*result.Table, error) {
	interrupt.OutlivePipes()

	opts := f.options(s)
	if !opts.Resume {
		dir, release, err := claimOutput(f.out, s.Name)
		if err != nil {
			return nil, err
		}
		defer release()
		opts.Dir = dir
	}

	// Measure. An outcome with a directory has a result to report, even after an error.
	progress := f.newProgress(cmd)
	opts.Labels = labels
	showProgress(cmd, &opts, progress.update)
	opts.Again = repeatsAllowed(s)

	outcome, err := bench.Run(cmd.Context(), opts)
	if outcome.Dir == "" {
		progress.clear()
		return nil, startError(cmd, err)
	}

	// Render the report, and read the result as all other commands do.
	rendered, renderErr := renderResult(outcome.Dir)
	outcome.Summary.FillFindings() // a load host sends JSON, which lacks the derived fields
	summary := benchSummary{
		rendered:     rendered,
		summary:      outcome.Summary,
		status:       statusOf(outcome.Summary),
		continuation: f.continuation(s, outcome),
	}

	var table *result.Table
	stored, openErr := result.Open(outcome.Dir)
	if openErr == nil {
		summary.status = stored.Status()
		if f.json {
			table = analysis.Tabulate(stored)
		}
	}

	var gates strings.Builder
	verdict := judge(&gates, outcome, s.Thresholds, errors.Join(err, cmp.Or(renderErr, openErr)))
	summary.gates = gates.String()

	// Print the summary, and where the details are.
	out := cmd.OutOrStdout()
	progress.clear()
	if renderErr == nil && f.summary.compact() {
		summary.printCompact(out)
	} else {
		summary.printFull(out)
	}

	if renderErr == nil {
		fmt.Fprintf(out, "report: %s\n", rendered.Page)
		live.From(cmd.Context()).AddReport(string(summary.status), rendered.Page)
	}
	printLocations(cmd, outcome)
	printEvidence(out, err, secrets(os.Args, f.system.names...))

	return table, verdict
}

// repeatsAllowed returns how many runs of a scenario may be repeated after interference from other processes: about a
// third. The runs of a round in slices are repeated together, and count once.
func repeatsAllowed(s scenario.Scenario) int {
	runs := s.Runs
	for _, values := range s.Axes {
		if s.Interleave != "slices" {
			runs *= len(values)
		}
	}
	return (runs + 1) / 3
}

// printLocations prints the result directory, and what the run left behind.
func printLocations(cmd *cobra.Command, outcome bench.Outcome) {
	fmt.Fprintf(cmd.OutOrStdout(), "results: %s\n", outcome.Dir)
	printLeftovers(cmd, outcome)
}

// printLeftovers prints any node data or stopped servers that the run left behind.
func printLeftovers(cmd *cobra.Command, outcome bench.Outcome) {
	out := cmd.OutOrStdout()
	if kept := strings.Join(append(outcome.HostData, outcome.DataDir), " "); kept != "" {
		fmt.Fprintf(out, "node data kept: %s\n", strings.TrimSuffix(kept, " "))
	}
	if len(outcome.Down) > 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: servers left down: %s\n", strings.Join(outcome.Down, ", "))
	}
}

// invalidError returns the error for exit code 5 (invalid or overloaded). It lists the affected arms, unless all arms
// are affected.
func invalidError(s result.Summary) error {
	var texts []string
	for _, c := range []struct {
		severity result.Severity
		format   string
	}{
		{result.SeverityInvalid, "the measurement%s is invalid for the reasons above: do not quote its numbers"},
		{result.SeverityOverload, "the system%s was overloaded: its throughput is a result, its latencies are lower bounds"},
	} {
		var arms []string
		for _, arm := range s.Arms {
			// An arm that is both invalid and overloaded is reported only as invalid.
			invalid := s.Has(arm.Name, result.SeverityInvalid)
			if s.Has(arm.Name, c.severity) && invalid == (c.severity == result.SeverityInvalid) {
				arms = append(arms, arm.Name)
			}
		}

		if len(arms) == len(s.Arms) {
			texts = append(texts, fmt.Sprintf(c.format, ""))
		} else if len(arms) > 0 {
			texts = append(texts, fmt.Sprintf(c.format, " in "+strings.Join(arms, " and ")))
		}
	}

	return errors.New(strings.Join(texts, "; "))
}

// verdictError is like judge, and prints to the command's output.
func verdictError(cmd *cobra.Command, o bench.Outcome, thresholds []string, err error) error {
	return judge(cmd.OutOrStdout(), o, thresholds, err)
}

// judge prints the outcome of each threshold, and returns an error with the most severe exit code that applies.
func judge(out io.Writer, o bench.Outcome, thresholds []string, err error) error {
	switch {
	case o.Summary.Verdict == result.VerdictUnsafe:
		return exit.Error{Code: exit.Unsafe, Err: errors.Join(errors.New("safety violation"), err)}
	case o.Interrupted:
		partial := fmt.Errorf("interrupted: partial results in %s", o.Dir)
		return exit.Error{Code: exit.Interrupted, Err: errors.Join(partial, err)}
	case err != nil:
		return err
	default:
		return judgeThresholds(out, o, thresholds)
	}
}

// parse validates the flags that do not depend on a scenario.
func (f *benchFlags) parse(scenarios int) (labels map[string]string, thresholds []bench.Threshold, err error) {
	var errs valid.Errors
	if labels, err = parsePairs("--label", f.labels); err != nil {
		errs = append(errs, err)
	}

	for _, text := range f.thresholds {
		t, err := bench.ParseThreshold(text)
		if err != nil {
			errs = append(errs, err)
		}
		thresholds = append(thresholds, t)
	}

	if err := checkProgress(f.progress); err != nil {
		errs = append(errs, err)
	}
	if f.out != "" {
		errs.Check(scenarios <= 1, "--output %s: cannot be used with %d scenarios", f.out, scenarios)
	}

	errs = append(errs, f.summary.check(), checkOutput(f.out))
	return labels, thresholds, errs.Err()
}

// outputDir returns the directory that [claimOutput] would choose if no other command started in this second.
func outputDir(out, name string) string {
	return cmp.Or(out, outdir.Stamped(resultsDir, name, time.Now()))
}

// checkOutput returns an error unless the result directory is new or empty.
func checkOutput(out string) error {
	if entries, err := os.ReadDir(out); out != "" && err == nil && len(entries) > 0 {
		return fmt.Errorf("--output %s: must be new or empty; it contains %s", out, entries[0].Name())
	}
	return nil
}
