package clientprocess

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/system/driver"
)

// fixed reads its address under every key, and fails its writes.
type fixed struct{ address string }

func (f *fixed) Init(_ context.Context, m driver.Message) { f.address = m.Address }

func (f *fixed) Handle(_ context.Context, m driver.Message) (*string, error) {
	switch {
	case m.Type == "read":
		return &f.address, nil
	case m.Type != "write":
		return nil, Unsupported(m)
	case *m.Value == "refused":
		return nil, fmt.Errorf("write: %w", WithCode(driver.CodeUnavailable, errors.New("no leader")))
	}
	return nil, errors.New("reset")
}

func TestOnlyAnErrorWithACodeIsDefinite(t *testing.T) {
	in, requests := io.Pipe()
	replies, out := io.Pipe()
	served := make(chan error)
	go func() { served <- Serve(t.Context(), in, out, &fixed{}) }()

	lines := bufio.NewScanner(replies)
	for _, c := range []struct{ request, want string }{
		{`"type":"init","address":"a:1"`, `{"type":"init_ok","in_reply_to":1}`},
		{`"type":"echo"`, `{"type":"echo_ok","in_reply_to":1}`},
		{`"type":"read","key":"k"`, `{"type":"read_ok","in_reply_to":1,"value":"a:1"}`},
		{`"type":"write","value":"refused"`, `"code":11,"text":"write: no leader"`},
		{`"type":"write","value":"v"`, `"code":13,"text":"reset"`},
		{`"type":"write"`, `"code":10`},
		{`"type":"cas","from":"a","to":"b"`, `"code":10`},
	} {
		fmt.Fprintf(requests, `{"msg_id":1,%s}`, c.request)
		if !lines.Scan() || !strings.Contains(lines.Text(), c.want) {
			t.Errorf("%s: got %s, want %s", c.request, lines.Text(), c.want)
		}
	}

	if err := errors.Join(requests.Close(), <-served); err != nil {
		t.Error(err)
	}
}
