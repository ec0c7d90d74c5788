package clientprocess

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/raftmark/raftmark/bench/system/driver"
)

const (
	// requestTimeout releases the resources of requests that a server never answers. raftmark applies its own timeout.
	requestTimeout = time.Minute
	inflightMax    = 1 << 16
)

// Client is the client of one node.
type Client interface {
	// Init receives the first message. It must not wait for the server, which may be down.
	Init(ctx context.Context, m driver.Message)
	// Handle executes a request, concurrently with others. It returns the reply's value, or nil if the reply has none.
	// An error that does not come from [WithCode] means that the request may have been applied.
	Handle(ctx context.Context, m driver.Message) (value *string, err error)
}

// WithCode gives an error one of the codes of package driver.
func WithCode(code int, err error) error { return codedError{err, code} }

// Unsupported returns the error for a type of message that a client does not implement.
func Unsupported(m driver.Message) error {
	return WithCode(driver.CodeNotSupported, fmt.Errorf("this client does not support %q", m.Type))
}

// Code returns the code that raftmark receives for an error.
func Code(err error) int {
	if coded, ok := errors.AsType[codedError](err); ok {
		return coded.code
	}
	return driver.CodeCrash
}

type codedError struct {
	error
	code int
}

func (e codedError) Unwrap() error { return e.error }

// Serve reads messages until EOF, and writes the responses to out. It then cancels the context that the client got.
func Serve(ctx context.Context, in io.Reader, out io.Writer, c Client) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	responses := make(chan driver.Response, 1024)
	slots := make(chan struct{}, inflightMax)
	go write(ctx, out, responses)

	for messages := json.NewDecoder(in); ; {
		var m driver.Message
		if err := messages.Decode(&m); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read a message: %w", err)
		}
		if m.Type == "init" {
			c.Init(ctx, m)
		}

		slots <- struct{}{}
		go func() {
			defer func() { <-slots }()
			select {
			case responses <- respond(ctx, c, m):
			case <-ctx.Done():
			}
		}()
	}
}

func respond(ctx context.Context, c Client, m driver.Message) driver.Response {
	r := driver.Response{Type: m.Type + "_ok", InReplyTo: m.MsgID}
	if m.Type == "init" || m.Type == "echo" {
		return r
	}

	value, err := handle(ctx, c, m)
	if err == nil && value != nil {
		r.Value, err = json.Marshal(*value)
	}
	if err != nil {
		return driver.Response{Type: "error", InReplyTo: m.MsgID, Code: Code(err), Text: err.Error()}
	}
	return r
}

func handle(ctx context.Context, c Client, m driver.Message) (*string, error) {
	lacksValue := (m.Type == "write" && m.Value == nil) || (m.Type == "cas" && (m.From == nil || m.To == nil))
	if lacksValue {
		return nil, WithCode(driver.CodeNotSupported, fmt.Errorf("the %s message lacks a value", m.Type))
	}

	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return c.Handle(ctx, m)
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
