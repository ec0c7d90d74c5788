package hashicorp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/peers/local"
	"github.com/raftmark/raftmark/internal/loopback"
)

const (
	appendEntries = 1024 // MaxAppendEntries; the highest value that the library allows
	cacheEntries  = 8192
	applyWait     = 10 * time.Second // timeout for enqueuing a command at the leader
	snapshotEvery = time.Second      // SnapshotInterval; randomized up to 2x, and skipped below 8192 new entries
	snapshotsKept = 2
	ioTimeout     = 10 * time.Second
)

// Candidate returns the benchmark adapter for hashicorp/raft.
func Candidate() bench.Candidate {
	return bench.Candidate{
		Name: "hashicorp-raft",
		Settings: map[string]string{
			"library": "github.com/hashicorp/raft v1.8.0",
			"log":     "github.com/hashicorp/raft-wal v0.4.0, its defaults, behind a LogCache of 8192 entries",
			"network": "NetworkTransport over loopback TCP, MaxRPCsInFlight 2 (its default and advice)",
			"limits":  "MaxAppendEntries 1024, BatchApplyCh; the state machine takes batches; SnapshotInterval 1 s",
			"options": "pre-vote; heartbeat timeout in [election.min, 2 election.min); leader lease election.min",
		},
		Start: start,
	}
}

// member is one node.
type member struct {
	raft      *raft.Raft
	log       *store
	transport *raft.NetworkTransport
	kept      *local.Kept
	dead      chan struct{} // closed by Kill
}

// Leads implements local.Node.
func (m *member) Leads() bool { return m.raft.State() == raft.Leader }

// Propose implements local.Node. After a shutdown, the library never completes the futures in its buffer
// (BatchApplyCh), so a separate goroutine waits for the future.
func (m *member) Propose(_ context.Context, data []byte) error {
	done := make(chan error, 1)
	future := m.raft.Apply(data, applyWait)
	go func() { done <- future.Error() }()
	select {
	case err := <-done:
		if errors.Is(err, raft.ErrNotLeader) { // after any other error the outcome is unknown
			return local.ErrDropped
		}
		return err
	case <-m.dead:
		return raft.ErrRaftShutdown
	}
}

// Applied implements local.Node.
func (m *member) Applied() uint64 { return m.raft.AppliedIndex() }

// Holds implements local.Node.
func (m *member) Holds(_ context.Context, data []byte) (bool, error) { return m.kept.Has(data), nil }

// Kill implements local.Node.
func (m *member) Kill() error {
	close(m.dead)
	err := m.raft.Shutdown().Error() // closes the transport, without a leadership transfer
	m.transport.CloseStreams()       // Shutdown leaves pooled connections open
	return errors.Join(err, m.log.Close())
}

// store is a WAL and its segment metadata database, which the WAL does not close.
type store struct {
	*wal.WAL
	meta *metadb.BoltMetaDB
}

// Close closes the WAL and the database.
func (s *store) Close() error { return errors.Join(s.WAL.Close(), s.meta.Close()) }

// cluster holds the settings that all nodes share.
type cluster struct {
	bench.SystemOptions
	addresses []string
}

func start(ctx context.Context, o bench.SystemOptions) (bench.System, error) {
	ports := new(loopback.Ports)
	addresses, err := ports.Addresses(o.Nodes)
	if err != nil {
		return nil, err
	}
	c := local.NewCluster(o.Nodes, cluster{o, addresses}.open)
	c.Ports = ports
	return c, c.Start(ctx)
}

func (c cluster) config(id uint64) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(strconv.FormatUint(id, 10))
	config.HeartbeatTimeout = c.ElectionMin
	config.ElectionTimeout = c.ElectionMin
	config.LeaderLeaseTimeout = c.ElectionMin
	config.MaxAppendEntries = appendEntries
	config.BatchApplyCh = true
	config.SnapshotInterval = snapshotEvery
	config.Logger = hclog.NewNullLogger()
	return config
}

func (c cluster) open(_ context.Context, id uint64) (n local.Node, err error) {
	dir := local.Dir(c.Dir, id)
	log, err := openLog(dir)
	if err != nil {
		return nil, fmt.Errorf("open its log: %w", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, log.Close())
		}
	}()
	cache, err := raft.NewLogCache(cacheEntries, log)
	if err != nil {
		return nil, err
	}
	address := c.addresses[id-1]
	transport, err := raft.NewTCPTransportWithConfig(address, nil, &raft.NetworkTransportConfig{
		MaxPool: 3, Timeout: ioTimeout, Logger: hclog.NewNullLogger(),
	})
	if err != nil {
		return nil, err
	}
	config := c.config(id)
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(dir, snapshotsKept, config.Logger)
	if err != nil {
		return nil, errors.Join(err, transport.Close())
	}
	var servers []raft.Server
	for i, address := range c.addresses {
		servers = append(servers, raft.Server{
			ID: raft.ServerID(strconv.Itoa(i + 1)), Address: raft.ServerAddress(address),
		})
	}
	err = raft.BootstrapCluster(config, cache, log, snapshots, transport, raft.Configuration{Servers: servers})
	if err != nil && !errors.Is(err, raft.ErrCantBootstrap) { // ErrCantBootstrap: the node has existing state
		return nil, errors.Join(err, transport.Close())
	}
	m := &member{log: log, transport: transport, kept: local.NewKept(c.Keep), dead: make(chan struct{})}
	if m.raft, err = newRaft(config, machine{m.kept}, cache, log, snapshots, transport); err != nil {
		return nil, errors.Join(err, transport.Close())
	}
	return m, nil
}

// newRaft converts the library's panic on an unreadable log to an error. With raft-wal v0.4.0, that happens on a node's
// second restart if it truncated entries after the first (hashicorp/raft-wal#31, fixed after v0.4.0).
func newRaft(
	config *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore,
	transport raft.Transport,
) (r *raft.Raft, err error) {
	defer func() {
		if why := recover(); why != nil {
			err = fmt.Errorf("the library panicked: %v", why)
		}
	}()
	return raft.NewRaft(config, fsm, logs, stable, snapshots, transport)
}

// machine is a state machine that discards commands, except when tests record them.
type machine struct{ kept *local.Kept }

// Apply implements raft.FSM.
func (m machine) Apply(log *raft.Log) any {
	m.kept.Apply(log.Data)
	return nil
}

// ApplyBatch implements raft.BatchingFSM.
func (m machine) ApplyBatch(logs []*raft.Log) []any {
	for _, log := range logs {
		if log.Type == raft.LogCommand {
			m.kept.Apply(log.Data)
		}
	}
	return make([]any, len(logs))
}

// Snapshot implements raft.FSM.
func (m machine) Snapshot() (raft.FSMSnapshot, error) { return snapshot{m.kept.Clone()}, nil }

// Restore implements raft.FSM.
func (m machine) Restore(from io.ReadCloser) error {
	return errors.Join(m.kept.Load(from), from.Close())
}

// snapshot is a copy of the machine's state, which is empty except in tests.
type snapshot struct{ kept *local.Kept }

// Persist implements raft.FSMSnapshot. The library closes the sink.
func (s snapshot) Persist(sink raft.SnapshotSink) error { return s.kept.Save(sink) }

// Release implements raft.FSMSnapshot.
func (snapshot) Release() {}

// openLog opens the log of a node.
func openLog(dir string) (*store, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil { // the library requires an existing directory
		return nil, err
	}
	meta := &metadb.BoltMetaDB{}
	log, err := wal.Open(dir, wal.WithLogger(hclog.NewNullLogger()), wal.WithMetaStore(meta))
	if err != nil {
		return nil, errors.Join(err, meta.Close())
	}
	return &store{log, meta}, nil
}
