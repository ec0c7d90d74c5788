package natsclient

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/raftmark/raftmark/bench/system/driver"
)

// NATS implements a key-value bucket as a stream with one subject per key.
const (
	bucket  = "raftmark"
	stream  = "KV_" + bucket
	subject = "$KV." + bucket + "."
)

const (
	// requestTimeout releases the resources of requests that a server never answers. raftmark applies its own timeout.
	requestTimeout = time.Minute
	connectTimeout = time.Second
	reconnectEvery = 10 * time.Millisecond
	inflightMax    = 1 << 16
)

// Serve reads messages until EOF, and writes the responses to out.
func Serve(ctx context.Context, in io.Reader, out io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	responses := make(chan driver.Response, 1024)
	slots := make(chan struct{}, inflightMax)
	go write(ctx, out, responses)
	c := &client{}
	defer c.close()

	for messages := json.NewDecoder(in); ; {
		var m driver.Message
		if err := messages.Decode(&m); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read a message: %w", err)
		}

		if m.Type == "init" {
			c.mu.Lock()
			c.address = m.Address
			c.replicas = len(m.NodeIDs)
			c.mu.Unlock()
		}

		slots <- struct{}{}
		go func() {
			defer func() { <-slots }()
			r := driver.Response{Type: m.Type + "_ok", InReplyTo: m.MsgID}
			if code, err := c.handle(ctx, m, &r); err != nil {
				r = driver.Response{Type: "error", InReplyTo: m.MsgID, Code: code, Text: err.Error()}
			}
			select {
			case responses <- r:
			case <-ctx.Done():
			}
		}()
	}
}

// write writes responses to out. It ignores errors, because raftmark closes the input whenever it closes the output.
func write(ctx context.Context, out io.Writer, responses <-chan driver.Response) {
	buffered := bufio.NewWriter(out)
	encoder := json.NewEncoder(buffered)
	for {
		select {
		case <-ctx.Done():
			return
		case r := <-responses:
			_ = encoder.Encode(r)
			if len(responses) == 0 {
				_ = buffered.Flush()
			}
		}
	}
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

// handle executes a request. On failure, it returns the Maelstrom error code along with the error.
func (c *client) handle(ctx context.Context, m driver.Message, r *driver.Response) (code int, err error) {
	switch {
	case m.Type == "init", m.Type == "echo":
		return 0, nil
	case m.Type != "read" && m.Type != "create_bucket" && (m.Type != "write" || m.Value == nil):
		return driver.CodeNotSupported, fmt.Errorf("the NATS client does not support %q", m.Type)
	}

	js, replicas, err := c.connect()
	if err != nil {
		return driver.CodeUnavailable, fmt.Errorf("connect: %w", err)
	}

	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	key := subject + base64.RawURLEncoding.EncodeToString([]byte(m.Key)) // a bucket's keys cannot contain a colon
	switch m.Type {
	case "write":
		_, err = js.Publish(key, []byte(*m.Value), nats.Context(ctx), nats.RetryAttempts(0))
	case "read":
		var found *nats.RawStreamMsg
		if found, err = js.GetLastMsg(stream, key, nats.Context(ctx)); err == nil { // unlike KeyValue.Get, asks the leader
			r.Value, err = json.Marshal(string(found.Data))
		}
	default:
		_, err = js.CreateKeyValue(&nats.KeyValueConfig{Bucket: bucket, Storage: nats.FileStorage, Replicas: replicas})
	}

	switch {
	case errors.Is(err, nats.ErrMsgNotFound):
		return driver.CodeKeyDoesNotExist, err
	case errors.Is(err, nats.ErrNoStreamResponse): // no server subscribes to the subject
		return driver.CodeUnavailable, fmt.Errorf("the bucket %s does not exist or has no leader: %w", bucket, err)
	}
	return driver.CodeCrash, err
}
