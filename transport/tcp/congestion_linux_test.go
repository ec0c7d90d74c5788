package tcp

import (
	"errors"
	"net"
	"os"
	"testing"
	"time"
)

func TestSampleShowsWindowAndUnsentData(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()

	conn, err := net.DialTCP("tcp", nil, listener.Addr().(*net.TCPAddr))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()

	if s := sampleOf(conn); s.Waiting || s.Sent != 0 || s.Window == 0 || s.RoundTripMin == 0 || s.RoundTrip == 0 {
		t.Errorf("idle connection: got %+v, want a window and a round trip, and no data", s)
	}
	for chunk, n := make([]byte, 1<<20), 0; !sampleOf(conn).Waiting; n++ { // the peer never reads
		_ = conn.SetWriteDeadline(time.Now().Add(50 * time.Millisecond))
		if _, err := conn.Write(chunk); n == 200 || (err != nil && !errors.Is(err, os.ErrDeadlineExceeded)) {
			t.Fatalf("after %d writes: got %+v and error %v, want waiting data", n, sampleOf(conn), err)
		}
	}
	if s := sampleOf(conn); s.Sent == 0 {
		t.Errorf("full connection: got %+v, want sent bytes", s)
	}
}
