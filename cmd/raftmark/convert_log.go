package main

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/segments"
)

func newConvertLogCommand() *cobra.Command {
	var to string
	cmd := &cobra.Command{
		Use:   "convert-log DIR --to segments",
		Short: "Convert a stopped node's Raft log to another storage engine",
		Long: `Rewrite the Raft log in the data directory DIR for --log-storage segments or pebble. Stop the node first, and
start it with that flag afterwards. If the command is interrupted, run it again.

The new log is written inside DIR/log, which may be a symbolic link or a mount point and needs space for both logs. The
new files get the owner and mode of the old ones, so run the command as that owner or as root.

Exit codes: 0 converted, or already in that format; 1 the conversion failed; 2 usage.`,
		Example: "  raftmark convert-log raftmark-data/node-1 --to segments\n" +
			"  raftmark node --id 1 --log-storage segments",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return exit.Usage(fmt.Errorf("convert-log needs one data directory, got %d", len(args)))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			var errs valid.Errors
			valid.OneOf(&errs, "--to", to, server.StorageSegments, server.StoragePebble)
			if err := errs.Err(); err != nil {
				return exit.Usage(err)
			}
			return convertLog(cmd, args[0], to)
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "target log storage: segments or pebble (required)")
	loadcommand.SetChoices(cmd.Flags(), "to", "segments", "pebble")
	return cmd
}

func convertLog(cmd *cobra.Command, dir, to string) error {
	cluster, node, err := storage.Owner(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return exit.Usage(fmt.Errorf("%s is not a node's data directory: it has no IDENTITY file", dir))
	} else if err != nil {
		return storageError(err)
	}

	logger := slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	changed, err := segments.Convert(storage.Options{Dir: dir, Cluster: cluster, Node: node, Logger: logger}, to)
	if err != nil {
		return err
	}

	if !changed {
		fmt.Fprintf(cmd.OutOrStdout(), "the Raft log in %s already uses %s\n", dir, to)
		return nil
	}

	fmt.Fprintf(cmd.OutOrStdout(), "the Raft log in %s is converted: start node %d with --log-storage %s\n", dir, node, to)
	return nil
}
