package localcluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/raft"
)

// Names in the folder of a local cluster.
const (
	StateFile = "cluster.json"
	lockFile  = "cluster.lock"
)

// stateVersion is the newest version of the state file that is known, see package fileversion.
const stateVersion = 1

// State is what a cluster that runs leaves for others to find.
type State struct {
	PID       int           `json:"pid"` // of the process that looks after the nodes
	Started   time.Time     `json:"started"`
	Transport string        `json:"transport"`
	Leader    raft.NodeID   `json:"leader"` // at the start
	Keeper    string        `json:"keeper"` // where that process takes requests, host:port
	Nodes     []Node        `json:"nodes"`
	Missing   []raft.NodeID `json:"missing,omitempty"` // members without data, at the start
}

// Node is one of its nodes.
type Node struct {
	ID     raft.NodeID `json:"id"`
	Client string      `json:"client"`
	Admin  string      `json:"admin"`
	Dir    string      `json:"dir"`
}

// StateOf returns the state of a cluster that this process looks after.
func StateOf(c *cluster.Cluster, leader raft.NodeID, transport string) State {
	return State{
		PID: os.Getpid(), Started: time.Now().UTC(), Transport: transport, Leader: leader, Nodes: nodesOf(c),
	}
}

// Node returns the node with the id, which the state has.
func (s State) Node(id raft.NodeID) Node {
	i := slices.IndexFunc(s.Nodes, func(n Node) bool { return n.ID == id })
	return s.Nodes[max(i, 0)]
}

// Admins returns the addresses of the admin ports.
func (s State) Admins() []string {
	var addresses []string
	for _, n := range s.Nodes {
		addresses = append(addresses, n.Admin)
	}
	return addresses
}

// write replaces the state file.
func (s State) write(dir string) error {
	text, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	if err := atomicfile.Write(filepath.Join(dir, StateFile), append(text, '\n'), atomicfile.Options{}); err != nil {
		return fmt.Errorf("write cluster state: %w", err)
	}
	return nil
}

// Lock takes the folder's lock, which is held as long as a cluster runs there, by whatever process: so a state file
// that a crash left behind is told from one that is true. ok is false when another process holds it.
func Lock(dir string) (release func(), ok bool, err error) {
	file, err := os.OpenFile(filepath.Join(dir, lockFile), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, false, fmt.Errorf("open cluster lock: %w", err)
	}
	err = unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		_ = file.Close()
		return nil, false, nil
	}
	if err != nil {
		_ = file.Close()
		return nil, false, fmt.Errorf("lock cluster directory: %w", err)
	}
	return func() { _ = file.Close() }, true, nil
}

// Read returns what the last cluster in dir left, or false when there is nothing.
func Read(dir string) (s State, ok bool, err error) {
	text, err := textfile.Read(filepath.Join(dir, StateFile))
	if errors.Is(err, fs.ErrNotExist) {
		return s, false, nil
	}
	if err != nil {
		return s, false, fmt.Errorf("read cluster state: %w", err)
	}
	if text, err = textfile.Document(text, stateVersion); err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err != nil {
		return s, false, fmt.Errorf("cluster state %s: %w", filepath.Join(dir, StateFile), err)
	}
	return s, true, nil
}

// Running returns the state of the cluster that runs in dir, or false when none does.
func Running(dir string) (s State, running bool, err error) {
	s, ok, err := Read(dir)
	if err != nil || !ok {
		return s, false, err
	}
	release, free, err := Lock(dir)
	if err != nil {
		return s, false, err
	}
	if free {
		release()
	}
	return s, !free, nil
}

// nodesOf describes the nodes for the state file.
func nodesOf(c *cluster.Cluster) []Node {
	var nodes []Node
	for _, n := range c.Nodes() {
		nodes = append(nodes, Node{ID: n.ID(), Client: n.ClientAddr(), Admin: n.AdminAddr(), Dir: n.Dir()})
	}
	return nodes
}
