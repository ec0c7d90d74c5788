package wholetest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/storage/segments"
	"github.com/raftmark/raftmark/storage/snapshot"
	"github.com/raftmark/raftmark/transport"
	netmem "github.com/raftmark/raftmark/transport/mem"
)

// idMax is the largest node ID that a test may use.
const idMax = 16

// node is one run of a server, from its start until it is halted.
type node struct {
	*replica.Replica
	id              raft.NodeID
	log             replica.Log
	stateMachine    *kv.Pebble
	initialLogState raft.LogState // the log's state at startup
}

// inBubble runs f in a synctest bubble. It may be called from any goroutine.
func inBubble(t *testing.T, f func() error) error {
	err := errors.New("the synctest bubble exited early")
	done := make(chan struct{})
	go func() { // a failure in the bubble exits the calling goroutine, so use a new one
		defer close(done)
		synctest.Test(t, func(*testing.T) { err = f() })
	}()
	<-done
	return err
}

// failures collects errors from any goroutine.
type failures struct {
	mu   sync.Mutex
	list []error
}

func (f *failures) addf(format string, args ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.list = append(f.list, fmt.Errorf(format, args...))
}

// err joins the collected errors.
func (f *failures) err() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return errors.Join(f.list...)
}

// cluster runs nodes on one shared disk. It stays in one synctest bubble across power losses.
type cluster struct {
	failures failures
	network  *netmem.Network
	peers    map[raft.NodeID]string
	voters   int // the initial voters are 1 to voters
	options  replica.Options
	history  *history
	disk     *disk
	events   eventCounts
	// usesSegments reports whether a node uses the segment log instead of Pebble.
	usesSegments func(raft.NodeID) bool

	mu         sync.Mutex
	nodes      map[raft.NodeID]*node
	startCount uint64               // the number of node starts so far, which serves as the incarnation number
	activeIDs  map[raft.NodeID]bool // nodes that should run: added and not removed
}

func newCluster(voters int, options replica.Options, d *disk) *cluster {
	c := &cluster{
		network:      netmem.NewNetwork(),
		peers:        map[raft.NodeID]string{},
		voters:       voters,
		options:      options,
		history:      &history{},
		disk:         d,
		nodes:        map[raft.NodeID]*node{},
		activeIDs:    map[raft.NodeID]bool{},
		events:       eventCounts{leaders: map[raft.Term]raft.NodeID{}},
		usesSegments: func(raft.NodeID) bool { return false },
	}

	for id := raft.NodeID(1); id <= idMax; id++ {
		c.peers[id] = fmt.Sprintf("mem:%d", id)
	}
	for id := raft.NodeID(1); id <= raft.NodeID(voters); id++ {
		c.activeIDs[id] = true
	}
	return c
}

// eventCounts counts the events of all nodes across restarts.
type eventCounts struct {
	mu               sync.Mutex
	leaders          map[raft.Term]raft.NodeID
	snapshotInstalls int
	compactions      int
	elections        int
	duplicateLeaders []string // terms with two leaders
}

func (s *eventCounts) observe(id raft.NodeID, e replica.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e.Kind {
	case replica.EventLeader:
		s.elections++
		if other, ok := s.leaders[e.Term]; ok {
			s.duplicateLeaders = append(s.duplicateLeaders, fmt.Sprintf("term %d: nodes %d and %d", e.Term, other, id))
		}
		s.leaders[e.Term] = id
	case replica.EventSnapshotInstalled:
		s.snapshotInstalls++
	case replica.EventCompacted:
		s.compactions++
	default:
	}
}

// dataDir returns a node's data directory.
func dataDir(id raft.NodeID) string { return fmt.Sprintf("/node%d", id) }

// storageOptions returns minimal sizes, to keep a cluster cheap.
func storageOptions(id raft.NodeID) storage.Options {
	return storage.Options{
		Dir:           dataDir(id),
		Cluster:       "whole",
		Node:          id,
		MemTableBytes: storage.MemTableBytesMin,
		CacheBytes:    storage.CacheBytesMin,
		WALPrimeBytes: storage.WALPrimeOff,
	}
}

// nodeStorage holds a node's storage components.
type nodeStorage struct {
	log             replica.Log
	stateMachine    *kv.Pebble
	snapshots       *snapshot.Folder
	initialLogState raft.LogState
}

// openLog opens a node's log on fs.
func openLog(id raft.NodeID, fs vfs.FS, inSegments bool) (replica.Log, error) {
	if inSegments {
		l, err := segments.OpenFS(storageOptions(id), fs)
		if err != nil {
			return nil, err
		}
		return l, nil
	}
	l, err := pebble.OpenFS(storageOptions(id), fs)
	if err != nil { // avoid a typed nil in the interface
		return nil, err
	}
	return l, nil
}

// openNodeStorage opens a node's storage on fs.
func openNodeStorage(id raft.NodeID, fs vfs.FS, inSegments bool) (p nodeStorage, err error) {
	defer func() {
		if err != nil {
			err = errors.Join(err, p.close())
		}
	}()

	if err := pebble.MakeDir(fs, dataDir(id)); err != nil { // as storage.NewClaim does
		return p, err
	}
	if p.log, err = openLog(id, fs, inSegments); err != nil {
		return p, err
	}
	if p.initialLogState, err = p.log.Load(); err != nil {
		return p, err
	}
	if p.stateMachine, err = kv.OpenPebble(kv.Options{
		Dir:           storage.MachineDir(dataDir(id)),
		MemTableBytes: kv.MemTableBytesMin,
		CacheBytes:    kv.CacheBytesMin,
		FS:            fs,
	}); err != nil {
		return p, err
	}

	p.snapshots, err = snapshot.Open(snapshot.Options{Dir: storage.SnapshotDir(dataDir(id)), FS: fs})
	return p, err
}

func (p *nodeStorage) close() error {
	var errs []error
	if p.snapshots != nil {
		errs = append(errs, p.snapshots.Close())
	}
	if p.stateMachine != nil {
		errs = append(errs, p.stateMachine.Close())
	}
	if p.log != nil {
		errs = append(errs, p.log.Close())
	}
	return errors.Join(errs...)
}

// start starts a node on the current disk.
func (c *cluster) start(id raft.NodeID) error {
	p, err := openNodeStorage(id, c.disk.fs, c.usesSegments(id))
	if err != nil {
		return fmt.Errorf("node %d: %w", id, err)
	}
	return c.run(id, p)
}

// run starts a replica, which takes ownership of p.
func (c *cluster) run(id raft.NodeID, p nodeStorage) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.startCount++
	link, err := c.network.Transport(transport.Options{
		Self:        id,
		Cluster:     "whole",
		Incarnation: c.startCount,
		Peers:       c.peers,
	})
	if err != nil {
		return errors.Join(err, p.close())
	}

	o := c.options
	o.Core.ID = id
	o.Core.Incarnation = c.startCount
	o.Core.Seed = c.disk.seed
	if int(id) <= c.voters { // the other nodes join the cluster later
		for v := 1; v <= c.voters; v++ {
			o.Core.Voters = append(o.Core.Voters, raft.NodeID(v))
		}
	}

	o.Log = p.log
	o.Machine = p.stateMachine
	o.Snapshots = p.snapshots
	o.Transport = link
	powerLost := &c.disk.powerLost
	o.Observe = func(e replica.Event) {
		if !powerLost.Load() { // an event after the power loss may not be durable
			c.events.observe(id, e)
		}
	}

	r, err := replica.Start(o)
	if err != nil {
		return fmt.Errorf("node %d: %w", id, err)
	}

	c.nodes[id] = &node{Replica: r, id: id, log: p.log, stateMachine: p.stateMachine, initialLogState: p.initialLogState}
	c.activeIDs[id] = true
	return nil
}

// startAll starts all nodes in c.activeIDs.
func (c *cluster) startAll() error {
	c.mu.Lock()
	ids := slices.Sorted(maps.Keys(c.activeIDs))
	c.mu.Unlock()
	for _, id := range ids {
		if err := c.start(id); err != nil {
			return err
		}
	}
	return nil
}

// halt stops a node as if its process were killed.
func (c *cluster) halt(id raft.NodeID) error {
	c.mu.Lock()
	n := c.nodes[id]
	delete(c.nodes, id)
	c.mu.Unlock()
	if n == nil {
		return nil
	}
	return n.Halt()
}

// haltAll halts all nodes.
func (c *cluster) haltAll() error {
	var errs []error
	for _, n := range c.running() {
		if err := c.halt(n.id); err != nil {
			errs = append(errs, fmt.Errorf("node %d: %w", n.id, err))
		}
	}
	return errors.Join(errs...)
}

// running returns the running nodes, sorted by ID.
func (c *cluster) running() []*node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedFunc(maps.Values(c.nodes), func(a, b *node) int { return int(a.id) - int(b.id) })
}

// node returns a running node, or nil.
func (c *cluster) node(id raft.NodeID) *node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[id]
}

// leader returns the latest leader that has committed an entry in its term, or nil.
func (c *cluster) leader() (best *node) {
	var bestTerm raft.Term
	for _, n := range c.running() {
		if s := n.Status(); s.TermCommitted && s.Term > bestTerm {
			best = n
			bestTerm = s.Term
		}
	}
	return best
}

// setConnected connects a node to all other nodes if up is set, and disconnects it otherwise.
func (c *cluster) setConnected(id raft.NodeID, up bool) {
	for other := range c.peers {
		if other != id {
			c.network.SetLink(id, other, up)
			c.network.SetLink(other, id, up)
		}
	}
}

// heal restores all links.
func (c *cluster) heal() {
	for id := range c.peers {
		c.setConnected(id, true)
	}
}

// awaitTimeout is the timeout of await, in virtual time.
const awaitTimeout = time.Minute

// await polls cond in virtual time. It fails if a node stops with an error, or after awaitTimeout.
func (c *cluster) await(what string, cond func() bool) error {
	for end := time.Now().Add(awaitTimeout); time.Now().Before(end); time.Sleep(5 * time.Millisecond) {
		if cond() {
			return nil
		}
		for _, n := range c.running() {
			if err := n.Err(); err != nil {
				return fmt.Errorf("waiting until %s: node %d stopped: %w", what, n.id, err)
			}
		}
	}
	return fmt.Errorf("waiting until %s: timed out after %v", what, awaitTimeout)
}
