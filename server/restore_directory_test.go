package server

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/snapshot"
)

// stoppedNodeConfig runs a node until it has applied and persisted k=v, stops it, and returns its configuration.
func stoppedNodeConfig(t *testing.T, logStorage, stateMachine string) Config {
	t.Helper()
	c := singleNodeConfig(t.TempDir(), false)
	c.LogStorage = logStorage
	c.Machine = stateMachine
	n := startSingleLeader(t, c)
	mustSetKey(t, "k", "v", n)
	if err := errors.Join(n.replica.Compact(t.Context()), n.Abort()); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestFirstStartAfterRestoreRequiresSamePeers(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := singleNodeConfig(t.TempDir(), false)
	if _, err := Restore(t.Context(), c, RestoreOptions{From: stoppedNodeConfig(t, "", "").DataDir}); err != nil {
		t.Fatal(err)
	}

	threeNodeConfig := c
	threeNodeConfig.Peers = freshPeers(t, 1, 3)
	threeNodeConfig.Peers[1] = c.Peers[1]
	n, err := Start(threeNodeConfig)
	if err == nil {
		_ = n.Abort()
	}
	if !IsConfig(err) || !strings.Contains(err.Error(), "restored with nodes [1]") {
		t.Fatalf("Start with other peers: got %v, want a configuration error that names the restored nodes", err)
	}

	n = startSingleLeader(t, c)
	mustSetKey(t, "k", "2", n)
	_ = n.Abort()
	_ = startSingleLeader(t, threeNodeConfig).Abort() // after the first start, other peers are accepted

	unstartedConfig := restoreTCPConfig(t, 2, threeNodeConfig.Peers, c.DataDir, "token")
	if _, err := Restore(t.Context(), c, RestoreOptions{From: unstartedConfig.DataDir, DryRun: true}); err != nil {
		t.Errorf("restore from a restored directory that was never started: %v", err)
	}
}

func TestRestoreWithoutPeersOrWatermark(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for _, logStorage := range []string{StoragePebble, StorageSegments} {
		sourceDir := stoppedNodeConfig(t, logStorage, MachinePebble).DataDir
		for _, name := range []string{"PEERS", storage.WatermarkName} {
			if err := os.Remove(filepath.Join(sourceDir, name)); err != nil {
				t.Fatal(err)
			}
			n, r := restoreSingle(t, singleNodeConfig(t.TempDir(), false), RestoreOptions{From: sourceDir})
			if got := keysOf(t, n); got["k"] != "v" || r.LogTruncated != (name == storage.WatermarkName) {
				t.Errorf("%s log without %s: got keys %v, result %+v; want k=v, and LogTruncated only without the watermark",
					logStorage, name, got, r)
			}
		}
	}
}

func TestRestoreReportsDirectoryErrorOnce(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for wantText, change := range map[string]func(dir string) error{
		"is null":         func(string) error { return nil },
		"want 12288":      func(dir string) error { return os.Truncate(filepath.Join(dir, storage.WatermarkName), 1) },
		"was interrupted": func(dir string) error { return os.Mkdir(filepath.Join(dir, restoringName), 0o700) },
		"no raft log": func(dir string) error {
			markers, _ := filepath.Glob(filepath.Join(storage.LogDir(dir), "marker.manifest.*"))
			return os.Remove(markers[0])
		},
	} {
		sourceDir := stoppedNodeConfig(t, StoragePebble, MachineNull).DataDir
		if err := change(sourceDir); err != nil {
			t.Fatal(err)
		}
		target := singleNodeConfig(t.TempDir(), false)
		_, err := Restore(t.Context(), target, RestoreOptions{From: sourceDir})
		errContains := func(s string) bool { return strings.Contains(err.Error(), s) }
		if err == nil || strings.Count(err.Error(), wantText) != 1 ||
			slices.ContainsFunc([]string{"\n", "remove", "empty the", target.DataDir}, errContains) {
			t.Errorf("got the error %q, want one line that contains %q once, and neither removal advice nor the target path",
				err, wantText)
		}
		if wantText == "is null" && errors.Is(err, storage.ErrCorrupt) {
			t.Errorf("null state machine: got %v, want an error other than ErrCorrupt", err)
		}
	}
}

func TestRestoreWithLogOnSeparateDisk(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	options := RestoreOptions{From: backUpToFile(t, startSingleLeader(t, stoppedNodeConfig(t, "", "")))}
	for _, logStorage := range []string{StoragePebble, StorageSegments} {
		c := singleNodeConfig(t.TempDir(), false)
		logDisk := t.TempDir()
		c.LogStorage = logStorage
		err := errors.Join(os.Symlink(logDisk, storage.LogDir(c.DataDir)),
			os.Mkdir(filepath.Join(logDisk, "lost+found"), 0o700))
		if err != nil {
			t.Fatal(err)
		}

		ctx, cancel := context.WithCancel(t.Context())
		_, err = Restore(ctx, c, RestoreOptions{From: options.From, Progress: func(int64) { cancel() }})
		cancel()
		dataEntries, _ := os.ReadDir(c.DataDir)
		logEntries, _ := os.ReadDir(storage.LogDir(c.DataDir))
		if !errors.Is(err, context.Canceled) || len(dataEntries) != 1 || len(logEntries) != 1 {
			t.Fatalf("canceled restore: got %v, data directory %v, log directory %v; want Canceled and no new files", err,
				dataEntries, logEntries)
		}

		n, _ := restoreSingle(t, c, options)
		if diskEntries, _ := entriesOf(logDisk); keysOf(t, n)["k"] != "v" || len(diskEntries) == 0 {
			t.Errorf("%s log: got the keys %v and the files %v on the log disk, want k=v and at least one file", logStorage,
				keysOf(t, n), diskEntries)
		}

		c.DataDir = t.TempDir()
		if err := os.Symlink(logDisk, storage.LogDir(c.DataDir)); err != nil {
			t.Fatal(err)
		}
		if _, err := Restore(t.Context(), c, options); !IsConfig(err) {
			t.Errorf("%s log: restore into a log directory in use: got %v, want a configuration error", logStorage, err)
		}
	}
}

// The source node stopped while it was installing a received snapshot, either before or after the snapshot replaced the
// node's log.
func TestRestoreFromNodeStoppedDuringSnapshotInstall(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	for _, logReplaced := range []bool{false, true} {
		c := stoppedNodeConfig(t, StoragePebble, MachinePebble).WithDefaults()
		p, err := c.openStorage()
		must(err)
		state, err := p.log.Load()
		must(err)
		command := kv.AppendSet(nil, []byte("k"), []byte("new"), 0)
		setEntry := raft.Entry{Term: state.Last.Term, Kind: raft.EntryCommand, Data: command}
		leaderState := kv.NewMem()
		span := raft.Span{Entries: slices.Repeat([]raft.Entry{setEntry}, 50)}
		must(leaderState.Apply(span, nil))
		view, err := leaderState.Snapshot()
		must(err)
		sentSnapshot := raft.Snapshot{Last: span.Last(), Configuration: state.Configuration}
		snapshots, err := snapshot.Open(snapshot.Options{Dir: storage.SnapshotDir(c.DataDir), Stager: stagerOf(p.machine)})
		must(err)
		must(snapshots.Create(sentSnapshot, view.Stream))
		chunk, err := snapshots.Read(sentSnapshot.Last, 0, 1<<20)
		must(err)
		must(snapshots.Store(chunk))
		if logReplaced {
			must(p.log.Compact(sentSnapshot))
		}

		must(errors.Join(view.Close(), snapshots.Close(), p.close()))
		if !hasFile(c.DataDir, "kv/staged/*.sst") || !hasFile(c.DataDir, "snapshot/received.snap") {
			t.Fatal("the snapshot is not staged")
		}

		n, r := restoreSingle(t, singleNodeConfig(t.TempDir(), false), RestoreOptions{From: c.DataDir})
		if got := keysOf(t, n); got["k"] != "new" || r.Last != sentSnapshot.Last {
			t.Errorf("logReplaced=%t: got the keys %v and the result %+v, want k=new at the snapshot's index", logReplaced, got,
				r)
		}
	}
}
