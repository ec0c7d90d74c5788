package cluster

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// File names in a node's directory.
const (
	configName = "node.yaml"
	dataName   = "data"
	// removedName marks the directory of a removed node, which is not started again.
	removedName = "REMOVED"
)

// clusterDir describes an existing cluster directory. The membership is stored in the nodes' data, so only nodes with
// data are restarted. An extra node, or one whose data was deleted, would be rejected by its peers or would bootstrap a
// second cluster.
type clusterDir struct {
	found   map[raft.NodeID]server.Config // all nodes with data
	removed map[raft.NodeID]bool
	// began holds the cluster's initial nodes, whose data may no longer exist.
	began map[raft.NodeID]server.Peer
}

// readClusterDir reads a cluster directory. It fails if the nodes argument is neither 0 nor the cluster's initial size.
func readClusterDir(dir string, nodes int) (clusterDir, error) {
	f := clusterDir{
		found:   map[raft.NodeID]server.Config{},
		removed: map[raft.NodeID]bool{},
		began:   map[raft.NodeID]server.Peer{},
	}

	found, err := filepath.Glob(filepath.Join(dir, "node-*", dataName))
	if err != nil {
		return f, err
	}

	for _, data := range found {
		node := filepath.Dir(data)
		config, err := server.ReadConfig(filepath.Join(node, configName))
		if err != nil {
			return f, fmt.Errorf("read the cluster directory: %w", err)
		}
		f.found[config.Node] = config
		switch _, err := os.Stat(filepath.Join(node, removedName)); {
		case err == nil:
			f.removed[config.Node] = true
		case !errors.Is(err, fs.ErrNotExist):
			return f, err
		}
	}

	for _, config := range f.found {
		if !config.Join {
			maps.Copy(f.began, config.Peers)
		}
	}

	for id := range f.began { // prefer a node's own configuration: a removed node's copy may be stale
		if own, ok := f.found[id]; ok {
			f.began[id] = own.Peers[id]
		}
	}

	if n := len(f.began); n > 0 && nodes != 0 && nodes != n {
		return f, server.ConfigError{Err: fmt.Errorf("nodes: %d, but the cluster in %s began with %d; "+
			"start it with that number, then add or remove nodes", nodes, dir, n)}
	}
	return f, nil
}

// missingNodes returns an error suffix that lists the initial nodes without data, to explain a missing quorum.
func (f clusterDir) missingNodes() string {
	var gone []string
	for _, id := range slices.Sorted(maps.Keys(f.began)) {
		if _, ok := f.found[id]; !ok {
			gone = append(gone, fmt.Sprint(id))
		}
	}
	if len(gone) == 0 {
		return ""
	}
	return "; not started because the data directory is missing: node " + strings.Join(gone, ", ")
}

// configs returns the configurations of the nodes to start, sorted by ID.
func (f clusterDir) configs(o Options, samePorts bool) ([]server.Config, error) {
	began := maps.Clone(f.began)
	ids := slices.Sorted(maps.Keys(f.found))
	if len(ids) == 0 {
		ids = firstIDs(o.Nodes)
	}

	moving := slices.DeleteFunc(slices.Clone(ids), func(id raft.NodeID) bool {
		config, ok := f.found[id]
		return ok && (samePorts || config.Join || f.removed[id])
	})
	fresh, err := o.freshPeers(moving...)
	if err != nil {
		return nil, err
	}

	for i, id := range moving {
		fresh[i].Priority = o.Priorities[id]
		began[id] = fresh[i]
	}
	all := maps.Clone(began)
	for id, config := range f.found {
		if config.Join {
			all[id] = config.Peers[id]
		}
	}

	var configs []server.Config
	for _, id := range ids {
		switch {
		case f.removed[id]:
		case f.found[id].Join:
			configs = append(configs, o.joinConfig(id, all))
		default:
			configs = append(configs, o.configOf(id, began))
		}
	}

	for _, c := range configs {
		if err := o.keepPorts(c.Peers[c.Node]); err != nil {
			return nil, fmt.Errorf("node %d: %w", c.Node, err)
		}
	}

	if len(configs) == 0 {
		return nil, server.ConfigError{Err: fmt.Errorf("dir: all nodes in %s were removed from their cluster", o.Dir)}
	}
	return configs, nil
}

// joinConfig returns the configuration of a node that joins or has joined an existing cluster with the given peers.
func (o Options) joinConfig(id raft.NodeID, peers map[raft.NodeID]server.Peer) server.Config {
	c := o.configOf(id, peers)
	c.Join = true
	return c
}

// encrypted reports whether the nodes need certificates.
func (o Options) encrypted() bool {
	return transportkind.Named(o.Config.Transport).Encrypted
}
