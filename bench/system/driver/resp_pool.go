package driver

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// respClient is a pool of pipelined connections.
type respClient struct {
	options Options
	started time.Time
	open    context.Context // canceled by Close
	close   context.CancelCauseFunc

	mu   sync.Mutex
	pool *connpool.Pool[*respConn] // a slot connects when it is first used
	// The slots of the latest read and write. The pool prefers them until their requests are written.
	latestRead, latestWrite *connpool.Slot[*respConn]
}

var _ Starter = (*respClient)(nil)

// NewRESP returns a RESP client that connects on demand.
func NewRESP(o Options) Client {
	size := connpool.Size{
		Min:      cmp.Or(o.Conns, connpool.DefaultMin),
		Max:      cmp.Or(o.Conns, connpool.DefaultMax),
		DepthMax: math.MaxInt32, // a respConn has its own limits
	}
	c := &respClient{options: o, started: time.Now(), pool: connpool.New[*respConn](size)}
	c.open, c.close = context.WithCancelCause(context.Background())

	for range size.Min {
		c.pool.Add(nil)
	}
	return c
}

func (c *respClient) With(ctx context.Context, op *loadgen.Op, use func(Sender) error) error {
	if c.open.Err() != nil {
		return product.Refused(errClosed)
	}

	deadline, _ := ctx.Deadline()
	slot, conn := c.acquire(deadline, op)
	defer c.release(slot)

	if err := conn.awaitReady(ctx); err != nil {
		return err
	}
	return use(conn)
}

// acquire chooses a connection, and replaces it if it has been closed.
func (c *respClient) acquire(deadline time.Time, op *loadgen.Op) (*connpool.Slot[*respConn], *respConn) {
	c.mu.Lock()
	defer c.mu.Unlock()

	var request connpool.Request
	if op != nil {
		request = connpool.Request{Writes: op.Kind.Writes(), Scheduled: !op.Closed, Due: op.Intended}
	}

	latest := &c.latestRead
	if request.Writes {
		latest = &c.latestWrite
	}
	if slot := *latest; slot != nil {
		slot.Unwritten = slot.Conn.unwritten.Load()
	}

	slot := c.pool.Acquire(request)
	*latest = slot
	if op != nil {
		op.Conns = c.pool.Busy()
		op.Depth = slot.Depth()
		for c.pool.Grow(time.Since(c.started)) {
			go c.grow()
		}
	}

	if old := slot.Conn; old != nil && slot.Depth() == 1 {
		if sock := old.sock.Load(); sock != nil && !sock.idle() {
			old.fail(errors.New("the server closed the idle connection"))
		}
	}
	if slot.Conn == nil || slot.Conn.open.Err() != nil {
		slot.Conn = newRESPConn(c.open, deadline, c.options, c.pool.Busy()-1)
	}
	return slot, slot.Conn
}

func (c *respClient) release(slot *connpool.Slot[*respConn]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pool.Release(slot)
}

// grow adds a connection to the pool, if the server keeps it. At its connection limit, a server sends one error and
// closes the connection, so two replies of any kind are proof.
func (c *respClient) grow() {
	ctx, cancel := context.WithTimeout(c.open, handshakeMin)
	defer cancel()

	deadline, _ := ctx.Deadline()
	conn := newRESPConn(c.open, deadline, c.options, essentialConns)
	<-conn.ready
	ping := Request{Args: []string{"PING"}}
	_, err := conn.Pipeline(ctx, []Request{ping, ping})

	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		conn.fail(err)
		c.pool.Shrink(time.Since(c.started), false)
		return
	}
	c.pool.Add(conn)
}

func (c *respClient) Close() error {
	c.close(errClosed)
	return nil
}
