package driver

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
)

// ServeEmpty runs a no-op server on a loopback port until ctx is done, and returns the port. The server replies to each
// request immediately: with +OK if resp is true, and otherwise with HTTP 200. If it cannot accept a connection,
// it passes the error to fail.
func ServeEmpty(ctx context.Context, resp bool, fail context.CancelCauseFunc) (port int, err error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}

	context.AfterFunc(ctx, func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				fail(err)
				return
			}
			context.AfterFunc(ctx, func() { _ = conn.Close() })
			go replyEmpty(conn, resp)
		}
	}()

	return listener.Addr().(*net.TCPAddr).Port, nil
}

func replyEmpty(conn net.Conn, resp bool) {
	defer func() { _ = conn.Close() }()
	in := bufio.NewReader(conn)
	out := bufio.NewWriter(conn)
	usage := new(Usage)
	for {
		var err error
		reply := "+OK\r\n"
		if resp {
			_, err = readRESP(in, usage)
		} else {
			var request *http.Request
			if request, err = http.ReadRequest(in); err == nil {
				_, err = io.Copy(io.Discard, request.Body)
			}
			reply = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"
		}

		_, _ = out.WriteString(reply) // Flush reports the error
		if err != nil || (in.Buffered() == 0 && out.Flush() != nil) {
			return
		}
	}
}
