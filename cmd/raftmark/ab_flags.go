package main

import (
	"cmp"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/build"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/launch"
	"github.com/raftmark/raftmark/internal/choice"
)

// abFlags are the flags of raftmark ab.
type abFlags struct {
	base, new, build string
	axes, limits     []string
	system, out      string
	bisect, quiet    bool
	options          ab.Options
}

func (f *abFlags) bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	o := &f.options
	flags.StringVar(&f.base, "base", "", "executable file or git revision to compare with; A...B is the merge base")
	flags.StringVar(&f.new, "new", "", "executable file or git revision to test")
	flags.StringVar(&f.build, "build", "",
		"shell `command` that builds a revision and writes the executable to $"+build.OutputVariable+
			" (default: build raftmark)")
	flags.StringVar(&f.system, "system", "",
		"system file, or a built-in one such as etcd; each build replaces the program that it starts")
	flags.StringArrayVarP(&f.axes, "axis", "L", nil,
		"setting of both builds, such as transport=quic or a variable of the system file (repeatable)")
	flags.StringArrayVar(&f.limits, "max-regression", nil,
		"`LIMIT` for all metrics, such as 5%, or for one, such as service.p99=25%; repeatable "+
			"(default 10%; at least 100% for response.p99 and stalls unless named)")
	flags.StringSliceVar(&o.Limits.Ignored, "ignore", nil, "`metrics` that are reported but cannot fail the comparison")
	flags.DurationVar(&o.Budget, "budget", ab.DefaultBudget, "maximum time for measuring, without building and profiling")
	flags.BoolVar(&o.Full, "full", false, "use the whole budget for narrower intervals, and profile even after a pass")
	flags.IntVarP(&o.Clients, "clients", "c", ab.DefaultClients, "number of clients in the concurrent phase")
	flags.IntVar(&o.Rounds, "rounds", ab.DefaultRounds, "rounds per phase before the clusters are replaced")
	flags.DurationVar(&o.Turn, "turn", ab.DefaultTurn, "time that each cluster runs in one round")
	flags.DurationVar(&o.Open, "open-loop", ab.DefaultOpen,
		"duration of the open loop in each block; make it at least the period of a stall that must be seen")
	flags.DurationVar(&o.Profile, "cpu-profile", ab.DefaultProfile,
		"time for profiling both builds unless the comparison passes; 0s turns it off")
	flags.Uint64Var(&o.Seed, "seed", 1, "random seed for the operations and the order of turns")
	flags.BoolVar(&f.bisect, "bisect", false, "use the exit codes of git bisect run")
	flags.StringVarP(&f.out, "output", "o", "",
		"result directory, new or empty, which also holds the clusters' data (default results/<utc>-ab)")
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "print only the result, without progress")
}

// plan validates the flags, loads the scenario and completes f.options.
func (f *abFlags) plan(args []string) (plan launch.Plan, err error) {
	if f.base == "" || f.new == "" {
		return plan, errors.New("--base and --new are required, as in: raftmark ab --base main --new HEAD")
	}
	if err := errors.Join(f.parseLimits(), f.options.Validate()); err != nil {
		return plan, err
	}
	name := launch.DefaultScenario
	if len(args) > 0 {
		name = args[0]
	}
	plan, err = launch.NewPlan(name, f.system, f.axes)
	f.options.Workload, f.options.Timeout = plan.Workload(), time.Duration(plan.Scenario.Load.Timeout)
	f.options.Maintenance = plan.Maintenance
	return plan, cmp.Or(err, f.options.Validate()) // the tasks must fit in the open loop
}

func (f *abFlags) parseLimits() error {
	limits := &f.options.Limits
	limits.All = ab.DefaultLimit
	limits.Named = map[string]float64{}
	for i, name := range limits.Ignored {
		limits.Ignored[i] = choice.Match(name, ab.MetricNames()...)
	}

	for _, text := range f.limits {
		l, err := gate.ParseLimit(text)
		if err != nil {
			return err
		}
		if l.Metric == "" {
			limits.All = l.Most
		} else {
			limits.Named[choice.Match(l.Metric, ab.MetricNames()...)] = l.Most
		}
	}

	return nil
}
