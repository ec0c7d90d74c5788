package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/identity"
)

// exportInterval is the time between two copies of certs export --watch.
const exportInterval = 2 * time.Second

func newCertsExportCommand(dir *string) *cobra.Command {
	var watch bool
	cmd := &cobra.Command{
		Use:   "export ID DIR",
		Short: "Copy one node's key and certificate, the CA certificate and the revocation list",
		Args:  wantArguments(2, 2, "raftmark certs export: %d arguments, want a node ID and a directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ids, err := parseIDs(args[:1])
			if err != nil {
				return err
			}
			if !watch {
				return exportNodeFiles(cmd, *dir, args[1], ids[0])
			}

			// A sidecar that exits makes its pod unready, although the node can continue with the files that it has.
			failing := false
			for cmd.Context().Err() == nil {
				err := exportNodeFiles(cmd, *dir, args[1], ids[0])
				if err != nil && !failing {
					fmt.Fprintf(cmd.ErrOrStderr(), "raftmark: %v\n", err)
				}
				failing = err != nil
				_ = await.Pause(cmd.Context(), exportInterval) // the loop checks the context
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&watch, "watch", false, "keep copying changed files until interrupted")
	return cmd
}

// exportNodeFiles copies those of a node's files that differ. One missing file does not hold back the others.
func exportNodeFiles(cmd *cobra.Command, from, to string, node raft.NodeID) error {
	if err := os.MkdirAll(to, 0o700); err != nil {
		return fmt.Errorf("export the files of node %d: %w", node, err)
	}

	var first error
	files := identity.FilesIn(from, node)
	for _, source := range []string{files.Authority, files.Key, files.Certificate, files.Revoked} {
		target := filepath.Join(to, filepath.Base(source))
		copied, err := copyIfChanged(source, target)
		if copied {
			fmt.Fprintf(cmd.OutOrStdout(), "%s: copied\n", target)
		}

		optional := source == files.Revoked && errors.Is(err, fs.ErrNotExist)
		if err != nil && !optional && first == nil {
			first = fmt.Errorf("export the files of node %d: %w", node, err)
		}
	}
	return first
}

func copyIfChanged(source, target string) (copied bool, err error) {
	data, err := os.ReadFile(source)
	if err != nil {
		return false, err
	}

	present, err := os.ReadFile(target)
	if err == nil && bytes.Equal(present, data) {
		return false, nil
	}

	err = atomicfile.Write(target, data, atomicfile.Options{Mode: 0o600, Sync: atomicfile.SyncAll})
	return err == nil, err
}
