package driver

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"testing"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

func TestClientsPauseForAnotherService(t *testing.T) {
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
			go func() {
				defer conn.Close()
				_, _ = io.WriteString(conn, "SSH-2.0-mock\r\n")
				_, _ = conn.Read(make([]byte, 1))
			}()
		}
	}()

	request := Request{Method: "GET", Path: "/", Args: []string{"PING"}}
	for name, newClient := range map[string]func(Options) Client{"RESP": NewRESP, "HTTP": NewHTTP} {
		for _, config := range []*tls.Config{nil, {}} {
			client := newClient(Options{Address: sshd.Addr().String(), TLS: config, Usage: new(Usage)})
			poll.Until(t, name+" pauses", func() bool {
				err := client.With(t.Context(), nil, func(s Sender) error {
					_, err := s.Send(t.Context(), request)
					return err
				})
				return errors.Is(err, firstcontact.ErrOtherProtocol)
			})
			_ = client.Close()
		}
	}
}
