package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/version"
)

// run runs the program and returns its exit code. The first interrupt cancels the context; see package interrupt.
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
		Short: "Benchmark Raft consensus: throughput, tail latency and failover time",
		Long: `raftmark benchmarks Raft consensus: throughput, tail latency, and the outage that clients see during a fault.
It measures its own Raft cluster or, with --system, any other replicated system, and checks for lost writes.`,
		Example: `  raftmark bench quick                        # run a short first benchmark
  raftmark bench quick -L transport=tcp,quic  # compare two configurations
  raftmark bench quick --system etcd          # measure another system
  raftmark compare results/old results/new    # compare two results
  raftmark publish results/new -o public      # make a static site
  raftmark explain results/new                # find out why it is slow
  raftmark completion --help                  # set up shell completion`,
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
	root.SetFlagErrorFunc(flagError)
	addSubcommands(root)
	acceptSpellings(root)
	addCompletions(root)
	installHelp(root, flagGroups())
	return root
}

// flagError makes err a usage error. If an unknown flag is the name of a benchmark setting, the error suggests -L.
func flagError(cmd *cobra.Command, err error) error {
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok && cmd.Flags().Lookup("axis") != nil {
		if axis := scenario.AxisFor(unknown.GetSpecifiedName()); axis != "" {
			err = fmt.Errorf("%w; use -L %s=VALUE[,VALUE...]", err, axis)
		}
	}
	return exit.Usage(err)
}

// addSubcommands adds the commands to root, in the groups that --help shows.
func addSubcommands(root *cobra.Command) {
	group := func(title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
		for _, cmd := range commands {
			cmd.GroupID = title
		}
		root.AddCommand(commands...)
	}

	group("Main commands", newBenchCommand(), newCompareCommand(), newPublishCommand(), withWhatIf(newExplainCommand()))
	group("Measure", newABCommand(), newLoadCommand(), newStudyCommand(), newCalibrateCommand(), newListCommand(),
		newSystemCommand(), newProbeCommand())
	group("Analyze", newReportCommand(), newCheckCommand(), newTraceCommand(), newAdviseCommand())
	group("Run a cluster", newClusterCommand(), newNodeCommand(), newCtlCommand(), newCertsCommand(),
		newRestoreCommand(), newConvertLogCommand())
	group("For contributors", newSimCommand())
	root.AddCommand(newLearnCommand(), newVersionCommand())

	// Benchmarks and package builds run these commands; users do not.
	for _, cmd := range []*cobra.Command{
		newAgentCommand(), newCarriedCommand(), newWireCommand(), newExchangeEndCommand(), newManCommand(),
		newDiskCommand(), newSupervisorCommand(),
		newNATSClientCommand(), {
			Use:   "host-watch OPTIONS",
			Short: "Record host pauses and the CPU use of other processes (internal)",
			Args:  cobra.ExactArgs(1),
			RunE: func(cmd *cobra.Command, args []string) error {
				var o hostwatch.Options
				if err := json.Unmarshal([]byte(args[0]), &o); err != nil {
					return fmt.Errorf("read the options: %w", err)
				}
				return hostwatch.Main(cmd.OutOrStdout(), o, hostinfo.WatchQuota("/"))
			},
		},
	} {
		cmd.Hidden = true
		root.AddCommand(cmd)
	}
}

// noArguments makes a stray argument a usage error.
func noArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return exit.Usage(fmt.Errorf("%s takes no arguments, got %q", cmd.CommandPath(), args[0]))
	}
	return nil
}

// wantArguments requires between low and high arguments. text is the usage error, with %d for the actual number.
func wantArguments(low, high int, text string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) < low || len(args) > high {
			return exit.Usage(errors.New(strings.ReplaceAll(text, "%d", strconv.Itoa(len(args)))))
		}
		return nil
	}
}
