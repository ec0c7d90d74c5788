package redisconn

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// connsMax is the maximum number of requests in flight per node. Each request needs its own connection, because WAIT
	// blocks the connection.
	connsMax = 256
	// readConfirmWithin is how long a read waits for the primary to confirm that its replicas are connected.
	readConfirmWithin = 100 * time.Millisecond
)

// Options configure a connection.
type Options struct {
	// Replicas is the number of replicas that must confirm each write, and be connected during each read. A confirmation
	// means that the write was synced (WAITAOF, since Redis 7.2) or only received (WAIT). If Replicas is 0, the server's
	// reply suffices.
	Replicas int
	// Prefix is prepended to each key.
	Prefix string
}

// Conn is a connection pool for one node. It implements [product.Conn].
type Conn struct {
	client  *redis.Client
	options Options
	syncs   bool // the server supports WAITAOF
}

// Dial connects to a node and waits until it responds.
func Dial(ctx context.Context, n product.Node, o Options) (product.Conn, error) {
	c := &Conn{client: newClient(n), options: o}
	err := c.client.Ping(ctx).Err()
	if err == nil && o.Replicas > 0 {
		var known []any // one element per command; nil if unsupported
		known, err = c.client.Do(ctx, "COMMAND", "INFO", "WAITAOF").Slice()
		c.syncs = len(known) == 1 && known[0] != nil
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func newClient(n product.Node) *redis.Client {
	logging.Disable() // the library also returns the errors that it logs
	return redis.NewClient(&redis.Options{
		Addr: n.Address(0), Protocol: 2, DisableIdentity: true,
		MaxRetries: -1, DialerRetries: 1, PoolSize: connsMax, PoolTimeout: loadgen.TimeoutMax,
		ReadTimeout: -1, WriteTimeout: -1, ContextTimeoutEnabled: true,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})
}

// Do implements [product.Conn]. The library honors a context's deadline but not its cancellation.
func (c *Conn) Do(ctx context.Context, op *loadgen.Op) error {
	return product.Apart(ctx, op, func(own *loadgen.Op) (err error) {
		on := c.client.Conn() // WAIT covers only writes on the same connection
		defer func() { _ = on.Close() }()
		key := c.options.Prefix + string(own.Key)
		if own.Kind.Writes() {
			return c.set(ctx, on, key, own.Value)
		}
		own.Value, err = c.get(ctx, on, key)
		return err
	})
}

func (c *Conn) set(ctx context.Context, on *redis.Conn, key string, value []byte) error {
	if err := on.Set(ctx, key, value, 0).Err(); err != nil {
		return failure(ctx, err, false)
	}
	return c.confirm(ctx, on, true)
}

// get reads a key and then checks that replicas are connected, because a replica or a stale primary would also answer a
// GET.
func (c *Conn) get(ctx context.Context, on *redis.Conn, key string) ([]byte, error) {
	value, err := on.Get(ctx, key).Bytes()
	if errors.Is(err, redis.Nil) {
		value, err = nil, nil
	}
	if err != nil {
		return nil, failure(ctx, err, false)
	}
	return value, c.confirm(ctx, on, false)
}

// confirm waits until enough replicas have acknowledged the connection's writes. After a read, it only checks that
// enough replicas are connected.
func (c *Conn) confirm(ctx context.Context, on *redis.Conn, written bool) error {
	if c.options.Replicas == 0 {
		return nil
	}
	within := time.Duration(0) // no timeout
	if !written {
		within = readConfirmWithin
	}
	have, err := c.wait(ctx, on, within)
	if err != nil {
		return failure(ctx, err, written)
	}
	if have < int64(c.options.Replicas) {
		return fmt.Errorf("%d replicas confirm, want %d", have, c.options.Replicas)
	}
	return nil
}

// wait returns the number of replicas that have confirmed the connection's writes.
func (c *Conn) wait(ctx context.Context, on *redis.Conn, within time.Duration) (int64, error) {
	if !c.syncs {
		return on.Wait(ctx, c.options.Replicas, within).Result()
	}
	have, err := on.WaitAOF(ctx, 1, c.options.Replicas, within).Result() // local and replica fsync counts
	if err == nil && len(have) == 2 && have[0] == 1 {
		return have[1], nil
	}
	return 0, err
}

// Close implements [product.Conn].
func (c *Conn) Close() error { return c.client.Close() }

// failure classifies an error from the client library. written is true if the request's SET has already been executed.
func failure(ctx context.Context, err error, written bool) error {
	var said redis.Error
	var dial *net.OpError
	switch {
	case errors.As(err, &said):
		// An error reply means that the command was not executed. The exception is raftmark's UNKNOWN error.
		if code, _, _ := strings.Cut(said.Error(), " "); written || code == "UNKNOWN" {
			return err
		}
		return product.Refused(err)
	case errors.Is(err, redis.ErrClosed), errors.As(err, &dial) && dial.Op == "dial": // includes dial timeouts
		return product.Gone(err, written)
	case ctx.Err() != nil, isTimeout(err):
		return err
	default:
		return product.Gone(err, true)
	}
}

func isTimeout(err error) bool {
	var failed net.Error
	return errors.As(err, &failed) && failed.Timeout()
}
