package nodehost

import (
	"net"
	"os"
	"slices"
	"testing"
)

func TestSocketsBelongToTheirProcess(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()

	all, err := Sockets(t.Context(), nil, []int{os.Getpid()})
	if !slices.ContainsFunc(all, func(s Socket) bool {
		return s.Own && s.Listening && s.Local.String() == listener.Addr().String()
	}) {
		t.Errorf("got %v and the error %v, want this process's listener on %v", all, err, listener.Addr())
	}
}
