package replica_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// userCluster runs replicas on the user-written log, transport, state machine and snapshot store (the "ports") of
// user_ports_test.go.
type userCluster struct {
	t             *testing.T
	initialVoters []raft.NodeID
	network       userNetwork
	disks         map[raft.NodeID]*userDisk
	// machines has the state machine of each node.
	machines map[raft.NodeID]*userMachine
	running  map[raft.NodeID]*replica.Replica
	written  []string // the acknowledged commands
}

func startUserCluster(t *testing.T, initialVoters ...raft.NodeID) *userCluster {
	c := &userCluster{
		t:             t,
		initialVoters: initialVoters,
		disks:         map[raft.NodeID]*userDisk{},
		machines:      map[raft.NodeID]*userMachine{},
		running:       map[raft.NodeID]*replica.Replica{},
	}
	t.Cleanup(func() {
		for id := range c.running {
			c.stop(id)
		}
	})
	for _, id := range initialVoters {
		c.start(id)
	}
	return c
}

// start starts a node. An initial member gets the same list of voters at every start, and a node that joins later gets
// an empty list.
func (c *userCluster) start(id raft.NodeID) {
	c.t.Helper()
	if c.disks[id] == nil {
		c.disks[id] = &userDisk{}
	}

	disk := c.disks[id]
	core := raft.Config{ID: id, SnapshotChunkBytes: 64}
	if slices.Contains(c.initialVoters, id) {
		core.Voters = c.initialVoters
	}

	persisted := userState{disk.state.Index, slices.Clone(disk.state.Commands)}
	c.machines[id] = &userMachine{t: c.t, disk: disk, state: persisted}
	r, err := replica.Start(replica.Options{
		Core:                core,
		SnapshotKeepEntries: replica.SnapshotKeepNone,
		Log:                 &userLog{t: c.t, disk: disk},
		Machine:             c.machines[id],
		Snapshots:           &userSnapshots{disk: disk},
		Transport:           &userTransport{t: c.t, network: &c.network, id: id, stop: make(chan struct{})},
	})
	if err != nil {
		c.t.Fatalf("start node %d: %v", id, err)
	}
	c.running[id] = r
}

func (c *userCluster) stop(id raft.NodeID) {
	c.t.Helper()
	if err := c.running[id].Halt(); err != nil {
		c.t.Errorf("halt node %d: %v", id, err)
	}
	delete(c.running, id)
}

func (c *userCluster) restartAll() {
	c.t.Helper()
	var ids []raft.NodeID
	for id := range c.running {
		ids = append(ids, id)
		c.stop(id)
	}
	for _, id := range ids {
		c.start(id)
	}
}

// onAny calls try on each running replica in turn, until one call succeeds. The argument what describes the operation
// in the failure message.
func (c *userCluster) onAny(what string, try func(context.Context, *replica.Replica) error) {
	c.t.Helper()
	var err error
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(2 * time.Millisecond) {
		for _, r := range c.running {
			ctx, cancel := context.WithTimeout(c.t.Context(), 5*time.Second)
			err = try(ctx, r)
			cancel()
			if err == nil {
				return
			}
		}
	}
	c.t.Fatalf("%s: %v", what, err)
}

// write commits some commands, and waits until every running node has applied all acknowledged commands.
func (c *userCluster) write() {
	c.t.Helper()
	for range 10 {
		command := fmt.Sprint("command ", len(c.written))
		c.onAny("propose", func(ctx context.Context, r *replica.Replica) error {
			result, err := r.ProposeWait(ctx, []byte(command))
			if err == nil && string(result) != command {
				c.t.Errorf("result %q, want %q", result, command)
			}
			return err
		})
		c.written = append(c.written, command)
	}

	for id := range c.running {
		c.onAny(fmt.Sprint("state of node ", id), func(context.Context, *replica.Replica) error {
			// A command is applied twice if it was retried after an unknown outcome.
			if got := slices.Compact(c.machines[id].now().Commands); !slices.Equal(got, c.written) {
				return fmt.Errorf("got %q, want %q", got, c.written)
			}
			return nil
		})
	}
}

// compactAll compacts every log, and restarts all nodes. The restart drops the compacted entries that a leader could
// otherwise still send from memory.
func (c *userCluster) compactAll() {
	c.t.Helper()
	for id, r := range c.running {
		if err := r.Compact(c.t.Context()); err != nil {
			c.t.Fatalf("compact node %d: %v", id, err)
		}
	}
	c.restartAll()
}

// change applies a membership change. want is the resulting membership, in which "+" marks a learner.
func (c *userCluster) change(kind raft.ChangeKind, id raft.NodeID, want string) {
	c.t.Helper()
	c.onAny(fmt.Sprint(kind, " ", id), func(ctx context.Context, r *replica.Replica) error {
		if r.Status().Committed.String() == want { // an earlier attempt with an unknown outcome succeeded
			return nil
		}
		return r.ChangeConfig(ctx, []raft.Change{{Kind: kind, ID: id}})
	})
}

// checkRestored checks that the node has restored its state from a snapshot.
func (c *userCluster) checkRestored(id raft.NodeID) {
	c.t.Helper()
	disk := c.disks[id]
	disk.mu.Lock()
	defer disk.mu.Unlock()
	if disk.restores == 0 {
		c.t.Errorf("node %d caught up without a snapshot", id)
	}
}

func TestUserPortsRestartAfterLeading(t *testing.T) {
	t.Parallel()
	c := startUserCluster(t, 1)
	c.write()
	c.restartAll()
	c.write()
	c.compactAll()
	c.write()
}

func TestUserPortsThroughRestartSnapshotAndMembershipChange(t *testing.T) {
	t.Parallel()
	c := startUserCluster(t, 1, 2, 3)
	c.write()
	c.restartAll() // at this point, no log contains a configuration entry
	c.write()

	c.stop(3)
	c.write()
	c.compactAll()
	c.start(3)
	c.write()
	c.checkRestored(3)

	c.start(4)
	c.change(raft.AddLearner, 4, "1 2 3 +4")
	c.write()
	c.checkRestored(4)
	c.change(raft.Promote, 4, "1 2 3 4")
	c.change(raft.Remove, 1, "2 3 4")
	c.stop(1)
	c.write()
	c.restartAll()
	c.write()
	c.compactAll()
	c.stop(2) // the quorum now depends on the added node
	c.write()
	c.onAny("read", func(ctx context.Context, r *replica.Replica) error {
		_, err := r.ReadIndex(ctx)
		if got := r.Status().Configuration.String(); got != "2 3 4" {
			err = errors.Join(err, fmt.Errorf("members %s, want 2 3 4", got))
		}
		return err
	})
}
