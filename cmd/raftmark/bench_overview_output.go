package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/format"
)

// printParts prints the dry run of each part. The parts share their hosts, whose table follows them.
func (o *overviewCommand) printParts(cmd *cobra.Command, parts []*overviewPart) error {
	for _, p := range parts {
		var err error
		if o.sizes.remote != nil && scenario.Remote(p.Scenario) {
			err = p.printWithoutHosts(cmd)
		} else {
			err = p.flags.printDryRun(cmd, []scenario.Scenario{p.Scenario})
		}
		if err != nil {
			return err
		}
	}

	if o.sizes.remote != nil {
		printHosts(cmd, o.sizes.remote)
	}
	return nil
}

// printWithoutHosts prints the dry run of a part whose hosts are already checked.
func (p *overviewPart) printWithoutHosts(cmd *cobra.Command) error {
	arms, err := scenario.Arms(p.Scenario)
	if err != nil {
		return exit.Usage(err)
	}

	options := p.flags.options(p.Scenario)
	cmd.Printf("%s: %s of %s, expected duration %s%s, results in %s\n", p.Name, format.Plural(p.Runs, "run"),
		format.Plural(len(arms), "arm"), p.Planned().Round(time.Second), plusPreload(p.Scenario), options.Dir)
	for _, arm := range arms {
		cmd.Printf("  %s\n", arm.Name)
	}
	printPlannedThresholds(cmd, p.Scenario)

	if _, err := bench.CheckSystems(cmd.Context(), options); err != nil {
		return exit.Error{Code: exit.RunError, Err: err}
	}
	return nil
}

// addToPage updates the page after part i, and prints the part's answer. No measurement runs at that time. A failure is
// only a warning, because the final page is rendered anyway.
func addToPage(page *reports.Overview, progress *progressView, i int, parts []*overviewPart) {
	answer, path, err := page.Add(parts[i].Name)
	if err != nil {
		progress.note("warning: update the page: " + err.Error())
		return
	}

	if i == 0 {
		progress.note("page so far: " + path)
	}
	progress.answer(partLabel(i, parts), answer)
}

// printPart prints why a part failed, or else the command that decides its open comparisons.
func (o *overviewCommand) printPart(cmd *cobra.Command, outcome bench.Outcome, continuation []string) {
	out := cmd.OutOrStdout()
	compact := o.summary.compact()
	failed := outcome.Summary.Verdict != result.VerdictOK

	switch {
	case failed && compact:
		printFailures(out, outcome.Summary)
	case failed || outcome.Summary.Unverified():
		printFindings(out, outcome.Summary)
	case outcome.Summary.Sequential != nil:
		printUndecided(out, outcome.Summary, continuation)
	}

	if compact && !failed {
		printLeftovers(cmd, outcome)
	} else {
		printLocations(cmd, outcome)
	}
}

// printSummary prints the summary of the overview, its verdict and the path of its page.
func (o *overviewCommand) printSummary(cmd *cobra.Command, r reports.Rendered) {
	fmt.Fprint(cmd.OutOrStdout(), "\n", o.summary.text(r, ""))
}
