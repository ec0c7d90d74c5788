package cluster_test

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// A custom cluster name would not match the generated certificates.
func TestInprocRejectsCustomClusterName(t *testing.T) {
	o := cluster.InprocOptions{Dir: t.TempDir(), Config: server.Config{Cluster: "c"}}
	if c, err := cluster.StartInproc(t.Context(), o); !server.IsConfig(err) {
		t.Errorf("got %v, %v, want a configuration error", c, err)
	}
}

func TestInprocCommitsOnEveryTransport(t *testing.T) {
	for _, transport := range transportkind.All() {
		t.Run(transport, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			c, err := cluster.StartInproc(ctx, cluster.InprocOptions{
				Dir: t.TempDir(),
				Config: server.Config{
					Transport:  transport,
					LogStorage: server.StorageMem,
					Machine:    server.MachineMem,
				},
			})
			if err != nil {
				t.Fatal(err)
			}

			for range 100 {
				if err := c.Propose(ctx, kv.AppendSet(nil, []byte("k"), []byte("v"), 0)); err != nil {
					t.Fatal(err)
				}
			}
			if err := c.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

// startInproc starts three nodes in this process. It returns a context with the test's timeout, the cluster and its
// leader.
func startInproc(t *testing.T) (context.Context, *cluster.Inproc, *server.Node) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(cancel)
	c, err := cluster.StartInproc(ctx, cluster.InprocOptions{
		Dir: t.TempDir(),
		Config: server.Config{
			LogStorage:    server.StorageSegments,
			Machine:       server.MachineMem,
			WALPrimeBytes: storage.WALPrimeOff,
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})

	leader, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return ctx, c, leader
}

// Under open-loop load, proposals accumulate throughout an outage. If each of them polled the nodes for a leader, the
// polling would starve the election of CPU time.
func TestInprocProposalsShareOneLeaderLookup(t *testing.T) {
	const proposals = 200
	ctx, c, leader := startInproc(t)
	leaderID := uint64(leader.Config().Node)
	followerID := leaderID%3 + 1
	if err := errors.Join(c.Kill(leaderID), c.Kill(followerID)); err != nil {
		t.Fatal(err)
	}

	outcomes := make(chan error, proposals)
	for range proposals {
		go func() { outcomes <- c.Propose(ctx, kv.AppendSet(nil, []byte("k"), []byte("v"), 0)) }()
	}

	buffer := make([]byte, 4<<20)
	stacks := ""
	if _, err := await.Until(ctx, time.Hour, func() bool {
		stacks = string(buffer[:runtime.Stack(buffer, true)])
		return strings.Count(stacks, "(*Inproc).Propose(")+len(outcomes) >= proposals
	}); err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(stacks, "(*Inproc).Leader("); n > 1 {
		t.Errorf("got %d proposals that poll for a leader, want at most 1", n)
	}
	if err := c.Restart(ctx, followerID); err != nil {
		t.Fatal(err)
	}

	for range proposals {
		// ErrUnknown is acceptable, because a further election can leave the outcome of a proposal unknown.
		if err := <-outcomes; err != nil && (ctx.Err() != nil || !errors.Is(err, replica.ErrUnknown)) {
			t.Fatal(err)
		}
	}
}

// If a leader stops abruptly, as after a disk error, its last status still reports it as the leader.
func TestInprocDoesNotReturnAStoppedLeader(t *testing.T) {
	ctx, c, stoppedLeader := startInproc(t)
	if err := stoppedLeader.Abort(); err != nil {
		t.Fatal(err)
	}
	if leader, err := c.Leader(ctx); err != nil || leader == stoppedLeader {
		t.Fatalf("Leader returned error %v or the stopped node, want the new leader", err)
	}
	err := c.Propose(ctx, make([]byte, raft.EntryDataBytesMax+1))
	if !errors.Is(err, replica.ErrTooLarge) || ctx.Err() != nil {
		t.Errorf("got %v, want %v without retries", err, replica.ErrTooLarge)
	}
}
