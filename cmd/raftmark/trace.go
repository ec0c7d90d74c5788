package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/spacetime"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft/chronicle"
	"github.com/raftmark/raftmark/raft/rafttest"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/sim"
)

// traceFlags are the flags of raftmark trace.
type traceFlags struct {
	reports.TraceOptions
	seed              uint64
	seconds           float64
	script            string
	from, to          time.Duration
	messages          int
	without, only     string
	out               string
	hasSeed, hasTrial bool
}

func newTraceCommand() *cobra.Command {
	var f traceFlags
	cmd := &cobra.Command{
		Use:   "trace [DIR | SCRIPT]",
		Short: "Draw a space-time diagram of a stored trial, a simulated run or a script",
		Long: `Draw a space-time diagram. Each node is a vertical line, and time runs downward. Color shows the term
and width the role. Marks show faults, elections, first commits and replies, and arrows show messages.

  raftmark trace DIR                 the median and the worst trial of each
                                     fault in a stored result
  raftmark trace DIR --trial 7       one trial; --kind and --arm choose among
                                     several
  raftmark trace --seed 42           the longest failover of a simulated run;
                                     --from and --to select another range
  raftmark trace figure_7            a built-in script, with each node's log;
                                     raftmark list scripts lists them
  raftmark trace FILE.txt            your own script; --script takes a file
                                     with any name

Each diagram is written as SVG, PNG and CSV. Stored results do not record individual messages, so their diagrams have
no arrows.

Exit codes: 0 written; 1 a file could not be written; 2 usage error, no such trial, or unusable DIR or FILE;
6 the simulated run or the script violated an invariant (the diagram is still written).`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: scriptNames,
		RunE: func(cmd *cobra.Command, args []string) error {
			f.hasSeed, f.hasTrial = cmd.Flags().Changed("seed"), cmd.Flags().Changed("trial")
			if len(args) == 1 && f.script == "" && isScript(args[0]) {
				f.script = args[0]
				args = nil
			}
			if err := f.validate(args); err != nil {
				return exit.Usage(err)
			}
			return f.run(cmd, args)
		},
	}

	cmd.Flags().IntVar(&f.Trial, "trial", 0,
		"trial number within its arm and fault kind (default: the median and the worst trial)")
	cmd.Flags().StringVar(&f.Kind, "kind", "", "fault kind (default: all; with --trial, the first kind that has that "+
		"trial)")
	loadcommand.SetChoices(cmd.Flags(), "kind", faultkind.Names()...)
	cmd.Flags().StringVar(&f.Arm, "arm", "", "arm (default: all; with --trial, the first arm that has that trial)")
	cmd.Flags().Uint64Var(&f.seed, "seed", 0, "draw the simulated run with this seed")
	cmd.Flags().Float64Var(&f.seconds, "seconds", 60, "with --seed: length of the fault phase, as in raftmark sim")
	cmd.Flags().StringVar(&f.without, "without", "", "with --seed: comma-separated fault classes to exclude")
	cmd.Flags().StringVar(&f.only, "only", "", "with --seed: comma-separated fault classes to allow")
	cmd.Flags().StringVar(&f.script, "script", "", "draw this script: a file, or the name of a built-in script")
	_ = cmd.RegisterFlagCompletionFunc("script", scriptNames) // cannot fail: the flag is defined above
	cmd.Flags().DurationVar(&f.from, "from", 0,
		"with --seed: start of the time range (default: the longest failover below 600 ms)")
	cmd.Flags().DurationVar(&f.to, "to", 0, "with --seed: end of the time range")
	cmd.Flags().IntVar(&f.messages, "messages", 160,
		"with --seed: maximum number of messages to draw; heartbeats are omitted first, then entries")
	cmd.Flags().StringVarP(&f.out, "output", "o", "",
		"output directory (default: DIR/trace, or the current directory without DIR)")
	return cmd
}

// isScript reports whether an argument names a script file or a built-in script. A directory is treated as a result.
func isScript(name string) bool {
	if info, err := os.Stat(name); err == nil {
		return !info.IsDir() && (filepath.Ext(name) == ".txt" || spacetime.Builtin(name) != nil)
	}
	return spacetime.Builtin(name) != nil
}

// scriptNames completes the names of built-in scripts, and falls back to file paths if no name matches.
func scriptNames(_ *cobra.Command, _ []string, prefix string) (names []string, _ cobra.ShellCompDirective) {
	for _, name := range spacetime.BuiltinNames() {
		if strings.HasPrefix(name, prefix) {
			names = append(names, cobra.CompletionWithDesc(name, shortened(spacetime.Describe(name), listWidth)))
		}
	}
	return names, cobra.ShellCompDirectiveDefault
}

// unknownScript is the error for a name that is neither a path nor a built-in script.
func unknownScript(name string) error {
	return exit.Usage(fmt.Errorf("%s: no such file, directory or built-in script (see 'raftmark list scripts')", name))
}

// validate rejects invalid flags, and flags that would be ignored.
func (f *traceFlags) validate(args []string) error {
	sources := len(args)
	for _, is := range []bool{f.hasSeed, f.script != ""} {
		if is {
			sources++
		}
	}

	var errs valid.Errors
	errs.Check(sources == 1, "trace: want exactly one of a result directory, a script and --seed")
	errs.Check(!f.hasTrial || f.Trial >= 1, "--trial = %d: want at least 1", f.Trial)
	if len(args) == 0 && f.TraceOptions != (reports.TraceOptions{}) {
		errs = append(errs, errors.New("--trial, --kind and --arm require a result directory"))
	}
	if !f.hasSeed && (f.from != 0 || f.to != 0 || f.without != "" || f.only != "") {
		errs = append(errs, errors.New("--from, --to, --without and --only require --seed"))
	}

	errs.Check(f.from >= 0 && f.to >= 0 && (f.to == 0 || f.to > f.from),
		"--from = %v, --to = %v: want 0 <= from < to", f.from, f.to)
	errs.Check(f.messages >= 1, "--messages = %d: want at least 1", f.messages)
	return errs.Err()
}

func (f *traceFlags) run(cmd *cobra.Command, args []string) error {
	out := f.out
	var figures []plot.Figure
	var breach error
	var err error
	switch {
	case len(args) == 1:
		if _, err := os.Stat(args[0]); errors.Is(err, os.ErrNotExist) {
			return unknownScript(args[0])
		}
		if out == "" {
			out = filepath.Join(args[0], "trace")
		}
		if figures, err = reports.TraceTrials(args[0], f.TraceOptions); errors.Is(err, reports.ErrResult) {
			return exit.Usage(err)
		}
	case f.hasSeed:
		figures, breach, err = f.seedFigures()
	default:
		figures, breach, err = f.scriptFigures()
	}
	if err != nil {
		return err
	}

	if out == "" {
		out = "."
	}
	if err := outdir.Update(out, func(fresh string) error { return plot.Write(fresh, figures) }); err != nil {
		return fmt.Errorf("write the diagram: %w", err)
	}

	for _, figure := range figures {
		cmd.Printf("%s\n  %s.svg (.png, .csv)\n", figure.Title, filepath.Join(out, figure.Name))
	}
	if breach != nil {
		return exit.Error{Code: exit.Unsafe, Err: breach}
	}
	return nil
}

// seedFigures runs the simulation with the given seed and draws part of the run.
func (f *traceFlags) seedFigures() ([]plot.Figure, error, error) {
	o := sim.Options{
		Seed:      f.seed,
		Duration:  time.Duration(f.seconds * float64(time.Second)),
		Chronicle: &chronicle.Recorder{},
	}

	var errWithout, errOnly error
	o.Without, errWithout = sim.ParseClasses(f.without)
	o.Only, errOnly = sim.ParseClasses(f.only)
	if err := errors.Join(errWithout, errOnly, o.WithDefaults().Validate()); err != nil {
		return nil, nil, exit.Usage(err)
	}

	r, err := sim.Run(o)
	if err != nil {
		return nil, nil, err
	}

	d, err := spacetime.Seed(o.Chronicle.Record(), spacetime.Part{
		Seed:        f.seed,
		From:        f.from,
		To:          f.to,
		MessagesMax: f.messages,
	})
	if err != nil {
		return nil, nil, exit.Usage(fmt.Errorf("--from = %v: %w", f.from, err))
	}

	var breach error
	if r.Violation != nil {
		breach = r.Violation
	}
	return []plot.Figure{plot.SpaceTimeDiagram(d)}, breach, nil
}

// scriptFigures runs a script and draws all of it.
func (f *traceFlags) scriptFigures() ([]plot.Figure, error, error) {
	var text io.Reader
	file, err := os.Open(f.script)
	switch builtin := spacetime.Builtin(f.script); {
	case err == nil:
		defer func() { _ = file.Close() }()
		text = file
	case builtin != nil:
		text = bytes.NewReader(builtin)
	case errors.Is(err, os.ErrNotExist):
		return nil, nil, unknownScript(f.script)
	default:
		return nil, nil, exit.Usage(err)
	}

	script := rafttest.Script{Chronicle: &chronicle.Recorder{}}
	err = rafttest.RunScript(&script, text)
	record := script.Chronicle.Record()
	if len(record.Rows) == 0 {
		return nil, nil, exit.Usage(fmt.Errorf("%s: nothing to draw: %w", f.script,
			errors.Join(err, errors.New("the script has no steps"))))
	}

	name := strings.TrimSuffix(filepath.Base(f.script), filepath.Ext(f.script))
	return []plot.Figure{plot.SpaceTimeDiagram(spacetime.Script(name, record))}, err, nil
}
