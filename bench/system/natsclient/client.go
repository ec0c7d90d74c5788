package natsclient

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/raftmark/raftmark/bench/system/clientprocess"
	"github.com/raftmark/raftmark/bench/system/driver"
)

// NATS implements a key-value bucket as a stream with one subject per key.
const (
	bucket  = "raftmark"
	stream  = "KV_" + bucket
	subject = "$KV." + bucket + "."
)

const (
	connectTimeout = time.Second
	reconnectEvery = 10 * time.Millisecond
)

// Serve reads messages until EOF, and writes the responses to out.
func Serve(ctx context.Context, in io.Reader, out io.Writer) error {
	c := &client{}
	defer c.close()
	return clientprocess.Serve(ctx, in, out, c)
}

// client is the connection to one server.
type client struct {
	mu       sync.Mutex
	address  string
	replicas int
	conn     *nats.Conn
	js       nats.JetStreamContext
	err      error // error of the last connection attempt
	failed   time.Time
}

// connect returns the connection, and reconnects if it has closed. The library's automatic reconnection is disabled,
// because it would buffer writes.
func (c *client) connect() (js nats.JetStreamContext, replicas int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if (c.conn == nil || c.conn.IsClosed()) && time.Since(c.failed) >= reconnectEvery {
		c.conn, c.err = nats.Connect("nats://"+c.address, nats.NoReconnect(), nats.Timeout(connectTimeout),
			nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {})) // failed requests return their own errors
		if c.err == nil {
			c.js, c.err = c.conn.JetStream()
		} else {
			c.failed = time.Now()
		}
	}
	return c.js, c.replicas, c.err
}

func (c *client) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil {
		c.conn.Close()
	}
}

// Init implements [clientprocess.Client].
func (c *client) Init(_ context.Context, m driver.Message) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.address = m.Address
	c.replicas = len(m.NodeIDs)
}

// Handle implements [clientprocess.Client].
func (c *client) Handle(ctx context.Context, m driver.Message) (value *string, err error) {
	if m.Type != "read" && m.Type != "write" && m.Type != "create_bucket" {
		return nil, clientprocess.Unsupported(m)
	}

	js, replicas, err := c.connect()
	if err != nil {
		return nil, clientprocess.WithCode(driver.CodeUnavailable, fmt.Errorf("connect: %w", err))
	}

	key := subject + base64.RawURLEncoding.EncodeToString([]byte(m.Key)) // a bucket's keys cannot contain a colon
	switch m.Type {
	case "write":
		_, err = js.Publish(key, []byte(*m.Value), nats.Context(ctx), nats.RetryAttempts(0))
	case "read":
		var found *nats.RawStreamMsg
		if found, err = js.GetLastMsg(stream, key, nats.Context(ctx)); err == nil { // unlike KeyValue.Get, asks the leader
			value = new(string(found.Data))
		}
	default:
		_, err = js.CreateKeyValue(&nats.KeyValueConfig{Bucket: bucket, Storage: nats.FileStorage, Replicas: replicas})
	}

	switch {
	case errors.Is(err, nats.ErrMsgNotFound):
		return nil, clientprocess.WithCode(driver.CodeKeyDoesNotExist, err)
	case errors.Is(err, nats.ErrNoStreamResponse): // no server subscribes to the subject
		err = fmt.Errorf("the bucket %s does not exist or has no leader: %w", bucket, err)
		return nil, clientprocess.WithCode(driver.CodeUnavailable, err)
	}
	return value, err
}
