package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/sim"
)

// simSeedsFull is the number of runs that is expected to exercise every fault and feature, at the default run length.
const simSeedsFull = 100

// simFlags are the flags of raftmark sim.
type simFlags struct {
	seeds, parallel int
	seed, from      uint64
	seconds         float64
	without, only   string
	trace           bool
	out             string
	atMost          time.Duration
}

func newSimCommand() *cobra.Command {
	var f simFlags
	cmd := &cobra.Command{
		Use:   "sim",
		Short: "Test the Raft core by deterministic simulation",
		Long: `Run simulated Raft clusters in virtual time while injecting network, disk, clock and process faults. The seed
determines the whole run. Invariants are checked after every event. When the faults end, the cluster must recover,
and the client history must be linearizable. This is randomized testing, not a proof.

A failing run is shrunk for as long as it still fails. It is printed with the end of its trace and a command that
reproduces it. --output also saves it as a regression test.

Each run uses a random subset of the fault classes. The summary counts what the runs exercised. "systematic crash
points" is always 0 here: only the Go tests use them.

Exit codes: 6 an invariant was violated; 5 no violation, but 100 or more runs left a required fault or feature
unexercised. With fewer runs, such a gap is only reported as a note.`,
		Example: `  raftmark sim --seeds 1000
  raftmark sim --seeds 1000000 --time-limit 8h --output regressions
  raftmark sim --seed 42 --trace`,
		Args: wantArguments(0, 0, "%d arguments: want none"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			o, err := f.options()
			if err = errors.Join(err, simFlagsTogether(cmd)); err != nil {
				return exit.Usage(exit.OneLine(err))
			}
			if cmd.Flags().Changed("seed") {
				return runSimSeed(cmd.Context(), cmd.OutOrStdout(), &f, o)
			}
			return runSimSeeds(cmd.Context(), cmd.OutOrStdout(), cmd.ErrOrStderr(), &f, o)
		},
	}
	cmd.Flags().IntVar(&f.seeds, "seeds", 100, "number of runs")
	cmd.Flags().Uint64Var(&f.from, "from", 1, "seed of the first run")
	cmd.Flags().Uint64Var(&f.seed, "seed", 0, "run only this seed")
	cmd.Flags().Float64Var(&f.seconds, "seconds", 60, "length of each run's fault phase, in simulated seconds")
	cmd.Flags().IntVar(&f.parallel, "parallel", 0, "number of concurrent runs (default: one per CPU)")
	cmd.Flags().DurationVar(&f.atMost, "time-limit", 0,
		"start no new run after this much real time, such as 8h (default: no limit)")
	cmd.Flags().StringVar(&f.without, "without", "", "comma-separated fault classes to exclude")
	cmd.Flags().StringVar(&f.only, "only", "", "comma-separated fault classes to allow (default: all)")
	cmd.Flags().BoolVar(&f.trace, "trace", false, "with --seed: print every event")
	cmd.Flags().StringVar(&f.out, "output", "",
		"directory in which to save a failing run's options as a regression test")
	return cmd
}

// simFlagsTogether rejects flags that would be ignored: --seeds and --from with --seed, and --trace without it.
func simFlagsTogether(cmd *cobra.Command) error {
	one := cmd.Flags().Changed("seed")
	if !one && cmd.Flags().Changed("trace") {
		return errors.New("--trace requires --seed, which selects the run to print")
	}
	for _, name := range []string{"seeds", "from"} {
		if one && cmd.Flags().Changed(name) {
			return fmt.Errorf("--seed and --%s cannot be combined: --seed selects a single run", name)
		}
	}
	return nil
}

// options returns the options that all runs share.
func (f *simFlags) options() (sim.Options, error) {
	o := sim.Options{Seed: f.seed, Duration: time.Duration(f.seconds * float64(time.Second))}
	var errWithout, errOnly error
	o.Without, errWithout = sim.ParseClasses(f.without)
	o.Only, errOnly = sim.ParseClasses(f.only)
	if err := errors.Join(errWithout, errOnly); err != nil {
		return sim.Options{}, err
	}

	if f.atMost < 0 {
		return sim.Options{}, fmt.Errorf("--time-limit = %v: want at least 0", f.atMost)
	}
	if f.seconds == 0 {
		return sim.Options{}, errors.New("--seconds = 0: want above 0")
	}
	if f.seeds < 1 { // package sim would treat 0 as its default
		return sim.Options{}, fmt.Errorf("--seeds = %d: want at least 1", f.seeds)
	}

	campaign := sim.CampaignOptions{From: f.from, Seeds: f.seeds, Parallel: f.parallel, Run: o}
	return o, campaign.WithDefaults().Validate()
}

// runSimSeed executes one run, with its trace if --trace is set. It does not shrink a failing run.
func runSimSeed(ctx context.Context, w io.Writer, f *simFlags, o sim.Options) error {
	var failed error
	if f.trace {
		o.Trace = func(line string) {
			if _, err := fmt.Fprintln(w, line); err != nil {
				failed = err
			}
		}
	}

	r, err := sim.Run(o)
	if err = errors.Join(err, failed, ctx.Err()); err != nil {
		return err
	}
	if err := r.Coverage.Print(w); err != nil {
		return err
	}

	violations := 0
	if r.Violation != nil {
		violations = 1
	}
	if _, err := fmt.Fprintf(w, "%-28s %#14x\n%-28s %14d\n", "hash", r.Hash, "violations", violations); err != nil {
		return err
	}

	if r.Violation == nil {
		return nil
	}
	if !f.trace {
		if r.Tail, err = sim.Traced(r.Options); err != nil {
			return err
		}
	}
	return printSimFailure(w, f, r)
}

func runSimSeeds(ctx context.Context, w, progress io.Writer, f *simFlags, o sim.Options) error {
	now := time.Now
	last := now()
	campaign := sim.CampaignOptions{From: f.from, Seeds: f.seeds, Parallel: f.parallel, Run: o}
	campaign.Progress = func(done int, sum *sim.Coverage) {
		if t := now(); t.Sub(last) >= 5*time.Second {
			last = t
			fmt.Fprintf(progress, "%d of %d runs, %.1f simulated hours\n", done, f.seeds, sum.Simulated.Hours())
		}
	}

	s, err := f.campaign(ctx, campaign, now)
	if err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	if err := s.Coverage.Print(w); err != nil {
		return err
	}
	if _, err := fmt.Fprintf(w, "%-28s %14.0f\n%-28s %14d\n", "speedup over real time",
		s.Coverage.Simulated.Seconds()/max(s.Took.Seconds(), 1e-9), "violations", len(s.Failures)); err != nil {
		return err
	}

	for _, failing := range s.Failures {
		small, runs, err := sim.Shrink(ctx, failing)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(w, "\nseed %d, shrunk in %d runs\n", failing.Options.Seed, runs); err != nil {
			return err
		}
		if err := printSimFailure(w, f, small); exit.Of(err) != exit.Unsafe {
			return err
		}
	}

	switch {
	case len(s.Failures) > 0:
		return exit.Error{Code: exit.Unsafe}
	case err != nil:
		return exit.Error{Code: exit.Interrupted, Err: err}
	case o.Without == 0 && o.Only == 0:
		return simCovered(progress, &s.Coverage)
	}
	return nil
}

// simCovered reports the faults and features that no run exercised. With fewer than simSeedsFull runs, a coverage gap
// may be due to chance and only produces a note. Otherwise it is an error.
func simCovered(notes io.Writer, c *sim.Coverage) error {
	missing := strings.Join(c.Missing(), ", ")
	switch {
	case missing == "":
		return nil
	case c.Seeds < simSeedsFull:
		_, err := fmt.Fprintf(notes, "note: %d runs (full coverage is required from %d) never exercised: %s\n",
			c.Seeds, simSeedsFull, missing)
		return err
	default:
		return exit.Error{Code: exit.Invalid, Err: fmt.Errorf("incomplete coverage, never exercised: %s", missing)}
	}
}

// campaign executes the simulation runs. It starts no new run after --time-limit.
func (f *simFlags) campaign(ctx context.Context, o sim.CampaignOptions, now func() time.Time) (sim.Summary, error) {
	if f.atMost == 0 {
		return sim.Campaign(ctx, o, now)
	}
	bounded, cancel := context.WithTimeout(ctx, f.atMost)
	defer cancel()
	s, err := sim.Campaign(bounded, o, now)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		err = nil
	}
	return s, err
}

// printSimFailure prints a violation and the command that reproduces it. With --output, it also writes a regression
// test.
func printSimFailure(w io.Writer, f *simFlags, r sim.Result) error {
	if len(r.Tail) > 0 {
		if _, err := fmt.Fprintf(w, "%s\n", strings.Join(r.Tail, "\n")); err != nil {
			return err
		}
	}
	if _, err := fmt.Fprintf(w, "VIOLATION %v\n%s\n", r.Violation, r.Options.Command()); err != nil {
		return err
	}
	if f.out != "" {
		if err := writeSimRegression(w, f.out, r); err != nil {
			return err
		}
	}
	return exit.Error{Code: exit.Unsafe}
}

func writeSimRegression(w io.Writer, dir string, r sim.Result) error {
	name := fmt.Sprintf("seed_%d.txt", r.Options.Seed)
	err := outdir.Update(dir, func(fresh string) error {
		file, err := os.Create(filepath.Join(fresh, name))
		if err != nil {
			return err
		}
		what, _, _ := strings.Cut(r.Violation.Error(), "\n")
		return errors.Join(r.Options.WriteText(file, what), file.Close())
	})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "written to %s\n", filepath.Join(dir, name))
	return err
}
