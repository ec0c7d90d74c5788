package systemfile

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
)

// startWithinDefault limits a step or an init command if neither the file nor the caller sets a limit.
const startWithinDefault = 2 * time.Minute

// forLeaderOnly is the default value of "for" in a maintenance task.
const forLeaderOnly = "leader"

// step is one entry of "form", "after_start" or a maintenance task.
type step struct {
	request *request
	nodes   string
	toFirst bool
	timeout time.Duration // 0 for the default
}

// Form implements [product.Cluster].
func (c *cluster) Form(ctx context.Context) error {
	for _, st := range c.form {
		for _, n := range c.nodes {
			if err := c.step(ctx, st, n, product.Until); err != nil {
				return fmt.Errorf("%s: %w", n.Label(), err)
			}
		}
	}
	return nil
}

// AfterStart implements [product.Scripted].
func (c *cluster) AfterStart(n product.Node) func(context.Context) error {
	if len(c.afterStart) == 0 {
		return nil
	}
	return func(ctx context.Context) (err error) {
		for i := 0; err == nil && i < len(c.afterStart); i++ {
			err = c.step(ctx, c.afterStart[i], n, product.Until)
		}
		return err
	}
}

// Maintain implements [product.Maintainer]. It does not retry, because a retry would hide a failure.
func (c *cluster) Maintain(ctx context.Context, task string, leader product.Node) error {
	once := func(_ context.Context, attempt func() error) error { return attempt() }
	for _, st := range c.maintenance[task] {
		for _, n := range c.nodes {
			if st.nodes == forLeaderOnly && n.ID != leader.ID {
				continue
			}
			if err := c.step(ctx, st, n, once); err != nil {
				return fmt.Errorf("%s: %w", n.Label(), err)
			}
		}
	}
	return nil
}

// step sends a request, if it applies to node n. try makes the attempts. One attempt may take all of the step's time.
func (c *cluster) step(
	ctx context.Context, st step, n product.Node, try func(context.Context, func() error) error,
) error {
	if first := n.ID == c.nodes[0].ID; (st.nodes == "first" && !first) || (st.nodes == "others" && first) {
		return nil
	}

	s := c.scope(n)
	to := n
	c.mu.Lock()
	s.firstStart = c.starts[n.ID] == 1
	c.mu.Unlock()

	if applies, err := st.request.applies(s); !applies {
		return st.request.locate(err)
	}
	if st.toFirst {
		to = c.nodes[0]
	}

	within := cmp.Or(st.timeout, c.within)
	ctx, cancel := context.WithTimeoutCause(ctx, within, fmt.Errorf("no success within %v", within))
	defer cancel()

	var last error
	return try(ctx, func() error {
		// Keep the previous error if the step's deadline interrupted this attempt, because it is more informative.
		if err := c.succeeds(ctx, st.request, s, to); err == nil || last == nil || !await.Expired(ctx) {
			last = st.request.locate(err)
		}
		return last
	})
}
