package main

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/cmd/internal/statusline"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/backup"
)

func newBackupCommand(f *ctlFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "Save the state of a running cluster to a file",
		Long: `Save the state of a running cluster to FILE, or to standard output if FILE is -. The backup contains every
write that was acknowledged before the command began. It is streamed from the first node of --admin, leader or follower,
that can confirm this with a quorum. FILE is created or replaced only after the backup has been verified and synced.

raftmark restore founds a new cluster from the file.`,
		Example: "  raftmark ctl backup monday.backup",
		Args:    wantArguments(1, 1, "backup needs one file, got %d"),
		RunE:    func(cmd *cobra.Command, args []string) error { return takeBackup(cmd, f, args[0]) },
	}

	cmd.Flags().DurationVar(&f.timeout, "timeout", 30*time.Second,
		"how long to wait for a quorum, or for a stalled transfer; the whole backup may take longer")
	return cmd
}

func takeBackup(cmd *cobra.Command, f *ctlFlags, path string) error {
	admins, err := f.addresses(cmd)
	switch {
	case err != nil:
		return err
	case len(admins) == 0:
		return exit.Usage(errors.New("--admin: empty, want host:port"))
	case f.timeout <= 0:
		return exit.Usage(fmt.Errorf("--timeout: %v, want more than 0", f.timeout))
	case path == "":
		return exit.Usage(errors.New("FILE: empty, want a path or -"))
	case path == "-" && statusline.IsTerminal(cmd.OutOrStdout()):
		return exit.Usage(errors.New("FILE: -, but standard output is a terminal"))
	}

	update, endProgress := showBytes(cmd.ErrOrStderr(), "received")
	d := backup.Download{Admins: admins, Credentials: f.ports.credentials, Timeout: f.timeout, Progress: update}
	var h backup.Header
	var size int64
	report := cmd.OutOrStdout()
	if path == "-" {
		path, report = "standard output", cmd.ErrOrStderr()
		h, size, err = d.To(f.context(cmd), cmd.OutOrStdout())
	} else {
		h, size, err = d.ToFile(f.context(cmd), path)
	}

	endProgress()
	if errors.Is(err, backup.ErrUnreachable) {
		err = suggestAdmin(cmd, err)
	}
	if err != nil {
		return failedTransfer(cmd, fmt.Errorf("back up to %s: %w", path, err))
	}

	fmt.Fprintf(report, "saved %s up to index %d to %s (%s)\n",
		sourceText(h.Cluster, server.ClusterID(h.ClusterID), h.Node), h.Index, path, format.Bytes(float64(size)))
	return nil
}

// failedTransfer converts the error of a backup or a restore to a one-line error with the appropriate exit code.
func failedTransfer(cmd *cobra.Command, err error) error {
	switch {
	case cmd.Context().Err() != nil:
		return exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted")}
	case server.IsConfig(err):
		return exit.Usage(exit.OneLine(err))
	}
	return exit.OneLine(err)
}

// showBytes returns two functions: update displays the progress of a transfer at most once per second, and end clears
// the display. If the byte count decreases, update assumes that a new transfer has started.
func showBytes(w io.Writer, verb string) (update func(int64), end func()) {
	line := statusline.New(w, false)
	began := time.Now()
	shown := time.Now()
	before := int64(0)
	return func(bytes int64) {
		now := time.Now()
		if bytes < before {
			began = now
		}
		before = bytes
		if now.Sub(shown) >= time.Second && now.After(began) {
			shown = now
			rate := int64(float64(bytes) / now.Sub(began).Seconds())
			line.Show(fmt.Sprintf("%s %s, %s per second", verb, format.Bytes(float64(bytes)), format.Bytes(float64(rate))))
		}
	}, line.Clear
}

func sourceText(name string, id server.ClusterID, node raft.NodeID) string {
	if id == 0 {
		return fmt.Sprintf("cluster %.64q (no ID, node %d)", name, node)
	}
	return fmt.Sprintf("cluster %.64q (ID %v, node %d)", name, id, node)
}
