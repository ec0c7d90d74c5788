package driver

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// queueMax limits the number of requests queued for the process's stdin. Further requests block.
	queueMax = 256
	// exitGrace is how long a process whose pipe has closed may take to exit.
	exitGrace = 2 * time.Second
)

// ProcessOptions configure a client process.
type ProcessOptions struct {
	Command
	Args []string
	// Init is the first message.
	Init Message
}

// Process is a client process. It implements [Client]. If the process exits or violates the protocol, it is killed and
// all requests return a [product.Fatal] error.
type Process struct {
	name   string
	stderr *tail
	queue  chan []byte
	open   context.Context // canceled with the error that made the process unusable
	end    context.CancelCauseFunc
	ready  chan struct{} // closed after init_ok
	exited chan struct{}

	mu      sync.Mutex
	lastID  int64
	pending map[int64]chan Response
}

// StartProcess starts a client process and sends the init message asynchronously. See [Process.Ready].
func StartProcess(o ProcessOptions) (*Process, error) {
	stdin, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}

	out, stdout, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, stdin.Close(), in.Close())
	}

	p := &Process{
		name:    o.Args[0],
		stderr:  &tail{limit: stderrBytesMax},
		queue:   make(chan []byte, queueMax),
		ready:   make(chan struct{}),
		exited:  make(chan struct{}),
		pending: map[int64]chan Response{},
	}
	p.open, p.end = context.WithCancelCause(context.Background())
	context.AfterFunc(p.open, func() { _, _ = in.Close(), out.Close() })

	cmd := o.command(p.open, o.Args)
	cmd.Stdin = stdin
	cmd.Stdout = stdout
	cmd.Stderr = p.stderr
	drained := make(chan struct{})
	go func() {
		defer close(p.exited)
		err := run(cmd, func() { _, _ = stdin.Close(), stdout.Close() })
		<-drained // the process's last output may explain why it exited
		if cmd.Process == nil {
			p.fail(fmt.Errorf("did not start: %w", err))
		}
		p.fail(fmt.Errorf("exited unexpectedly (%v)", cmd.ProcessState))
	}()

	go p.write(in)
	go func() {
		p.read(out)
		close(drained)
		if await.Pause(p.open, exitGrace) == nil {
			p.fail(errors.New("closed its standard output"))
		}
	}()

	go p.initialize(o.Init)
	return p, nil
}

// fail kills the process. Only the first reason is kept.
func (p *Process) fail(reason error) {
	err := fmt.Errorf("the client process (%s) %w", p.name, reason)
	if text := p.stderr.String(); text != "" {
		lines := strings.Split(text, "\n")
		err = fmt.Errorf("%w; stderr: %q", err, strings.Join(lines[max(0, len(lines)-3):], " | "))
	}
	p.end(product.Fatal(err))
}

func (p *Process) initialize(m Message) {
	m.Type = "init"
	switch r, _, err := p.call(p.open, m); {
	case err != nil: // the process has already failed
	case r.err() != nil:
		p.fail(fmt.Errorf("replied to init with error %d: %.200q", r.Code, r.Text))
	default:
		close(p.ready)
	}
}

// Ready blocks until the process has replied to init.
func (p *Process) Ready(ctx context.Context) error {
	select {
	case <-p.ready:
	case <-p.open.Done():
	case <-ctx.Done():
		if p.open.Err() == nil {
			return fmt.Errorf("the client process (%s) did not reply to init (it must flush its output after each line)", p.name)
		}
	}
	return context.Cause(p.open)
}

func (p *Process) write(in *os.File) {
	w := bufio.NewWriterSize(in, 64<<10)
	for {
		select {
		case <-p.open.Done():
			return
		case line := <-p.queue:
			_, err := w.Write(line)
			if len(p.queue) == 0 {
				err = w.Flush()
			}
			if err != nil && await.Pause(p.open, exitGrace) == nil {
				p.fail(errors.New("closed its standard input"))
			}
		}
	}
}

func (p *Process) read(out *os.File) {
	lines := bufio.NewScanner(out)
	lines.Buffer(make([]byte, 64<<10), replyBytesMax)
	for lines.Scan() {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 {
			continue
		}

		r, err := parseResponse(lines.Bytes())
		p.mu.Lock()
		if err == nil && r.InReplyTo > p.lastID {
			err = fmt.Errorf("replied to msg_id %d, which was never sent", r.InReplyTo)
		}

		done := p.pending[r.InReplyTo] // nil after a timeout
		delete(p.pending, r.InReplyTo)
		p.mu.Unlock()
		if err != nil {
			p.fail(err)
			return
		}
		if done != nil {
			done <- r
		}
	}

	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		p.fail(fmt.Errorf("printed a line longer than the maximum of %d MiB", replyBytesMax>>20))
	}
}

// call sends a message. It returns the reply and the encoded request line.
func (p *Process) call(ctx context.Context, m Message) (r Response, line []byte, err error) {
	done := make(chan Response, 1)
	p.mu.Lock()
	p.lastID++
	m.MsgID, p.pending[p.lastID] = p.lastID, done
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.pending, m.MsgID)
	}()

	if line, err = json.Marshal(m); err != nil {
		return r, nil, product.Refused(err)
	}

	select {
	case p.queue <- append(line, '\n'):
	case <-p.open.Done():
		return r, line, product.Refused(context.Cause(p.open))
	case <-ctx.Done():
		return r, line, product.Refused(fmt.Errorf("the client process (%s) does not read its input", p.name))
	}

	select {
	case r = <-done:
	case <-p.open.Done():
		return r, line, context.Cause(p.open)
	case <-ctx.Done():
		return r, line, fmt.Errorf("the client process (%s) did not reply to %s: %w", p.name, m.Type, context.Cause(ctx))
	}

	if r.Type != "error" && r.Type != m.Type+"_ok" {
		p.fail(fmt.Errorf("replied to %s with type %.40q, want %[1]s_ok or error", m.Type, r.Type))
		return r, line, context.Cause(p.open)
	}
	return r, line, nil
}

// Do executes an operation, as [product.Conn] does. A returned [product.ExchangeError] is not yet truncated or
// redacted.
func (p *Process) Do(ctx context.Context, op *loadgen.Op) error { return p.DoObserved(ctx, op, nil) }

// DoObserved is like Do. If the operation succeeds and see is not nil, it passes the request and the reply to see.
func (p *Process) DoObserved(ctx context.Context, op *loadgen.Op, see func(request, reply string)) error {
	m, err := messageOf(op)
	if err != nil {
		return err
	}

	r, line, err := p.call(ctx, m)
	if err == nil {
		err = r.apply(op)
	}
	if err != nil {
		return &product.ExchangeError{Request: string(line), Reply: r.line, Err: err}
	}
	if see != nil {
		see(string(line), r.line)
	}

	return nil
}

// With implements [Client].
func (p *Process) With(ctx context.Context, _ *loadgen.Op, use func(Sender) error) error {
	if err := p.Ready(ctx); err != nil {
		return product.Refused(err)
	}
	return use(p)
}

// Send sends a message of type r.Type. The reply's body is the whole JSON object.
func (p *Process) Send(ctx context.Context, r Request) (Reply, error) {
	response, _, err := p.call(ctx, Message{Type: r.Type})
	return Reply{Failed: response.Type == "error", Status: response.Code, Body: response.line, Error: response.Text}, err
}

// Close kills the process group, and waits for the process.
func (p *Process) Close() error {
	p.end(errClosed)
	<-p.exited
	return nil
}
