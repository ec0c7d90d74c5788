package wholetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// victim is the node whose data directory is corrupted.
const victim raft.NodeID = 2

// files is the content of a file system, by path. Directory paths end in a slash.
type files map[string][]byte

// baseline is the uncorrupted state of a stopped cluster. The cluster's history includes appended entries, a truncated
// log suffix, compactions and votes. The victim has created one snapshot and received another.
type baseline struct {
	name        string
	useSegments bool              // the victim uses the segment log
	files       files             // all nodes' files
	want        map[string]string // the expected value of each key, as an ID from history.newValue
	state       state             // the victim's state
}

// baselineOptions returns options that trigger compactions and snapshots with little data.
func baselineOptions() replica.Options {
	o := replica.Options{
		DiskStallMax:        replica.DiskStallIgnored,
		TraceOneIn:          replica.TraceOff,
		SnapshotLogEntries:  40,
		SnapshotKeepEntries: 8,
	}
	o.Core.SnapshotChunkBytes = 4 << 10
	o.Core.SnapshotInflightBytes = 16 << 10
	o.Core.TailEntriesMax = 16
	return o
}

// scriptedCluster drives a cluster through a fixed sequence of steps, and records the acknowledged writes.
type scriptedCluster struct {
	*cluster
	want     map[string]string
	keyCount int
}

// newBaseline runs scriptedCluster.runSteps on a new cluster, and stops the cluster. If killed is set, all nodes are
// killed after the victim has received a snapshot, but before it installs the snapshot. No written data is lost in
// either case.
func newBaseline(killed, inSegments bool) (b baseline, err error) {
	b.name = "stopped"
	b.useSegments = inSegments
	d := newDisk(vfs.NewCrashableMem(), 100, 1)
	if killed {
		b.name = "killed"
		d.powerLossTrigger = afterSnapshotReceived()
	}

	s := &scriptedCluster{cluster: newCluster(3, baselineOptions(), d), want: map[string]string{}}
	s.usesSegments = b.usesSegments
	err = s.runSteps()
	if err = errors.Join(err, s.haltAll(), s.failures.err()); err != nil {
		return b, err
	}

	survivingFS := d.mem.MemFS
	if killed {
		if d.clone == nil {
			return b, errors.New("no snapshot was received")
		}
		survivingFS = d.clone
	}

	b.want = s.want
	if b.files, err = readTree(survivingFS, "/"); err != nil {
		return b, err
	}

	p, err := openNodeStorage(victim, b.files.load(), b.useSegments)
	if err == nil {
		b.state, err = p.state()
		err = errors.Join(err, p.close())
	}
	return b, err
}

// usesSegments reports whether a node uses the segment log. Only the victim can use it; the other nodes always use
// Pebble.
func (b *baseline) usesSegments(id raft.NodeID) bool { return b.useSegments && id == victim }

// afterSnapshotReceived returns a predicate for disk.powerLossTrigger. The predicate becomes true once the victim has
// durably stored its first received snapshot.
func afterSnapshotReceived() func(errorfs.Op) bool {
	var renamed, durable atomic.Bool
	return func(op errorfs.Op) bool {
		if durable.Load() {
			return true
		}
		switch {
		case !strings.HasPrefix(op.Path, dataDir(victim)+"/snapshot"):
		case op.Kind == errorfs.OpRename && strings.Contains(op.Path, "incoming"):
			renamed.Store(true)
		case op.Kind == errorfs.OpFileSync && renamed.Load():
			durable.Store(true)
		}
		return false
	}
}

// runSteps runs the steps that produce the baseline.
func (s *scriptedCluster) runSteps() error {
	return runInOrder(
		s.startAll,
		func() error { return s.makeLeader(victim) },
		func() error { return s.write(30) },
		func() error { return s.forceTruncation(victim) },
		func() error { return s.makeLeader(1) },
		func() error { return s.forceSnapshot(victim) }, // the victim receives a snapshot
		func() error { return s.makeLeader(victim) },
		func() error { return s.forceSnapshot(3) }, // the victim creates a snapshot
		func() error { return s.makeLeader(1) },
		func() error { return s.write(30) },
		func() error { return s.compactAt(victim) },
		func() error { return s.write(20) },
		s.makeVictimVote,
		func() error { return s.write(5) },
		s.converge,
	)
}

func runInOrder(steps ...func() error) error {
	for i, step := range steps {
		if err := step(); err != nil {
			return fmt.Errorf("step %d: %w", i, err)
		}
	}
	return nil
}

// makeLeader transfers leadership to a node.
func (s *scriptedCluster) makeLeader(id raft.NodeID) error {
	return s.await(fmt.Sprintf("node %d is leader", id), func() bool {
		n := s.leader()
		if n == nil || n.id == id {
			return n != nil
		}
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		defer cancel()
		_ = n.Transfer(ctx, id) // retried on the next poll
		return false
	})
}

// write writes n keys.
func (s *scriptedCluster) write(n int) error {
	for range n {
		s.keyCount++
		valueBytes := 100 + s.keyCount%60
		if s.keyCount%8 == 0 { // large enough that flushes create blob files
			valueBytes = 1500 + s.keyCount
		}
		id, value := s.history.newValue(valueBytes)
		key := fmt.Sprintf("key%03d", s.keyCount)
		if err := s.await("a write is acknowledged", func() bool {
			leader := s.leader()
			if leader == nil {
				return false
			}
			ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
			defer cancel()
			_, err := leader.ProposeWait(ctx, kv.AppendSet(nil, []byte(key), []byte(value), 0))
			return err == nil
		}); err != nil {
			return err
		}
		if !s.disk.powerLost.Load() {
			s.want[key] = id
		}
	}
	return nil
}

// forceTruncation disconnects node id, the current leader, and makes it append entries that it cannot commit. A new
// leader then overwrites those entries.
func (s *scriptedCluster) forceTruncation(id raft.NodeID) error {
	n := s.node(id)
	s.setConnected(id, false)
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()

	for range 3 {
		_, _ = n.ProposeWait(ctx, kv.AppendSet(nil, []byte("orphan"), []byte("value"), 0))
	}
	lastIndex := n.Status().LastIndex
	if err := s.await("the leader changes", func() bool { l := s.leader(); return l != nil && l.id != id }); err != nil {
		return err
	}
	if err := s.write(2); err != nil {
		return err
	}

	s.setConnected(id, true)
	if err := s.await("the old leader catches up", func() bool {
		return n.Status().CommitIndex >= s.leader().Status().CommitIndex
	}); err != nil {
		return err
	}
	if lastIndex < 3 {
		return fmt.Errorf("nothing was truncated: the log had %d entries", lastIndex)
	}
	return nil
}

// forceSnapshot disconnects a follower until the leader has discarded the entries that the follower needs. It then
// reconnects the follower, and waits until the follower has installed a snapshot.
func (s *scriptedCluster) forceSnapshot(id raft.NodeID) error {
	installsBefore := s.events.snapshotsInstalled()
	s.setConnected(id, false)
	for {
		followerLast := s.node(id).Status().LastIndex
		leaderStatus := s.leader().Status()
		if leaderStatus.FirstIndex > followerLast &&
			leaderStatus.LastIndex-raft.Index(leaderStatus.TailEntries) > followerLast {
			break
		}
		if err := s.write(10); err != nil {
			return err
		}
	}
	s.setConnected(id, true)
	return s.await("a snapshot is installed", func() bool {
		return s.events.snapshotsInstalled() > installsBefore || s.disk.powerLost.Load()
	})
}

// snapshotsInstalled returns the number of snapshots that all nodes have installed.
func (s *eventCounts) snapshotsInstalled() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.snapshotInstalls
}

func (s *scriptedCluster) compactAt(id raft.NodeID) error {
	return s.node(id).Compact(context.Background())
}

// makeVictimVote alternates leadership between the other nodes until the victim's last vote is for one of them.
func (s *scriptedCluster) makeVictimVote() error {
	for _, id := range []raft.NodeID{3, 1, 3, 1} {
		if err := s.makeLeader(id); err != nil {
			return err
		}
		if err := s.await("the victim follows the new leader",
			func() bool { return s.node(victim).Status().Leader == id }); err != nil {
			return err
		}
		if s.node(victim).Status().Vote == id {
			return nil
		}
	}
	return errors.New("the victim never voted for a leader")
}

// readTree reads everything below dir.
func readTree(fs vfs.FS, dir string) (files, error) {
	tree := files{}
	names, err := fs.List(dir)
	if err != nil {
		return nil, err
	}

	for _, name := range names {
		name = path.Join(dir, name)
		info, err := fs.Stat(name)
		if err != nil {
			return nil, err
		}
		if info.IsDir() {
			subtree, err := readTree(fs, name)
			if err != nil {
				return nil, err
			}
			tree[name+"/"] = nil
			maps.Copy(tree, subtree)
			continue
		}
		if tree[name], err = readAll(fs, name); err != nil {
			return nil, err
		}
	}
	return tree, nil
}

func readAll(fs vfs.FS, name string) ([]byte, error) {
	f, err := fs.Open(name)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(f)
	return data, errors.Join(err, f.Close())
}

// load returns a new in-memory file system that contains the files.
func (f files) load() *vfs.MemFS {
	mem := vfs.NewMem()
	for name, data := range f {
		err := mem.MkdirAll(path.Dir(name), 0o755)
		if before, ok := strings.CutSuffix(name, "/"); ok {
			err = errors.Join(err, mem.MkdirAll(before, 0o755))
		} else {
			err = errors.Join(err, writeAll(mem, name, data))
		}
		if err != nil {
			panicOn(err)
		}
	}
	return mem
}

func writeAll(fs vfs.FS, name string, data []byte) error {
	f, err := fs.Create(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(bytes.Clone(data)) // in some builds, Write modifies its argument
	return errors.Join(err, f.Sync(), f.Close())
}
