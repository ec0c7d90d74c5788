package main

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/internal/commands/study"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/network"
)

// studyFlags are the flags of raftmark study.
type studyFlags struct {
	dir      string
	quick    bool
	runs     int
	budget   time.Duration
	progress string
	quiet    bool
}

func newStudyCommand() *cobra.Command {
	f := &studyFlags{}
	cmd := &cobra.Command{
		Use:   "study",
		Short: "Compare TCP with QUIC over a grid of round-trip times and packet loss (takes hours; resumable)",
		Long: `Measure write latency and outages over TLS and QUIC in a grid of emulated networks, and draw a map of the
ratios. Finished networks are kept in the output directory, so the same command resumes an interrupted study.

  raftmark study --quick        four networks in ten minutes; too few runs to decide most comparisons
  raftmark study                the whole grid, in four hours
  raftmark study --budget 3h    only QUIC against TLS at 128 B, each network until decided or its share is spent

A larger --budget with the same directory adds rounds to the inconclusive networks.
The command prints the finding and the path of the page. raftmark report DIR renders the page again.
Only one study at a time can use a directory.

Exit codes are those of bench: 5 if all networks are invalid or overloaded, 6 if any has a safety violation.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.dir, "output", "o", "", "directory to create or resume (default results/network[-quick])")
	flags.BoolVar(&f.quick, "quick", false, "measure four networks and three stacks, with two runs each")
	flags.IntVar(&f.runs, "runs", 0, "runs per stack and network (default 6, with --quick 2, with --budget 1)")
	flags.DurationVar(&f.budget, "budget", 0, "time for all networks, each of which is measured until it is decided")
	flags.StringVar(&f.progress, "progress", "auto", "progress format: auto, plain or json")
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "print only the result")
	return cmd
}

func (f *studyFlags) run(cmd *cobra.Command) error {
	if err := checkProgress(f.progress); err != nil {
		return exit.Usage(err)
	}
	if here, err := inLab(); !here {
		return err
	}
	plan, name := study.Full(), "network"
	if f.quick {
		plan, name = study.Quick(), "network-quick"
	}
	if f.budget < 0 || f.budget > 24*time.Hour {
		return exit.Usage(fmt.Errorf("--budget %v: must be 0s to 24h", f.budget))
	}
	if f.budget > 0 {
		plan = plan.WithBudget(f.budget)
	}
	if cmd.Flags().Changed("runs") {
		if f.runs < 1 || f.runs > 100 {
			return exit.Usage(fmt.Errorf("--runs %d: must be 1 to 100", f.runs))
		}
		plan.Runs = f.runs
	}
	f.dir = cmp.Or(f.dir, filepath.Join("results", name))
	interrupt.OutlivePipes()
	show := newProgressView(cmd.ErrOrStderr(), f.progress, f.quiet)
	err := study.Run(cmd.Context(), study.Options{
		Dir: f.dir, Plan: plan, Report: show.update,
		Begin: func(c study.Cell, finished, total int) {
			show.note(fmt.Sprintf("network %d of %d: %s", finished+1, total, c.Name()))
		},
	})
	show.clear()
	if errors.Is(err, study.ErrLocked) || errors.Is(err, outdir.ErrForeign) {
		return exit.Usage(err)
	}
	drawn := drawStudy(cmd, f.dir)
	switch {
	case cmd.Context().Err() != nil:
		return exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted: run the same command to resume")}
	case err != nil:
		return err
	default:
		return drawn
	}
}

// drawStudy renders the report for the network conditions measured so far, and prints its headline and path. The
// returned error has the exit code for an invalid result or a safety violation.
func drawStudy(cmd *cobra.Command, dir string) error {
	s, err := network.Read(dir)
	if err != nil {
		return err
	}
	page, err := s.Write()
	if err != nil {
		return err
	}
	cmd.Println(s.Title())
	for _, reason := range s.Reasons {
		cmd.Printf("  - %s\n", reason)
	}
	cmd.Printf("\nreport: %s\n", page)
	return renderedExit(reports.Rendered{Stamp: s.Stamp})
}

// inLab re-executes the command in the network lab (network namespaces with emulated links), unless this process is
// already in it. If the result here is true, the caller continues. Otherwise err is the result of the child process, or
// the reason why it could not start.
func inLab() (here bool, err error) {
	entered, code, err := bench.EnterLab()
	switch {
	case err != nil:
		return false, fmt.Errorf("placement %s: %w", bench.PlacementNetns, err)
	case entered && code != 0:
		return false, exit.Error{Code: exit.Code(code)} // the child has printed the error
	}
	return !entered, nil
}
