package cluster

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

// NodesMax is the maximum number of nodes.
const NodesMax = 15

// Options configure a cluster. A zero field selects the default; see server.Config for the defaults of node settings.
type Options struct {
	// Nodes is the initial number of nodes, 1 to 15. Default 3, or the initial size of the cluster in Dir.
	Nodes int
	// Dir is the cluster's directory, created if missing. Required. A reused directory must have the same initial size
	// and name. All its nodes with data are started, including added nodes but not removed ones.
	Dir string
	// Name is the cluster's name. Default "raftmark".
	Name string
	// Binary is the executable that runs a node. Like raftmark, it must accept "node --config FILE --exit-with-parent".
	// Default: the running executable.
	Binary string

	// Config holds the settings that all nodes share. It must not set IDs, directories or addresses.
	Config server.Config
	// Priorities holds the initial election priorities of a new cluster's nodes. Default 0.
	Priorities map[raft.NodeID]uint8
	// Env holds additional environment variables, such as GOMEMLIMIT=256MiB. They override the inherited ones.
	Env []string

	// Network determines where the nodes run. Default: this host's loopback interface, on automatically chosen ports.
	Network Network
	ports   *loopback.Ports // the automatically chosen ports

	// ReadyTimeout bounds how long Start and Restart wait. Default 30s.
	ReadyTimeout time.Duration
	// StopGrace is how long Close waits for the nodes before it kills them. Default 10s.
	StopGrace time.Duration
	// Logger receives lifecycle events; nil discards them.
	Logger *slog.Logger
}

// WithDefaults returns a copy with defaults for zero fields. Node settings stay zero, and the node applies their
// defaults.
func (o Options) WithDefaults() Options {
	o.Nodes = cmp.Or(o.Nodes, 3)
	o.Name = cmp.Or(o.Name, server.DefaultCluster)
	o.ReadyTimeout = cmp.Or(o.ReadyTimeout, 30*time.Second)
	o.StopGrace = cmp.Or(o.StopGrace, 10*time.Second)
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return o
}

// Validate returns all validation errors, including those in the node settings. Call it after WithDefaults.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.Nodes >= 1 && o.Nodes <= NodesMax, "nodes: %d, want 1 to %d", o.Nodes, NodesMax)
	for _, e := range o.Env {
		if i := strings.IndexByte(e, '='); i < 1 || strings.IndexByte(e, 0) >= 0 {
			errs = append(errs, fmt.Errorf("env: %q, want NAME=VALUE", e))
		}
	}

	errs.Check(o.Dir != "", "dir: empty, want a directory")
	errs.Check(o.ReadyTimeout >= 0, "ReadyTimeout: %v, want more than 0", o.ReadyTimeout)
	errs.Check(o.StopGrace >= 0, "StopGrace: %v, want more than 0", o.StopGrace)
	errs.Check(o.Config.Transport != server.TransportMem, "transport: mem works only within one process")
	errs = append(errs, checkOwn(o.Config)...)
	if len(errs) == 0 {
		sample := make(map[raft.NodeID]server.Peer, o.Nodes)
		for i := range o.Nodes {
			at := func(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
			sample[raft.NodeID(i+1)] = server.Peer{Peer: at(3*i + 1), Client: at(3*i + 2), Admin: at(3*i + 3)}
		}
		if err := o.configOf(1, sample).WithDefaults().Validate(); err != nil {
			errs = append(errs, err)
		}
	}

	if len(errs) == 0 {
		return nil
	}
	return server.ConfigError{Err: errs.Err()}
}

// configOf returns a node's configuration. peers must include the node's own addresses.
func (o Options) configOf(id raft.NodeID, peers map[raft.NodeID]server.Peer) server.Config {
	c := o.Config
	dir := o.nodeDir(id)
	tls := filepath.Join(o.Dir, "tls")
	c.PeerListen = peers[id].Peer
	c.ClientListen = peers[id].Client
	if m := o.machines(); m != nil {
		c.PeerListen = m.ListenAddress(id, c.PeerListen)
		c.ClientListen = m.ListenAddress(id, c.ClientListen)
		dir = m.Folder(id)
		tls = path.Join(dir, "tls")
		useUploadedSecrets(&c, dir)
	}

	c.Cluster, c.Node, c.DataDir, c.Peers = o.Name, id, filepath.Join(dir, "data"), peers
	c.AdminListen = peers[id].Admin
	if o.needsCertificates() {
		c.TLSDir = tls
	}
	return c
}

// checkOwn rejects per-node settings, which the cluster chooses itself.
func checkOwn(c server.Config) []error {
	own := map[string]bool{
		"cluster":             c.Cluster != "",
		"node":                c.Node != 0,
		"data_dir":            c.DataDir != "",
		"peers":               c.Peers != nil,
		"join":                c.Join,
		"peer_listen":         c.PeerListen != "",
		"client_listen":       c.ClientListen != "",
		"admin_listen":        c.AdminListen != "",
		"tls_dir":             c.TLSDir != "",
		"client_cert_file":    c.ClientCertFile != "",
		"client_key_file":     c.ClientKeyFile != "",
		"admin_cert_file":     c.AdminCertFile != "",
		"admin_key_file":      c.AdminKeyFile != "",
		"adopt_copied_folder": c.AdoptCopiedDir,
		"PeerTransport":       c.PeerTransport != nil,
		"ClientListener":      c.ClientListener != nil,
		"AdminListener":       c.AdminListener != nil,
		"PeerListener":        c.PeerListener != nil,
		"OpenMachine":         c.OpenMachine != nil,
	}

	var errs valid.Errors
	for _, key := range slices.Sorted(maps.Keys(own)) {
		errs.Check(!own[key], "%s: must not be set, because the cluster chooses it", key)
	}
	return errs
}

func (o Options) nodeDir(id raft.NodeID) string {
	return filepath.Join(o.Dir, fmt.Sprintf("node-%d", id))
}

// binary returns the program to run.
func (o Options) binary() (string, error) {
	if o.Binary != "" {
		return o.Binary, nil
	}
	own, err := program.Own()
	if err != nil {
		return "", fmt.Errorf("Binary: %w", err)
	}
	return own, nil
}
