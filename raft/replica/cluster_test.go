package replica_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
	"github.com/raftmark/raftmark/storage/snapshot"
	"github.com/raftmark/raftmark/transport"
	netmem "github.com/raftmark/raftmark/transport/mem"
)

// node is one replica with its log, state machine and events.
type node struct {
	*replica.Replica
	log          *logmem.Log
	stateMachine *recordingStateMachine
	events       *events
}

// stop stops a node, allowing some time for a leadership transfer.
func (n *node) stop() error {
	ctx, cancel := context.WithTimeout(context.Background(), 4*electionMin)
	defer cancel()
	return n.Stop(ctx)
}

// events records the events that a node reports.
type events struct {
	mu   sync.Mutex
	list []replica.Event
}

func (e *events) observe(event replica.Event) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.list = append(e.list, event)
}

// ofKind returns the events of a kind.
func (e *events) ofKind(kind replica.EventKind) []replica.Event {
	e.mu.Lock()
	defer e.mu.Unlock()
	var list []replica.Event
	for _, event := range e.list {
		if event.Kind == kind {
			list = append(list, event)
		}
	}
	return list
}

// cluster runs replicas with in-memory logs and links, in virtual time.
type cluster struct {
	t          *testing.T
	network    *netmem.Network
	logOptions logmem.Options
	options    replica.Options // shared by all nodes; the boot method adds the dependencies and the node ID
	mu         sync.Mutex      // guards nodes, which client goroutines read concurrently
	nodes      map[raft.NodeID]*node
	disks      map[raft.NodeID]*durableState
	dirs       map[raft.NodeID]string // snapshot directories
	peers      map[raft.NodeID]string
	startCount uint64

	wrapTransport func(replica.Transport) replica.Transport // if set, wraps the transport of each node that starts later
}

// idMax is the largest node ID that a test may use.
const idMax = 9

// withCluster runs test on a cluster of n started nodes, in virtual time (a synctest bubble).
func withCluster(t *testing.T, n int, logOptions logmem.Options, core raft.Config, test func(*cluster)) {
	withClusterOptions(t, n, logOptions, replica.Options{Core: core, TraceOneIn: 1}, test)
}

// withClusterOptions is like withCluster, but takes the full replica options.
func withClusterOptions(t *testing.T, n int, logOptions logmem.Options, options replica.Options, test func(*cluster)) {
	dirs := map[raft.NodeID]string{}
	for id := raft.NodeID(1); id <= idMax; id++ {
		dirs[id] = t.TempDir()
	}

	synctest.Test(t, func(t *testing.T) {
		c := &cluster{
			t:          t,
			network:    netmem.NewNetwork(),
			logOptions: logOptions,
			options:    options,
			dirs:       dirs,
			nodes:      map[raft.NodeID]*node{},
			disks:      map[raft.NodeID]*durableState{},
			peers:      map[raft.NodeID]string{},
		}

		for id := raft.NodeID(1); id <= idMax; id++ {
			c.peers[id] = fmt.Sprintf("mem:%d", id)
		}
		for id := raft.NodeID(1); id <= raft.NodeID(n); id++ {
			c.options.Core.Voters = append(c.options.Core.Voters, id)
		}

		for _, id := range c.options.Core.Voters {
			c.start(id, c.newLog())
		}
		defer func() {
			for _, n := range c.nodes {
				_ = n.Halt() // some tests make a node fail, so Halt may return an error
			}
		}()
		test(c)
	})
}

// openSnapshotDir opens a snapshot directory.
func openSnapshotDir(tb testing.TB, path string) *snapshot.Folder {
	tb.Helper()
	dir, err := snapshot.Open(snapshot.Options{Dir: path})
	if err != nil {
		tb.Fatal(err)
	}
	return dir
}

func (c *cluster) newLog() *logmem.Log {
	c.t.Helper()
	log, err := logmem.New(c.logOptions)
	if err != nil {
		c.t.Fatal(err)
	}
	return log
}

// start boots a node from the given log and from the state that the node's state machine has persisted.
func (c *cluster) start(id raft.NodeID, log *logmem.Log) *node {
	c.t.Helper()
	o := c.options
	if len(o.Core.Voters) == 0 || id > o.Core.Voters[len(o.Core.Voters)-1] {
		o.Core.Voters = nil // the node joins an existing cluster
	}
	n, err := c.boot(id, log, o)
	if err != nil {
		c.t.Fatalf("start node %d: %v", id, err)
	}
	return n
}

// boot starts a node with the options o, and fills in the dependencies that o leaves unset.
func (c *cluster) boot(id raft.NodeID, log *logmem.Log, o replica.Options) (*node, error) {
	c.t.Helper()
	c.startCount++
	link, err := c.network.Transport(transport.Options{
		Self:        id,
		Cluster:     "test",
		Incarnation: c.startCount,
		Peers:       c.peers,
	})
	if err != nil {
		c.t.Fatal(err)
	}

	n := &node{log: log, stateMachine: c.diskOf(id).open(), events: &events{}}
	o.Core.ID = id
	o.Core.Incarnation = c.startCount
	o.Transport = link
	o.Observe = n.events.observe
	if c.wrapTransport != nil {
		o.Transport = c.wrapTransport(link)
	}
	if o.Log == nil {
		o.Log = log
	}
	if stateMachine, ok := o.Machine.(*recordingStateMachine); ok {
		n.stateMachine = stateMachine
	}

	o.Machine = n.stateMachine
	if o.Snapshots == nil {
		o.Snapshots = openSnapshotDir(c.t, c.dirs[id])
	}
	if n.Replica, err = replica.Start(o); err != nil {
		return nil, err
	}

	c.mu.Lock()
	c.nodes[id] = n
	c.mu.Unlock()
	return n, nil
}

// diskOf returns the durable state of a node's state machine.
func (c *cluster) diskOf(id raft.NodeID) *durableState {
	if c.disks[id] == nil {
		c.disks[id] = &durableState{}
	}
	return c.disks[id]
}

// crash simulates a power loss on a node, and returns the log that survives.
func (c *cluster) crash(id raft.NodeID) *logmem.Log {
	c.t.Helper()
	n := c.nodes[id]
	c.remove(id)
	n.log.Fail(errPower) // no further write is acknowledged
	_ = n.Halt()
	return n.log.Crash(0, c.startCount)
}

// remove makes the cluster helpers ignore a node. It does not stop the node.
func (c *cluster) remove(id raft.NodeID) {
	c.mu.Lock()
	delete(c.nodes, id)
	c.mu.Unlock()
}

// currentLeader returns a node whose role is leader, or nil.
func (c *cluster) currentLeader() *node {
	c.mu.Lock()
	nodes := slices.Collect(maps.Values(c.nodes))
	c.mu.Unlock()
	for _, n := range nodes {
		if n.Status().Role == raft.Leader {
			return n
		}
	}
	return nil
}

// leader waits, in virtual time, for a leader that has committed an entry in its term.
func (c *cluster) leader() (raft.NodeID, *node) {
	c.t.Helper()
	for range 1000 {
		var leaderID raft.NodeID
		var highestTerm raft.Term
		for id, n := range c.nodes {
			if s := n.Status(); s.TermCommitted && s.Term > highestTerm {
				leaderID = id
				highestTerm = s.Term
			}
		}
		if leaderID != raft.None {
			return leaderID, c.nodes[leaderID]
		}
		time.Sleep(10 * time.Millisecond)
	}
	c.t.Fatal("no leader within 10 s")
	return raft.None, nil
}

// follower returns a running node other than the leader.
func (c *cluster) follower() (raft.NodeID, *node) {
	c.t.Helper()
	leader, _ := c.leader()
	for id := raft.NodeID(1); id <= idMax; id++ {
		if n := c.nodes[id]; n != nil && id != leader {
			return id, n
		}
	}
	c.t.Fatal("no follower")
	return raft.None, nil
}

func (c *cluster) mustPropose(n *node, command string) {
	c.t.Helper()
	got, err := n.ProposeWait(context.Background(), []byte(command))
	if err != nil {
		c.t.Fatalf("propose %q: %v", command, err)
	}
	if string(got) != command {
		c.t.Fatalf("propose %q: got result %q, want the result to echo the command", command, got)
	}
}

// write proposes to the current leader until the command is acknowledged. A retry may apply the command twice.
func (c *cluster) write(command string) error {
	for range 1000 {
		if n := c.currentLeader(); n != nil {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			_, err := n.ProposeWait(ctx, []byte(command))
			cancel()
			if err == nil {
				return nil
			}
		}
		time.Sleep(5 * time.Millisecond)
	}
	return errors.New("not acknowledged within 5 s")
}

// await polls cond for up to 30 s of virtual time.
func (c *cluster) await(description string, cond func() bool) {
	c.t.Helper()
	for range 3000 {
		if cond() {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	c.t.Fatalf("timed out after 30 s waiting until %s", description)
}

// awaitApplied waits until all running nodes have applied the same commands, at least n, and returns the commands.
func (c *cluster) awaitApplied(n int) [][]byte {
	c.t.Helper()
	var reference [][]byte
	c.await(fmt.Sprintf("all nodes have applied the same commands, at least %d", n), func() bool {
		allEqual := true
		reference = nil
		for _, node := range c.nodes {
			list := node.stateMachine.list()
			if reference == nil {
				reference = list
			}
			allEqual = allEqual && len(list) >= n && slices.EqualFunc(list, reference, bytes.Equal)
		}
		return allEqual
	})
	return reference
}

// setLinksUp connects a node to all other nodes if up is true, and isolates the node otherwise.
func (c *cluster) setLinksUp(id raft.NodeID, up bool) {
	for peerID := range c.nodes {
		c.network.SetLink(id, peerID, up)
		c.network.SetLink(peerID, id, up)
	}
}

// writeUnderLoad runs n writers until stop is called. stop returns all acknowledged commands.
func (c *cluster) writeUnderLoad(n int) (stop func() []string) {
	var mu sync.Mutex
	var acked []string
	quit := make(chan struct{})
	var writers sync.WaitGroup

	for i := range n {
		writers.Go(func() {
			for j := 0; ; j++ {
				select {
				case <-quit:
					return
				default:
				}
				command := fmt.Sprintf("<%d.%d>", i, j)
				if err := c.write(command); err != nil {
					c.t.Error(err)
					return
				}
				mu.Lock()
				acked = append(acked, command)
				mu.Unlock()
				time.Sleep(time.Millisecond)
			}
		})
	}

	return func() []string {
		close(quit)
		writers.Wait()
		return acked
	}
}

// checkNoneLost checks that all running nodes have applied the same commands, including every acknowledged one.
func (c *cluster) checkNoneLost(acked []string) {
	c.t.Helper()
	applied := map[string]bool{}
	for _, command := range c.awaitApplied(len(acked)) {
		applied[string(command)] = true
	}
	for _, command := range acked {
		if !applied[command] {
			c.t.Errorf("%q was acknowledged but is lost", command)
		}
	}
}
