package product

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
)

// Ask sends a text command to a node and returns the reply. If the node does not reply, Ask returns when the context is
// canceled. The commands srvr and ruok are ZooKeeper's status commands.
func TestAskReturnsReplyOrContextError(t *testing.T) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()

	unansweredRequests := make(chan string)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			request := make([]byte, 4)
			_, _ = io.ReadFull(conn, request)
			if string(request) == "srvr" {
				_, _ = io.WriteString(conn, "Mode: leader\n")
				_ = conn.Close()
				continue
			}
			unansweredRequests <- string(request)
			defer func() { _ = conn.Close() }()
		}
	}()

	n := Node{Ports: []int{0, listener.Addr().(*net.TCPAddr).Port}}
	if got, err := n.Ask(t.Context(), 1, "srvr"); got != "Mode: leader\n" || err != nil {
		t.Errorf("got reply %q and error %v, want the node's mode", got, err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	go func() { <-unansweredRequests; cancel() }()
	if got, err := n.Ask(ctx, 1, "ruok"); err == nil {
		t.Errorf("got %q from an unresponsive node, want an error", got)
	}
	if _, err := n.Ask(ctx, 1, "srvr"); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}
