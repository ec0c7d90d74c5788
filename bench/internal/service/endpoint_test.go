package service

import (
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

func TestEndpointOfAnotherServiceIsRefused(t *testing.T) {
	sshd, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer sshd.Close()
	go func() {
		for {
			conn, err := sshd.Accept()
			if err != nil {
				return
			}
			_, _ = io.WriteString(conn, "SSH-2.0-mock\r\n")
			_, _ = io.Copy(io.Discard, conn)
			_ = conn.Close()
		}
	}()

	// On a stalled host, the query can time out before the banner arrives.
	address := sshd.Addr().String()
	poll.Until(t, "Open refuses the endpoint", func() bool {
		s, err := Open(t.Context(), Options{Targets: []string{address}, Endpoint: address}, nil, time.Minute)
		if err == nil {
			s.Close()
		}
		return errors.Is(err, firstcontact.ErrOtherProtocol)
	})
}
