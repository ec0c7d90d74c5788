package server

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/faultfs"
	"github.com/raftmark/raftmark/storage/snapshot"
)

// addDiskFaults adds disk fault rules to a node.
func addDiskFaults(t *testing.T, n *Node, rules ...faultfs.Rule) {
	t.Helper()
	if err := n.faults.Add(rules...); err != nil {
		t.Fatal(err)
	}
}

// awaitStorageFailure waits for the node to stop. It checks that the cause is a StorageError that wraps want and names
// the given storage component (part).
func awaitStorageFailure(t *testing.T, n *Node, part string, want error) {
	t.Helper()
	select {
	case <-n.Done():
	case <-time.After(waitLimit):
		t.Fatal("the node did not stop")
	}
	err := n.Wait()
	var storageErr StorageError
	if !errors.As(err, &storageErr) || storageErr.Part != part || !errors.Is(err, want) || !IsStorage(err) {
		t.Errorf("the node stopped with %v, want %v in the storage component %s", err, want, part)
	}
}

// eventsOf returns the events of the given kind from the node's event file.
func eventsOf(t *testing.T, dir string, kind replica.EventKind) (found []EventRecord) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, EventsFile))
	if err != nil {
		t.Fatal(err)
	}
	for d := json.NewDecoder(bytes.NewReader(data)); ; {
		var e EventRecord
		if err := d.Decode(&e); errors.Is(err, io.EOF) {
			return found
		} else if err != nil {
			t.Fatal(err)
		}
		if e.Kind == kind {
			found = append(found, e)
		}
	}
}

func setTestKey(t *testing.T, n *Node) error {
	return newRedisClient(t, n).Set(t.Context(), "key", "value", 0).Err()
}

func requestSnapshot(t *testing.T, n *Node) error {
	status, text := adminCall(t, n, http.MethodPost, "/snapshot", "{}")
	if status != http.StatusOK {
		return errors.New(text)
	}
	return nil
}

// The first disk error in any storage component stops the node, whether or not a client waits for the operation.
func TestFirstDiskErrorStopsTheNode(t *testing.T) {
	createSnapshot := func(t *testing.T, n *Node) error {
		t.Helper()
		snapshotMeta := raft.Snapshot{Last: raft.EntryID{Term: 1, Index: 1}, Configuration: raft.NewConfiguration(1)}
		return n.snapshots.(*snapshot.Folder).Create(snapshotMeta, func(write func([]byte) error) error {
			return write([]byte("state"))
		})
	}

	for caseName, c := range map[string]struct {
		rule    faultfs.Rule
		trigger func(*testing.T, *Node) error
		part    string
		want    error
	}{
		"log sync": {
			faultfs.Rule{Op: faultfs.Sync, Path: "log/", Action: faultfs.Error}, setTestKey, PartLog, syscall.EIO,
		},
		"short log write": {
			faultfs.Rule{Op: faultfs.Write, Path: "log/", Action: faultfs.Short}, setTestKey, PartLog, syscall.ENOSPC,
		},
		"state machine write": {
			faultfs.Rule{Op: faultfs.Write, Path: "kv/", Action: faultfs.Error, Error: faultfs.ENOSPC}, requestSnapshot,
			PartMachine,
			syscall.ENOSPC,
		},
		"snapshot write": {
			faultfs.Rule{Op: faultfs.Write, Path: "snapshot/", Action: faultfs.Error}, createSnapshot, PartSnapshots,
			syscall.EIO,
		},
	} {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			var log lockedBuffer
			n := startSingle(t, func(c *Config) {
				withFaults(c)
				c.Logger = slog.New(slog.NewTextHandler(&log, nil))
			})
			if err := setTestKey(t, n); err != nil {
				t.Fatal(err)
			}

			c.rule.Count = 1 // fail only once: a retry would succeed, and the second rule would count it
			addDiskFaults(t, n, c.rule, faultfs.Rule{Op: c.rule.Op, Path: c.rule.Path, Action: faultfs.Delay, Delay: 1})
			if err := c.trigger(t, n); err == nil {
				t.Error("the operation succeeded despite the disk error")
			}

			awaitStorageFailure(t, n, c.part, c.want)
			if rules := n.faults.Rules(); rules[0].Hits != 1 || rules[1].Matched != 0 {
				t.Errorf("got %d errors and %d retries, want one error and no retry",
					rules[0].Hits, rules[1].Matched)
			}

			failureEvents := eventsOf(t, n.config.DataDir, EventStorageFailed)
			if len(failureEvents) != 1 || failureEvents[0].Part != c.part ||
				!strings.Contains(failureEvents[0].Err, c.want.Error()) {
				t.Errorf("got the events %+v, want one that names the failed storage component and the error", failureEvents)
			}
			if lines := log.count("level=ERROR"); lines != 1 || log.count(`msg="node is stopping after a fatal error"`) != 1 ||
				log.count(`err="storage failed: `+c.part) != 1 {
				t.Errorf("got %d ERROR log lines, want one that names the storage failure:\n%s", lines, log.text.String())
			}
		})
	}
}

// The WATERMARK file is synced in the background, so no client waits for the failing sync.
func TestBackgroundDiskErrorStopsTheNode(t *testing.T) {
	n := startSingle(t, withFaults)
	addDiskFaults(t, n, faultfs.Rule{Op: faultfs.Sync, Path: "WATERMARK", Action: faultfs.Error})
	if err := setTestKey(t, n); err != nil {
		t.Logf("set: %v", err) // may or may not fail
	}
	awaitStorageFailure(t, n, PartLog, syscall.EIO)
}

// A hung disk operation does not prevent a failed node from stopping. Until it stops, the node reports itself
// unhealthy.
func TestFailedNodeStopsDespiteHungDisk(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	n := startSingle(t, withFaults)
	if err := setTestKey(t, n); err != nil {
		t.Fatal(err)
	}
	if status, text := adminCall(t, n, http.MethodGet, "/healthz", ""); status != http.StatusOK {
		t.Errorf("/healthz of a healthy node = %d, %s", status, text)
	}

	addDiskFaults(t, n, faultfs.Rule{Op: faultfs.Sync, Path: "log/", Action: faultfs.Stall})
	go func() { _ = newRedisClient(t, n).Set(t.Context(), "key", "never acknowledged", 0).Err() }()
	poll.Until(t, "a sync hangs", func() bool { return n.faults.Rules()[0].Waiting > 0 })
	start := time.Now()
	addDiskFaults(t, n, faultfs.Rule{Op: faultfs.Write, Path: "kv/", Action: faultfs.Error})
	go func() {
		_, _ = http.Post("http://"+n.AdminAddr()+"/snapshot", "application/json", strings.NewReader("{}"))
	}()
	poll.Until(t, "/healthz reports the storage failure", func() bool {
		status, text := adminCall(t, n, http.MethodGet, "/healthz", "")
		return status == http.StatusServiceUnavailable && strings.Contains(text, "storage failed: machine")
	})
	for _, path := range []string{"/readyz", "/status"} {
		if status, _ := adminCall(t, n, http.MethodGet, path, ""); status != http.StatusServiceUnavailable {
			t.Errorf("%s = %d while the node stops, want 503", path, status)
		}
	}

	_, metrics := adminCall(t, n, http.MethodGet, "/metrics", "")
	for _, want := range []string{`raftmark_storage_failed{part="machine"} 1`, `raftmark_storage_failed{part="log"} 0`} {
		if !strings.Contains(metrics, want) {
			t.Errorf("/metrics lacks %s", want)
		}
	}

	awaitStorageFailure(t, n, PartMachine, syscall.EIO)
	if stopDelay := time.Since(start); stopDelay < failGrace/2 {
		t.Errorf("the node stopped after %v, too early to have waited for the hung sync", stopDelay)
	}

	shutDownReturned := make(chan struct{})
	go func() { n.shutDown(t.Context(), func() {}); close(shutDownReturned) }()
	select {
	case <-shutDownReturned:
	case <-time.After(time.Minute):
		t.Error("shutDown of a failed node blocks on the hung disk")
	}
	if n.faults.Rules()[0].Waiting == 0 {
		t.Error("the sync is no longer hung, want it to stay hung during the shutdown")
	}

	// Once the disk recovers, the abandoned goroutines keep using the directory until they have closed the storage.
	n.faults.Clear()
	poll.Until(t, "the data directory is unlocked", func() bool {
		claim, err := storage.NewClaim(storage.Options{Dir: n.config.DataDir, Cluster: n.config.Cluster, Node: 1})
		if err != nil {
			return false
		}
		return claim.Close() == nil
	})
}

func TestConfiguredDiskFaultFailsStart(t *testing.T) {
	listener := listen(t)
	defer func() { _ = listener.Close() }()
	c := Config{
		Node:         1,
		DataDir:      t.TempDir(),
		Peers:        map[raft.NodeID]Peer{1: {Peer: listener.Addr().String()}},
		PeerListen:   "127.0.0.1:0",
		EnableFaults: true,
		DiskFaults:   []faultfs.Rule{{Op: faultfs.Sync, Path: "kv/", Action: faultfs.Error}},
	}
	if _, err := Start(c); !IsStorage(err) || !errors.Is(err, syscall.EIO) || !strings.Contains(err.Error(), PartMachine) {
		t.Errorf("Start = %v, want EIO in the state machine", err)
	}
	c.EnableFaults = false
	if _, err := Start(c); !IsConfig(err) || !strings.Contains(err.Error(), "disk_faults: 1 rules, want none unless") {
		t.Errorf("disk_faults without enable_faults: got %v, want a configuration error", err)
	}
}
