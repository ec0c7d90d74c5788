package server

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/snapshot"
)

// stoppedNode returns the settings of a stopped node that has applied and persisted k=v.
func stoppedNode(t *testing.T, log, machine string) Config {
	t.Helper()
	c := singleNodeConfig(t.TempDir(), false)
	c.LogStorage, c.Machine = log, machine
	n := startSingleLeader(t, c)
	mustSetKey(t, "k", "v", n)
	if err := errors.Join(n.replica.Compact(t.Context()), n.Abort()); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestFirstStartAfterRestoreRequiresSamePeers(t *testing.T) {
	t.Parallel()
	c := singleNodeConfig(t.TempDir(), false)
	if _, err := Restore(t.Context(), c, RestoreOptions{From: stoppedNode(t, "", "").DataDir}); err != nil {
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

	unstarted := restoreTCPConfig(t, 2, threeNodeConfig.Peers, c.DataDir, "token")
	if _, err := Restore(t.Context(), c, RestoreOptions{From: unstarted.DataDir, DryRun: true}); err != nil {
		t.Errorf("restore from a restored directory that was never started: %v", err)
	}
}

func TestRestoreWithoutPeersOrWatermark(t *testing.T) {
	t.Parallel()
	for _, log := range []string{StoragePebble, StorageSegments} {
		from := stoppedNode(t, log, MachinePebble).DataDir
		for _, name := range []string{"PEERS", storage.WatermarkName} {
			if err := os.Remove(filepath.Join(from, name)); err != nil {
				t.Fatal(err)
			}
			n, r := restoreSingle(t, singleNodeConfig(t.TempDir(), false), RestoreOptions{From: from})
			if got := keysOf(t, n); got["k"] != "v" || r.LogTruncated != (name == storage.WatermarkName) {
				t.Errorf("%s log without %s: got keys %v, result %+v; want k=v, and LogTruncated only without the watermark",
					log, name, got, r)
			}
		}
	}
}

func TestRestoreReportsDirectoryErrorOnce(t *testing.T) {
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
		from := stoppedNode(t, StoragePebble, MachineNull).DataDir
		if err := change(from); err != nil {
			t.Fatal(err)
		}
		target := singleNodeConfig(t.TempDir(), false)
		_, err := Restore(t.Context(), target, RestoreOptions{From: from})
		has := func(s string) bool { return strings.Contains(err.Error(), s) }
		if err == nil || strings.Count(err.Error(), wantText) != 1 ||
			slices.ContainsFunc([]string{"\n", "remove", "empty the", target.DataDir}, has) {
			t.Errorf("got the error %q, want one line that contains %q once, and neither removal advice nor the target path",
				err, wantText)
		}
		if wantText == "is null" && errors.Is(err, storage.ErrCorrupt) {
			t.Errorf("null state machine: got %v, want an error other than ErrCorrupt", err)
		}
	}
}

func TestRestoreWithLogOnSeparateDisk(t *testing.T) {
	t.Parallel()
	from := RestoreOptions{From: backUpToFile(t, startSingleLeader(t, stoppedNode(t, "", "")))}
	for _, log := range []string{StoragePebble, StorageSegments} {
		c, disk := singleNodeConfig(t.TempDir(), false), t.TempDir()
		c.LogStorage = log
		err := errors.Join(os.Symlink(disk, storage.LogDir(c.DataDir)), os.Mkdir(filepath.Join(disk, "lost+found"), 0o700))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		_, err = Restore(ctx, c, RestoreOptions{From: from.From, Progress: func(int64) { cancel() }})
		cancel()
		inData, _ := os.ReadDir(c.DataDir)
		inLog, _ := os.ReadDir(storage.LogDir(c.DataDir))
		if !errors.Is(err, context.Canceled) || len(inData) != 1 || len(inLog) != 1 {
			t.Fatalf("canceled restore: got %v, data directory %v, log directory %v; want Canceled and no new files", err,
				inData, inLog)
		}
		n, _ := restoreSingle(t, c, from)
		if onDisk, _ := entriesOf(disk); keysOf(t, n)["k"] != "v" || len(onDisk) == 0 {
			t.Errorf("%s log: got the keys %v and the files %v on the log disk, want k=v and at least one file", log,
				keysOf(t, n), onDisk)
		}
		c.DataDir = t.TempDir()
		if err := os.Symlink(disk, storage.LogDir(c.DataDir)); err != nil {
			t.Fatal(err)
		}
		if _, err := Restore(t.Context(), c, from); !IsConfig(err) {
			t.Errorf("%s log: restore into a log directory in use: got %v, want a configuration error", log, err)
		}
	}
}

// The source node stopped while it was installing a received snapshot, either before or after the snapshot replaced its
// log.
func TestRestoreFromNodeStoppedDuringSnapshotInstall(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, logReplaced := range []bool{false, true} {
		c := stoppedNode(t, StoragePebble, MachinePebble).WithDefaults()
		p, err := c.openStorage()
		must(err)
		state, err := p.log.Load()
		must(err)
		command := kv.AppendSet(nil, []byte("k"), []byte("new"), 0)
		set := raft.Entry{Term: state.Last.Term, Kind: raft.EntryCommand, Data: command}
		leader, span := kv.NewMem(), raft.Span{Entries: slices.Repeat([]raft.Entry{set}, 50)}
		must(leader.Apply(span, nil))
		view, err := leader.Snapshot()
		must(err)
		sent := raft.Snapshot{Last: span.Last(), Configuration: state.Configuration}
		snapshots, err := snapshot.Open(snapshot.Options{Dir: storage.SnapshotDir(c.DataDir), Stager: stagerOf(p.machine)})
		must(err)
		must(snapshots.Create(sent, view.Stream))
		chunk, err := snapshots.Read(sent.Last, 0, 1<<20)
		must(err)
		must(snapshots.Store(chunk))
		if logReplaced {
			must(p.log.Compact(sent))
		}
		must(errors.Join(view.Close(), snapshots.Close(), p.close()))
		if !hasFile(c.DataDir, "kv/staged/*.sst") || !hasFile(c.DataDir, "snapshot/received.snap") {
			t.Fatal("the snapshot is not staged")
		}
		n, r := restoreSingle(t, singleNodeConfig(t.TempDir(), false), RestoreOptions{From: c.DataDir})
		if got := keysOf(t, n); got["k"] != "new" || r.Last != sent.Last {
			t.Errorf("logReplaced=%t: got the keys %v and the result %+v, want k=new at the snapshot's index", logReplaced, got,
				r)
		}
	}
}
