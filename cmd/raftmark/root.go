package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/version"
)

// run is the whole program: arguments in, exit code out. The first interrupt cancels the command's context (see package
// interrupt).
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	ctx, stop := interrupt.Context(ctx)
	defer stop()
	root := newRootCommand()
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	err := root.ExecuteContext(ctx)
	if !exit.Said(err) {
		fmt.Fprintf(stderr, "raftmark: %v\n", err)
	}
	return int(exit.Of(err))
}

func newRootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "raftmark",
		Short: "Measure what a Raft cluster does to the latency of a commit, in calm and while its leader dies",
		Example: `  raftmark bench quick          a first measurement, in half a minute
  raftmark cluster up           three nodes to play with
  raftmark list                 what there is to measure`,
		Version:           version.Of().String(),
		SilenceUsage:      true,
		SilenceErrors:     true,
		CompletionOptions: cobra.CompletionOptions{HiddenDefaultCmd: true},
		RunE:              func(cmd *cobra.Command, args []string) error { return cmd.Help() },
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return exit.Usage(fmt.Errorf("unknown command %q; see raftmark --help", args[0]))
			}
			return nil
		},
	}
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return exit.Usage(err) })
	root.AddCommand(commands()...)
	addCompletions(root)
	return root
}

// commands lists the subcommands, each in the file of its name.
func commands() []*cobra.Command {
	return []*cobra.Command{
		newLoadCommand(),
		newCheckCommand(),
		newBenchCommand(),
		newStudyCommand(),
		newAdviseCommand(),
		newExchangeEndCommand(),
		newAgentCommand(), newCarriedCommand(), newWireCommand(),
		newListCommand(),
		newCalibrateCommand(),
		newReportCommand(),
		newTraceCommand(),
		newCompareCommand(),
		newPublishCommand(),
		newVerifyCommand(),
		newNodeCommand(),
		newClusterCommand(),
		newConvertLogCommand(),
		newRestoreCommand(),
		newCtlCommand(),
		newCertsCommand(),
		newSimCommand(),
		newVersionCommand(),
		newManCommand(),
	}
}

// noArguments makes a stray argument a usage error.
func noArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return exit.Usage(fmt.Errorf("%s takes no argument, got %q", cmd.CommandPath(), args[0]))
	}
	return nil
}

// wantArguments makes any other number of arguments than low to high a usage error: text, with the number as %d.
func wantArguments(low, high int, text string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) < low || len(args) > high {
			return exit.Usage(errors.New(strings.ReplaceAll(text, "%d", strconv.Itoa(len(args)))))
		}
		return nil
	}
}
