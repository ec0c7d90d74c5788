package driver

import (
	"bufio"
	"net"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
)

func TestEarlyRequestIsSentWhenDue(t *testing.T) {
	for _, protocol := range []struct {
		name     string
		client   func(Options) Client
		request  Request
		lastLine string
		reply    string
	}{
		{"HTTP", NewHTTP, getRoot, "", okReply},
		{"RESP", NewRESP, Request{Args: []string{"PING"}}, "PING", "+PONG\r\n"},
	} {
		t.Run(protocol.name, func(t *testing.T) {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer listener.Close()

			clk := clock.New()
			arrivals := make(chan time.Duration, 1)
			go func() {
				conn, err := listener.Accept()
				if err != nil {
					return
				}
				defer conn.Close()

				for lines := bufio.NewScanner(conn); lines.Scan(); {
					if lines.Text() == protocol.lastLine {
						arrivals <- clk.Now()
						_, _ = conn.Write([]byte(protocol.reply))
					}
				}
			}()

			client := protocol.client(Options{Address: listener.Addr().String(), Conns: 1, Usage: new(Usage)})
			defer client.Close()

			for _, connection := range []string{"new", "open"} {
				op := &loadgen.Op{Intended: clk.Now() + 20*time.Millisecond}
				if _, err := start(client, op, clk, time.Minute, protocol.request)(); err != nil {
					t.Fatal(err)
				}
				if early := op.Intended - <-arrivals; early > 0 {
					t.Errorf("on the %s connection, the request arrived %v before it was due", connection, early)
				}
			}
		})
	}
}
