package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/probe"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/reports/probeview"
)

// probeMax is the maximum --duration of raftmark probe.
const probeMax = 10 * time.Minute

type probeFlags struct {
	system, output string
	set            []string
	duration       time.Duration
	json           bool
}

func newProbeCommand() *cobra.Command {
	var f probeFlags
	cmd := &cobra.Command{
		Use:   "probe",
		Short: "Count the fsyncs and round trips that a request waits for, in any system",
		Long: `Start a temporary cluster, and add a known delay to every fsync or to every round trip between its nodes.
The added latency, divided by that delay, counts how many lie in series. The client's own round trip is not counted.
The probe also counts writes per fsync under load, and checks whether acknowledged writes survive a power loss.

Fsyncs need FUSE, and round trips need network namespaces. If one is unavailable, the probe measures the rest.

Exit codes: 0 probed, 1 run error, 2 usage error or invalid file,
4 the host has neither FUSE nor namespaces, 5 the cluster was not stable,
6 writes were lost although the file says "durable: true", 130 interrupted.`,
		Example: "  raftmark probe --system etcd\n  raftmark probe --system nats --set durability=shipped --json",
		Args:    noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			err := f.run(cmd)
			return secrets(f.set, f.system).Error(err)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.system, "system", scenario.SystemRaftmark,
		"a system file, or one of "+strings.Join(systemfile.Builtin(), ", "))
	flags.StringArrayVar(&f.set, "set", nil, "NAME=VALUE sets a variable of the file (repeatable)")
	flags.DurationVarP(&f.duration, "duration", "d", probe.DefaultDuration,
		"time for counting; a longer time narrows the intervals")
	flags.StringVarP(&f.output, "output", "o", "", "result directory, new or empty (default results/<utc>-probe-<system>)")
	flags.BoolVar(&f.json, "json", false, "print the result as JSON")
	return cmd
}

func (f *probeFlags) run(cmd *cobra.Command) error {
	o, vars, err := f.options()
	if err != nil {
		return exit.Usage(err)
	}

	interrupt.OutlivePipes()
	entered, code, noLab := bench.EnterLab()
	if entered && code != 0 {
		return exit.Error{Code: exit.Code(code)} // the child has printed the error
	} else if entered {
		return nil
	}

	dir, release, err := claimOutput(f.output, "probe-"+o.Product.Name)
	if err != nil {
		return exit.Usage(fmt.Errorf("--output: %w", err))
	}
	defer release()

	if o.Dir, err = os.MkdirTemp("", "raftmark-probe-"); err == nil {
		err = os.Chmod(o.Dir, 0o755) // a server may run as another user
	}
	if err != nil {
		return err
	}

	o.NoLab, o.Progress = noLab, func(phase string) { fmt.Fprintf(cmd.ErrOrStderr(), "probe: %s\n", phase) }
	p, err := probe.Run(cmd.Context(), o)
	if cmd.Context().Err() != nil {
		return exit.Error{Code: exit.Interrupted, Err: errors.Join(errors.New("interrupted"), os.RemoveAll(o.Dir))}
	}
	if printEvidence(cmd.ErrOrStderr(), err, secrets(f.set, f.system)) { // keep o.Dir, which has the log file
		return probeError(err)
	}
	if err == nil {
		p.Vars = vars
		err = f.store(cmd, dir, p)
		if lost := o.CheckDurable(p); lost != nil {
			return exit.Error{Code: exit.Unsafe, Err: errors.Join(lost, err)}
		}
		if p.Incomplete {
			fmt.Fprintf(cmd.ErrOrStderr(), "logs of the nodes: %s\n", o.Dir)
			return probeError(err)
		}
	}

	return probeError(errors.Join(err, os.RemoveAll(o.Dir)))
}

func probeError(err error) error {
	switch {
	case errors.Is(err, probe.ErrCannotDelay):
		return exit.Error{Code: exit.Inconclusive, Err: exit.OneLine(err)}
	case errors.Is(err, probe.ErrUnstable):
		return exit.Error{Code: exit.Invalid, Err: exit.OneLine(err)}
	}
	return exit.OneLine(err)
}

// options validates the flags. It returns the probe's options and the variables that differ from their defaults.
func (f *probeFlags) options() (o probe.Options, changed map[string]string, err error) {
	if f.duration <= 0 || f.duration > probeMax {
		return o, nil, fmt.Errorf("--duration: %v, want above 0s and at most %v", f.duration, probeMax)
	}
	if entries, _ := os.ReadDir(f.output); len(entries) > 0 {
		return o, nil, fmt.Errorf("--output: %s is not empty, want a new or empty directory", f.output)
	}

	file, err := systemfile.Load(f.system)
	if err != nil {
		return o, nil, err
	}

	changed, err = parsePairs("--set", f.set)
	if err != nil {
		return o, nil, err
	}
	for key, standard := range file.Vars() {
		if changed[key] == standard {
			delete(changed, key)
		}
	}

	o.Duration = f.duration
	o.Product, err = file.Product(changed)
	return o, changed, err
}

// store writes the result and its HTML report to dir, and prints the result.
func (f *probeFlags) store(cmd *cobra.Command, dir string, p *proberecord.Probe) error {
	redactor := secrets(f.set, f.system)
	p.Vars = redactor.Pairs(p.Vars)
	for i := range p.Paths {
		p.Paths[i].Reply = redactor.Text(p.Paths[i].Reply)
	}

	for i := range p.Notes {
		p.Notes[i] = redactor.Text(p.Notes[i])
	}
	data, err := json.Marshal(p)
	if err != nil {
		return err
	}
	data = append(data, '\n')
	if f.json {
		fmt.Fprintf(cmd.OutOrStdout(), "%s", data)
	} else {
		printProbe(cmd.OutOrStdout(), p)
	}

	err = errors.Join(atomicfile.Write(filepath.Join(dir, proberecord.File), data, atomicfile.Options{}),
		probeview.Write(dir, p))
	if err == nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "report: %s\n", filepath.Join(dir, probeview.PageFile))
	}
	return err
}

func printProbe(out io.Writer, p *proberecord.Probe) {
	wrapLine(out, "", probeview.Headline(p)+".")
	fmt.Fprintf(out, "\n%s\n", probeview.Paths(p).Text())
	for _, fact := range probeview.Facts(p) {
		wrapLine(out, fmt.Sprintf("%-29s", fact.Name), fact.Value)
	}
	for _, note := range probeview.Notes(p) {
		wrapLine(out, "note: ", note)
	}
}
