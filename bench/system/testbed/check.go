package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// attemptWithin is the timeout for the first attempt of a write in Check. It doubles after each timeout.
	attemptWithin = 2 * time.Second
	// listenWithin is how long the "start" step waits for the nodes to open their ports or exit.
	listenWithin = 3 * time.Second
)

// Step is the outcome of one step of [Check].
type Step struct {
	Name   string
	Detail string // what the step found, if it succeeded
	Took   time.Duration
	Err    error
}

// Check starts a server and runs a smoke test of its system file. It reports each step, and stops at the first failure,
// which is a [NodeError] if a server may have caused it. Options.StartWithin is the timeout for each step.
func Check(ctx context.Context, o Options, report func(Step)) (err error) {
	k := &checker{Cluster: newCluster(o)}
	defer func() {
		if k.client != nil {
			err = errors.Join(err, k.client.Close())
		}
		err = errors.Join(err, k.Close())
	}()

	for _, step := range []struct {
		name string
		do   func(context.Context) (string, error)
	}{
		{"start", k.start}, {"form", k.formed}, {"write", k.write}, {"read", k.read}, {"leader", k.leader},
		{"kill", k.kill}, {"restart", k.restart},
	} {
		s, began := Step{Name: step.name}, time.Now()
		if k.servers == nil { // there are no processes to monitor yet
			s.Detail, s.Err = step.do(ctx)
		} else {
			s.Err = k.guarded(ctx, func(ctx context.Context) (err error) {
				s.Detail, err = step.do(ctx)
				return err
			})
		}

		if errors.Is(s.Err, system.ErrNoLeader) {
			s.Err = k.withLeaderQuery(ctx, s.Err)
		}
		if s.Err != nil && k.servers != nil && !errors.As(s.Err, new(*NodeError)) && !product.IsFatal(s.Err) {
			s.Err = withLog{s.Err, k.witness().failure(s.Err)}
		}

		s.Took = time.Since(began)
		report(s)
		if s.Err != nil {
			return fmt.Errorf("%s: %w", s.Name, s.Err)
		}
	}

	return nil
}

// withLog adds the log of a node to an error that concerns the whole cluster, without changing its message.
type withLog struct {
	error
	node error
}

func (w withLog) Unwrap() error { return w.node }

type checker struct {
	*Cluster
	client *failover.Target
	victim uint64
}

// withLeaderQuery adds the leader query and the reply of each running node to err.
func (k *checker) withLeaderQuery(ctx context.Context, err error) error {
	querier, ok := k.servers.(product.LeaderQuerier)
	if !ok {
		return err
	}

	var requests, replies []string
	for _, n := range k.nodes {
		if !n.runs() {
			continue
		}
		ask, cancel := context.WithTimeout(ctx, max(attemptWithin, k.askWithin))
		request, reply := querier.LeaderQuery(ask, n.at)
		cancel()
		requests = append(requests, fmt.Sprintf("node %d: %s", n.at.ID, request))
		replies = append(replies, fmt.Sprintf("node %d: %s", n.at.ID, cmp.Or(reply, "(none)")))
	}

	return &product.ExchangeError{Request: strings.Join(requests, "\n"), Reply: strings.Join(replies, "\n"), Err: err}
}

// witness returns the first running node, or node 1 if none is running.
func (k *checker) witness() *member {
	for _, n := range k.nodes {
		if n.runs() {
			return n
		}
	}
	return k.nodes[0]
}

func (k *checker) start(ctx context.Context) (string, error) {
	p := k.opts.Product
	if err := Installed(p); err != nil {
		return "", err
	}

	version, err := p.Version(ctx)
	if err == nil {
		err = k.launch(ctx)
	}
	if err == nil {
		err = k.awaitListening(ctx)
	}
	if p.Nodes == 1 {
		return "1 node of " + withVersion(p.Title, version), err
	}

	return fmt.Sprintf("%d nodes of %s", p.Nodes, withVersion(p.Title, version)), err
}

// awaitListening waits until all nodes have opened their first port. It returns an error if a server exits first, for
// example because of invalid arguments. A timeout is not an error, because some servers take longer to start.
func (k *checker) awaitListening(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, listenWithin)
	defer cancel()
	for open := 0; open < len(k.nodes) && k.exited() == nil && await.Pause(ctx, askEvery) == nil; {
		if conn, err := new(net.Dialer).DialContext(ctx, "tcp", k.nodes[open].at.Address(0)); err == nil {
			_ = conn.Close() // nothing was sent
			open++
		}
	}
	return k.exited()
}

func (k *checker) formed(ctx context.Context) (string, error) { return "all nodes serve", k.form(ctx) }

// The key and the value that Check uses. The value contains only characters that the drivers send unchanged.
const (
	checkKey   = "raftmark:check"
	checkValue = "0123456789abcdef-raftmark.check"
)

func (k *checker) write(ctx context.Context) (string, error) {
	k.client = failover.New(k.places(), k.servers.Dial, k.clock)
	return "acknowledged", product.Locate(k.opts.Product, "write", k.set(ctx, checkKey))
}

func (k *checker) read(ctx context.Context) (string, error) {
	return "the value matches, and an unwritten key is absent",
		product.Verify(ctx, k.opts.Product, k.servers, k.places(), true)
}

func (k *checker) leader(ctx context.Context) (string, error) {
	if k.opts.Product.LeaderUnknown {
		k.victim = 1
		return "unknown: faults target the nodes in turn", nil
	}

	err := product.Until(ctx, func() error {
		states, _ := k.ask(ctx)
		leaders := leadersOf(states)
		if len(leaders) == 0 {
			return system.ErrNoLeader
		}
		if len(leaders) > 1 {
			return fmt.Errorf("%d nodes report that they are the leader %v, want 1", len(leaders), leaders)
		}
		k.victim = leaders[0]
		return nil
	})

	return fmt.Sprintf("node %d", k.victim), product.Locate(k.opts.Product, "leader.leads", err)
}

func (k *checker) kill(ctx context.Context) (string, error) {
	if _, _, err := k.Kill(ctx, k.victim); err != nil || len(k.nodes) < 3 {
		return fmt.Sprintf("killed node %d; a failover needs 3 nodes", k.victim), err
	}
	if err := k.set(ctx, checkKey+":2"); err != nil {
		return "", fmt.Errorf("write without node %d: %w", k.victim, err)
	}
	if k.opts.Product.LeaderUnknown {
		return fmt.Sprintf("writes continue without node %d", k.victim), nil
	}

	var next uint64
	err := product.Until(ctx, func() (err error) {
		if next, err = k.Leader(ctx); err == nil && next == k.victim {
			err = fmt.Errorf("node %d is still reported as the leader", next)
		}
		return err
	})
	return fmt.Sprintf("node %d took over from node %d", next, k.victim), err
}

func (k *checker) restart(ctx context.Context) (string, error) {
	if err := k.Restart(ctx, k.victim); err != nil {
		return "", err
	}
	if err := k.AwaitCaughtUp(ctx); err != nil {
		return "", err
	}
	return fmt.Sprintf("node %d serves again", k.victim), k.set(ctx, checkKey+":3")
}

// set repeats a write until it is acknowledged.
func (k *checker) set(ctx context.Context, key string) error {
	var last error
	within := attemptWithin
	return product.Until(ctx, func() error {
		op := &loadgen.Op{Kind: loadgen.Set, Key: []byte(key), Value: []byte(checkValue), Deadline: k.clock.Now() + within}
		done := make(chan struct{})
		k.client.Submit(op, func(*loadgen.Op) { close(done) })
		select {
		case <-done:
		case <-ctx.Done():
			return cmp.Or(last, errors.New("the write got no reply"))
		}

		if op.Outcome == loadgen.OK {
			return nil
		}

		timedOut := errors.Is(op.Err, context.DeadlineExceeded)
		if timedOut {
			within *= 2
		}
		if last == nil || !timedOut { // a reply is more informative than a timeout
			last = op.Err
		}
		return cmp.Or(k.client.Err(), last)
	})
}
