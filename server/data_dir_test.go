package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/storage/datafiles"
	"github.com/raftmark/raftmark/storage/pebble"
)

// watchedDir creates the data directory "data" and a symlink "link" to it in a new working directory. It returns a
// dataDir that watches path, which is one of these two names.
func watchedDir(t *testing.T, path string) *dataDir {
	t.Helper()
	parent := filepath.Join(t.TempDir(), "parent")
	for _, name := range []string{
		"log/000001.log", "log/lost+found/x", "kv/000002.sst", "kv/marker.format-version.1", "IDENTITY", "WATERMARK", "LOCK",
		"log/marker.manifest.1", "kv/STATE", "INCARNATION", "PEERS",
	} {
		file := filepath.Join(parent, "data", name)
		content := []byte("data")
		if strings.Contains(name, "marker") {
			content = nil
		}
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, content, 0o644)); err != nil {
			t.Fatal(err)
		}
	}

	t.Chdir(parent)
	if err := errors.Join(os.Mkdir("data/snapshot", 0o755), os.Symlink("data", "link")); err != nil {
		t.Fatal(err)
	}

	files := datafiles.New(pebble.SystemFS())
	if err := files.Watch(path, path+"/log", path+"/kv"); err != nil {
		t.Fatal(err)
	}

	d, err := openDataDir(Config{DataDir: path}.WithDefaults(), files)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.close)
	return d
}

func TestDataDirCheck(t *testing.T) {
	const missingText, replacedText = " was removed, renamed or unmounted", " was replaced or unmounted"
	remove := func(path string) func() error { return func() error { return os.RemoveAll(path) } }
	replace := func(path string) func() error {
		return func() error { return errors.Join(os.Rename(path, "old"), os.CopyFS(path, os.DirFS("old"))) }
	}

	for name, test := range map[string]struct {
		path   string
		change func() error
		want   string
	}{
		"removed":            {"data", remove("data"), "data" + missingText},
		"renamed":            {"data", func() error { return os.Rename("data", "old") }, "data" + missingText},
		"replaced by a copy": {"data", replace("data"), "data" + replacedText},
		"log replaced":       {"data", replace("data/log"), "log" + replacedText},
		"log emptied": {"data", func() error {
			return errors.Join(os.Remove("data/log/000001.log"), os.Remove("data/log/marker.manifest.1"))
		}, "marker.manifest.1" + missingText},
		"state format marker removed": {"data", remove("data/kv/marker.format-version.1"), "marker.format-version.1" +
			missingText},
		"state removed":       {"data", remove("data/kv"), "kv" + missingText},
		"state file removed":  {"data", remove("data/kv/STATE"), "STATE" + missingText},
		"incarnation removed": {"data", remove("data/INCARNATION"), "INCARNATION" + missingText},
		"peers truncated":     {"data", func() error { return os.Truncate("data/PEERS", 0) }, "PEERS was truncated"},
		"identity removed":    {"data", remove("data/IDENTITY"), "IDENTITY" + missingText},
		"watermark removed":   {"data", remove("data/WATERMARK"), "WATERMARK" + missingText},
		"link removed":        {"link", remove("link"), "link" + missingText},

		"link recreated": {"link", func() error { return errors.Join(os.Remove("link"), os.Symlink("./data", "link")) }, ""},
		"lock removed":   {"data", remove("data/LOCK"), ""},
		"log rotated":    {"data", func() error { return os.Rename("data/log/000001.log", "data/log/000002.log") }, ""},
		"renamed and linked": {
			"data", func() error { return errors.Join(os.Rename("data", "new"), os.Symlink("new", "data")) }, "",
		},
		"empty directory removed":   {"data", remove("data/snapshot"), ""},
		"working directory renamed": {"data", func() error { return os.Rename("../parent", "../other") }, ""},
		"working directory changed": {"data", func() error { return os.Chdir("..") }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			d := watchedDir(t, test.path)
			if err := errors.Join(d.check(), test.change()); err != nil {
				t.Fatal(err)
			}
			if err := d.check(); (err == nil) != (test.want == "") || (err != nil && !strings.Contains(err.Error(), test.want)) {
				t.Errorf("got %v, want %q", err, test.want)
			}
		})
	}
}

// The watcher fails only if a path is missing in two consecutive checks. Other errors, such as EMFILE, are
// inconclusive.
func TestDataDirWatchFailsOnlyAfterTwoConsecutiveMisses(t *testing.T) {
	d := watchedDir(t, "data")
	d.paths = d.paths[:1]
	d.paths[0].path = d.paths[0].absolute // one stat per check
	synctest.Test(t, func(t *testing.T) {
		errs := []error{
			syscall.EMFILE, syscall.EMFILE, syscall.EACCES, syscall.EACCES, syscall.EINTR, syscall.ENOMEM,
			syscall.ENOENT, nil, syscall.ENOENT, nil, syscall.ENOENT, syscall.ENOENT,
		}
		var calls atomic.Int32
		d.stat = func(path string) (fs.FileInfo, error) {
			time.Sleep(time.Minute) // a slow file system
			if err := errs[calls.Add(1)-1]; err != nil {
				return nil, err
			}
			return os.Stat(path)
		}
		if err := d.watch(nil, dataDirPoll); err == nil || int(calls.Load()) != len(errs) {
			t.Errorf("got %v after %d checks, want an error after %d", err, calls.Load(), len(errs))
		}
	})
}

func TestDataDirWatchAbandonsAHungCheck(t *testing.T) {
	d := watchedDir(t, "data")
	done := make(chan struct{})
	resume := make(chan struct{})
	defer close(resume)
	d.paths = d.paths[:1]
	d.stat = func(string) (fs.FileInfo, error) {
		close(done)
		<-resume
		return nil, syscall.EIO
	}
	if err := d.watch(done, time.Millisecond); err != nil {
		t.Error(err)
	}
}

func TestDataDirIsNotWatchedWithInMemoryLog(t *testing.T) {
	n := startCluster(t, 1, nil)[1]
	if err := errors.Join(os.RemoveAll(n.config.DataDir), n.dataDir.check()); err != nil {
		t.Error(err)
	}
}

func TestNodeSurvivesCleanupOfEmptyFilesAndLogs(t *testing.T) {
	need.FullSuite(t)
	for _, c := range []Config{
		{LogStorage: StoragePebble, Machine: MachinePebble, EnableFaults: true},
		{LogStorage: StoragePebble, Machine: MachineMem},
		{LogStorage: StorageSegments, Machine: MachineMem},
	} {
		t.Run(fmt.Sprint(c.LogStorage, " ", c.Machine), func(t *testing.T) {
			t.Parallel()
			c.Node, c.DataDir, c.Peers, c.WALPrimeBytes = 1, t.TempDir(), freshPeers(t, 1, 1), -1
			n := startTCPNode(t, c)
			mustSetKey(t, "before", "v", n)
			poll.Until(t, "the cluster ID is stored", func() bool { return n.dirLock.Cluster().ID != 0 })
			find := exec.Command("find", c.DataDir, "(", "-empty", "-o", "-name", "*.log", ")", "-delete")
			if out, err := find.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			if log, ok := n.log.(*pebble.Log); ok {
				poll.Until(t, "the log is flushed", func() bool {
					wals, _ := fs.Glob(os.DirFS(c.DataDir), "log/*.log")
					return len(wals) > 0 && log.Tables().Flushes > 0
				})
			}

			mustSetKey(t, "after", "v", n)
			if err := errors.Join(n.replica.Compact(t.Context()), n.snapshots.Discard(), n.Abort()); err != nil {
				t.Fatal(err)
			}
			if null := (Config{DataDir: c.DataDir, Machine: MachineNull}); null.checkMachineDir() == nil {
				t.Error("the null state machine accepts the directory, and would discard its keys")
			}
			if keys := keysOf(t, startTCPNode(t, c)); len(keys) != 2 {
				t.Errorf("got %v after a restart, want both keys", keys)
			}
		})
	}
}

func TestShutdownSavesDeletedWAL(t *testing.T) {
	t.Parallel()
	c := Config{Node: 1, DataDir: t.TempDir(), Peers: freshPeers(t, 1, 1), LogStorage: StoragePebble, WALPrimeBytes: -1}
	n := startTCPNode(t, c)
	mustSetKey(t, "k", "v", n)
	if out, err := exec.Command("find", c.DataDir, "-name", "*.log", "-delete").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	n = startTCPNode(t, c)
	if lost := n.Status().Raft.Recover; lost != nil || keysOf(t, n)["k"] != "v" {
		t.Errorf("the key or the log up to %v is lost", lost)
	}
}

// Earlier releases left Pebble's markers empty.
func TestExistingMarkersAreFilled(t *testing.T) {
	watchedDir(t, "data")
	if content, err := os.ReadFile("data/kv/marker.format-version.1"); len(content) == 0 {
		t.Errorf("the marker is empty (error %v), so a cleanup of empty files would remove it", err)
	}
}
