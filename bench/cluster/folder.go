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
)

// Names in the folder of a node.
const (
	configName = "node.yaml"
	dataName   = "data"
	// removedName marks the folder of a node that was removed from the cluster: it is not started again.
	removedName = "REMOVED"
)

// folder is what was found in the folder of a cluster that was used before. Who is in the cluster stands with the data
// of its nodes, so those that have data are started again, and no others: one more, or one with an empty disk in the
// place of data that were deleted, would be a stranger to the others, or begin a cluster beside them.
type folder struct {
	found   map[raft.NodeID]server.Config // of all nodes with data
	removed map[raft.NodeID]bool
	// began has the nodes that the cluster began with; none of them need have data any more.
	began map[raft.NodeID]server.Peer
}

// readFolder reads what is there. Nodes is the number of nodes that the caller wants, or 0: another one than the
// cluster began with is refused.
func readClusterDir(dir string, nodes int) (folder, error) {
	f := folder{
		found: map[raft.NodeID]server.Config{}, removed: map[raft.NodeID]bool{}, began: map[raft.NodeID]server.Peer{},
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
	for id := range f.began { // what a node says of itself is newer than what one says that was removed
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

// without says which nodes of the beginning have no data, for whoever waits in vain for a majority.
func (f folder) missingNodes() string {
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

// configs returns the configurations of the nodes to start, by id.
func (f folder) configs(o Options, samePorts bool) ([]server.Config, error) {
	began, ids := maps.Clone(f.began), slices.Sorted(maps.Keys(f.found))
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
		at := c.Peers[c.Node]
		o.ports.Keep(at.Peer, at.Client, at.Admin)
	}
	if len(configs) == 0 {
		return nil, server.ConfigError{Err: fmt.Errorf("dir: all nodes in %s were removed from their cluster", o.Dir)}
	}
	return configs, nil
}

// joinConfig returns the configuration of a node that joins, or has joined; peers are those that it can know.
func (o Options) joinConfig(id raft.NodeID, peers map[raft.NodeID]server.Peer) server.Config {
	c := o.configOf(id, peers)
	c.Join = true
	return c
}

// encrypted reports whether the nodes need certificates.
func (o Options) encrypted() bool {
	transport := o.config().Transport
	return transport == server.TransportTLS || transport == server.TransportQUIC
}
