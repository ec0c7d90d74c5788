package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/child"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/view/format"
)

// overrideBudget applies --budget. It shortens the runs of a built-in scenario, except for the phases that a flag sets.
func (f *benchFlags) overrideBudget(cmd *cobra.Command, name string, s *bench.Scenario) error {
	if cmd.Flags().Changed("budget") {
		s.Budget = bench.Duration(f.budget)
	}
	if cmd.Flags().Changed("precision") {
		s.Precision = float64(f.precision)
	}
	switch {
	case cmd.Flags().Changed("precision") && !(s.Precision > 0 && s.Precision <= 1):
		return fmt.Errorf("--precision %v: must be above 0 and at most 100%%, such as 5%%", s.Precision)
	case cmd.Flags().Changed("precision") && s.Budget == 0:
		return fmt.Errorf("--precision %v: needs a time limit, such as --budget 10m", s.Precision)
	case s.Budget > 0 && len(s.Axes) == 0:
		return fmt.Errorf("--budget %v: needs arms to compare, such as -L transport=tcp,quic", s.Budget)
	case s.Budget > 0 && bench.BuiltinYAML(name) != nil && s.UseShortRuns():
		f.notes = append(f.notes, s.Name+": --budget chooses the length of a run, unless --warmup and --duration set it")
		if err := errors.Join(f.overrideTimes(cmd, s)...); err != nil {
			return err
		}
	}
	if s.Budget > 0 && s.Planned() > time.Duration(s.Budget) {
		f.notes = append(f.notes, fmt.Sprintf("%s: the first round exceeds --budget %v: it takes about %s, and a decision "+
			"needs about five", s.Name, s.Budget, about(s.Planned())))
	}
	return nil
}

// budgetAdvised is the budget that the advice for an inconclusive result starts with.
const budgetAdvised = 10 * time.Minute

// printUndecided prints the command that decides the comparisons that a valid result left open. args is the command
// line that produced the result.
func printUndecided(out io.Writer, s bench.Scenario, summary result.Summary, args []string) {
	open := "some comparisons"
	_, mixed := analysis.ModeledLoss(summary.Arms...)
	if summary.Sequential != nil {
		n := len(analysis.Open(summary.Sequential.Pairs))
		if open = fmt.Sprintf("%d of %s", n, format.Plural(len(summary.Sequential.Pairs), "comparison")); n == 0 {
			return
		}
	} else if mixed || !slices.ContainsFunc(summary.Effects, func(e result.Effect) bool {
		return stats.Outcome(e.Outcome) == stats.Inconclusive && !analysis.Key{Name: e.Metric}.Definition().Secondary
	}) {
		return
	}
	fmt.Fprintf(out, "%s inconclusive; to measure until decided: %s --budget %v\n", open,
		child.Quote(withoutFlags(args, "--budget", "--output", "-o")...),
		max(budgetAdvised, 3*time.Duration(s.Budget)))
}

// withoutFlags returns a command line without the given flags and their values.
func withoutFlags(args []string, flags ...string) (kept []string) {
	for i := 0; i < len(args); i++ {
		switch name, _, _ := strings.Cut(args[i], "="); {
		case slices.Contains(flags, args[i]):
			i++
		case !slices.Contains(flags, name) && !slices.Contains(flags, name[:min(2, len(name))]):
			kept = append(kept, args[i])
		}
	}
	return kept
}
