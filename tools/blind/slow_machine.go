package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

// slowMachine is a state machine that sleeps for a fixed time per applied entry.
type slowMachine struct {
	replica.Machine
	perEntry time.Duration
}

func (m slowMachine) Apply(span raft.Span, results [][]byte) error {
	if results != nil { // sleep only on the leader, so that shutdown stays fast
		time.Sleep(m.perEntry * time.Duration(len(span.Entries)))
	}
	return m.Machine.Apply(span, results)
}

// measureSlowMachine diagnoses three nodes in this process, because raftmark node cannot run a slowMachine.
func (h harness) measureSlowMachine(ctx context.Context, r *run, input string) (err error) {
	p := r.Plant
	peers := map[raft.NodeID]server.Peer{}
	configs := make([]server.Config, 3)
	var admins []string
	for i := range configs {
		c := &configs[i]
		*c = server.Config{
			Node:          raft.NodeID(i + 1),
			DataDir:       filepath.Join(h.work, fmt.Sprint(i+1)),
			Peers:         peers,
			WALPrimeBytes: 16 << 20,
			OpenMachine:   func(string) (replica.Machine, error) { return slowMachine{kv.NewNull(), p.Apply}, nil },
		}

		for _, l := range []*net.Listener{&c.PeerListener, &c.AdminListener} {
			if *l, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
				return err
			}
		}

		admins = append(admins, c.AdminListener.Addr().String())
		peers[c.Node] = server.Peer{Peer: c.PeerListener.Addr().String(), Admin: admins[i]}
	}

	var nodes []*server.Node
	for _, c := range configs {
		node, startErr := server.Start(c)
		if startErr != nil {
			return startErr
		}
		defer func() { err = errors.Join(err, node.Abort()) }()
		nodes = append(nodes, node)
	}

	leads := -1
	for leads < 0 {
		if err := await.Pause(ctx, 20*time.Millisecond); err != nil {
			return err
		}
		leads = slices.IndexFunc(nodes, func(n *server.Node) bool { return propose(ctx, n) == nil })
	}

	var client samples
	var group errgroup.Group
	loading, stop := context.WithCancel(ctx)
	target := loadgen.TargetFunc(func(ctx context.Context, _ *loadgen.Op) error { return propose(ctx, nodes[leads]) })
	group.Go(func() error { return client.generate(loading, p.Load.options(p.Seed), target) })
	_ = await.Pause(ctx, warmup) // the caller reports a canceled context
	r.Answer, r.Took = explain(ctx, h.raftmark,
		"--admin", strings.Join(admins, ","), "--duration", observe.String(), "--save", input)
	stop()
	err = group.Wait()
	r.Client = client.latency()
	return err
}

func propose(ctx context.Context, n *server.Node) error {
	done := make(chan error, 1)
	n.Replica().Propose(&replica.Proposal{Data: []byte("x"), Done: func(p *replica.Proposal) { done <- p.Err }})
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
