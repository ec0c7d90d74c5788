package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server/backup"
)

// The test follows the steps of docs/how-to/backup.md on a local cluster.
func TestBackUpAndRestoreALocalCluster(t *testing.T) {
	need.FullSuite(t)
	dir := t.TempDir()
	runCommand := func(want exit.Code, substr, command string) string {
		t.Helper()
		out := runAsProcess(t, dir, int(want), []string{substr}, strings.Fields(command)...)
		if want != 0 && strings.Count(out, "\n") != 1 {
			t.Errorf("%s: want a one-line error, got\n%s", command, out)
		}
		return out
	}

	need.Cluster(t) // before the cleanup, so that the cluster stops first
	t.Cleanup(func() { runCommand(0, "", "cluster down") })
	const clusterUp = "cluster up --detach --set wal_prime_bytes=-1"
	runCommand(0, "1 nodes", clusterUp+" -n 1")
	runCommand(0, "", "ctl set greeting hello")
	runCommand(0, "up to index", "ctl backup monday.backup")
	runCommand(0, "rmbackup", "ctl backup -")
	runCommand(exit.RunError, "not a regular file", "ctl backup .")
	runCommand(exit.RunError, "its node is running", "restore raftmark-cluster/node-1/data --dir other")
	runCommand(0, "", "cluster down")

	runCommand(0, "nothing was created", "restore raftmark-cluster/node-1/data --dry-run")
	runCommand(exit.UsageError, "not empty", "restore monday.backup --dir raftmark-cluster")
	runCommand(exit.UsageError, "node-N/data", "restore raftmark-cluster --dir other")
	runCommand(exit.UsageError, "not a regular file", "restore /dev/null --dir other")
	runCommand(exit.UsageError, "no such file", "restore missing.backup --dir z/y/x")
	runCommand(exit.UsageError, "token: empty", "restore monday.backup --peer 1=127.0.0.1:0 --peer 2=127.0.0.1:0")
	runCommand(exit.UsageError, "--id cannot be combined with --dir", "restore monday.backup --dir other --id 2")
	if err := os.RemoveAll(filepath.Join(dir, clusterDirDefault)); err != nil {
		t.Fatal(err)
	}
	if entries, _ := os.ReadDir(dir); len(entries) != 1 {
		t.Errorf("got the files %v, want only the backup file", entries)
	}

	runCommand(0, "3 nodes of the new cluster", "restore monday.backup --dir raftmark-cluster")
	runCommand(0, "3 nodes", clusterUp+" --transport tls")
	runCommand(0, "hello", "ctl get greeting")
}

func TestRestoreFromStandardInput(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("TMPDIR", dir)
	stateMachine := kv.NewMem()
	backupData := new(bytes.Buffer)
	err := stateMachine.Apply(raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryNoop}}}, nil)
	snapshot, snapshotErr := stateMachine.Snapshot()
	header := backup.Header{Index: 1, Term: 1, Machine: kv.Kind}
	if err := errors.Join(err, snapshotErr, backup.Write(backupData, header, snapshot.Stream)); err != nil {
		t.Fatal(err)
	}

	for flag, filesCreated := range map[string]int{"--dry-run": 0, "--data-dir=new": 1, "--dir=new": 1} {
		restore := func(ctx context.Context, in io.Reader, substr string, wantFiles int) {
			t.Helper()
			cmd := newRestoreCommand()
			out := new(bytes.Buffer)
			cmd.SetArgs([]string{"-", flag})
			cmd.SetIn(in)
			cmd.SetOut(out)
			cmd.SetErr(out)
			err := cmd.ExecuteContext(ctx)
			if entries, _ := os.ReadDir(dir); !strings.Contains(out.String(), substr) || len(entries) != wantFiles {
				t.Errorf("%s: got error %v, output %q and files %v; want output that contains %q, and %d files", flag, err, out,
					entries, substr, wantFiles)
			}
		}

		restore(t.Context(), bytes.NewReader(backupData.Bytes()[:backupData.Len()-1]), "standard input: backup is truncated",
			0)
		restore(t.Context(), iotest.ErrReader(errors.New("broken input")), "broken input", 0)
		ctx, interrupt := context.WithCancel(t.Context())
		stalledReader, w := io.Pipe()
		go func() { _, _ = w.Write(backupData.Bytes()); interrupt() }()
		restore(ctx, stalledReader, "interrupted", 0)
		restore(t.Context(), bytes.NewReader(backupData.Bytes()), "up to index 1", filesCreated)
		if err := errors.Join(w.Close(), os.RemoveAll("new")); err != nil {
			t.Fatal(err)
		}
	}
}
