package cluster

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/identity"
)

// logName is the file in a node's directory that receives the process's output.
const logName = "node.log"

// RemoteNetwork is a [Network] whose nodes run on remote hosts with their own file systems and clocks. File names are
// full paths on those hosts.
type RemoteNetwork interface {
	Network
	// ListenAddress returns the address on which a node listens for one at which it is reached. They differ behind a NAT.
	ListenAddress(id raft.NodeID, advertised string) string
	// Folder returns a node's directory.
	Folder(id raft.NodeID) string
	// Write writes a file that only its owner can read, creating parent directories as needed.
	Write(id raft.NodeID, name string, data []byte) error
	// Read reads a file. The error matches [fs.ErrNotExist] if the file is missing.
	Read(id raft.NodeID, name string) ([]byte, error)
	// Run starts a process from the remote copy of this program.
	Run(id raft.NodeID, s child.Spec) (child.Running, error)
	// Clock returns a function that converts a time on the node's current host to this host's clock, with an error bound.
	Clock(id raft.NodeID) func(at time.Duration) (here, bound time.Duration)
}

// machines returns the remote hosts, or nil if the nodes run on this host.
func (o Options) machines() RemoteNetwork {
	m, _ := o.Network.(RemoteNetwork)
	return m
}

// place uploads a remote node's configuration and certificate. The certificate authority's private key is not uploaded.
func (o Options) place(id raft.NodeID, config []byte) error {
	m := o.machines()
	if m == nil {
		return nil
	}
	if err := m.Write(id, path.Join(m.Folder(id), configName), config); err != nil {
		return fmt.Errorf("upload the configuration of node %d: %w", id, err)
	}
	if !o.needsCertificates() {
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

// downloadLogs copies a remote node's log and events to its local directory.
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
			continue // the node never ran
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
