package systemfile

import (
	"context"
	"fmt"
	"net"

	"github.com/raftmark/raftmark/bench/system/product"
)

// State implements [product.Cluster]. If the node is neither a leader nor a follower, the error includes the request
// and the reply.
func (c *cluster) State(ctx context.Context, n product.Node) (product.State, error) {
	var err error
	switch {
	case c.leader != nil:
		var leads bool
		leads, err = c.follow(ctx, n)
		if leads {
			return product.State{Leads: true}, nil
		}
	case c.ready == nil:
		var conn net.Conn
		if conn, err = new(net.Dialer).DialContext(ctx, "tcp", n.Address(0)); err == nil {
			_ = conn.Close() // nothing was sent
		}
	}
	if err == nil && c.ready != nil {
		err = c.ready.locate(c.succeeds(ctx, c.ready, c.scope(n), n))
	}

	return product.State{Follows: err == nil}, err
}

// role reports whether a node is the leader. It returns an error if the node is neither a leader nor a follower.
func (c *cluster) role(ctx context.Context, n product.Node) (x exchange, leads bool, err error) {
	if x, err = c.ask(ctx, c.leader, c.scope(n), n); err != nil {
		return x, false, err
	}
	failed := x.check()
	switch {
	case x.is(c.leads), c.leads == nil && failed == nil:
		return x, true, nil
	case x.is(c.follows), c.follows == nil && (failed == nil || c.leads == nil):
		return x, false, nil
	case failed == nil:
		failed = x.unexpected(", which meets neither leads nor follows (" + c.Position("leader.leads") + ")")
	}
	return x, false, x.failure(failed)
}

// progress is the state of a node since it became a follower. The goal is fixed, because a follower under load is
// always a little behind the leader's latest reply.
type progress struct {
	goal    *reply // the leader's reply when the node was first seen as a follower
	reached bool
}

// follow is like role, and returns [product.ErrBehind] for a follower that has not yet met "caught_up".
func (c *cluster) follow(ctx context.Context, n product.Node) (leads bool, err error) {
	x, leads, err := c.role(ctx, n)
	if c.caughtUp == nil {
		return leads, c.leader.locate(err)
	}

	c.mu.Lock()
	p := c.progress[n.ID]
	leader := c.leading
	if leads {
		c.leading = &n
	}
	if leads || err != nil {
		delete(c.progress, n.ID)
	}
	c.mu.Unlock()
	if leads || err != nil || p.reached {
		return leads, c.leader.locate(err)
	}

	if p.goal == nil && leader != nil {
		if answer, leads, _ := c.role(ctx, *leader); leads { // otherwise, a later call finds the leader
			p.goal = answer.reply
		}
	}
	if p.goal == nil {
		return false, c.leader.locate(fmt.Errorf("leader: %w, because no node meets leads", product.ErrBehind))
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	x.leaderReply = p.goal
	p.reached = x.is(c.caughtUp)
	c.progress[n.ID] = p
	if p.reached {
		return false, nil
	}

	return false, c.leader.locate(x.failure(
		fmt.Errorf("%w: %w", product.ErrBehind, x.unexpected(", want "+c.caughtUp.String()))))
}

// LeaderQuery implements [product.LeaderQuerier].
func (c *cluster) LeaderQuery(ctx context.Context, n product.Node) (request, reply string) {
	if c.leader == nil {
		return "", ""
	}
	x, err := c.ask(ctx, c.leader, c.scope(n), n)
	if err != nil {
		return c.excerpt(x.sent.String()), ""
	}
	return c.excerpt(x.sent.String()), c.excerpt(x.reply.String())
}
