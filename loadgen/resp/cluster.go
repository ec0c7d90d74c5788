package resp

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/slot"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// slotsBytesMax bounds the reply to CLUSTER SLOTS.
const slotsBytesMax = 1 << 20

// Cluster sends each operation to the master of its key's slot. It reads the slot map once, in WaitReady. Each master
// and its replicas form a separate [Target], which follows a failover. Without sharding, a Cluster is a single Target.
type Cluster struct {
	seed *Target

	mu     sync.Mutex // guards the fields below until WaitReady has returned
	closed bool
	shards []*Target
	of     *[slot.Count]*Target // target for each slot; nil if the keys are not sharded
}

var _ loadgen.Batcher = (*Cluster)(nil)

// NewCluster starts connecting to the nodes and returns at once; WaitReady waits for all masters.
func NewCluster(opts Options) (*Cluster, error) {
	seed, err := New(opts)
	if err != nil {
		return nil, err
	}
	return &Cluster{seed: seed}, nil
}

// Options returns the effective options.
func (c *Cluster) Options() Options { return c.seed.opts }

// Masters returns the number of shards.
func (c *Cluster) Masters() int { return max(1, len(c.shards)) }

// Leader returns the addresses of the nodes that currently receive the load, or "".
func (c *Cluster) Leader() string {
	if c.of == nil {
		return c.seed.Leader()
	}
	var leaders []string
	for _, shard := range c.shards {
		if addr := shard.Leader(); addr != "" {
			leaders = append(leaders, addr)
		}
	}
	return strings.Join(leaders, ",")
}

// WaitReady blocks until every shard has a leader. It returns the same errors as Target.WaitReady. Call it before
// Submit.
func (c *Cluster) WaitReady(ctx context.Context) error {
	if c.of != nil {
		return nil
	}
	if err := c.seed.WaitReady(ctx); err != nil {
		return err
	}

	ranges, err := c.seed.slots(c.seed.Leader())
	if err != nil {
		return fmt.Errorf("ask for the slots: %w", err)
	}

	if len(mastersOf(ranges)) < 2 {
		return nil
	}
	if err := c.split(ranges); err != nil {
		return err
	}

	for _, shard := range c.shards {
		if err := shard.WaitReady(ctx); err != nil {
			return err
		}
	}
	return c.seed.Close() // if left open, the seed target would search for a leader after a master fails
}

// split creates a Target for each master.
func (c *Cluster) split(ranges []slotRange) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.closed {
		return leader.ErrClosed
	}

	of := new([slot.Count]*Target)
	byMaster := map[string]*Target{}
	covered := 0
	for _, r := range ranges {
		shard := byMaster[r.nodes[0]]
		if shard == nil {
			opts := c.seed.opts
			opts.Addrs, opts.ProbeKey = r.nodes, keyWithin(opts.ProbeKey, r)
			var err error
			if shard, err = newTarget(opts, c.seed.held); err != nil {
				return fmt.Errorf("master %s: %w", r.nodes[0], err)
			}
			byMaster[r.nodes[0]] = shard
			c.shards = append(c.shards, shard)
		}

		for at := r.from; at <= r.to; at++ {
			of[at] = shard
			covered++
		}
	}

	if covered != slot.Count {
		return fmt.Errorf("%d of %d slots have a master: want all", covered, slot.Count)
	}

	c.of = of
	return nil
}

// Submit implements loadgen.Target.
func (c *Cluster) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	if c.of == nil {
		c.seed.Submit(op, done)
		return
	}
	c.of[slot.Of(op.Key)].Submit(op, done)
}

// Hold implements loadgen.Batcher.
func (c *Cluster) Hold() { c.seed.Hold() }

// Reentrant implements loadgen.Batcher.
func (c *Cluster) Reentrant(outer loadgen.Target) bool { return outer == c }

// Flush implements loadgen.Batcher.
func (c *Cluster) Flush() { c.seed.Flush() }

// Close implements loadgen.Target.
func (c *Cluster) Close() error {
	c.mu.Lock()
	c.closed = true
	shards := c.shards
	c.mu.Unlock()
	var closing sync.WaitGroup
	for _, target := range append([]*Target{c.seed}, shards...) {
		closing.Go(func() { _ = target.Close() }) // Target.Close never fails
	}
	closing.Wait()
	return nil
}

// slotRange is a row of CLUSTER SLOTS: an inclusive range of slots, with its master followed by its replicas.
type slotRange struct {
	from, to int
	nodes    []string
}

func mastersOf(ranges []slotRange) map[string]bool {
	masters := map[string]bool{}
	for _, r := range ranges {
		masters[r.nodes[0]] = true
	}
	return masters
}

// slots fetches the slot map from the node at addr. It returns no ranges if the server is not a cluster. Such a server
// may reply with an error, stay silent, or close the connection, as proxies without that command do.
func (t *Target) slots(addr string) ([]slotRange, error) {
	sock, err := t.dial(addr)
	if err != nil {
		return nil, err
	}
	defer sock.Close()

	if err := t.opts.login(sock, t.loginTimeout()); err != nil {
		return nil, err
	}

	request := redcon.AppendBulkString(appendCommand(nil, "CLUSTER", 1), "SLOTS")
	reply, err := ask(sock, request, slotsBytesMax, t.loginTimeout())
	if err != nil || reply.Type != redcon.Array {
		return nil, t.ctx.Err()
	}
	return parseSlots(reply, addr)
}

// parseSlots parses a CLUSTER SLOTS reply: [[from, to, [host, port, ...], ...], ...]. The parameter asked is the
// address of the node that sent the reply.
func parseSlots(reply redcon.RESP, asked string) (ranges []slotRange, err error) {
	reply.ForEach(func(row redcon.RESP) bool {
		r := slotRange{from: -1, to: -1}
		fields := 0
		row.ForEach(func(field redcon.RESP) bool {
			switch fields++; {
			case fields == 1:
				r.from = int(field.Int())
			case fields == 2:
				r.to = int(field.Int())
			default:
				if addr := nodeAddress(field, asked); addr != "" {
					r.nodes = append(r.nodes, addr)
				}
			}
			return true
		})

		if r.from < 0 || r.to < r.from || r.to >= slot.Count || len(r.nodes) == 0 {
			err = errors.New("CLUSTER SLOTS: a row has no slots or no master")
			return false
		}

		ranges = append(ranges, r)
		return true
	})

	return ranges, err
}

// nodeAddress parses [host, port, ...]. If the host is unknown, it uses the host of the queried node.
func nodeAddress(node redcon.RESP, asked string) string {
	var fields []string
	node.ForEach(func(field redcon.RESP) bool {
		fields = append(fields, field.String())
		return len(fields) < 2
	})
	if len(fields) < 2 {
		return ""
	}
	return movedTo([]byte("MOVED 0 "+fields[0]+":"+fields[1]), asked)
}

// keyWithin appends a suffix to key so that its slot is within r.
func keyWithin(key string, r slotRange) string {
	for n := 0; ; n++ {
		near := key + ":" + strconv.Itoa(n)
		if at := slot.Of([]byte(near)); r.from <= at && at <= r.to {
			return near
		}
	}
}
