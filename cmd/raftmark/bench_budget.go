package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"al.essio.dev/pkg/shellescape"
	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/applies"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
)

// overrideBudget applies --budget. It shortens the runs of a built-in scenario, except for the phases that a flag sets.
func (f *benchFlags) overrideBudget(cmd *cobra.Command, name string, s *scenario.Scenario) (shortened bool, err error) {
	if f.given(cmd)("budget") {
		s.Budget = scenario.Duration(f.budget)
	}
	if f.given(cmd)("precision") {
		s.Precision = float64(f.precision)
		if !(s.Precision > 0 && s.Precision <= 1) {
			return false, fmt.Errorf("--precision %v: must be above 0 and at most 100%%, such as 5%%", s.Precision)
		}
	}

	shortened = s.Budget > 0 && bench.BuiltinYAML(name) != nil && s.UseShortRuns()
	if shortened {
		err = errors.Join(f.overrideTimes(cmd, s)...)
	}
	if s.Budget > 0 && s.Planned() > time.Duration(s.Budget) {
		f.notes = append(f.notes, fmt.Sprintf("%s: the first round exceeds --budget %v: it takes about %s, and a decision "+
			"needs about five", s.Name, s.Budget, about(s.Planned())))
	} else if needed := timeForInterval(*s); s.Budget > 0 && needed > time.Duration(s.Budget) {
		f.notes = append(f.notes, fmt.Sprintf("%s: --budget %v is probably too short for a confidence interval: its %d "+
			"rounds take about %s; try --budget %v", s.Name, s.Budget, stats.BlocksMin, about(needed), budgetToDecide(*s)))
	}
	return shortened, err
}

// timeForInterval estimates the time until a comparison has a confidence interval. Only the first round has fault
// trials. It returns 0 if s has fewer than two arms.
func timeForInterval(s scenario.Scenario) time.Duration {
	if arms, err := scenario.Arms(s); err != nil || len(arms) < 2 {
		return 0
	}

	s.Budget = 0
	if len(s.Faults) > 0 {
		s.Interleave = "rounds"
	} else if s.Interleave == "" || s.Interleave == "auto" {
		s.Interleave = "slices" // as with a budget
	}
	planned := func(runs int) time.Duration {
		s.Runs = runs
		return s.Planned()
	}

	first := planned(1)
	s.Faults = nil
	return first + planned(stats.BlocksMin) - planned(1)
}

// budgetAdvised is the budget that the advice for an inconclusive result starts with.
const budgetAdvised = 10 * time.Minute

// printUndecided prints the command that decides the comparisons that a valid result left open.
func printUndecided(out io.Writer, summary result.Summary, command []string) {
	open := "some comparisons inconclusive"
	goal := "decided"
	_, mixed := analysis.ModeledLoss(summary.Arms...)
	if s := summary.Sequential; s != nil {
		total := format.Plural(len(s.Pairs), "comparison")
		undecided := len(analysis.Inconclusive(s.Pairs))
		wide := fmt.Sprintf("decided, but short of the precision of ±%.3g%%", 100*s.Precision)
		switch imprecise := len(analysis.Open(s.Pairs)) - undecided; {
		case undecided+imprecise == 0:
			return
		case undecided == 0:
			open = fmt.Sprintf("%d of %s %s", imprecise, total, wide)
			goal = "precise"
		case imprecise == 0:
			open = fmt.Sprintf("%d of %s inconclusive", undecided, total)
		default:
			open = fmt.Sprintf("%d of %s inconclusive, and %d %s", undecided, total, imprecise, wide)
		}
	} else if mixed || !slices.ContainsFunc(summary.Effects, func(e result.Effect) bool { return isOpen(summary, e) }) {
		return
	}

	say(out, "", "%s; to measure until %s:", open, goal)
	fmt.Fprintf(out, "  %s\n", shellescape.QuoteCommand(command)) // on one line, so that it can be copied
}

// isOpen reports whether an effect on a primary metric is inconclusive, or a difference that may be chance. Only a
// metric with a confirmed difference has a best arm.
func isOpen(summary result.Summary, e result.Effect) bool {
	hasBest := slices.ContainsFunc(summary.Best, func(b result.Best) bool { return b.Metric == e.Metric && b.At == e.At })
	unconfirmed := analysis.Comparison(e.Estimate).Differs() && !hasBest
	undecided := stats.Outcome(e.Outcome) == stats.Inconclusive || unconfirmed
	return undecided && !analysis.Key{Name: e.Metric}.Definition().Secondary
}

// continuation returns the command that adds rounds to a result. If that is impossible, as for a result without
// a budget, it returns the command that starts again with a larger budget.
func (f *benchFlags) continuation(s scenario.Scenario, o bench.Outcome) []string {
	budget := time.Duration(s.Budget)
	args := secrets(os.Args, f.system.names...).Args(os.Args)
	if _, err := os.Stat(filepath.Join(o.Dir, result.CheckpointFile)); err == nil {
		budget = cmp.Or(f.budget, budget)
		if !o.Interrupted {
			budget *= 2
		}
		command := []string{args[0], "bench", "--resume", o.Dir, "--budget", max(budgetToDecide(s), budget).String()}
		return secrets(os.Args, f.system.names...).Args(append(command, f.place()...))
	}

	if f.resume != "" {
		if r, err := result.Open(o.Dir); err == nil {
			args = r.Manifest.Command
		}
	}

	budget = max(budgetAdvised, budgetToDecide(s), 3*budget)
	return append(withoutFlags(args, "--budget", "--output", "-o"), "--budget", budget.String())
}

// budgetToDecide returns the time for the five rounds that a decision needs, in whole minutes and at most an hour. With
// less than two rounds, one disturbance would spend the budget without a result.
func budgetToDecide(s scenario.Scenario) time.Duration {
	s.Budget = 0
	s.Runs = 1
	return min(time.Hour, (5*s.Planned()).Truncate(time.Minute)+time.Minute)
}

// place returns the arguments for the [applies.PlaceFlags] that are in effect.
func (f *benchFlags) place() (args []string) {
	values := map[string][]string{"--system": f.system.names, "--hosts": f.hosts, "--host-program": f.hostPrograms}
	for flag, command := range map[string]string{"ssh": f.ssh, "kubectl": f.kubectl} {
		if command != "" && command != flag { // the default is the program of that name
			values["--"+flag] = []string{command}
		}
	}
	for _, flag := range applies.PlaceFlags() {
		for _, value := range values[flag] {
			args = append(args, flag, value)
		}
	}
	if f.insecure {
		args = append(args, "--insecure")
	}
	return args
}

// checkResume returns an error unless the command line leaves the scenario of the resumed result as it is.
func (f *benchFlags) checkResume(cmd *cobra.Command, args []string) error {
	switch {
	case f.resume == "":
		return errors.New(`--resume "": must be a result directory`)
	case len(args) > 0:
		return fmt.Errorf("scenario %s: must be left out: --resume uses the scenario of %s", args[0], f.resume)
	}
	// The result is not open yet, so assume that it suits the flags. resumed checks that.
	if err := applies.Check(f.flagsInEffect(cmd), applies.Arms, applies.Remote); err != nil {
		return err
	}
	if f.budget <= 0 {
		return fmt.Errorf("--resume %s: needs the time to add, such as --budget 5m", f.resume)
	}
	return nil
}

// resumed returns the scenario of the result in dir, with the time of --budget added.
func (f *benchFlags) resumed(cmd *cobra.Command, dir string) (scenario.Scenario, error) {
	s, err := bench.Resumable(dir)
	if err != nil {
		return s, err
	}
	s.Budget += scenario.Duration(f.budget)
	if len(f.hosts) > 0 && s.Placement == scenario.PlacementTestbed { // its scenario does not record the hosts
		s = scenario.OnHosts(s)
	}
	if err := cmp.Or(f.combine(cmd, &s), f.options(s).Validate()); err != nil {
		return s, fmt.Errorf("resume %s: %w", dir, err)
	}
	return s, nil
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
