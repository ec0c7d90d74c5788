package datafiles_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/datafiles"
	"github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/storage/segments"
	"github.com/raftmark/raftmark/storage/storagetest"
)

const fileBytes = storage.MemTableBytesMin

// node is a log and a state machine on a watched file system.
type node struct {
	t           *testing.T
	dir, engine string
	files       *datafiles.FS
	log         storagetest.Log
	machine     *kv.Pebble
	last        raft.EntryID
	warnings    bytes.Buffer
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func startNode(t *testing.T, engine string) *node {
	t.Helper()
	n := &node{t: t, dir: t.TempDir(), engine: engine}
	n.open()
	t.Cleanup(func() { _ = errors.Join(n.machine.Close(), n.log.Close()) })
	n.write(100)
	return n
}

func (n *node) open() {
	n.t.Helper()
	n.files = datafiles.New(pebble.SystemFS())
	must(n.t, n.files.Watch(n.dir, storage.LogDir(n.dir), storage.MachineDir(n.dir)))
	o := storage.Options{
		Dir:           n.dir,
		Cluster:       "test",
		Node:          1,
		MemTableBytes: fileBytes,
		WALPrimeBytes: 2 * fileBytes,
		Logger:        slog.New(slog.NewTextHandler(&n.warnings, &slog.HandlerOptions{Level: slog.LevelWarn})),
	}

	var err error
	if n.engine == "pebble" {
		n.log, err = pebble.OpenAfter(o, n.files, nil)
	} else {
		n.log, err = segments.OpenAfter(o, n.files, nil)
	}

	must(n.t, err)
	state, err := n.log.Load()
	if err != nil || state.Last != n.last {
		n.t.Fatalf("the log ends at %v (error %v), want %v", state.Last, err, n.last)
	}

	n.machine, err = kv.OpenPebble(kv.Options{
		Dir:           storage.MachineDir(n.dir),
		FS:            n.files,
		MemTableBytes: kv.MemTableBytesMin,
	})
	must(n.t, err)
}

// restart fails the test if an entry is lost. Closing a log does not rewrite its entries.
func (n *node) restart() {
	n.t.Helper()
	must(n.t, n.machine.Close(), n.log.Close())
	n.open()
}

func (n *node) write(size int) {
	n.t.Helper()
	set := kv.AppendSet(nil, fmt.Append(nil, n.last.Index%16), make([]byte, size), 0)
	span := raft.Span{Prev: n.last, Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: set}}}
	wait, err := n.log.Append(&raft.HardState{Term: 1, Commit: span.LastIndex()}, []raft.Span{span})
	must(n.t, err)
	must(n.t, wait(), n.machine.Apply(span, nil))
	n.last = span.Last()
}

// rotate fills about that many log files, and compacts the log.
func (n *node) rotate(files int) {
	n.t.Helper()
	for range 4 * files {
		n.write(fileBytes / 4)
	}
	must(n.t, n.log.Compact(raft.Snapshot{Last: n.last, Configuration: raft.NewConfiguration(1)}))
}

func (n *node) glob(pattern string) []string {
	paths, _ := filepath.Glob(filepath.Join(n.dir, pattern))
	return paths
}

// await checks the files until done returns true.
func (n *node) await(what string, done func() bool) {
	n.t.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); {
		must(n.t, n.files.Check())
		if time.Now().After(deadline) {
			n.t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// clean applies a cleanup to the files that match pattern. An engine may delete some of them first.
func (n *node) clean(pattern string, cleanup func(string) error) {
	n.t.Helper()
	var errs []error
	for _, path := range n.glob(pattern) {
		errs = append(errs, cleanup(path))
	}
	if !slices.Contains(errs, nil) {
		n.t.Fatalf("cleaned no file that matches %s: %v", pattern, errs)
	}
}

func truncate(path string) error { return os.Truncate(path, 0) }

func replaceWithCopy(path string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return errors.Join(os.Remove(path), os.WriteFile(path, data, 0o644))
}

// logrotate is what that program does with the directive "create".
func logrotate(path string) error {
	return errors.Join(os.Rename(path, path+".1"), os.WriteFile(path, nil, 0o644))
}

func TestLostWALIsRepaired(t *testing.T) {
	for name, cleanup := range map[string]func(string) error{
		"removed":   os.Remove,
		"truncated": truncate,
		"copied":    replaceWithCopy,
		"rotated":   logrotate,
	} {
		t.Run(name, func(t *testing.T) {
			n := startNode(t, "pebble")
			n.clean("log/*.log", cleanup) // includes the files that await recycling
			n.write(100)
			must(t, n.files.Check(), n.files.Check())
			n.write(100)
			n.restart()
			if n.warnings.Len() == 0 {
				t.Error("got no warning")
			}
		})
	}
}

func TestLostDataIsReported(t *testing.T) {
	for _, test := range []struct {
		engine, pattern string
		cleanup         func(string) error
		want            datafiles.Loss
	}{
		{"pebble", "log/*.sst", os.Remove, datafiles.Removed},
		{"pebble", "log/MANIFEST-*", replaceWithCopy, datafiles.Replaced},
		{"pebble", "log/marker.manifest.*", os.Remove, datafiles.Removed},
		{"pebble", "WATERMARK", truncate, datafiles.Truncated},
		{"segments", "kv/*.sst", os.Remove, datafiles.Removed},
		{"segments", "kv/MANIFEST-*", truncate, datafiles.Truncated},
		{"segments", "log/*1.segment", os.Remove, datafiles.Removed},
		{"segments", "log/*1.segment", truncate, datafiles.Truncated},
		{"segments", "log/*1.segment", replaceWithCopy, datafiles.Replaced},
	} {
		t.Run(test.pattern+" "+string(test.want), func(t *testing.T) {
			n := startNode(t, test.engine)
			n.restart()
			must(t, n.files.Check())
			_, _, err := n.machine.Hash() // opens the tables, so that Pebble does not notice their loss first
			must(t, err)
			n.clean(test.pattern, test.cleanup)
			for range 2 {
				if err := n.files.Check(); err == nil || !strings.Contains(err.Error(), string(test.want)) {
					t.Fatalf("got %v, want %q", err, test.want)
				}
			}
		})
	}
}

func TestObsoleteFilesMayBeRemoved(t *testing.T) {
	n := startNode(t, "pebble")
	n.restart()
	manifests := n.glob("kv/MANIFEST-*")
	must(t, os.Remove(manifests[len(manifests)-2]))
	n.clean("*/OPTIONS-*", os.Remove)
	n.clean("*/LOCK", os.Remove)
	for _, dir := range []string{"log", "kv"} { // like a table that awaits its deletion
		path := filepath.Join(n.dir, dir, "999999.sst")
		must(t, n.files.Link(filepath.Join(n.dir, "IDENTITY"), path), os.Remove(path))
	}
	must(t, n.files.Check(), n.files.Check())
	n.restart()
}

func TestRecycledWALsMayBeRemoved(t *testing.T) {
	n := startNode(t, "pebble")
	wals := n.glob("log/*.log")
	n.clean("log/*.log", func(path string) error {
		if path == wals[len(wals)-1] {
			return errors.New("in use")
		}
		return os.Remove(path)
	})
	n.rotate(3)
	n.restart()
}

func TestSpareSegmentsMayBeRemoved(t *testing.T) {
	n := startNode(t, "segments")
	n.await("more segments than are kept as spare files", func() bool {
		n.write(fileBytes / 4)
		return len(n.glob("log/*.segment")) > 7
	})
	n.rotate(0)
	n.await("spare files", func() bool { return len(n.glob("log/*.segment")) <= 2 })
	n.clean("log/*.spare", os.Remove)
	n.await("new segments", func() bool {
		n.write(fileBytes / 4)
		return len(n.glob("log/*.segment")) > 4
	})
	n.restart()
}

func TestPreparedSegmentMayBeRemoved(t *testing.T) {
	n := startNode(t, "segments")
	const next = "log/*02.segment"
	n.await("the next segment", func() bool { return n.glob(next) != nil })
	n.clean(next, os.Remove)
	n.await("its replacement", func() bool { return n.glob(next) != nil })
	n.await("its use", func() bool {
		n.write(fileBytes / 4)
		return n.glob("log/*03.segment") != nil
	})
	n.restart()
}

func TestLogSkipsRemovedSegmentWithoutACheck(t *testing.T) {
	n := startNode(t, "segments")
	const next = "log/*02.segment"
	n.await("the next segment", func() bool { return n.glob(next) != nil })
	n.clean(next, os.Remove)
	for deadline := time.Now().Add(time.Minute); n.glob("log/*03.segment") == nil && time.Now().Before(deadline); {
		n.write(fileBytes / 4)
	}
	must(t, n.files.Check())
	n.restart()
}

// Not even a single check may fail while the engines rotate, recycle, ingest, compact and delete their files.
func TestEnginesCauseNoFalseAlarm(t *testing.T) {
	need.FullSuite(t)
	for _, engine := range []string{"pebble", "segments"} {
		t.Run(engine, func(t *testing.T) {
			n := startNode(t, engine)
			done := make(chan struct{})
			var checking sync.WaitGroup
			stop := sync.OnceFunc(func() {
				close(done)
				checking.Wait()
			})
			defer stop()

			checking.Go(func() {
				for !t.Failed() {
					select {
					case <-done:
						return
					default:
					}
					if err := n.files.Check(); err != nil {
						t.Error(err)
					}
				}
			})

			for range 8 {
				n.rotate(3)
				_, err := n.machine.Reclaim(t.Context(), func() uint64 { return 1 << 40 })
				must(t, err)
			}

			stop()
			if merges := n.machine.Tables().Merges; merges == 0 || n.warnings.Len() > 0 {
				t.Errorf("got %d compactions and the warnings %q, want compactions and no warning", merges, &n.warnings)
			}
		})
	}
}
