package dragonboat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/client"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/logger"
	"github.com/lni/dragonboat/v4/plugin/tan"
	"github.com/lni/dragonboat/v4/statemachine"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/peers/local"
	"github.com/raftmark/raftmark/internal/loopback"
)

const (
	shard       = 1
	rtt         = 10 * time.Millisecond // dragonboat's tick, which is the unit of its timeouts
	proposeWait = 10 * time.Second
)

// Candidates returns two benchmark adapters: dragonboat, with its default Pebble log, and dragonboat-tan, with the tan
// log.
func Candidates() []bench.Candidate {
	return []bench.Candidate{
		candidate("dragonboat", "its default LogDB on Pebble (v1, the commit it names), default LogDBConfig", false),
		candidate("dragonboat-tan", "plugin/tan, which its author recommends for speed; GetSmallMemLogDBConfig", true),
	}
}

func candidate(name, log string, onTan bool) bench.Candidate {
	return bench.Candidate{
		Name: name,
		Settings: map[string]string{
			"library": "github.com/lni/dragonboat/v4 v4.0.0-20250723143628-076c7f6497dc, one shard, no-op session",
			"log":     log,
			"network": "its TCP transport over loopback, without TLS (so with CRC)",
			"limits":  "its defaults; the state machine takes batches; no snapshots",
			"options": "PreVote, CheckQuorum; RTTMillisecond 10; election timeout in [election.min, 2 election.min)",
		},
		Start: func(ctx context.Context, o bench.SystemOptions) (bench.System, error) { return start(ctx, o, onTan) },
	}
}

// member is one node.
type member struct {
	id      uint64
	host    *dragonboat.NodeHost
	session *client.Session
	kept    *local.Kept
	applied atomic.Uint64
}

// Leads implements local.Node.
func (m *member) Leads() bool {
	leader, _, valid, err := m.host.GetLeaderID(shard)
	return err == nil && valid && leader == m.id
}

// Propose implements local.Node.
func (m *member) Propose(ctx context.Context, data []byte) error {
	state, err := m.host.Propose(m.session, data, proposeWait)
	if err != nil {
		return local.ErrDropped
	}
	select {
	case r := <-state.ResultC():
		state.Release()
		switch {
		case r.Completed():
			return nil
		case r.Dropped():
			return local.ErrDropped
		default:
			return errors.New("the command was not acknowledged: whether it was committed is not known")
		}
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Applied implements local.Node.
func (m *member) Applied() uint64 { return m.applied.Load() }

// Holds implements local.Node.
func (m *member) Holds(_ context.Context, data []byte) (bool, error) { return m.kept.Has(data), nil }

// Kill implements local.Node.
func (m *member) Kill() error {
	m.host.Close() // does not transfer leadership
	return nil
}

// cluster holds the settings that all nodes share.
type cluster struct {
	bench.SystemOptions
	onTan     bool
	addresses []string
}

func start(ctx context.Context, o bench.SystemOptions, onTan bool) (bench.System, error) {
	for _, name := range []string{
		"raft", "rsm", "transport", "grpc", "util", "nodehost", "dragonboat", "config", "settings", "logdb", "tan",
		"raftpb", "registry", "server", "pebblekv", "order", "tests", "gossip", "client", "fileutil", "storage",
	} {
		logger.GetLogger(name).SetLevel(logger.CRITICAL)
	}
	ports := new(loopback.Ports)
	addresses, err := ports.Addresses(o.Nodes)
	if err != nil {
		return nil, err
	}
	c := local.NewCluster(o.Nodes, cluster{o, onTan, addresses}.open)
	c.Ports = ports
	return c, c.Start(ctx)
}

func (c cluster) open(_ context.Context, id uint64) (local.Node, error) {
	hostConfig := config.NodeHostConfig{
		NodeHostDir: local.Dir(c.Dir, id), RaftAddress: c.addresses[id-1],
		RTTMillisecond: uint64(rtt / time.Millisecond),
	}
	if c.onTan {
		hostConfig.Expert.LogDBFactory = tan.Factory
		// The default configuration allocates 16 buffers of KVWriteBufferSize, 2 GiB in total, which take seconds to zero
		// when a node restarts in the same process. The smaller buffers still grow on demand.
		hostConfig.Expert.LogDB = config.GetSmallMemLogDBConfig()
	}
	host, err := dragonboat.NewNodeHost(hostConfig)
	if err != nil {
		return nil, err
	}
	members := map[uint64]dragonboat.Target{}
	for i, address := range c.addresses {
		members[uint64(i+1)] = address
	}
	m := &member{id: id, host: host, session: host.GetNoOPSession(shard), kept: local.NewKept(c.Keep)}
	create := func(uint64, uint64) statemachine.IConcurrentStateMachine { return machine{m} }
	if err := host.StartConcurrentReplica(members, false, create, config.Config{
		ReplicaID: id, ShardID: shard, CheckQuorum: true, PreVote: true,
		ElectionRTT: uint64(c.ElectionMin / rtt), HeartbeatRTT: max(1, uint64(c.Heartbeat/rtt)),
	}); err != nil {
		host.Close()
		return nil, fmt.Errorf("start its replica: %w", err)
	}
	return m, nil
}

// machine is a state machine that discards commands, except when tests record them.
type machine struct{ of *member }

// Update implements statemachine.IConcurrentStateMachine.
func (m machine) Update(entries []statemachine.Entry) ([]statemachine.Entry, error) {
	for _, e := range entries {
		m.of.kept.Apply(e.Cmd)
		m.of.applied.Store(e.Index)
	}
	return entries, nil
}

// Lookup implements statemachine.IConcurrentStateMachine. The benchmark does not read.
func (machine) Lookup(any) (any, error) { return nil, errors.ErrUnsupported }

// PrepareSnapshot implements statemachine.IConcurrentStateMachine. Snapshots are disabled.
func (machine) PrepareSnapshot() (any, error) { return nil, errors.ErrUnsupported }

// SaveSnapshot implements statemachine.IConcurrentStateMachine.
func (machine) SaveSnapshot(any, io.Writer, statemachine.ISnapshotFileCollection, <-chan struct{}) error {
	return errors.ErrUnsupported
}

// RecoverFromSnapshot implements statemachine.IConcurrentStateMachine. Snapshots are disabled.
func (machine) RecoverFromSnapshot(io.Reader, []statemachine.SnapshotFile, <-chan struct{}) error {
	return errors.ErrUnsupported
}

// Close implements statemachine.IConcurrentStateMachine.
func (machine) Close() error { return nil }
