package driver

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

func TestCloseKillsUnresponsiveProcess(t *testing.T) {
	p, err := StartProcess(ProcessOptions{Args: []string{"sleep", "600"}})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if err := p.Ready(ctx); err == nil || !strings.Contains(err.Error(), "did not reply to init") {
		t.Errorf("Ready: got %v, want an error saying that the process did not reply to the init request", err)
	}
	_ = p.Close() // blocks until the process has exited
}

// An error is definite if the write was certainly not applied.
func TestWriteErrorCodesAreDefiniteOrIndefinite(t *testing.T) {
	for code, definite := range map[int]bool{0: false, 11: true, 13: false, 14: true, 20: true, 1000: false} {
		err := Response{Type: "error", Code: code}.apply(&loadgen.Op{Kind: loadgen.Set})
		if err == nil || product.IsRefused(err) != definite {
			t.Errorf("code %d: got %v, want definite = %v", code, err, definite)
		}
	}
}

func TestTextKeepsTheLengthAndPlainBytes(t *testing.T) {
	value := bytes.Repeat([]byte("azAZ09-_.:\x00\xff/\"@[`{"), 40)
	if got, want := Text(value), strings.Repeat("azAZ09-_.:07Ly2tyZ", 40); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTotalReplySizeIsBounded(t *testing.T) {
	usage := new(Usage)
	readReply := func(text string) error {
		_, err := readRESP(bufio.NewReader(strings.NewReader(text)), usage)
		return err
	}
	largeReply := "$65536\r\n" + strings.Repeat("x", 65536) + "\r\n"
	if err := readReply(largeReply); err != nil || usage.replies.Load() != 0 {
		t.Errorf("after a large reply: got error %v and %d bytes counted against the limit, want no error and 0 bytes", err,
			usage.replies.Load())
	}
	usage.replies.Store(repliesBytesMax)
	if err, smallErr := readReply(largeReply), readReply("+OK\r\n"); !errors.Is(err, errRepliesTooLarge) ||
		smallErr != nil {
		t.Errorf("at the size limit: got %v for a large reply and %v for a small reply, want errRepliesTooLarge and nil",
			err, smallErr)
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
		decodedCommand, err := readRESP(bufio.NewReader(bytes.NewReader(appendCommand(nil, []string{string(data)}))),
			new(Usage))
		if err != nil || decodedCommand.Items[0] != string(data) {
			t.Errorf("encoding and decoding a command: got %q and error %v, want the original argument", decodedCommand.Items,
				err)
		}
	})
}
