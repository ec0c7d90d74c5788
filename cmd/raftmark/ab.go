package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/cmd/internal/statusline"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/build"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/report"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/version"
	"github.com/raftmark/raftmark/reports/format"
)

// The exit codes of git bisect run.
const (
	bisectBad   exit.Code = 1
	bisectSkip  exit.Code = 125
	bisectAbort exit.Code = 128
)

func newABCommand() *cobra.Command {
	f := &abFlags{}
	cmd := &cobra.Command{
		Use:   "ab --base X --new Y [SCENARIO]",
		Short: "Compare two builds in alternating rounds, and fail on a regression",
		Long: `Decide whether the build Y is slower than the build X, even on a noisy host.

X and Y are executables or git revisions. A revision is built in a temporary worktree. Both builds and a second
copy of X, the A/A control, take short turns under the same closed loops: 1 writer, then many clients. An open
loop follows. The command stops as soon as a sequential test decides. SCENARIO (default ab) supplies the
cluster's settings and the operations; its rate, durations and faults are not used.

Every metric can fail the comparison. A pass requires throughput, total_throughput, service.p50,
response.p99 and each metric that --max-regression names. The output lists the metrics that were
too noisy to decide.

Exit codes: 0 pass; 1 a build or a cluster failed; 2 invalid arguments; 3 regression;
4 inconclusive within the budget; 5 more than 1% of the operations failed; 130 interrupted.
With --bisect: 0 good; 1 bad; 125 Y failed or is undecided; 128 or more for any other error.`,
		Example: `  raftmark ab --base main --new HEAD
  raftmark ab --base ./raftmark-base --new ./raftmark-new \
      --max-regression 5% --budget 20m
  raftmark ab --system etcd --base ./etcd-3.5/etcd --new ./etcd-3.6/etcd
  git bisect run raftmark ab --bisect --base ./raftmark-base --new HEAD`,
		Args: func(cmd *cobra.Command, args []string) error {
			return f.exitError(wantArguments(0, 1, "ab takes at most one scenario, got %d arguments")(cmd, args))
		},
		RunE: func(cmd *cobra.Command, args []string) error { return f.exitError(f.run(cmd, args)) },
	}
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return f.exitError(flagError(cmd, err)) })
	f.bind(cmd)
	return cmd
}

func (f *abFlags) run(cmd *cobra.Command, args []string) (err error) {
	ctx := cmd.Context()
	plan, err := f.plan(args)
	if err != nil {
		return exit.Usage(exit.OneLine(err))
	}
	if err := plan.Preflight(ctx, outputDir(f.out, "ab")); err != nil {
		return exit.Usage(err)
	}

	builder := &build.Builder{Command: cmp.Or(f.build, build.DefaultCommand)}
	defer func() {
		if err := builder.Close(); err != nil {
			cmd.PrintErrf("warning: could not remove the temporary worktrees: %v\n", err)
		}
	}()

	setup := report.Setup{
		System:   f.system,
		Scenario: plan.Scenario.Name,
		Command:  os.Args,
		Program:  version.Of().String(),
		CPUs:     runtime.NumCPU(),
		Clients:  f.options.Clients,
		Seed:     f.options.Seed,
		Notes:    plan.Notes,
	}
	for _, note := range hostwatch.Unsupported() {
		setup.Notes = append(setup.Notes, format.Titled(note.String())+".")
	}

	if err := f.resolve(ctx, builder, &setup); err != nil {
		return exit.Usage(err)
	}

	dir, release, err := claimOutput(f.out, "ab")
	if err != nil {
		return exit.Usage(err)
	}
	defer release()
	if dir, err = createABOutput(dir); err != nil {
		return exit.Usage(err)
	}

	interrupt.OutlivePipes()
	status := statusline.New(cmd.ErrOrStderr(), false)
	result := ab.Result{Verdict: ab.Decide(nil, f.options.Limits)}
	if err = f.makeBuilds(ctx, builder, &setup, dir, status); err == nil {
		o := f.options
		o.Base, o.New, o.Dir = plan.Starter(setup.Base.Path), plan.Starter(setup.New.Path), filepath.Join(dir, "data")
		if !f.quiet {
			o.Progress = func(v ab.Verdict, elapsed time.Duration) { status.Show(report.Progress(v, elapsed)) }
			status.Show(fmt.Sprintf("measuring for at most %v", o.Budget))
		}
		o.Host = hostwatch.StartOwn()
		result, err = ab.Run(ctx, o)
		o.Host.Stop()
		err = cmp.Or(err, setup.Base.Verify(), setup.New.Verify())
	}

	status.Clear()
	if ctx.Err() != nil {
		err = exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted")}
	}

	redactor := secrets(os.Args, f.system)
	err = redactor.Error(err)
	report := report.New(setup, result, err)
	report.Redact(redactor)
	if err == nil || result.Verdict.Blocks > 0 {
		cmd.Print(report.Text())
	}
	if err := report.Write(dir); err != nil {
		return err
	}

	cmd.Printf("results: %s\n", dir)
	return cmp.Or(err, abOutcomeError(result.Verdict.Outcome))
}

// resolve validates --base and --new before anything is built.
func (f *abFlags) resolve(ctx context.Context, builder *build.Builder, setup *report.Setup) (err error) {
	if setup.Base, err = builder.Resolve(ctx, f.base); err != nil {
		return fmt.Errorf("--base: %w", err)
	}
	if setup.New, err = builder.Resolve(ctx, f.new); err != nil {
		return fmt.Errorf("--new: %w", err)
	}

	switch revisions := setup.Base.Commit != "" || setup.New.Commit != ""; {
	case f.build != "" && !revisions:
		return errors.New("--build: must be left out, because --base and --new are executables")
	case f.build == "" && revisions && f.system != "":
		return errors.New("--build: required to build a revision with --system")
	case builder.Uncommitted(ctx, setup.New):
		setup.Notes = append(setup.Notes, "The working tree has uncommitted changes, which the new build does not include.")
	}
	return nil
}

func (f *abFlags) makeBuilds(
	ctx context.Context, builder *build.Builder, setup *report.Setup, dir string, status *statusline.Line,
) error {
	builds := map[ab.Arm]*build.Build{ab.Base: &setup.Base, ab.New: &setup.New}
	for _, arm := range []ab.Arm{ab.Base, ab.New} {
		if builds[arm].Commit != "" && !f.quiet {
			status.Note("building " + builds[arm].Name)
		}
		if err := builder.Make(ctx, builds[arm], filepath.Join(dir, "build-"+arm.String()+".log")); err != nil {
			return &ab.ArmError{Arm: arm, Err: err}
		}
		setup.Notes = append(setup.Notes, builds[arm].Notes...)
	}
	return nil
}

// createABOutput creates the result directory, with a .gitignore that hides it from git status.
func createABOutput(dir string) (string, error) {
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return "", fmt.Errorf("--output: %s is not empty", dir)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("--output: %w", err)
	}
	return dir, os.WriteFile(filepath.Join(dir, ".gitignore"), []byte("*\n"), 0o644)
}

func abOutcomeError(outcome ab.Outcome) error {
	switch outcome {
	case ab.Pass:
		return nil
	case ab.Regression:
		return exit.Error{Code: exit.Threshold}
	case ab.Invalid:
		return exit.Error{Code: exit.Invalid}
	default:
		return exit.Error{Code: exit.Inconclusive}
	}
}

// exitError translates the exit code of err for git bisect run, if --bisect is set.
func (f *abFlags) exitError(err error) error {
	code := exit.Of(err)
	if !f.bisect || code == exit.OK || code == exit.Interrupted {
		return err
	}
	failed, isArm := errors.AsType[*ab.ArmError](err)
	switch {
	case code == exit.Threshold:
		return exit.Error{Code: bisectBad}
	case code == exit.Inconclusive || code == exit.Invalid:
		return exit.Error{Code: bisectSkip}
	case isArm && failed.Arm == ab.New:
		return exit.Error{Code: bisectSkip, Err: err}
	}
	return exit.Error{Code: bisectAbort, Err: err}
}
