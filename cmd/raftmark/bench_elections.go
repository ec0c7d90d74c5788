package main

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/election"
	"github.com/raftmark/raftmark/cmd/internal/statusline"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/reports"
)

// electionFlags are the flags of raftmark bench elections.
type electionFlags struct {
	study   election.Options
	labels  []string
	out     string
	quiet   bool
	summary summaryForm
}

// newElectionsCommand returns the bench elections command. Unlike the other scenarios, elections is a subcommand,
// because it runs in a simulator and has its own flags.
func newElectionsCommand() *cobra.Command {
	var f electionFlags
	cmd := &cobra.Command{
		Use:   bench.ElectionsName,
		Short: "Simulate leader elections, as in Figure 16 of the Raft paper",
		Long: `Simulate the experiment of Figure 16 of the Raft paper with raftmark's core in virtual time. The leader of
five servers crashes, and the time to elect a new one is measured for each of the paper's election timeouts.
Further arms cover pre-vote, check-quorum, load, election priorities, graceful shutdown and spurious elections.

The same seed gives identical results. To measure real processes, run raftmark bench elections-real.

Exit codes: 0 ok, 1 run error, 2 usage error, 6 safety violation in the simulation, 130 interrupted (nothing is kept).`,
		Example: `  raftmark bench elections
  raftmark bench elections --trials 100 --hours 1 -o results/elections
  raftmark bench elections-real --trials 100`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}
	flags := cmd.Flags()
	flags.Uint64Var(&f.study.Seed, "seed", 1, "random seed")
	flags.IntVar(&f.study.Trials, "trials", 1000, "leader crashes per arm (a tenth as many without randomized timeouts)")
	flags.IntVar(&f.study.Hours, "hours", 4, "simulated fault-free hours per setting, to count spurious elections")
	flags.DurationVar(&f.study.Tick, "tick", 100*time.Microsecond, "Raft tick interval in the trials")
	flags.IntVar(&f.study.Workers, "parallel", 0, "concurrent trials; does not affect the results (default: one per CPU)")
	flags.StringArrayVar(&f.labels, "label", nil, "key=value to record in the manifest (repeatable)")
	flags.StringVarP(&f.out, "output", "o", "", "result directory, new or empty (default results/<utc>-elections)")
	f.summary.bind(cmd)
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "print only the result, without progress")
	return cmd
}

// checked returns the simulation's options and the result labels, or all validation errors.
func (f *electionFlags) checked() (election.Options, map[string]string, error) {
	labels, err := parsePairs("--label", f.labels)
	faults := []error{err}
	for _, flag := range []struct {
		name  string
		value int
	}{{"trials", f.study.Trials}, {"hours", f.study.Hours}} {
		if flag.value < 1 {
			faults = append(faults, fmt.Errorf("--%s %d: must be at least 1", flag.name, flag.value))
		}
	}
	faults = append(faults, f.summary.check(), checkOutput(f.out))
	o := f.study.WithDefaults()
	return o, labels, errors.Join(append(faults, o.Validate())...)
}

func (f *electionFlags) run(cmd *cobra.Command) error {
	o, labels, err := f.checked()
	if err != nil {
		return exit.Usage(err)
	}

	dir, release, err := claimOutput(f.out, bench.ElectionsName)
	if err != nil {
		return err
	}
	defer release()

	if !f.quiet {
		o.Report = electionProgress(cmd)
	}

	interrupt.OutlivePipes()
	outcome, err := bench.RunElections(cmd.Context(), bench.ElectionOptions{Study: o, Dir: dir, Labels: labels})
	switch {
	case outcome.Interrupted:
		return exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted: nothing is kept")}
	case errors.Is(err, election.ErrUnsafe):
		return exit.Error{Code: exit.Unsafe, Err: err}
	case err != nil:
		return err
	}

	rendered, err := reports.Render(outcome.Dir)
	if err != nil {
		return err
	}

	fmt.Fprintf(cmd.OutOrStdout(), "\n%s\nresults: %s\n", f.summary.text(rendered, ""), outcome.Dir)
	return nil
}

// electionProgress returns a callback that prints the progress at most once per second.
func electionProgress(cmd *cobra.Command) func(done, total int) {
	var (
		mu    sync.Mutex
		begin = time.Now()
		last  = begin
		line  = statusline.New(cmd.ErrOrStderr(), false)
	)

	return func(done, total int) {
		mu.Lock()
		defer mu.Unlock()
		now := time.Now()
		if done == total {
			line.Clear()
			return
		}
		if now.Sub(last) < time.Second {
			return
		}
		last = now
		left := time.Duration(float64(now.Sub(begin)) * float64(total-done) / float64(done)).Round(time.Second)
		line.Show(fmt.Sprintf("elections: %d%% simulated, about %v left", 100*done/total, left))
	}
}
