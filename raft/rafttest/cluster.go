package rafttest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/chronicle"
	"github.com/raftmark/raftmark/raft/simworld"
)

// nodesMax is the maximum number of nodes, including joining ones.
const nodesMax = 9

// Options configure a new cluster.
type Options struct {
	// Nodes is the number of initial voters, with IDs 1 to Nodes. Default 3.
	Nodes int
	// Joining is the number of additional servers that have no configuration and wait to be added. Their IDs start at
	// Nodes+1. Default 0.
	Joining int
	// Config applies to all nodes, except for ID, Voters and Incarnation. By default, the election timeout is 10 to 20
	// ticks and the heartbeat interval is 3 ticks.
	Config raft.Config
	// Disks holds the initial disk contents. Other servers start with empty disks.
	Disks map[raft.NodeID]Disk
	// Trace, if not nil, is called with one line of text per event.
	Trace func(line string)
	// Chronicle, if not nil, records role changes and messages for a diagram.
	Chronicle *chronicle.Recorder
}

// Disk is what a server has on disk at the start of a test.
type Disk struct {
	HardState raft.HardState
	// Terms holds the term of each entry, starting at index 1. An entry that is not listed in Configurations is a command
	// whose data is its index.
	Terms          []raft.Term
	Configurations map[raft.Index]raft.Configuration
}

func (d Disk) span() raft.Span {
	var s raft.Span
	for i, term := range d.Terms {
		e := raft.Entry{Term: term, Kind: raft.EntryCommand, Data: fmt.Append(nil, i+1)}
		if c, ok := d.Configurations[raft.Index(i)+1]; ok {
			e.Kind, e.Data = raft.EntryConfig, c.AppendTo(nil)
		}
		s.Entries = append(s.Entries, e)
	}
	return s
}

// WithDefaults returns a copy in which zero fields have their defaults.
func (o Options) WithDefaults() Options {
	o.Nodes = cmp.Or(o.Nodes, 3)
	o.Config.ElectionTicksMin = cmp.Or(o.Config.ElectionTicksMin, 10)
	return o
}

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (o Options) Validate() error {
	var errs valid.Errors
	all := o.Nodes + o.Joining
	errs.Check(o.Nodes >= 1 && o.Joining >= 0 && all <= nodesMax,
		"Nodes: %d, and Joining: %d; want 1 to %d together", o.Nodes, o.Joining, nodesMax)
	for _, id := range slices.Sorted(maps.Keys(o.Disks)) {
		errs.Check(id >= 1 && int(id) <= all, "Disks: %v of node %d; want 1 to %d", o.Disks[id].Terms, id, all)
	}
	return errs.Err()
}

// Cluster is a set of nodes, their network and a checker. It is not safe for concurrent use.
type Cluster struct {
	world     *simworld.World
	nodes     []*Node
	net       network
	events    *chronicle.Recorder
	tokens    uint64 // token of the last read
	safeReads int
}

// New returns a cluster whose nodes have all just started.
func New(o Options) (*Cluster, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, fmt.Errorf("configure the cluster: %w", err)
	}

	c := &Cluster{net: network{cut: map[link]bool{}, events: o.Chronicle}, events: o.Chronicle}
	var voters []raft.NodeID
	for id := range o.Nodes {
		voters = append(voters, raft.NodeID(id+1))
	}

	c.world = simworld.New(raft.NewConfiguration(voters...), simworld.NewSums, c.send)
	c.world.Trace = o.Trace
	c.world.Events = o.Chronicle
	for id := range raft.NodeID(o.Nodes + o.Joining) {
		if err := c.newNode(id+1, o, voters); err != nil {
			return nil, err
		}
	}

	for _, n := range c.nodes {
		if err := c.start(n); err != nil {
			return nil, fmt.Errorf("start node %d: %w", n.ID(), err)
		}
		c.after(n)
	}
	return c, nil
}

// Err returns the first invariant violation.
func (c *Cluster) Err() error {
	if v := c.world.Check.Violation; v != nil {
		return v
	}
	return nil
}

// Node returns the node with the given ID.
func (c *Cluster) Node(id raft.NodeID) *Node { return c.nodes[id-1] }

// Nodes returns all nodes, sorted by ID.
func (c *Cluster) Nodes() []*Node { return c.nodes }

// Leader returns the leader of the newest term, or nil.
func (c *Cluster) Leader() *Node {
	if l := c.world.Leader(); l != nil {
		return c.Node(l.ID)
	}
	return nil
}

// Committed returns the highest commit index that any node has reached.
func (c *Cluster) Committed() raft.Index { return c.world.Check.Committed() }

// Configuration returns the latest configuration that any node has committed.
func (c *Cluster) Configuration() raft.Configuration {
	return c.world.Check.Configuration().Configuration
}

func (c *Cluster) tracef(format string, args ...any) { c.world.Tracef(format, args...) }
