package tcp

import (
	"net"
	"testing"
)

func TestBytesAreCountedBeforeThePeerReadsThem(t *testing.T) {
	for name, write := range map[string]func(*socket){
		"Write":        func(s *socket) { _, _ = s.Write([]byte("abc")) },
		"writeBuffers": func(s *socket) { _, _ = s.writeBuffers(&net.Buffers{[]byte("ab"), []byte("c")}) },
	} {
		local, remote := net.Pipe()
		s := &socket{Conn: local, all: &sockets{}}
		go write(s)
		_, err := remote.Read(make([]byte, 1)) // reads 1 of the 3 bytes, so the write is still in progress
		if got := s.all.metrics(); err != nil || got.Sends != 1 || got.SendBytes != 3 {
			t.Errorf("%s: got %+v, %v, want 1 send of 3 bytes", name, got, err)
		}
		_ = remote.Close()
	}
}
