package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports"
)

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
	compact := o.summary.compact(cmd)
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

// printSummary prints the summary of the overview in dir.
func (o *overviewCommand) printSummary(cmd *cobra.Command, r reports.Rendered, dir string) {
	if o.summary.compact(cmd) {
		fmt.Fprintf(cmd.OutOrStdout(), "\n%sresults: %s\n", o.summary.text(cmd, r), dir)
		return
	}
	fmt.Fprintf(cmd.OutOrStdout(), "\n%s\nreport: %s\n", r.Headline, r.Page)
}
