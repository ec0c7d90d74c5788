package tcp_test

import (
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
	"github.com/raftmark/raftmark/transport/tcp"
)

func TestPlaintextIsRefusedOutsideOfLoopback(t *testing.T) {
	_, err := tcp.New(transport.Options{Self: 1, Cluster: "c", Listen: "0.0.0.0:0"})
	if !errors.Is(err, transport.ErrPlaintext) || !strings.Contains(err.Error(), "Listen") {
		t.Errorf("New with a non-loopback Listen address: got %v, want %v", err, transport.ErrPlaintext)
	}
	peers := map[raft.NodeID]string{2: "192.0.2.1:7000"}
	_, err = tcp.New(transport.Options{Self: 1, Cluster: "c", Peers: peers})
	if !errors.Is(err, transport.ErrPlaintext) || !strings.Contains(err.Error(), "Peers[2]") {
		t.Errorf("New with a non-loopback peer: got %v, want %v", err, transport.ErrPlaintext)
	}
	_, err = tcp.New(transport.Options{Self: 1, Cluster: "c", Advertise: "192.0.2.1:7000"})
	if !errors.Is(err, transport.ErrPlaintext) || !strings.Contains(err.Error(), "Advertise") {
		t.Errorf("New with a non-loopback Advertise address: got %v, want %v", err, transport.ErrPlaintext)
	}
	node := newTransport(t, transport.Options{Self: 1, Cluster: "c"})
	if err := node.SetPeers(peers, 0); !errors.Is(err, transport.ErrPlaintext) {
		t.Errorf("SetPeers with a non-loopback peer: got %v, want %v", err, transport.ErrPlaintext)
	}
}

func newTransport(t *testing.T, options transport.Options) *tcp.Transport {
	t.Helper()
	node, err := tcp.New(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Close() })
	return node
}

func TestListenErrorNamesAddress(t *testing.T) {
	node := newTransport(t, transport.Options{Self: 1, Cluster: "c"})
	_, err := tcp.New(transport.Options{Self: 2, Cluster: "c", Listen: node.Addr()})
	if err == nil || !strings.Contains(err.Error(), node.Addr()) {
		t.Errorf("got %v, want an error that names %s", err, node.Addr())
	}
}

func TestCallerSuppliedListener(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	o := transport.Options{Self: 1, Cluster: "c", Listener: listener}
	if node := newTransport(t, o); node.Addr() != listener.Addr().String() {
		t.Errorf("Addr() = %s, want the listener's address %s", node.Addr(), listener.Addr())
	}
	o.Congestion = "cubic"
	if _, err := tcp.New(o); err == nil || !strings.Contains(err.Error(), "Congestion") {
		t.Errorf("Listener with Congestion: got %v, want an error that names Congestion", err)
	}
	o.Congestion = ""
	o.Listener = struct{ net.Listener }{listener}
	if _, err := tcp.New(o); err == nil || !strings.Contains(err.Error(), "*net.TCPListener") {
		t.Errorf("wrapped listener: got %v, want an error that names the required type", err)
	}
}

// The test sends invalid data at each stage of a connection.
func TestInvalidBytesCloseConnection(t *testing.T) {
	delivered := make(chan raft.Message, 10)
	start := func(handshakeTimeout time.Duration) *tcp.Transport {
		node := newTransport(t, transport.Options{
			Self:             1,
			Cluster:          "c",
			Peers:            map[raft.NodeID]string{2: "127.0.0.1:9"},
			HandshakeTimeout: handshakeTimeout,
		})
		if err := node.Start(func(m raft.Message) { delivered <- m }, func(raft.NodeID, bool) {}); err != nil {
			t.Fatal(err)
		}
		return node
	}

	shortTimeoutNode := start(200 * time.Millisecond)
	longTimeoutNode := start(time.Minute)
	validHandshake := wire.Hello{Head: wire.OwnHead(), From: 2, To: 1, Incarnation: 1, Cluster: "c"}
	handshakeFrame := slices.Clip(wire.AppendFrame(nil, wire.KindHello, validHandshake.Append(nil)))
	newerVersion := validHandshake
	newerVersion.Head = wire.Head{Protocol: wire.ProtocolVersion + 2, ProtocolMin: wire.ProtocolVersion + 1}
	handshakeReply := wire.HandshakeReply{Head: wire.OwnHead(), Node: 2, Cluster: "c"}
	truncatedReply := []byte{wire.ProtocolVersion}
	oversizedFrame := wire.AppendFrame(nil, wire.KindMessages, nil)
	oversizedFrame[7] = 0xff

	for name, c := range map[string]struct {
		bytes  []byte
		reason transport.Refusal
	}{
		"HTTP request":                  {[]byte("GET / HTTP/1.1\r\n\r\n"), transport.RefusedMalformed},
		"no data":                       {nil, transport.RefusedTimeout},
		"truncated handshake":           {handshakeFrame[:20], transport.RefusedTimeout},
		"messages before the handshake": {wire.AppendFrame(nil, wire.KindMessages, nil), transport.RefusedMalformed},
		"newer protocol version": {wire.AppendFrame(nil, wire.KindHello, newerVersion.Append(nil)),
			transport.RefusedVersion},
		"two handshakes": {append(append([]byte{}, handshakeFrame...), handshakeFrame...), transport.RefusedMalformed},
		"unexpected handshake reply": {wire.AppendFrame(handshakeFrame, wire.KindHandshakeReply, handshakeReply.Append(nil)),
			transport.RefusedMalformed},
		"truncated handshake reply": {wire.AppendFrame(handshakeFrame, wire.KindHandshakeReply, truncatedReply),
			transport.RefusedMalformed},
		"malformed message": {wire.AppendFrame(handshakeFrame, wire.KindMessages, []byte{1, 2, 3}),
			transport.RefusedMalformed},
		"oversized frame": {append(append([]byte{}, handshakeFrame...), oversizedFrame...), transport.RefusedMalformed},
	} {
		t.Run(name, func(t *testing.T) {
			node := longTimeoutNode
			if c.reason == transport.RefusedTimeout {
				node = shortTimeoutNode
			}

			before := node.Metrics().Refusals[c.reason.String()]
			conn, err := net.Dial("tcp", node.Addr())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = conn.Close() }()

			if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
				t.Fatal(err)
			}
			if _, err := conn.Write(c.bytes); err != nil {
				t.Fatal(err)
			}

			_, err = io.Copy(io.Discard, conn) // until the node closes the connection
			var timeout net.Error
			if errors.As(err, &timeout) && timeout.Timeout() {
				t.Errorf("the node did not close the connection: %v", err)
			}

			deadline := time.Now().Add(time.Minute)
			for node.Metrics().Refusals[c.reason.String()] == before {
				if time.Now().After(deadline) {
					t.Fatalf("timed out waiting for a refusal with reason %v; metrics:\n%v", c.reason, node.Metrics())
				}
				time.Sleep(time.Millisecond)
			}
		})
	}

	if len(delivered) > 0 {
		t.Errorf("the node delivered %+v from an invalid connection, want no message", <-delivered)
	}
}
