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
	"github.com/raftmark/raftmark/internal/forksafe"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/raft"
)

// File names in the directory of a local cluster.
const (
	StateFile = "cluster.json"
	// LogFile is the output of a supervisor that runs in the background.
	LogFile  = "cluster.log"
	lockFile = "cluster.lock"
)

// stateVersion is the newest supported version of the state file; see package textfile.
const stateVersion = 1

// State describes a running cluster to other processes. It is the content of StateFile.
type State struct {
	PID       int           `json:"pid"` // the supervisor's process ID
	Started   time.Time     `json:"started"`
	Transport string        `json:"transport"`
	Leader    raft.NodeID   `json:"leader"` // the leader at startup
	Keeper    string        `json:"keeper"` // the supervisor's host:port
	Nodes     []Node        `json:"nodes"`
	Missing   []raft.NodeID `json:"missing,omitempty"` // members that had no data at startup
	Security  Security      `json:"security,omitzero"`
}

// Node describes one node of the cluster.
type Node struct {
	ID     raft.NodeID `json:"id"`
	Client string      `json:"client"`
	Admin  string      `json:"admin"`
	Dir    string      `json:"dir"`
}

// StateOf returns the state of a cluster that this process supervises.
func StateOf(c *cluster.Cluster, leader raft.NodeID, transport string) State {
	return State{
		PID:       os.Getpid(),
		Started:   time.Now().UTC(),
		Transport: transport,
		Leader:    leader,
		Nodes:     nodesOf(c),
		Security:  securityOf(c.Nodes()[0].Config()),
	}
}

// Node returns the node with the given ID, which must be in the state.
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

// Prepare creates dir and marks it as a cluster directory, with the lock file. If dir has never held a cluster and has
// files that a cluster would overwrite, the error wraps [outdir.ErrForeign].
func Prepare(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("create cluster directory: %w", err)
	}
	// A restored cluster has data, but no lock file yet.
	if data, _ := fs.Glob(os.DirFS(dir), "node-*/data"); len(data) == 0 && !exists(dir, lockFile) {
		if err := outdir.CheckUnused(dir, StateFile, SettingsFile, LogFile, "node-*/node.yaml"); err != nil {
			return err
		}
	}
	file, err := os.OpenFile(filepath.Join(dir, lockFile), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return fmt.Errorf("open cluster lock: %w", err)
	}
	return file.Close()
}

// Lock locks the cluster directory. The supervisor holds the lock while the cluster runs, which distinguishes a current
// state file from one that a crash left behind. ok is false if another process holds the lock.
func Lock(dir string) (release func(), ok bool, err error) { return lock(dir, unix.LOCK_EX) }

// lock takes the cluster directory's flock in the given mode, without waiting.
func lock(dir string, mode int) (release func(), ok bool, err error) {
	file, err := os.OpenFile(filepath.Join(dir, lockFile), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, false, fmt.Errorf("open cluster lock: %w", err)
	}
	err = unix.Flock(int(file.Fd()), mode|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		_ = file.Close()
		return nil, false, nil
	}
	if err != nil {
		_ = file.Close()
		return nil, false, fmt.Errorf("lock cluster directory: %w", err)
	}
	return func() { _ = forksafe.ReleaseLock(file) }, true, nil
}

// Read returns the state of the last cluster that ran in dir. ok is false if there is no state file.
func Read(dir string) (s State, ok bool, err error) {
	text, err := textfile.Read(filepath.Join(dir, StateFile))
	if errors.Is(err, fs.ErrNotExist) {
		return s, false, nil
	}
	if err != nil {
		return s, false, fmt.Errorf("read cluster state: %w", err)
	}
	doc, err := textfile.Load(text, stateVersion, new(any))
	if err == nil {
		err = json.Unmarshal(doc.Text, &s)
	}
	if err != nil {
		return s, false, fmt.Errorf("cluster state %s: %w", filepath.Join(dir, StateFile), err)
	}
	return s, true, nil
}

// Running returns the state of the cluster in dir, and whether that cluster is running.
func Running(dir string) (s State, running bool, err error) {
	s, ok, err := Read(dir)
	if err != nil || !ok || !exists(dir, lockFile) { // lock would create the file, which marks a cluster directory
		return s, false, err
	}
	release, free, err := lock(dir, unix.LOCK_SH) // shared, so that a concurrent call does not look like a supervisor
	if err != nil {
		return s, false, err
	}
	if free {
		release()
		return s, false, nil
	}
	return Read(dir) // the first read may have preceded the start of this supervisor
}

// nodesOf describes the nodes for the state file.
func nodesOf(c *cluster.Cluster) []Node {
	var nodes []Node
	for _, n := range c.Nodes() {
		nodes = append(nodes, Node{ID: n.ID(), Client: n.ClientAddr(), Admin: n.AdminAddr(), Dir: n.Dir()})
	}
	return nodes
}
