package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/supervisor"
)

// operationMax is the maximum size of the argument or the result of an operation, in bytes.
const operationMax = 64 << 20

// NodeHost returns the host as a place for the nodes of a system file.
func (c *Client) NodeHost() *product.Host {
	return &product.Host{
		Agent:    c,
		Name:     c.Name(),
		Address:  c.Address(),
		Listen:   c.ListenAddress(),
		Dir:      c.hello.Dir,
		Raftmark: cmp.Or(c.program, c.hello.Raftmark),
		Env:      c.hello.Env,
	}
}

// Call implements [product.Agent]. The argument follows the request, and the result follows the reply, because both
// can exceed lineMax. If ctx is done first, the agent cancels the operation.
func (c *Client) Call(ctx context.Context, operation string, in, out any) error {
	call, err := ask(c.session, "operate", operation)
	if err != nil {
		return c.wrapError(operation, err)
	}
	defer func() { _ = call.Close() }()
	defer context.AfterFunc(ctx, func() { _ = call.SetDeadline(time.Now()) })()

	err = json.NewEncoder(call).Encode(in)
	if err == nil {
		err = call.replied(nil)
	}
	if err == nil {
		err = json.NewDecoder(io.LimitReader(call, operationMax)).Decode(out)
	}

	if err != nil && ctx.Err() != nil {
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
func (c *Client) Supervise() (product.Worker, error) {
	call, err := c.open("supervise", nil, nil)
	if err != nil {
		return nil, err
	}
	return &supervised{client: c, call: lease{call}}, nil
}

// supervise starts a supervisor process, and relays requests to it. When the stream closes, it kills the node's
// processes, and returns after they have exited.
func (s *server) supervise(call *stream) error {
	worker, err := supervisor.StartWorker()
	if err != nil {
		return call.answer(nil, err)
	}

	for err = call.answer(nil, nil); err == nil; {
		var request, answer json.RawMessage
		if err = call.receive(&request); err == nil {
			failure := worker.Tell(context.Background(), supervisor.RequestTimeout, request, &answer)
			err = call.answer(answer, failure)
		}
	}
	return worker.Close() // a disconnect is the normal end of the loop
}

// supervised is the connection to a supervisor. It has no timeout, because the keepalives detect a lost host.
type supervised struct {
	client *Client
	mu     sync.Mutex // held from sending a request until its answer is read
	call   lease
}

// Tell implements [product.Worker].
func (s *supervised) Tell(_ context.Context, _ time.Duration, request, answer any) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	err := s.call.send(request)
	if err == nil {
		err = s.call.replied(answer)
	}
	return s.client.wrapError("supervise a node", err)
}

// Close implements [product.Worker].
func (s *supervised) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.client.wrapError("supervise a node", s.call.Close())
}
