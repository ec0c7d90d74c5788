package driver

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/metadata"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/protoset"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// grpcConnsDefault matches the usual gRPC clients, which multiplex all calls to a server on one connection.
const grpcConnsDefault = 1

// heapBallast makes the garbage collector run less often. A gRPC call allocates about 10 KB, and the generator's live
// heap can be as small as 4 MB. Unlike a higher GOGC, the ballast does not multiply the memory of a large run.
type heapBallast [16 << 20]byte

// grpcClient is a pool of HTTP/2 connections for unary calls.
type grpcClient struct {
	options       Options
	authorization string

	early       []*connpool.Slot[*grpcConn] // these connect after the first reply
	connectOnce sync.Once

	mu    sync.Mutex
	pool  *connpool.Pool[*grpcConn] // a slot connects at the latest when it is first used
	calls map[*grpcConn]int         // in flight on each open connection, including replaced ones; nil after Close
}

// NewGRPC returns a gRPC client that has not connected yet.
func NewGRPC(o Options) Client {
	if o.Usage.ballast.Load() == nil {
		o.Usage.ballast.Store(new(heapBallast))
	}

	size := connpool.Fixed(cmp.Or(o.Conns, grpcConnsDefault))
	size.DepthMax = math.MaxInt32 // the server sets the maximum number of streams
	c := &grpcClient{
		options:       o,
		authorization: o.authorization(),
		pool:          connpool.New[*grpcConn](size),
		calls:         map[*grpcConn]int{},
	}

	for range size.Min {
		slot := c.pool.Add(nil)
		if size.Min <= connpool.DefaultMax { // a larger size, such as that of per-client, is only a limit
			c.early = append(c.early, slot)
		}
	}
	return c
}

// connectEarly opens the unused connections in the background. An open loop would otherwise open them in its first
// stall, where their handshakes would add to the measured latency.
func (c *grpcClient) connectEarly() {
	go func() {
		for _, slot := range slices.Backward(c.early) { // the order in which the pool uses them
			c.connect(slot)
		}
	}()
}

// connect starts to open the connection of a slot, unless it has one or the client is closed.
func (c *grpcClient) connect(slot *connpool.Slot[*grpcConn]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.calls == nil || slot.Conn != nil {
		return
	}

	conn, err := newGRPCConn(c.options, time.Time{}, len(c.calls))
	if err != nil {
		return // the slot's first call reports it
	}
	slot.Conn = conn
	c.calls[conn] = 0
	conn.channel.Connect()
}

func (c *grpcClient) With(_ context.Context, op *loadgen.Op, use func(Sender) error) error {
	return use(grpcSender{c, op})
}

// grpcSender sends the requests of one operation, which may be nil.
type grpcSender struct {
	*grpcClient
	op *loadgen.Op
}

func (s grpcSender) Send(ctx context.Context, r Request) (Reply, error) {
	message, err := r.RPC.EncodeRequest(r.Body)
	if err != nil {
		return Reply{}, product.Fatal(product.Refused(err))
	}

	if len(r.Header) > 0 || s.authorization != "" {
		pairs := metadata.New(r.Header)
		if s.authorization != "" && pairs["authorization"] == nil {
			pairs.Set("authorization", s.authorization)
		}
		ctx = metadata.NewOutgoingContext(ctx, pairs)
	}

	if s.op != nil {
		product.AwaitDue(s.op)
	}

	// A server that rotates its connections is healthy, so the call goes to it again without a pause. A second refusal
	// is left to the caller, which paces its retries and tries the other nodes.
	reply, err := s.sendOnce(ctx, r.RPC, message)
	if !errors.Is(err, errUnprocessed) {
		return reply, err
	}

	if s.op != nil {
		s.op.Attempts++
	}
	return s.sendOnce(ctx, r.RPC, message)
}

func (s grpcSender) sendOnce(ctx context.Context, method *protoset.Method, message []byte) (Reply, error) {
	slot, conn, err := s.acquire(ctx, s.op)
	if err != nil {
		return Reply{}, product.Refused(err)
	}
	defer s.release(slot, conn)

	reply, err := conn.call(ctx, method, message)
	if err == nil {
		s.connectOnce.Do(s.connectEarly)
	}
	return reply, err
}

// acquire chooses a connection. It replaces one that has failed, because grpc-go's backoff would prolong an outage.
func (c *grpcClient) acquire(ctx context.Context, op *loadgen.Op) (*connpool.Slot[*grpcConn], *grpcConn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.calls == nil {
		return nil, nil, errClosed
	}

	slot := c.pool.Acquire(connpool.Request{}) // reads and writes can share a connection, because replies have no order
	if op != nil {
		op.Conns = c.pool.Busy()
		op.Depth = slot.Depth()
	}

	if old := slot.Conn; old == nil || old.failed() {
		deadline, _ := ctx.Deadline()
		conn, err := newGRPCConn(c.options, deadline, c.pool.Busy()-1)
		if err != nil {
			c.pool.Release(slot)
			return nil, nil, err
		}
		slot.Conn = conn
		c.closeIfUnused(old)
	}

	c.calls[slot.Conn]++
	return slot, slot.Conn, nil
}

func (c *grpcClient) release(slot *connpool.Slot[*grpcConn], conn *grpcConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.calls == nil {
		return
	}

	c.pool.Release(slot)
	c.calls[conn]--
	if conn != slot.Conn {
		c.closeIfUnused(conn)
	}
}

// closeIfUnused closes a replaced connection after its last call. A server that shuts down gracefully refuses new
// connections, but still answers those calls.
func (c *grpcClient) closeIfUnused(conn *grpcConn) {
	if conn != nil && c.calls[conn] == 0 {
		delete(c.calls, conn)
		go conn.close()
	}
}

func (c *grpcClient) Close() error {
	c.mu.Lock()
	open := c.calls
	c.calls = nil
	c.mu.Unlock()

	for conn := range open {
		conn.close()
	}
	return nil
}
