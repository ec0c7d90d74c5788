package zookeeper

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// sessionTimeout is how long a server keeps the session of an unresponsive client.
const sessionTimeout = 10 * time.Second

var errEnded = errors.New("the connection is closed")

// client is a session with one server. The session ends when its connection closes: the library's automatic
// reconnection is disabled.
type client struct {
	conn  *zk.Conn
	ended chan struct{}

	syncing sync.Mutex // serializes sync requests
	mu      sync.Mutex
	next    *catchUp // the next sync request, not yet sent; nil if no read is waiting
}

// catchUp is one sync request, shared by all reads that wait for it.
type catchUp struct {
	done chan struct{}
	err  error
}

func (c *cluster) Dial(ctx context.Context, n product.Node) (product.Conn, error) {
	if _, err := c.State(ctx, n); err != nil {
		return nil, err // a server that is not serving would close the connection
	}
	first, err := new(net.Dialer).DialContext(ctx, "tcp", n.Address(0))
	if err != nil {
		return nil, err
	}
	made, ended := make(chan struct{}), make(chan struct{})
	var dialed atomic.Bool
	var end sync.Once
	conn, _, err := zk.Connect([]string{n.Address(0)}, sessionTimeout,
		zk.WithLogger(log.New(io.Discard, "", 0)),
		zk.WithDialer(func(string, string, time.Duration) (net.Conn, error) {
			if dialed.Swap(true) {
				return nil, errEnded
			}
			return first, nil
		}),
		zk.WithEventCallback(func(e zk.Event) {
			if e.State == zk.StateHasSession {
				close(made)
			}
			if e.State == zk.StateDisconnected {
				end.Do(func() { close(ended) })
			}
		}))
	if err != nil {
		return nil, errors.Join(err, first.Close())
	}
	select {
	case <-made:
		return &client{conn: conn, ended: ended}, nil
	case <-ended:
		err = errEnded
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	go conn.Close() // Close waits up to a second for a reply
	return nil, err
}

func (c *client) Close() error {
	c.conn.Close()
	return nil
}

func (c *client) Do(ctx context.Context, op *loadgen.Op) error {
	select {
	case <-c.ended:
		return product.Gone(errEnded, false)
	default:
	}
	// The library does not support contexts, and may send the request after the operation has completed.
	return product.Apart(ctx, op, func(own *loadgen.Op) (err error) {
		path := "/" + string(own.Key)
		if own.Kind.Writes() {
			err = c.write(path, own.Value)
		} else {
			own.Value, err = c.read(path)
		}
		return classify(err)
	})
}

func (c *client) write(path string, value []byte) error {
	_, err := c.conn.Create(path, value, zk.FlagPersistent, zk.WorldACL(zk.PermAll))
	if errors.Is(err, zk.ErrNodeExists) {
		_, err = c.conn.Set(path, value, -1) // -1 matches any version
	}
	return err
}

// sync waits until the server has caught up with the leader's state at the time of the call. Reads share sync requests,
// because a session's requests are served sequentially and each sync involves the leader.
func (c *client) sync() error {
	c.mu.Lock()
	own := c.next
	if own == nil {
		own = &catchUp{done: make(chan struct{})}
		c.next = own
		go func() {
			c.syncing.Lock()
			defer c.syncing.Unlock()
			c.mu.Lock()
			c.next = nil // later reads need a new sync
			c.mu.Unlock()
			_, own.err = c.conn.Sync("/")
			close(own.done)
		}()
	}
	c.mu.Unlock()
	<-own.done
	return own.err
}

func (c *client) read(path string) ([]byte, error) {
	if err := c.sync(); err != nil {
		return nil, err
	}
	value, _, err := c.conn.Get(path)
	if errors.Is(err, zk.ErrNoNode) {
		return nil, nil
	}
	return value, err
}

// classify wraps connection errors with product.Gone, recording whether the request may have been sent.
func classify(err error) error {
	switch {
	case errors.Is(err, zk.ErrNoServer): // the request was never sent
		return product.Gone(err, false)
	case errors.Is(err, zk.ErrConnectionClosed), errors.Is(err, zk.ErrClosing), errors.Is(err, zk.ErrSessionExpired):
		return product.Gone(err, true)
	}
	return err
}
