package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
	"unicode"

	"al.essio.dev/pkg/shellescape"
	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/redact"
)

func newSystemCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "system",
		Short: "Write and check a system file, which lets raftmark bench measure your own system",
		Long: `A system file says how to start the nodes of a system, how to write and read a key, and how to find the leader.
raftmark bench --system FILE measures that system. Like a Makefile, a system file runs commands.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newSystemInitCommand(), newSystemCheckCommand(), newSystemSchemaCommand())
	return cmd
}

type systemCheckFlags struct {
	set     []string
	timeout time.Duration
}

func newSystemCheckCommand() *cobra.Command {
	var f systemCheckFlags
	cmd := &cobra.Command{
		Use:   "check FILE|NAME",
		Short: "Test a system file step by step on a temporary cluster",
		Long: `Start a temporary cluster, form it, write and read a key, find the leader, kill it and restart it.
If a step fails, print the request, the reply and the last lines of the server's log, and keep the nodes' directories.

The built-in systems are ` + strings.Join(systemfile.Builtin(), ", ") + `.

Exit codes: 0 ok, 1 a step failed, 2 usage error or invalid file, 130 interrupted.`,
		Example: "  raftmark system check etcd\n  raftmark system check my-system.yaml --set election_timeout=500",
		Args:    wantArguments(1, 1, "system check takes one system file or name, got %d arguments"),
		RunE: func(cmd *cobra.Command, args []string) error {
			err := f.run(cmd, args[0])
			return secrets(f.set, args[0]).Error(err)
		},
	}
	cmd.Flags().StringArrayVar(&f.set, "set", nil, "NAME=VALUE sets a variable of the file (repeatable)")
	cmd.Flags().DurationVar(&f.timeout, "timeout", time.Minute, "time limit of each step, including the failover")
	return cmd
}

func (f *systemCheckFlags) run(cmd *cobra.Command, name string) error {
	p, err := f.product(name)
	if err != nil {
		return exit.Usage(err)
	}

	interrupt.OutlivePipes()
	dir, err := os.MkdirTemp("", "raftmark-check-")
	if err == nil {
		err = os.Chmod(dir, 0o755) // a server may run as another user
	}
	if err != nil {
		return err
	}

	out := cmd.OutOrStdout()
	options := testbed.Options{Product: p, Dir: dir, StartWithin: f.timeout}
	err = testbed.Check(cmd.Context(), options, func(s testbed.Step) {
		if s.Err != nil {
			fmt.Fprintf(out, "FAIL  %s\n", s.Name)
		} else {
			fmt.Fprintf(out, "ok    %-8s %s (%.1fs)\n", s.Name, s.Detail, s.Took.Seconds())
		}
	})

	if cmd.Context().Err() != nil {
		return exit.Error{Code: exit.Interrupted, Err: errors.Join(errors.New("interrupted"), os.RemoveAll(dir))}
	}
	if printEvidence(out, err, secrets(f.set, name)) {
		return err
	}
	if err == nil {
		next(cmd, "%s", f.benchCommandLine(name, p.LeaderUnknown))
	}

	return errors.Join(err, os.RemoveAll(dir))
}

// benchCommandLine returns the shell command that measures the checked system, without secrets.
func (f *systemCheckFlags) benchCommandLine(name string, leaderUnknown bool) string {
	args := []string{"raftmark", "bench", "quick", "--system", name}
	if leaderUnknown {
		args = append(args, "--no-faults")
	}
	for _, text := range f.set {
		args = append(args, "--set", text)
	}

	// Redact first: quoting can split a secret into parts that the redactor does not recognize.
	return shellescape.QuoteCommand(redact.New().Args(args))
}

func (f *systemCheckFlags) product(name string) (product.Product, error) {
	if f.timeout <= 0 {
		return product.Product{}, fmt.Errorf("--timeout %v: must be above 0s", f.timeout)
	}

	vars, err := parsePairs("--set", f.set)
	if err != nil {
		return product.Product{}, err
	}

	file, err := systemfile.Load(name)
	if err != nil {
		return product.Product{}, err
	}
	return file.Product(vars)
}

// secrets returns a redactor for the secrets in the environment, in arguments and in system files.
func secrets(args []string, systems ...string) redact.Redactor {
	r := redact.New().WithCommands(args...)
	for _, system := range systems {
		if file, err := systemfile.Load(system); err == nil { // the caller reports an invalid file
			r = file.Secrets(r, nil)
		}
	}
	return r
}

// printEvidence prints the request, the reply and the server log excerpt that are attached to err, if any. It reports
// whether the output refers to a log file.
func printEvidence(out io.Writer, err error, redactor redact.Redactor) bool {
	section := func(title string, lines []string) {
		fmt.Fprintf(out, "%s:\n", title)
		if len(lines) == 0 {
			lines = []string{"(empty)"}
		}
		for _, line := range lines {
			fmt.Fprintf(out, "    %s\n", strings.Map(printable, redactor.Text(line)))
		}
	}

	lines := func(text string) []string {
		return strings.FieldsFunc(text, func(c rune) bool { return c == '\n' || c == '\r' })
	}
	if exchange, ok := errors.AsType[*product.ExchangeError](err); ok {
		section("request", lines(exchange.Request))
		section("reply", lines(exchange.Reply))
	}

	node, ok := errors.AsType[*testbed.NodeError](err)
	if ok {
		if len(node.Head) > 0 {
			section("first lines of "+node.Log, node.Head)
		}
		section("last lines of "+node.Log, node.Tail)
	}
	return ok
}

// printable replaces control characters, so that a server's output cannot send escape sequences to the terminal.
func printable(c rune) rune {
	if unicode.IsControl(c) && c != '\t' {
		return unicode.ReplacementChar
	}
	return c
}
