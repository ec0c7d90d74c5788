package main

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/study"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/network"
)

// studyFlags are the flags of raftmark study.
type studyFlags struct {
	dir      string
	quick    bool
	rtt      time.Duration
	loss     float64
	nodes    int
	payload  string
	runs     int
	budget   time.Duration
	progress string
	quiet    bool
}

func newStudyCommand() *cobra.Command {
	f := &studyFlags{}
	cmd := &cobra.Command{
		Use:   "study",
		Short: "Find the transport to use for each round-trip time, packet loss and load (takes hours; resumable)",
		Long: `Measure TLS with CUBIC, TLS with BBR, QUIC, and QUIC with forward error correction on emulated networks,
under a light and a heavy load. For each network and load, name the stack to use, its p99 and its capacity.
Finished measurements are kept in the output directory, so the same command resumes an interrupted study.

  raftmark study --rtt 30ms --loss 0.5%   your network, in about ten minutes
  raftmark study --rtt 30ms --loss 0 --nodes 5 --payload 4KiB
                                          your cluster and your values
  raftmark study --quick                  four networks; too few runs to decide
                                          most of them
  raftmark study                          12 networks, three with limited
                                          bandwidth, in over an hour and a half

A larger --budget with the same directory adds rounds to the inconclusive networks.
A study that release 0.1.0 or earlier began continues with its own networks and loads.
The command prints the finding and the path of the page. raftmark report DIR renders the page again.
Only one study at a time can use a directory.

Exit codes are those of bench: 5 if no load has a valid result that a stack carries, 6 if any has a safety violation.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.dir, "output", "o", "",
		"directory to create or resume (default results/network, plus a suffix for the flags that select the study)")
	flags.BoolVar(&f.quick, "quick", false, "measure four networks, with two runs each")
	flags.DurationVar(&f.rtt, "rtt", 0, "measure only this round-trip time between nodes")
	flags.Var((*quantity.ShareFlag)(&f.loss), "loss", "measure only this packet loss per direction, such as 0.01 or 1%")
	flags.IntVarP(&f.nodes, "nodes", "n", 3, "number of nodes")
	flags.StringVar(&f.payload, "payload", "", "size of the values under all loads (default 128B light, 1KiB heavy)")
	flags.IntVar(&f.runs, "runs", 0, "runs per stack, network and load (default 5, with --quick 2, with --budget 1)")
	flags.DurationVar(&f.budget, "budget", 0, "time for all networks, each of which is measured until it is decided")
	flags.StringVar(&f.progress, "progress", "auto", "progress format: auto, plain or json")
	loadcommand.SetChoices(flags, "progress", "auto", "plain", "json")
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "print only the result")
	return cmd
}

func (f *studyFlags) run(cmd *cobra.Command) error {
	if err := checkProgress(f.progress); err != nil {
		return exit.Usage(err)
	}

	var name strings.Builder
	name.WriteString("network")
	for _, flag := range []string{"rtt", "loss", "nodes", "payload"} {
		if cmd.Flags().Changed(flag) {
			name.WriteString("-" + flag + cmd.Flags().Lookup(flag).Value.String())
		}
	}

	if f.quick {
		name.WriteString("-quick")
	}

	f.dir = cmp.Or(f.dir, filepath.Join("results", name.String()))
	plan, err := f.plan(cmd.Flags().Changed)
	if err != nil {
		return exit.Usage(err)
	}
	if here, err := inLab(); !here {
		return err
	}

	interrupt.OutlivePipes()
	show := newProgressView(cmd.ErrOrStderr(), f.progress, f.quiet)
	err = study.Run(cmd.Context(), study.Options{
		Dir:    f.dir,
		Plan:   plan,
		Report: show.update,
		Begin: func(c study.Cell, finished, total int) {
			show.note(fmt.Sprintf("measurement %d of %d: %s", finished+1, total, c.Name()))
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

// plan returns the plan that the flags select. given reports whether the user set a flag.
func (f *studyFlags) plan(given func(flag string) bool) (study.Plan, error) {
	const rttMin, rttMax, lossMax = time.Millisecond, time.Second, 0.1
	const nodesMin, nodesMax, payloadMin, payloadMax = 2, 9, 16, 64 << 10
	payload, _ := quantity.Bytes(f.payload)
	switch {
	case given("nodes") && (f.nodes < nodesMin || f.nodes > nodesMax):
		return study.Plan{}, fmt.Errorf("--nodes %d: must be %d to %d", f.nodes, nodesMin, nodesMax)
	case given("payload") && (payload < payloadMin || payload > payloadMax):
		return study.Plan{}, fmt.Errorf("--payload %q: must be %dB to %dKiB", f.payload, payloadMin, payloadMax>>10)
	case f.budget < 0 || f.budget > 24*time.Hour:
		return study.Plan{}, fmt.Errorf("--budget %v: must be 0s to 24h", f.budget)
	case given("runs") && (f.runs < 1 || f.runs > 100):
		return study.Plan{}, fmt.Errorf("--runs %d: must be 1 to 100", f.runs)
	case given("rtt") && (f.rtt < rttMin || f.rtt > rttMax):
		return study.Plan{}, fmt.Errorf("--rtt %v: must be %v to %v", f.rtt, rttMin, rttMax)
	case !(f.loss >= 0 && f.loss <= lossMax):
		return study.Plan{}, fmt.Errorf("--loss %.4g%%: must be 0 to %g%%", 100*f.loss, 100*lossMax)
	}

	grid := study.Full()
	if f.quick {
		grid = study.Quick()
	}
	if given("rtt") {
		grid.RoundTrips = []time.Duration{f.rtt}
	}
	if given("loss") {
		grid.Losses = []float64{f.loss}
	}
	custom := slices.ContainsFunc([]string{"rtt", "loss", "nodes", "payload"}, given)
	if custom {
		grid.Limited = nil
	}

	plan := grid.Plan()
	if !custom && study.IsEarlier(f.dir) {
		plan = study.Earlier(f.quick, f.budget > 0)
	}
	if f.budget > 0 {
		plan = plan.WithBudget(f.budget)
	}

	plan.Nodes = f.nodes
	plan.Payload = scenario.Size(payload)
	plan.Runs = cmp.Or(f.runs, plan.Runs)
	return plan, nil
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
		return false, fmt.Errorf("placement %s: %w", scenario.PlacementNetns, err)
	case entered && code != 0:
		return false, exit.Error{Code: exit.Code(code)} // the child has printed the error
	}
	return !entered, nil
}
