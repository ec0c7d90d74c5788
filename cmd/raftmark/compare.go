package main

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/versus"
)

// compareFlags are the flags of raftmark compare.
type compareFlags struct {
	floor          string
	threshold      []string
	maxRegressions []string
	matters        float64
	anyway         bool
	out            string
}

func newCompareCommand() *cobra.Command {
	f := &compareFlags{}
	cmd := &cobra.Command{
		Use:   "compare BASE NEW [NEW...]",
		Short: "Compare stored results, or the arms of one result, and gate on regressions",
		Long: `Compare each metric of each arm of NEW with BASE. With one result, compare its arms with the first arm.
Two directories of raftmark bench overview give one table for its four questions.

Each row has the values that the reports show, their ratio with its 95% confidence interval, and an outcome:
better, worse, equivalent within 10%, or inconclusive, with what would decide it, such as --runs 8. Each run
or fault trial contributes one value, so measure with --runs 3 or more.

The host drifts between two results, so their intervals allow for a drift of 50% in latency and throughput,
unless --noise-floor estimates it. For smaller changes, use a paired comparison: raftmark ab, or bench -L.

Results from different hosts, networks, loads, durability or read consistency are refused, unless you pass
--anyway. Other differences in settings and versions are listed.

--max-regression and --threshold take the same metric names, such as response.p99, throughput, outage and
outage[leader-kill]. The thresholds of a stored scenario are not checked again.

Exit codes: 0 all limits passed, or none was given; 2 invalid arguments or results; 3 a limit failed;
4 a limit is inconclusive; 6 a result has a safety violation.`,
		Example: `  raftmark compare results/before results/after
  raftmark compare results/before results/after \
      --noise-floor results/before-again --max-regression response.p99=10%
  raftmark compare results/20260102T150405Z-failover`,
		Args: wantArguments(1, math.MaxInt, "compare takes result directories: BASE NEW [NEW...], or one with several arms"),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.floor, "noise-floor", "",
		"`DIR` of a repeat of BASE (an A/A test); the drift of the host is estimated from their difference")
	flags.Var((*quantity.ShareFlag)(&f.matters), "equivalence-margin",
		"minimum difference that matters, such as 5% (default 10%)")
	flags.StringArrayVar(&f.maxRegressions, "max-regression", nil,
		"fail if NEW is worse than BASE by more than `LIMIT`, such as 10% or response.p99=10%; repeatable")
	flags.StringArrayVar(&f.threshold, "threshold", nil,
		"fail unless NEW meets a `condition`, such as 'outage<800ms' or 'throughput>1000/s'; repeatable")
	flags.BoolVar(&f.anyway, "anyway", false, "compare results from different conditions, with a warning")
	flags.StringVarP(&f.out, "output", "o", "", "write an HTML and a Markdown page into this new `directory`")
	return cmd
}

func (f *compareFlags) run(cmd *cobra.Command, args []string) error {
	limits, thresholds, err := f.gates()
	if err != nil {
		return exit.Usage(err)
	}
	if f.anyway && len(args) == 1 {
		return exit.Usage(errors.New("--anyway: must be left out with one result, whose arms share their conditions"))
	}

	options := versus.Options{Threshold: f.matters, Anyway: f.anyway}
	if err := options.Validate(); err != nil {
		return exit.Usage(fmt.Errorf("--equivalence-margin: %w", err))
	}

	comparison, err := f.compare(args, options)
	if errors.As(err, new(*versus.ConditionsError)) {
		err = fmt.Errorf("%w (pass --anyway to compare them regardless)", err)
	}
	if err != nil {
		return exit.Usage(err)
	}

	err = comparison.Check(limits, thresholds)
	cmd.Print(comparison.Text()) // the table also helps to correct a limit
	if err != nil {
		return exit.Usage(err)
	}

	if f.out != "" {
		page, err := comparison.WritePage(f.out)
		if err != nil {
			return err
		}
		cmd.Printf("page: %s\n", page)
	}

	if len(comparison.Unsafe) > 0 {
		return exit.Error{Code: exit.Unsafe, Err: errors.New(strings.Join(comparison.Unsafe, "; "))}
	}
	return gateError("a limit", comparison.Gate.Outcome)
}

// compare compares results or overviews.
func (f *compareFlags) compare(dirs []string, o versus.Options) (_ *versus.Comparison, err error) {
	if slices.ContainsFunc(dirs, overview.Is) {
		return f.compareOverviews(dirs, o)
	}

	all := make([]*result.Result, len(dirs))
	for i, dir := range dirs {
		if all[i], err = result.Open(dir); err != nil {
			return nil, err
		}
	}

	if f.floor != "" {
		if o.Floor, err = result.Open(f.floor); err != nil {
			return nil, err
		}
	}
	if len(all) == 1 {
		return versus.CompareArms(all[0], o)
	}
	return versus.Compare(all[0], all[1:], o)
}

func (f *compareFlags) compareOverviews(dirs []string, o versus.Options) (*versus.Comparison, error) {
	if len(dirs) != 2 {
		return nil, fmt.Errorf("got %s: an overview must be compared with exactly one other overview",
			format.Plural(len(dirs), "argument"))
	}
	for _, dir := range format.Distinct(dirs[0], dirs[1], f.floor) {
		if !overview.Is(dir) {
			return nil, fmt.Errorf("%s: must be an overview, like the other directory", dir)
		}
	}
	if len(f.threshold) > 0 {
		return nil, fmt.Errorf("--threshold %s: must be applied to one part, not to an overview", f.threshold[0])
	}
	return versus.CompareOverviews(dirs[0], dirs[1], f.floor, o)
}

func (f *compareFlags) gates() ([]gate.Limit, []gate.Threshold, error) {
	var limits []gate.Limit
	for _, text := range f.maxRegressions {
		l, err := gate.ParseLimit(text)
		if err != nil {
			return nil, nil, err
		}
		limits = append(limits, l)
	}

	thresholds, err := gate.ParseThresholds(f.threshold)
	return limits, thresholds, err
}
