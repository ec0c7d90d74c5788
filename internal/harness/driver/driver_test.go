package driver

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/loadgen"
)

func TestSilentProcessIsKilledByClose(t *testing.T) {
	p, err := StartProcess(ProcessOptions{Args: []string{"sleep", "600"}})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if err := p.Ready(ctx); err == nil || !strings.Contains(err.Error(), "did not reply to init") {
		t.Errorf("got %v", err)
	}
	_ = p.Close() // waits for the exit
}

func TestErrorCodesOfAWrite(t *testing.T) {
	for code, definite := range map[int]bool{0: false, 11: true, 13: false, 14: true, 20: true, 1000: false} {
		err := Response{Type: "error", Code: code}.apply(&loadgen.Op{Kind: loadgen.Set})
		if err == nil || product.IsRefused(err) != definite {
			t.Errorf("code %d: got %v, want definite = %v", code, err, definite)
		}
	}
}

func TestTotalReplySizeIsBounded(t *testing.T) {
	usage := new(Usage)
	read := func(text string) error {
		_, err := readRESP(bufio.NewReader(strings.NewReader(text)), usage)
		return err
	}
	large := "$65536\r\n" + strings.Repeat("x", 65536) + "\r\n"
	if err := read(large); err != nil || usage.replies.Load() != 0 {
		t.Errorf("got %v, and %d bytes still counted", err, usage.replies.Load())
	}
	usage.replies.Store(repliesBytesMax)
	if err, small := read(large), read("+OK\r\n"); !errors.Is(err, errRepliesTooLarge) || small != nil {
		t.Errorf("got %v for a large reply and %v for a small one", err, small)
	}
}

func FuzzReplies(f *testing.F) {
	f.Add([]byte("*3\r\n:1\r\n$-1\r\n*1\r\n$2\r\nab\r\n"))
	f.Add([]byte("$9223372036854775807\r\n"))
	f.Add([]byte(`{"type":"read_ok","in_reply_to":1,"value":"a"}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = readRESP(bufio.NewReader(bytes.NewReader(data)), new(Usage))
		if r, err := parseResponse(data); err == nil {
			_ = r.apply(&loadgen.Op{})
		}
		echo, err := readRESP(bufio.NewReader(bytes.NewReader(appendCommand(nil, []string{string(data)}))), new(Usage))
		if err != nil || echo.Items[0] != string(data) {
			t.Errorf("round trip: got %q, %v", echo.Items, err)
		}
	})
}
