package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/peers"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports"
)

// flags holds the flags of the root command.
type flags struct {
	proposers []int
	payloads  []string
	rates     []string
	systems   []string
	runs      int
	trials    int
	duration  time.Duration
	warmup    time.Duration
	hints     bool
	dir       string
}

func main() {
	program.RestoreName()
	os.Exit(int(run(context.Background(), os.Args[1:], os.Stdout, os.Stderr)))
}

// run runs the program and returns its exit code. The first interrupt cancels the command's context (see package
// interrupt).
func run(ctx context.Context, args []string, out, errOut io.Writer) exit.Code {
	ctx, stop := interrupt.Context(ctx)
	defer stop()
	interrupt.OutlivePipes()
	command := newCommand()
	command.SetArgs(append([]string{}, args...)) // with nil, cobra would use os.Args
	command.SetOut(out)
	command.SetErr(errOut)
	err := command.ExecuteContext(ctx)
	if !exit.Said(err) {
		fmt.Fprintln(errOut, "raftmark-peers:", err)
	}
	return exit.Of(err)
}

func newCommand() *cobra.Command {
	var f flags
	command := &cobra.Command{
		Use: "raftmark-peers", Short: "Compare other Raft libraries with raftmark and a baseline log without Raft",
		Example: `  raftmark-peers
  raftmark-peers --proposers 64 --payload 128B --rate "" --trials 30    outages, after one short closed loop`,
		SilenceUsage: true, SilenceErrors: true,
		CompletionOptions: cobra.CompletionOptions{HiddenDefaultCmd: true},
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return exit.Usage(fmt.Errorf("unknown command %q; see raftmark-peers --help", args[0]))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := f.scenario()
			if err != nil {
				return exit.Usage(err)
			}
			return f.measure(cmd.Context(), s, cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	f.register(command)
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return exit.Usage(err) })
	command.AddCommand(newLoadCommand(), newLeagueCommand(), newClientCommand())
	return command
}

func (f *flags) register(command *cobra.Command) {
	set := command.Flags()
	set.IntSliceVar(&f.proposers, "proposers", []int{1, 8, 64, 256, 1024}, "concurrency levels of the closed loop")
	set.StringSliceVar(&f.payloads, "payload", []string{"128B", "1KiB"}, "command sizes in the closed loop")
	set.StringSliceVar(&f.rates, "rate", []string{"5000/s", "20000/s"}, "rates of the open loop; \"\" skips it")
	set.StringSliceVar(&f.systems, "systems", names(), "systems to measure; floor is the baseline")
	set.IntVar(&f.runs, "runs", 3, "interleaved runs per system")
	set.IntVar(&f.trials, "trials", 10, "leader stops per system, over all runs; 0 skips them")
	set.BoolVar(&f.hints, "hints", true, "measure raftmark's outage with disconnect hints, in addition to without them")
	set.DurationVarP(&f.duration, "duration", "d", time.Second, "measured time per point")
	set.DurationVarP(&f.warmup, "warmup", "w", 300*time.Millisecond, "warm-up time per point")
	set.StringVarP(&f.dir, "output", "o", "", "result directory (default results/<utc>-peers)")
}

// names returns the names of all systems, starting with the baseline.
func names() []string {
	all := []string{scenario.SystemFloor, scenario.SystemRaftmark}
	for _, c := range peers.Systems() {
		all = append(all, c.Name)
	}
	return all
}

// scenario builds the scenario from the flags.
func (f *flags) scenario() (bench.Scenario, error) {
	s := scenario.Default()
	s.Name, s.Placement, s.Machine = "peers", scenario.PlacementInproc, "null"
	s.Description = "Raft libraries and the baseline: 3 nodes in one process, real files and fsync, loopback TCP, " +
		"a closed loop, an open loop, and the outage after an abrupt stop of the leader."
	s.Runs = f.runs
	closed := scenario.DefaultClosed()
	closed.Proposers, closed.Warmup, closed.Duration = f.proposers, scenario.Duration(f.warmup), scenario.Duration(f.duration)
	closed.Payloads = nil
	for i, text := range f.payloads {
		var size scenario.Size
		if err := size.UnmarshalText([]byte(text)); err != nil {
			return s, fmt.Errorf("--payload %q: %w", text, err)
		}
		if i == 0 {
			closed.Payload = size
		} else {
			closed.Payloads = append(closed.Payloads, size)
		}
	}
	s.Closed = &closed
	if err := f.open(&s); err != nil {
		return s, err
	}
	if f.trials > 0 {
		s.Stops = &scenario.Stops{
			Trials: (f.trials + f.runs - 1) / max(1, f.runs), Rate: 1000, Settle: scenario.Duration(300 * time.Millisecond),
		}
	}
	for i, name := range f.systems {
		f.systems[i] = choice.Match(name, names()...)
	}
	s.System = f.systems[0]
	if s.Stops != nil && slices.Contains(f.systems, scenario.SystemRaftmark) {
		// Without hints, raftmark waits for its election timeout like the other libraries, and as after a silent failure.
		s.Raft.DisconnectHints = new(false)
		if f.hints {
			f.systems = append(f.systems, scenario.SystemWithHints)
		}
	}
	if len(f.systems) > 1 {
		s.Axes = map[string][]string{"system": f.systems}
	}
	if err := s.Validate(names()...); err != nil {
		return s, err
	}
	_, err := scenario.Arms(s, names()...)
	return s, err
}

func (f *flags) open(s *bench.Scenario) error {
	var rates []scenario.Rate
	for _, text := range f.rates {
		var rate scenario.Rate
		if text == "" {
			continue
		}
		if err := rate.UnmarshalText([]byte(text)); err != nil {
			return fmt.Errorf("--rate %q: %w", text, err)
		}
		rates = append(rates, rate)
	}
	if len(rates) > 0 {
		s.Open = &scenario.Open{Rates: rates, Warmup: s.Closed.Warmup, Duration: s.Closed.Duration}
	}
	return nil
}

func (f *flags) measure(ctx context.Context, s bench.Scenario, out, errOut io.Writer) error {
	dir, release, err := outdir.Claim(f.dir, "results", "peers")
	if err != nil {
		return err
	}
	defer release()
	f.dir = dir

	fmt.Fprintf(errOut, "about %v: %d runs of %d systems, in alternating order\n",
		s.Planned(names()...).Round(time.Second), f.runs, len(f.systems))
	outcome, err := bench.Run(ctx, bench.Options{
		Scenario: s, Dir: f.dir, Systems: peers.Systems(),
		Report: func(u bench.Update) {
			if u.Note != "" {
				fmt.Fprintln(errOut, strings.TrimSpace(u.Arm+"  "+u.Note))
			}
		},
	})
	if err != nil && outcome.Dir == "" {
		return err
	}
	rendered, reportErr := reports.Render(f.dir)
	if err := errors.Join(err, reportErr); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s\nreport: %s\n", rendered.Headline, rendered.Page)
	if outcome.Interrupted || outcome.Summary.Verdict != result.VerdictOK || outcome.Summary.Unverified() {
		for _, reason := range rendered.Reasons {
			fmt.Fprintln(errOut, rendered.Stamp+":", reason)
		}
		return exit.Error{Code: exit.Invalid}
	}
	return nil
}
