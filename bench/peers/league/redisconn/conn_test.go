package redisconn

import (
	"context"
	"errors"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// start starts a server that answers each command as the test says; the others with +OK.
func start(t *testing.T, answers map[string]string) (*resptest.Server, product.Node) {
	t.Helper()
	server, err := resptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	server.Answer(func(r resptest.Request) []byte {
		if answer, ok := answers[strings.ToUpper(string(r.Name))]; ok {
			return []byte(answer)
		}
		switch strings.ToUpper(string(r.Name)) {
		case "HELLO":
			return []byte("-ERR unknown command\r\n") // as before Redis 6
		case "COMMAND":
			return []byte("*1\r\n*-1\r\n") // no WAITAOF, as before Redis 7.2
		}
		return []byte("+OK\r\n")
	})
	port, err := strconv.Atoi(server.Addr()[strings.LastIndexByte(server.Addr(), ':')+1:])
	if err != nil {
		t.Fatal(err)
	}
	return server, product.Node{Ports: []int{port}}
}

// What Redis 7.0.15 and 8.8.0 and raftmark answer, and what that means for the operation.
func TestDo(t *testing.T) {
	const waitAOF = "*1\r\n*2\r\n$7\r\nwaitaof\r\n:4\r\n" // the command is known, and has so many arguments
	const replica = "-READONLY You can't write against a read only replica.\r\n"
	const noWait = "-ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 [...]\r\n"
	for name, c := range map[string]struct {
		kind          loadgen.OpKind
		answers       map[string]string
		fails, refuse bool
	}{
		"written":                    {kind: loadgen.Set, answers: map[string]string{"WAIT": ":1\r\n"}},
		"replica":                    {loadgen.Set, map[string]string{"SET": replica}, true, true},
		"another slot's master":      {loadgen.Set, map[string]string{"SET": "-MOVED 3409 127.0.0.1:7001\r\n"}, true, true},
		"too few replicas":           {loadgen.Set, map[string]string{"SET": "-NOREPLICAS Not enough good replicas to write.\r\n"}, true, true},
		"not known":                  {loadgen.Set, map[string]string{"SET": "-UNKNOWN the leader changed\r\n"}, true, false},
		"replaced before replicated": {loadgen.Set, map[string]string{"WAIT": "-UNBLOCKED force unblock from blocking operation\r\n"}, true, false},
		"not replicated":             {loadgen.Set, map[string]string{"WAIT": ":0\r\n"}, true, false},
		"synced":                     {kind: loadgen.Set, answers: map[string]string{"COMMAND": waitAOF, "WAITAOF": "*2\r\n:1\r\n:1\r\n"}},
		"not synced here":            {loadgen.Set, map[string]string{"COMMAND": waitAOF, "WAITAOF": "*2\r\n:0\r\n:1\r\n"}, true, false},
		"not synced there":           {loadgen.Set, map[string]string{"COMMAND": waitAOF, "WAITAOF": "*2\r\n:1\r\n:0\r\n"}, true, false},
		"read":                       {kind: loadgen.Get, answers: map[string]string{"GET": "$1\r\nv\r\n", "WAIT": ":2\r\n"}},
		"read, of a replica":         {loadgen.Get, map[string]string{"GET": "$1\r\nv\r\n", "WAIT": noWait}, true, true},
		"read, of nobody's primary":  {loadgen.Get, map[string]string{"GET": "$1\r\nv\r\n", "WAIT": ":0\r\n"}, true, false},
	} {
		_, node := start(t, c.answers)
		conn, err := Dial(t.Context(), node, Options{Replicas: 1})
		if err != nil {
			t.Fatal(err)
		}
		op := &loadgen.Op{Kind: c.kind, Key: []byte("k")}
		err = conn.Do(t.Context(), op)
		if (err != nil) != c.fails || product.IsRefused(err) != c.refuse || product.IsGone(err) {
			t.Errorf("%s: got %v, refused %v, gone %v", name, err, product.IsRefused(err), product.IsGone(err))
		}
		if c.kind == loadgen.Get && !c.fails && string(op.Value) != "v" {
			t.Errorf("%s: read %q, want v", name, op.Value)
		}
		if err := conn.Close(); err != nil {
			t.Error(err)
		}
	}
}

// A node that ends takes what it was sent with it; the next request certainly never reaches it.
func TestNodeEnds(t *testing.T) {
	server, node := start(t, map[string]string{"WAIT": ""})
	conn, err := Dial(t.Context(), node, Options{Replicas: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	ended := make(chan error)
	served := server.Served()
	go func() { ended <- conn.Do(t.Context(), &loadgen.Op{Kind: loadgen.Set, Key: []byte("k")}) }()
	for server.Served() < served+2 { // SET, and the WAIT that is not answered
		if t.Context().Err() != nil {
			t.Fatal("the write did not arrive")
		}
	}
	if err := server.Close(); err != nil {
		t.Error(err)
	}
	if err := <-ended; !product.IsGone(err) || product.IsRefused(err) {
		t.Errorf("a write under way: got %v, refused %v; want gone, not refused", err, product.IsRefused(err))
	}
	err = conn.Do(t.Context(), &loadgen.Op{Kind: loadgen.Set, Key: []byte("k")})
	if !product.IsGone(err) || !product.IsRefused(err) {
		t.Errorf("a write afterwards: got %v, refused %v; want gone and refused", err, product.IsRefused(err))
	}
}

// The end of a context ends a request, also one that has no deadline.
func TestContextEnds(t *testing.T) {
	_, node := start(t, map[string]string{"SET": ""})
	conn, err := Dial(t.Context(), node, Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(time.Millisecond, cancel)
	err = conn.Do(ctx, &loadgen.Op{Kind: loadgen.Set, Key: []byte("k")})
	if !errors.Is(err, context.Canceled) || product.IsRefused(err) || product.IsGone(err) {
		t.Errorf("got %v, want the context's end", err)
	}
}

// A machine that has vanished refuses no connection: the library gives up in time, and what it was to send was not sent.
func TestNodeThatCannotBeReached(t *testing.T) {
	timeout := &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}
	if err := failure(t.Context(), timeout, false); !product.IsGone(err) || !product.IsRefused(err) {
		t.Errorf("got %v, refused %v; want gone and refused", err, product.IsRefused(err))
	}
	if err := failure(t.Context(), timeout, true); !product.IsGone(err) || product.IsRefused(err) {
		t.Errorf("after a part was written: got %v, refused %v; want gone, not refused", err, product.IsRefused(err))
	}
}
