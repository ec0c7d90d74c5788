package etcdraft

import (
	"context"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/peers/local"
	"github.com/raftmark/raftmark/internal/loopback"
)

type config struct {
	bench.SystemOptions
	addresses []string
}

func (c config) voters() []uint64 {
	voters := make([]uint64, c.Nodes)
	for i := range voters {
		voters[i] = uint64(i + 1)
	}
	return voters
}

// Candidate returns the benchmark adapter for go.etcd.io/raft.
func Candidate() bench.Candidate {
	return bench.Candidate{
		Name: "etcd-raft",
		Settings: map[string]string{
			"library": "go.etcd.io/raft/v3 v3.7.0, RawNode in an own loop, AsyncStorageWrites",
			"log":     "Pebble v2.1.7, one synced batch for all appends that wait; MemoryStorage for recent entries",
			"network": "loopback TCP, one connection a direction, protobuf frames",
			"limits":  "MaxSizePerMsg 1 MiB, MaxInflightMsgs 256, MaxInflightBytes 64 MiB",
			"options": "PreVote, CheckQuorum; tick 10 ms; election timeout in [election.min, 2 election.min)",
		},
		Start: start,
	}
}

func start(ctx context.Context, o bench.SystemOptions) (bench.System, error) {
	ports := new(loopback.Ports)
	addresses, err := ports.Addresses(o.Nodes)
	if err != nil {
		return nil, err
	}
	c := local.NewCluster(o.Nodes, func(_ context.Context, id uint64) (local.Node, error) {
		return startNode(config{o, addresses}, id)
	})
	c.Ports = ports
	return c, c.Start(ctx)
}
