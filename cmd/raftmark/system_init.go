package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/system/natsclient"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/exit"
)

func newSystemInitCommand() *cobra.Command {
	var from string
	builtin := strings.Join(systemfile.Builtin(), ", ")
	cmd := &cobra.Command{
		Use:   "init [FILE]",
		Short: "Write a commented system file to start from",
		Long: `Write a commented system file, or a copy of an embedded one. FILE is system.yaml by default, and - is
standard output. An existing file is never overwritten.`,
		Example: `  raftmark system init myserver.yaml
  raftmark system init --from etcd my-etcd.yaml`,
		Args: wantArguments(0, 1, "raftmark system init: got %d arguments, want at most one file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			text := systemfile.Starter()
			if from != "" {
				if !slices.Contains(systemfile.Builtin(), from) {
					return exit.Usage(fmt.Errorf("--from %q: want one of %s", from, builtin))
				}
				file, err := systemfile.Load(from)
				if err != nil {
					return err
				}
				text = file.Text()
			}

			name := append(args, "system.yaml")[0]
			if name == "-" {
				_, err := cmd.OutOrStdout().Write(text)
				return err
			}
			if err := createSystemFile(name, text); err != nil {
				return err
			}

			_, err := fmt.Fprintf(cmd.OutOrStdout(), "wrote %s; edit it, then test it with raftmark system check\n", name)
			return err
		},
	}
	cmd.Flags().StringVar(&from, "from", "", "copy an embedded file: "+builtin)
	loadcommand.SetChoices(cmd.Flags(), "from", systemfile.Builtin()...)
	return cmd
}

func createSystemFile(name string, text []byte) error {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return exit.Usage(fmt.Errorf("%s already exists: name another file", name))
	}
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	return errors.Join(err, file.Close())
}

func newSystemSchemaCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "schema",
		Short:   "Print the JSON Schema of system files",
		Long:    "Print the JSON Schema of system files, which gives editors completion and validation.",
		Example: "  raftmark system schema > system.schema.json",
		Args:    noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			schema, err := systemfile.Schema()
			if err == nil {
				_, err = cmd.OutOrStdout().Write(schema)
			}
			return err
		},
	}
}

// newNATSClientCommand returns the command that runs the client process for benchmarking NATS JetStream.
func newNATSClientCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "nats-client",
		Short: "Run the client process for NATS JetStream (internal)",
		Args:  noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return natsclient.Serve(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout())
		},
	}
}
