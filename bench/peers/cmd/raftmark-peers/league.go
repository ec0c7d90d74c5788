package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/bench/peers/league/page"
	"github.com/raftmark/raftmark/bench/study"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/outdir"
)

// leagueFlags holds the flags of the league command, which compares the failover times of real servers. It measures a
// plan of cells, each of which is one combination of server, configuration and fault kind.
type leagueFlags struct {
	dir      string
	servers  []string
	faults   []string
	settings []string
	trials   int
	others   int
	quick    bool
	draw     bool

	missing map[string]string // reasons why cells or servers were not measured, by name
}

// quickWithin is the time budget for measurements with --quick. It leaves 30 s of the ten-minute limit for shutdown and
// rendering.
const quickWithin = 9*time.Minute + 30*time.Second

var errQuickOver = errors.New("reached the time limit of --quick")

func newLeagueCommand() *cobra.Command {
	f := &leagueFlags{missing: map[string]string{}}
	var names []string
	for _, p := range league.Products() {
		names = append(names, p.Name)
	}
	cmd := &cobra.Command{
		Use: "league", Short: "Compare the failover times of real servers (takes hours; resumable)",
		Long: `Start each server on this host with three nodes (Patroni: four; Redis Cluster: five), generate load, and
repeatedly inject a fault into its leader. The league measures the outage that clients see, and counts lost
acknowledged writes. A server that is not installed is skipped, and
its install command is printed.

Finished cells are kept in the output directory, so the same command resumes an interrupted league. The page is
rendered at the end, and after an interrupt. Only one league at a time can use a directory.

Settings:
  default   the server's own timeouts; NATS, Redis and Patroni are hardened for durability, as the page lists
  tuned     the same with a failure-detection timeout of 1 s, or the server's minimum
  short     the same with 150 ms, if the server allows it (leader-kill and leader-pause)
  shipped   NATS, Redis and Patroni with the durability settings that they ship with (power losses)

Exit codes: 5 if a cell could not be measured or no row is valid; 6 if a row lost acknowledged writes. Losses with
shipped settings, which do not promise to keep them, are reported and do not change the exit code.`,
		Example: `  raftmark-peers league --quick
  raftmark-peers league --servers etcd --faults leader-kill --trials 20    one row
  raftmark-peers league --trials 100                                       all rows; takes a day
  raftmark-peers league --draw                                             render the page again`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}
	set := cmd.Flags()
	set.StringVarP(&f.dir, "output", "o", "results/league", "directory to create or resume")
	set.StringSliceVar(&f.servers, "servers", names, "servers to measure")
	set.StringSliceVar(&f.faults, "faults", league.Faults(), "fault kinds to inject")
	set.StringSliceVar(&f.settings, "settings", league.Settings(), "settings to measure")
	set.IntVar(&f.trials, "trials", 20, "leader kills per row")
	set.IntVar(&f.others, "other-trials", 5, "trials per row of each other fault")
	set.BoolVar(&f.quick, "quick", false, "measure for at most ten minutes, with three leader kills per row only")
	set.BoolVar(&f.draw, "draw", false, "only render the page from the stored results")
	return cmd
}

func (f *leagueFlags) plan(out io.Writer) (league.Plan, error) {
	for _, names := range [][]string{f.servers, f.faults, f.settings} {
		for i := range names {
			names[i] = strings.ToLower(names[i])
		}
	}
	if f.quick {
		f.faults, f.trials = []string{league.Faults()[0]}, 3
	}
	if f.trials < 1 || f.others < 1 {
		return nil, fmt.Errorf("--trials %d, --other-trials %d: both must be at least 1", f.trials, f.others)
	}
	for _, kind := range f.faults {
		if !slices.Contains(league.Faults(), kind) {
			return nil, fmt.Errorf("--faults %s: must be one of %s", kind, strings.Join(league.Faults(), ", "))
		}
	}
	for _, name := range f.settings {
		if !slices.Contains(league.Settings(), name) {
			return nil, fmt.Errorf("--settings %s: must be one of %s", name, strings.Join(league.Settings(), ", "))
		}
	}
	var here []product.Product
	all := league.Products()
	for _, name := range f.servers {
		i := slices.IndexFunc(all, func(p product.Product) bool { return p.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("--servers %s: unknown server; see raftmark-peers league --help", name)
		}
		if missing := all[i].Missing(); len(missing) > 0 {
			why := fmt.Sprintf("%s not found; %s", strings.Join(missing, ", "), all[i].Install)
			if !netlab.Inside() { // otherwise the parent process has already printed this
				fmt.Fprintf(out, "skipping %s: %s\n", all[i].Title, why)
			}
			f.missing[name] = why
			continue
		}
		here = append(here, all[i])
	}
	if len(here) == 0 {
		return nil, errors.New("none of the servers is installed")
	}
	plan := slices.DeleteFunc(league.Of(here, f.faults, f.trials, f.others), func(c league.Cell) bool {
		return !slices.Contains(f.settings, c.Settings())
	})
	if len(plan) == 0 && len(f.faults) > 0 {
		return nil, fmt.Errorf("--settings %s: these servers have no such row under %s", strings.Join(f.settings, ","),
			strings.Join(f.faults, ", "))
	}
	if f.quick {
		plan = plan.DefaultsFirst()
	}
	return plan, nil
}

func (f *leagueFlags) run(cmd *cobra.Command) error {
	if f.draw {
		return f.page(cmd)
	}
	errOut := cmd.ErrOrStderr()
	plan, err := f.plan(errOut)
	if err != nil {
		return exit.Usage(err)
	}
	interrupt.OutlivePipes()
	here, lab := plan.Parted()
	if netlab.Inside() {
		here, lab = lab, nil
	}
	failed, err := f.measure(cmd, here)
	if errors.Is(err, study.ErrLocked) || errors.Is(err, outdir.ErrForeign) {
		return exit.Usage(err)
	}
	if err == nil {
		lab, err = lab.Left(f.dir)
	}
	if err == nil && cmd.Context().Err() == nil && len(lab) > 0 {
		code, why := f.enterLab()
		if why == nil { // the child process ran the remaining cells and rendered the page
			return ending(code, failed, len(here))
		}
		if lab, err = lab.Left(f.dir); err == nil {
			failed += f.leaveOut(errOut, lab, why)
		}
	}
	drawn := league.NoteMissing(f.dir, f.missing)
	if drawn == nil {
		drawn = f.page(cmd)
	}
	if ended := err != nil || failed > 0; ended && !exit.Said(drawn) && !errors.Is(drawn, page.ErrEmpty) {
		fmt.Fprintln(errOut, "cannot render the page:", drawn)
	}
	switch {
	case cmd.Context().Err() != nil:
		return exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted: run the same command to resume")}
	case exit.Of(drawn) == exit.Unsafe: // lost writes take precedence over other failures
		return exit.Error{Code: exit.Unsafe, Err: err}
	case err != nil:
		return err
	case failed > 0:
		return ending(exit.Invalid, failed, len(here)+len(lab))
	}
	return drawn
}

// measure runs the plan and returns the number of cells that failed. An error means that the whole run stopped.
func (f *leagueFlags) measure(cmd *cobra.Command, plan league.Plan) (failed int, err error) {
	errOut := cmd.ErrOrStderr()
	if netlab.Inside() {
		if err := netlab.Ready(); err != nil {
			return f.leaveOut(errOut, plan, err), nil
		}
	}
	ctx := cmd.Context()
	if f.quick {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, quickWithin, errQuickOver)
		defer cancel()
	}
	err = league.Run(ctx, league.Options{
		Dir: f.dir, Plan: plan,
		Begin: func(c league.Cell, finished, cells int) {
			fmt.Fprintf(errOut, "%s  %d of %d: %s\n", time.Now().Format(time.TimeOnly), finished+1, cells, c.Name())
		},
		Failed: func(c league.Cell, err error) {
			failed++
			f.missing[c.Name()] = err.Error()
			fmt.Fprintln(errOut, "not measured:", err)
		},
		Report: func(u bench.Update) {
			if u.Note != "" {
				fmt.Fprintln(errOut, "  "+strings.TrimSpace(u.Note))
			}
		},
	})
	if err != nil && errors.Is(context.Cause(ctx), errQuickOver) {
		fmt.Fprintf(errOut, "%v: run the same command to resume\n", errQuickOver)
		err = nil
	}
	return failed, err
}

// leaveOut records why cells cannot be measured, and returns their number.
func (f *leagueFlags) leaveOut(out io.Writer, cells league.Plan, why error) int {
	fmt.Fprintf(out, "%d cells cannot be measured: %v\n", len(cells), why)
	for _, c := range cells {
		f.missing[c.Name()] = why.Error()
	}
	return len(cells)
}

// enterLab re-executes this program in a network lab (isolated network namespaces) and returns its exit code.
func (f *leagueFlags) enterLab() (exit.Code, error) {
	if err := league.NoteMissing(f.dir, f.missing); err != nil {
		return 0, err
	}
	_, code, err := bench.EnterLab()
	if signal := code - 128; err == nil && signal > 0 && exit.Code(code) != exit.Interrupted {
		err = fmt.Errorf("the process in the network lab was killed by signal %d", signal)
	}
	return exit.Code(code), err
}

// ending returns the command's final error, given an exit code and the number of cells that failed in this process. The
// code may come from the child process in the network lab.
func ending(code exit.Code, failed, cells int) error {
	if failed == 0 {
		if code == exit.OK {
			return nil
		}
		return exit.Error{Code: code} // the cause was already printed
	}
	return exit.Error{
		Code: cmp.Or(code, exit.Invalid), Err: fmt.Errorf("%d of %d cells were not measured", failed, cells),
	}
}

// page renders the page from the output directory and prints its findings.
func (f *leagueFlags) page(cmd *cobra.Command) error {
	l, err := page.Read(f.dir, league.Products())
	if err != nil {
		return err
	}
	path, err := l.Write()
	if err != nil {
		return err
	}
	out, finding, losses := cmd.OutOrStdout(), l.Finding(), l.Losses()
	fmt.Fprintf(out, "%s.\n", cmp.Or(finding, "INVALID: no row is valid; the page says why"))
	for _, loss := range losses {
		fmt.Fprintf(out, "UNSAFE: %s\n", loss)
	}
	for _, loss := range l.ShippedLosses() {
		fmt.Fprintln(out, loss)
	}
	fmt.Fprintf(out, "page: %s\n", path)
	switch {
	case len(losses) > 0:
		return exit.Error{Code: exit.Unsafe}
	case finding == "":
		return exit.Error{Code: exit.Invalid}
	}
	return nil
}
