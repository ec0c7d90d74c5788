package agent

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"time"

	"github.com/raftmark/raftmark/internal/harness/nodehost"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/supervisor"
)

// operationMax is the maximum size of the argument or the result of an operation, in bytes.
const operationMax = 64 << 20

// NodeHost returns the host as a place for the nodes of a system file.
func (c *Client) NodeHost(ctx context.Context) (*product.Host, error) {
	h := &product.Host{
		Agent:    c,
		Name:     c.Name(),
		Address:  c.Address(),
		Dir:      c.hello.Dir,
		Raftmark: c.program,
	}
	return h, nodehost.Describe(ctx, h)
}

// Call implements [product.Agent]. The argument follows the request, and the result follows the reply, because both
// can exceed lineMax. If ctx is done first, the agent cancels the operation.
func (c *Client) Call(ctx context.Context, operation string, in, out any) error {
	conn, err := c.session.OpenStream()
	if err != nil {
		return c.wrapError(operation, err)
	}

	call := newStream(conn)
	defer func() { _ = call.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })()

	err = call.send(map[string]any{"do": "operate", "with": operation})
	if err == nil {
		err = json.NewEncoder(call).Encode(in)
	}
	if err == nil {
		err = call.replied(nil)
	}
	if err == nil {
		err = json.NewDecoder(io.LimitReader(call, operationMax)).Decode(out)
	}

	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return c.wrapError(operation, err)
}

// operate performs an operation of package nodehost, and cancels it if the caller closes the stream or disconnects.
func (s *server) operate(call *stream, operation string) error {
	var argument json.RawMessage
	if err := json.NewDecoder(io.LimitReader(call, operationMax)).Decode(&argument); err != nil {
		return call.answer(nil, err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, call)
		cancel()
	}()

	out, err := s.operations.Do(ctx, operation, argument)
	if sendErr := call.answer(nil, err); sendErr != nil || err != nil {
		return errors.Join(err, sendErr)
	}
	return json.NewEncoder(call).Encode(out)
}

// Supervise implements [product.Agent].
func (c *Client) Supervise() (io.ReadWriteCloser, error) {
	call, err := c.open("supervise", nil, nil)
	if err != nil {
		return nil, err
	}
	return supervised{lease{call}, c}, nil
}

func (s *server) supervise(call *stream) error {
	if err := call.answer(nil, nil); err != nil {
		return err
	}
	return supervisor.Serve(call)
}

// supervised is the connection to a supervisor. Its errors name the host. Close waits until the processes have exited.
type supervised struct {
	lease
	client *Client
}

// Read implements [io.Reader].
func (s supervised) Read(p []byte) (int, error) {
	n, err := s.lease.Read(p)
	return n, s.wrap(err)
}

// Write implements [io.Writer].
func (s supervised) Write(p []byte) (int, error) {
	n, err := s.lease.Write(p)
	return n, s.wrap(err)
}

// Close implements [io.Closer].
func (s supervised) Close() error { return s.wrap(s.lease.Close()) }

func (s supervised) wrap(err error) error {
	if err == nil {
		return nil
	}
	return s.client.wrapError("supervise a node", err)
}
