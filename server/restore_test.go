package server

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/kv"
	statemachine "github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/backup"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

// fingerprint hashes the names, modification times and contents of everything in path.
func fingerprint(t *testing.T, path string) string {
	t.Helper()
	sum := sha256.New()
	err := filepath.Walk(path, func(name string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		fmt.Fprintln(sum, name, info.ModTime().UnixNano())
		if !info.Mode().IsRegular() {
			return nil
		}
		content, err := os.ReadFile(name)
		sum.Write(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// restoreSingle restores a single-node cluster, checks that the source is unchanged, and starts the node.
func restoreSingle(t *testing.T, c Config, o RestoreOptions) (*Node, Restored) {
	t.Helper()
	before := fingerprint(t, o.From)
	r, err := Restore(t.Context(), c, o)
	if err != nil {
		t.Fatal(err)
	}
	if fingerprint(t, o.From) != before {
		t.Errorf("%s was modified", o.From)
	}
	return startSingleLeader(t, c), r
}

// editLog changes the log of a stopped node.
func editLog(t *testing.T, c Config, edit func(raft.LogState) (raft.HardState, raft.Span)) {
	t.Helper()
	var p parts
	if err := p.openLog(c.WithDefaults()); err != nil {
		t.Fatal(err)
	}
	state, err := p.log.Load()
	if err != nil {
		t.Fatal(err)
	}
	hs, span := edit(state)
	wait, err := p.log.Append(&hs, []raft.Span{span})
	if err == nil {
		err = wait()
	}
	if err = errors.Join(err, p.close()); err != nil {
		t.Fatal(err)
	}
}

func TestRestoreFromDataDirectory(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for log, stateMachine := range map[string]string{StoragePebble: MachineMem, StorageSegments: MachinePebble} {
		t.Run(log, func(t *testing.T) {
			t.Parallel()
			c := singleNodeConfig(t.TempDir(), false)
			c.LogStorage = log
			c.Machine = stateMachine
			c.Raft.SnapshotKeepEntries = -1
			oldNode := startSingleLeader(t, c)
			mustSetKey(t, "compacted", "1", oldNode)
			if err := oldNode.replica.Compact(t.Context()); err != nil {
				t.Fatal(err)
			}

			mustSetKey(t, "committed", "2", oldNode)
			_ = oldNode.Abort()
			var commitIndex raft.Index
			editLog(t, c, func(s raft.LogState) (raft.HardState, raft.Span) {
				commitIndex = s.Last.Index
				s.HardState.Commit = s.Last.Index
				setCommand := kv.AppendSet(nil, []byte("in doubt"), []byte("3"), 0)
				return s.HardState, raft.Span{
					Prev:    s.Last,
					Entries: []raft.Entry{{Term: s.Last.Term, Kind: raft.EntryCommand, Data: setCommand}},
				}
			})

			// The log is on a separate disk.
			link := storage.LogDir(c.DataDir)
			disk := filepath.Join(t.TempDir(), "log")
			if err := errors.Join(os.Rename(link, disk), os.Symlink(disk, link)); err != nil {
				t.Fatal(err)
			}

			diskBefore := fingerprint(t, disk)

			want := map[string]string{"compacted": "1", "committed": "2"}
			for _, lastIndex := range []raft.Index{commitIndex, commitIndex + 1} {
				target := singleNodeConfig(t.TempDir(), false)
				target.LogStorage = log
				n, r := restoreSingle(t, target, RestoreOptions{From: c.DataDir, CommittedOnly: lastIndex == commitIndex})
				if r.Last.Index != lastIndex || r.Committed != commitIndex || r.LogEnd != commitIndex+1 || r.LogTruncated ||
					r.FromClusterID != oldNode.ClusterID() || r.ClusterID != n.ClusterID() || r.ClusterID == oldNode.ClusterID() {
					t.Errorf("got the result %+v, want a restore up to index %d, with an untruncated log and a new cluster ID", r,
						lastIndex)
				}
				if got := keysOf(t, n); !maps.Equal(got, want) {
					t.Errorf("restore up to index %d: got the keys %v, want %v", lastIndex, got, want)
				}
				want["in doubt"] = "3"
			}

			if fingerprint(t, disk) != diskBefore {
				t.Error("the log was modified")
			}
		})
	}
}

// A node whose state machine is ahead of its truncated log cannot start, but it may have the only surviving copy of the
// data.
func TestRestoreFromStateThatIsAheadOfATruncatedLog(t *testing.T) {
	t.Parallel()
	c := singleNodeConfig(t.TempDir(), false)
	oldNode := startSingleLeader(t, c)
	mustSetKey(t, "k", "v", oldNode)
	if err := oldNode.replica.Compact(t.Context()); err != nil { // persists the state; the short log is not compacted
		t.Fatal(err)
	}
	_ = oldNode.Abort()
	editLog(t, c, func(s raft.LogState) (raft.HardState, raft.Span) {
		return raft.HardState{Term: s.Last.Term, Recover: s.Last},
			raft.Span{Entries: []raft.Entry{{Term: s.Last.Term, Kind: raft.EntryNoop}}}
	})
	n, r := restoreSingle(t, singleNodeConfig(t.TempDir(), false), RestoreOptions{From: c.DataDir})
	if got := keysOf(t, n); got["k"] != "v" || !r.LogTruncated {
		t.Errorf("got the keys %v and the result %+v, want k=v and LogTruncated", got, r)
	}
}

func TestRestoreCustomStateMachine(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	oldNode := startSingleLeader(t, singleNodeConfig(t.TempDir(), true))
	checkNextCount := func(n *Node, want string) {
		t.Helper()
		if got, err := n.replica.ProposeWait(t.Context(), []byte("x")); err != nil || string(got) != want {
			t.Errorf("got %q, %v, want %s", got, err, want)
		}
	}

	checkNextCount(oldNode, "1")
	backupPath := backUpToFile(t, oldNode)
	checkNextCount(oldNode, "2")
	_ = oldNode.Abort()
	for source, want := range map[string]string{backupPath: "2", oldNode.config.DataDir: "3"} {
		if _, err := Restore(t.Context(), singleNodeConfig(t.TempDir(), false),
			RestoreOptions{From: source}); !IsConfig(err) {
			t.Errorf("restore of %s into the key-value store: got %v, want a configuration error", source, err)
		}
		n, _ := restoreSingle(t, singleNodeConfig(t.TempDir(), true), RestoreOptions{From: source})
		checkNextCount(n, want)
	}
}

func TestSessionIDsDoNotRepeatAfterARestore(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for log, stateMachine := range map[string]string{StoragePebble: MachineMem, StorageSegments: MachinePebble} {
		t.Run(stateMachine, func(t *testing.T) {
			t.Parallel()
			propose := func(n *Node, command []byte) kv.Reply {
				t.Helper()
				result, err := n.replica.ProposeWait(t.Context(), command)
				reply, decodeErr := kv.DecodeReply(result)
				if err != nil || decodeErr != nil {
					t.Fatal(err, decodeErr)
				}
				return reply
			}

			incr := func(id int64) []byte { return kv.AppendSession(nil, uint64(id), 1, 1, kv.AppendIncr(nil, []byte("n"))) }
			var sessionsAfterBackup []int64
			openSessions := func(n *Node) {
				for range 8 {
					sessionsAfterBackup = append(sessionsAfterBackup, propose(n, kv.AppendOpenSession(nil)).Int)
				}
			}

			oldNode := startSingleLeader(t, singleNodeConfig(t.TempDir(), false))
			sessionInBackup := propose(oldNode, kv.AppendOpenSession(nil)).Int
			propose(oldNode, incr(sessionInBackup))
			backupPath := backUpToFile(t, oldNode)
			openSessions(oldNode)

			for i := range 3 { // restore the same backup twice, then a backup taken from the second restored cluster
				c := singleNodeConfig(t.TempDir(), false)
				c.LogStorage = log
				c.Machine = stateMachine
				n, _ := restoreSingle(t, c, RestoreOptions{From: backupPath, Token: fmt.Sprint(i)})
				if i == 1 {
					backupPath = backUpToFile(t, n)
				}

				otherClusterSessions := sessionsAfterBackup
				openSessions(n)
				_ = n.Abort()
				n = startSingleLeader(t, c)
				for _, id := range otherClusterSessions {
					if got := propose(n, incr(id)); !strings.HasPrefix(got.Text, kv.SessionExpired) {
						t.Fatalf("restore %d: session %d of another cluster: got %+v, want an expired session", i, id, got)
					}
				}
				if got := propose(n, incr(sessionInBackup)); got.Int != 1 {
					t.Errorf("restore %d: retry in a session from the backup: got %+v, want the cached reply 1", i, got)
				}
			}
		})
	}
}

// A restore leaves a gap in the log indexes, so that the restored cluster does not reuse indexes that the source
// cluster wrote after the backup. If the type of the state machine is unknown, the restore leaves no gap, because the
// saved state may contain the applied index.
func TestRestoreSkipsIndexesOnlyForKnownStateMachines(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	type wrapper struct{ *statemachine.Machine }
	options := RestoreOptions{
		From:  backUpToFile(t, startSingleLeader(t, singleNodeConfig(t.TempDir(), true))),
		Token: "token",
	}
	knownTypeConfig := singleNodeConfig(t.TempDir(), true)
	unknownTypeConfig := singleNodeConfig(t.TempDir(), true)
	unknownTypeConfig.OpenMachine = func(dir string) (replica.Machine, error) {
		m, err := statemachine.Open(dir, &countMachine{})
		return wrapper{m}, err
	}
	knownTypeNode, r := restoreSingle(t, knownTypeConfig, options)
	unknownTypeNode, _ := restoreSingle(t, unknownTypeConfig, options)
	knownTypeGap := knownTypeNode.Status().Raft.LastIndex - r.Last.Index
	unknownTypeGap := unknownTypeNode.Status().Raft.LastIndex - r.Last.Index
	if knownTypeGap < 1<<36 || unknownTypeGap > 10 || knownTypeNode.ClusterID() == unknownTypeNode.ClusterID() {
		t.Errorf("known, unknown type: got index gaps %d, %d and cluster IDs %v, %v; want >= 2^36, <= 10 and distinct IDs",
			knownTypeGap, unknownTypeGap,
			knownTypeNode.ClusterID(), unknownTypeNode.ClusterID())
	}
}

// namedCounter is a countMachine with a configurable Kind.
type namedCounter struct {
	countMachine
	kind string
}

func (s *namedCounter) Kind() string { return s.kind }

func TestRestoreComparesCustomStateMachineKinds(t *testing.T) {
	t.Parallel()
	configWithKind := func(dir, kind string) Config {
		c := singleNodeConfig(dir, true)
		c.OpenMachine = func(dir string) (replica.Machine, error) { return statemachine.Open(dir, &namedCounter{kind: kind}) }
		return c
	}

	options := RestoreOptions{From: backUpToFile(t, startSingleLeader(t, configWithKind(t.TempDir(), "a")))}
	dir := t.TempDir()
	if _, err := Restore(t.Context(), configWithKind(dir, "b"), options); !IsConfig(err) {
		t.Errorf("restore with another kind of state machine: got %v, want a configuration error", err)
	}
	if _, err := Restore(t.Context(), configWithKind(dir, "a"), options); err != nil {
		t.Fatal(err)
	}
	if n, err := Start(configWithKind(dir, "b")); err == nil {
		_ = n.Abort()
		t.Fatal("Start with another kind of state machine succeeded, want an error")
	}

	n := startSingleLeader(t, configWithKind(dir, "a"))
	mustSetKey(t, "k", "v", n)
	_ = n.Abort()
	startSingleLeader(t, configWithKind(dir, "a, upgraded"))
}

func TestRestoreRejectsInvalidSourceOrTarget(t *testing.T) {
	t.Parallel()
	runningNode := startSingleLeader(t, singleNodeConfig(t.TempDir(), false))
	mustSetKey(t, "k", "v", runningNode)
	validBackup := backUpToFile(t, runningNode)
	editedBackup := func(change func([]byte) []byte) string {
		content, err := os.ReadFile(validBackup)
		path := filepath.Join(t.TempDir(), "backup")
		if err = errors.Join(err, os.WriteFile(path, change(content), 0o600)); err != nil {
			t.Fatal(err)
		}
		return path
	}

	sourceDir := t.TempDir()
	for _, c := range []struct {
		source   string
		change   func(*Config)
		wantErr  error
		wantText string
	}{
		{source: editedBackup(func(b []byte) []byte { return b[:len(b)-1] }), wantErr: backup.ErrTruncated},
		{source: editedBackup(func(b []byte) []byte { b[len(b)-20]++; return b }), wantErr: backup.ErrCorrupt},
		{source: editedBackup(func(b []byte) []byte { b[8]++; return b }), wantErr: storage.ErrFormat},
		{source: editedBackup(func(b []byte) []byte { return b[1:] }), wantErr: backup.ErrNotBackup},
		{source: runningNode.config.DataDir, wantErr: backup.ErrRunning},
		{source: validBackup + ".missing", wantErr: fs.ErrNotExist},
		{source: t.TempDir(), wantText: "no IDENTITY"},
		{
			source:   sourceDir,
			change:   func(c *Config) { c.DataDir = filepath.Join(sourceDir, "a", "b") },
			wantText: "inside the source",
		},
		{source: validBackup, change: func(c *Config) { c.DataDir = runningNode.config.DataDir }, wantText: "not empty"},
		{source: validBackup, change: func(c *Config) { c.Machine = MachineNull }, wantText: kv.Kind},
		{
			source:   validBackup,
			change:   func(c *Config) { c.OpenMachine = singleNodeConfig("", true).OpenMachine },
			wantText: kv.Kind,
		},
		{source: validBackup, change: func(c *Config) { c.LogStorage = StorageMem }, wantText: "log_storage: mem"},
		{source: validBackup, change: func(c *Config) { c.Join = true }, wantText: "join: set"},
		{source: validBackup, change: func(c *Config) { c.Peers[2] = Peer{Peer: "127.0.0.1:0"} }, wantText: "token: empty"},
		{source: validBackup, change: func(c *Config) { c.Node = 2 }, wantText: "not one of the peers"},
	} {
		parent := t.TempDir()
		target := singleNodeConfig(filepath.Join(parent, "z", "y", "data"), false)
		if c.change != nil {
			c.change(&target)
		}
		_, err := Restore(t.Context(), target, RestoreOptions{From: c.source})
		if err == nil || (c.wantErr != nil && !errors.Is(err, c.wantErr)) || !strings.Contains(err.Error(), c.wantText) ||
			strings.Contains(err.Error(), "\n") {
			t.Errorf("got the error %q, want one line that wraps %v and contains %q", err, c.wantErr, c.wantText)
		}
		if leftovers, _ := os.ReadDir(parent); len(leftovers) > 0 {
			t.Errorf("the restore failed with %v, but left the files %v", err, leftovers)
		}
	}
	mustSetKey(t, "k", "still running", runningNode)
}

func TestNodeDoesNotStartOnAnInterruptedRestore(t *testing.T) {
	t.Parallel()
	backupPath := backUpToFile(t, startSingleLeader(t, singleNodeConfig(t.TempDir(), false)))
	c := singleNodeConfig(t.TempDir(), false)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	crashedDir := filepath.Join(t.TempDir(), "crashed")
	_, err := Restore(ctx, c, RestoreOptions{
		From: backupPath,
		Progress: func(int64) {
			if err := os.CopyFS(crashedDir, os.DirFS(c.DataDir)); err != nil {
				t.Error(err)
			}
			cancel()
		},
	})
	if leftovers, readErr := os.ReadDir(c.DataDir); !errors.Is(err, context.Canceled) || readErr != nil ||
		len(leftovers) > 0 {
		t.Errorf("canceled restore: got %v and the files %v (ReadDir error %v), want Canceled and no files", err, leftovers,
			readErr)
	}

	c.DataDir = crashedDir
	c.AdoptCopiedDir = true
	checkStartFails(t, c, "interrupted")
}

// checkStartFails checks that Start fails with an error that contains text, and leaves the data directory unchanged.
func checkStartFails(t *testing.T, c Config, text string) {
	t.Helper()
	before := fingerprint(t, c.DataDir)
	n, err := Start(c)
	if err == nil {
		_ = n.Abort()
	}
	if err == nil || !strings.Contains(err.Error(), text) || fingerprint(t, c.DataDir) != before {
		t.Errorf("Start: got %v, want an error containing %q and an unchanged directory", err, text)
	}
}

func TestRestoredDirectoryRequiresSameStateMachine(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	backupPath := backUpToFile(t, startSingleLeader(t, singleNodeConfig(t.TempDir(), false)))
	c := singleNodeConfig(t.TempDir(), false)
	c.Machine = MachineMem // the null state machine would mistake the restored file for an empty state
	if _, err := Restore(t.Context(), c, RestoreOptions{From: backupPath}); err != nil {
		t.Fatal(err)
	}

	nullConfig := c
	inMemoryConfig := c
	nullConfig.Machine = MachineNull
	inMemoryConfig.LogStorage = StorageMem
	checkStartFails(t, nullConfig, "restored with machine mem")
	checkStartFails(t, singleNodeConfig(c.DataDir, true), "restored with machine mem")
	checkStartFails(t, inMemoryConfig, "would ignore the restored data")
	newerVersionFile := []byte(`{"version": 2, "machine": 7}`)
	if err := os.WriteFile(filepath.Join(c.DataDir, restoredName), newerVersionFile, 0o644); err != nil {
		t.Fatal(err)
	}

	checkStartFails(t, c, "found version 2")

	nullConfig.DataDir = t.TempDir()
	if _, err := startSingleLeader(t, nullConfig).Backup(t.Context(), io.Discard); !errors.Is(err, errNullBackup) {
		t.Errorf("backup of the null state machine: got %v, want errNullBackup", err)
	}
}

// Node 1 is restored from a backup. It must refuse every node 2 that was not restored from the same backup with the
// same token.
func TestRestoredClusterRefusesOtherNodes(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	oldNodes, peers := startTCPCluster(t, 2)
	mustSetKey(t, "k", "1", oldNodes[1], oldNodes[2])
	firstBackup := downloadBackup(t, oldNodes[1])
	mustSetKey(t, "k", "2", oldNodes[1], oldNodes[2])
	secondBackup := downloadBackup(t, oldNodes[1])
	poll.Until(t, "the old cluster has an ID", func() bool { return oldNodes[2].ClusterID() != 0 })
	_, _ = oldNodes[1].Abort(), oldNodes[2].Abort()

	n := startTCPNode(t, restoreTCPConfig(t, 1, peers, firstBackup, "token"))
	for name, c := range map[string]Config{
		"survivor of the old cluster":  {Node: 2, DataDir: oldNodes[2].config.DataDir, Peers: peers},
		"node with an empty directory": {Node: 2, DataDir: t.TempDir(), Peers: peers},
		"node from another backup":     restoreTCPConfig(t, 2, peers, secondBackup, "token"),
		"node with another token":      restoreTCPConfig(t, 2, peers, firstBackup, "other"),
	} {
		otherNode := startTCPNode(t, c)
		poll.Until(t, name+" is refused", func() bool {
			return otherNode.transport.TimesRefused(transport.RefusedCluster) > 0
		})
		_ = otherNode.Abort()
		if n.quarantine.silent() || n.Status().IsLeader() {
			t.Fatalf("%s: node 1 is quarantined: %v, is the leader: %v; want neither", name, n.quarantine.silent(),
				n.Status().IsLeader())
		}
	}

	if got := keysOf(t, startTCPNode(t, restoreTCPConfig(t, 2, peers, firstBackup, "token"))); got["k"] != "1" {
		t.Errorf("got the keys %v, want k=1 from the first backup", got)
	}
}

// A surviving node of the old cluster may have no cluster ID, and a longer log. The restored node must therefore refuse
// every peer that presents no cluster ID.
func TestRestoredNodeRefusesPeersWithoutClusterID(t *testing.T) {
	t.Parallel()
	backupPath := backUpToFile(t, startSingleLeader(t, singleNodeConfig(t.TempDir(), false)))
	n := startTCPNode(t, restoreTCPConfig(t, 1, freshPeers(t, 1, 2), backupPath, "token"))
	for _, id := range []raft.NodeID{2, 3} { // an initial voter and a non-member
		handshake := transport.Handshake{
			Node: id, Disk: 1, Incarnation: 1, Nonce: 1,
			Machine: kv.Kind,
		}
		if err := n.admit(handshake); err == nil {
			t.Errorf("node %d was admitted without a cluster ID", id)
		}
		handshake.ClusterID = uint64(n.ClusterID())
		if err := n.admit(handshake); err != nil {
			t.Errorf("node %d with the cluster's ID: %v", id, err)
		}
	}
}
