package cluster

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"time"

	"github.com/raftmark/raftmark/internal/child"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/identity"
)

// logName is the file in a node's folder that takes what its process prints.
const logName = "node.log"

// machines is a [Network] whose nodes stand on other machines, with files and clocks of their own. Names of files are
// whole paths there.
type machines interface {
	Network
	// Folder returns where a node's files are.
	Folder(id raft.NodeID) string
	// Write writes a file that only its owner reads, and makes the folders that it is in.
	Write(id raft.NodeID, name string, data []byte) error
	// Read reads a file; the error matches [fs.ErrNotExist] when there is none.
	Read(id raft.NodeID, name string) ([]byte, error)
	// Run starts a process. Its program is this one, wherever it lies there.
	Run(id raft.NodeID, s child.Spec) (child.Running, error)
	// Clock returns what converts instants of the machine that the node stands on now: to what this machine's clock read
	// then, and how far off that may be.
	Clock(id raft.NodeID) func(at time.Duration) (here, bound time.Duration)
}

// machines returns the machines that nodes stand on, or nil when that is this one.
func (o Options) machines() machines {
	m, _ := o.Network.(machines)
	return m
}

// place gives the machine of a node, if it has one, what the node needs there: its configuration, and its own
// certificate. The authority's key stays here.
func (o Options) place(id raft.NodeID, config []byte) error {
	m := o.machines()
	if m == nil {
		return nil
	}
	if err := m.Write(id, path.Join(m.Folder(id), configName), config); err != nil {
		return fmt.Errorf("upload the configuration of node %d: %w", id, err)
	}
	if !o.encrypted() {
		return nil
	}
	files := identity.FilesIn(filepath.Join(o.Dir, "tls"), id)
	for _, name := range []string{files.Authority, files.Certificate, files.Key} {
		data, err := os.ReadFile(name)
		if err == nil {
			err = m.Write(id, path.Join(m.Folder(id), "tls", filepath.Base(name)), data)
		}
		if err != nil {
			return fmt.Errorf("upload the certificate of node %d: %w", id, err)
		}
	}
	return nil
}

// bringHome copies what a node printed and recorded on another machine to its folder here.
func (n *Node) downloadLogs() error {
	m := n.cluster.options.machines()
	if m == nil {
		return nil
	}
	for from, to := range map[string]string{
		path.Join(m.Folder(n.id), logName):        n.logFile,
		path.Join(n.DataDir(), server.EventsFile): filepath.Join(n.Dir(), server.EventsFile),
	} {
		data, err := m.Read(n.id, from)
		if errors.Is(err, fs.ErrNotExist) {
			continue // it never ran
		}
		if err == nil {
			err = os.WriteFile(to, data, 0o644)
		}
		if err != nil {
			return fmt.Errorf("download the logs of node %d: %w", n.id, err)
		}
	}
	return nil
}
