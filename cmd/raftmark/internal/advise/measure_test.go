package advise

import (
	"net"
	"testing"
)

func TestMeasureStaysBelowTheBanOfAnOpenPort(t *testing.T) {
	const bannedAt = 5 // fail2ban's default maxretry
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	address := listener.Addr().String()
	_, all, err := Measure(t.Context(), []string{address, address})
	if err != nil {
		t.Fatal(err)
	}

	// The listener's queue is in order, so this connection marks the end of the measurement's.
	last, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer last.Close()

	connections := 0
	for ; ; connections++ {
		conn, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.Close()
		if conn.RemoteAddr().String() == last.LocalAddr().String() {
			break
		}
	}

	if connections >= bannedAt || all[0].Handshakes != connections {
		t.Errorf("got %d connections and %v, want fewer than %d", connections, all, bannedAt)
	}
}
