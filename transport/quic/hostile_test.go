package quic_test

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/transport/internal/wire"
	"github.com/raftmark/raftmark/transport/transporttest"
)

// TestHostile runs the shared suite of tests with misbehaving clients against the QUIC transport.
func TestHostile(t *testing.T) {
	need.FullSuite(t)
	transporttest.RunHostile(t, newNetwork, transporttest.Config{
		Secure:  true,
		Proxy:   transporttest.ProxyUDP,
		Hostile: &transporttest.Hostile{Name: "quic", Protocol: "raftmark/1", Knock: dialQUIC, Idle: openStalledHandshake},
	})
}

// sendOnlyConn is a socket that discards all input, so that a handshake stops after its first packets.
type sendOnlyConn struct {
	net.PacketConn
	socket *net.UDPConn
}

func (c sendOnlyConn) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		if _, _, err := c.PacketConn.ReadFrom(b); err != nil {
			return 0, nil, err
		}
	}
}

// quic-go logs a warning unless the socket has these methods.
func (c sendOnlyConn) SetReadBuffer(n int) error             { return c.socket.SetReadBuffer(n) }
func (c sendOnlyConn) SetWriteBuffer(n int) error            { return c.socket.SetWriteBuffer(n) }
func (c sendOnlyConn) SyscallConn() (syscall.RawConn, error) { return c.socket.SyscallConn() }

// openStalledHandshake sends only the first packet of a handshake, from a new socket.
func openStalledHandshake(target string, sourceAddr net.IP) (io.Closer, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Millisecond)
	defer cancel()
	return startHandshake(ctx, target, sourceAddr)
}

// startHandshake starts a handshake, and abandons it when ctx is done. The socket stays open.
func startHandshake(ctx context.Context, target string, sourceAddr net.IP) (io.Closer, error) {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: sourceAddr})
	if err != nil {
		return nil, err
	}
	targetAddr, err := net.ResolveUDPAddr("udp", target)
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	dialer := &quicgo.Transport{Conn: sendOnlyConn{socket, socket}}
	_, err = dialer.Dial(ctx, targetAddr, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"raftmark/1"}}, nil)
	_ = dialer.Close()
	if ctx.Err() == nil {
		return nil, errors.Join(fmt.Errorf("the dial returned before its context was done: %w", err), socket.Close())
	}
	return socket, nil
}

// rawConn is a client connection on which a test can send arbitrary bytes. It implements transporttest.Line. It has one
// stream for the raftmark handshake, and one for the messages of a lane (a class of Raft messages).
type rawConn struct {
	transport *quicgo.Transport
	conn      *quicgo.Conn
	handshake *quicgo.Stream
	lane      *quicgo.SendStream
	hello     []byte
}

func dialQUIC(target string, sourceAddr net.IP, config *tls.Config) (transporttest.Line, error) {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: sourceAddr})
	if err != nil {
		return nil, err
	}

	targetAddr, err := net.ResolveUDPAddr("udp", target)
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}

	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	c := &rawConn{transport: &quicgo.Transport{Conn: socket}}
	c.conn, err = c.transport.Dial(ctx, targetAddr, config, &quicgo.Config{
		KeepAlivePeriod: 100 * time.Millisecond,
		EnableDatagrams: true,
	})
	if err == nil {
		c.handshake, err = c.conn.OpenStreamSync(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, c.transport.Close(), socket.Close())
	}

	go func() { // closing a quic-go Transport does not close its socket
		<-c.conn.Context().Done()
		_ = c.transport.Close()
		_ = socket.Close()
	}()
	return c, nil
}

// Utter writes raw bytes to the handshake stream.
func (c *rawConn) Utter(b []byte) error {
	_, err := c.handshake.Write(b)
	return err
}

// Greet sends the handshake and returns the reply.
func (c *rawConn) Greet(hello []byte) (wire.HandshakeReply, error) {
	c.hello = hello
	if err := c.Utter(hello); err != nil {
		return wire.HandshakeReply{}, err
	}
	if err := c.handshake.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		return wire.HandshakeReply{}, err
	}
	frame, err := wire.NewReader(c.handshake, wire.HelloBytesMax).Next()
	if err != nil {
		return wire.HandshakeReply{}, err
	}
	if frame.Kind != wire.KindHandshakeReply {
		return wire.HandshakeReply{}, fmt.Errorf("%v frame instead of a handshake reply", frame.Kind)
	}
	return wire.DecodeHandshakeReply(frame.Payload)
}

// Write writes to the lane's stream. The first call opens the stream and repeats the handshake on it, as the protocol
// requires.
func (c *rawConn) Write(b []byte) (int, error) {
	if c.lane == nil {
		stream, err := c.conn.OpenUniStream()
		if err != nil {
			return 0, err
		}
		if _, err := stream.Write(c.hello); err != nil {
			return 0, err
		}
		c.lane = stream
	}
	return c.lane.Write(b)
}

func (c *rawConn) Closed(timeout time.Duration) bool {
	select {
	case <-c.conn.Context().Done():
		return true
	case <-time.After(timeout):
		return false
	}
}

func (c *rawConn) Close() error { return c.conn.CloseWithError(0, "") }

// Random datagrams from many sockets must not prevent the nodes from connecting.
func TestRandomDatagramsDoNotPreventConnections(t *testing.T) {
	p := newNodePair(t)
	a := p.open(1, 1, "")
	b := p.open(2, 1, "")
	p.start(1, b.Addr())
	p.start(2, a.Addr())
	garbage := make([]byte, 1200)
	for range 50 {
		conn, err := net.Dial("udp", b.Addr())
		if err != nil {
			t.Fatal(err)
		}
		for range 20 {
			_, _ = rand.Read(garbage)
			_, _ = conn.Write(garbage)
		}
		_ = conn.Close()
	}

	p.awaitDelivery(1, 2, 1)
	p.awaitDelivery(2, 1, 2)
}

// TestHostileInitials floods a node with distinct QUIC Initial packets from many loopback addresses. The sender never
// reads the replies, which simulates forged source addresses.
func TestHostileInitials(t *testing.T) {
	packets := 300
	duration := 300 * time.Millisecond
	if transporttest.HostileLong() {
		packets = 3000
		duration = 10 * time.Second
	}

	p := newNodePair(t)
	a := p.open(1, 1, "")
	b := p.open(2, 1, "")
	p.start(1, b.Addr())
	p.start(2, a.Addr())
	p.awaitDelivery(1, 2, 1)
	p.awaitDelivery(2, 1, 2)
	initialPackets := captureInitialPackets(t, packets)
	disconnectsBefore := b.Metrics().Disconnects
	heapBefore := liveHeapBytes()

	deadline := time.Now().Add(duration)
	var sent atomic.Int64
	var workers sync.WaitGroup
	for i := range 2 {
		workers.Go(func() {
			for n := i; time.Now().Before(deadline); n++ {
				sourceAddr := &net.UDPAddr{IP: net.IPv4(127, 0, 1, byte(1+n%200))}
				if runtime.GOOS != "linux" {
					sourceAddr = nil // only one loopback address is available
				}
				conn, err := net.DialUDP("udp", sourceAddr, net.UDPAddrFromAddrPort(netip.MustParseAddrPort(b.Addr())))
				if err != nil {
					t.Error(err)
					return
				}
				for k := range 64 {
					if _, err := conn.Write(initialPackets[(n+k)%len(initialPackets)]); err == nil {
						sent.Add(1)
					}
				}
				_ = conn.Close()
			}
		})
	}

	var maxLatency time.Duration
	for seq := uint64(3); time.Now().Before(deadline); seq++ {
		maxLatency = max(maxLatency, p.awaitDelivery(1, 2, seq))
	}

	workers.Wait()
	heapGrowth := int64(liveHeapBytes()) - int64(heapBefore)
	m := b.Metrics()
	if b.Retries() == 0 {
		t.Error("the node sent no Retry packets, want at least one")
	}
	if m.Disconnects != disconnectsBefore {
		t.Errorf("the flood broke %d connections of the legitimate peer, want 0", m.Disconnects-disconnectsBefore)
	}
	if heapGrowth > 16<<20 || m.GreetingsMost > 64 {
		t.Errorf("the heap grew by %d bytes with a peak of %d concurrent handshakes, want at most 16 MiB and 64 handshakes",
			heapGrowth, m.GreetingsMost)
	}

	transporttest.WriteRow(t, "forged Initials, many addresses", "quic", "Retry asked for; heap + 16 MiB at most",
		fmt.Sprintf("%.0f/s, %d Retries, at most %d handshakes, heap + %d KiB",
			float64(sent.Load())/duration.Seconds(), b.Retries(), m.GreetingsMost, max(0, heapGrowth)>>10),
		fmt.Sprintf("the slowest heartbeat took %v", maxLatency.Round(10*time.Microsecond)))
}

// captureInitialPackets returns the first packets of count handshakes.
func captureInitialPackets(t *testing.T, count int) [][]byte {
	t.Helper()
	sink, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = sink.Close() }()

	var packets [][]byte
	buffer := make([]byte, 2048)
	for range count {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		var workers sync.WaitGroup
		workers.Go(func() {
			if c, err := startHandshake(ctx, sink.LocalAddr().String(), net.IPv4(127, 0, 0, 1)); err == nil {
				_ = c.Close()
			}
		})
		_ = sink.SetReadDeadline(time.Now().Add(time.Second))
		n, _, err := sink.ReadFromUDP(buffer)
		cancel()
		workers.Wait()
		if err != nil {
			t.Fatal(err)
		}
		packets = append(packets, append([]byte(nil), buffer[:n]...))
	}
	return packets
}

// liveHeapBytes returns the size of the heap after a garbage collection.
func liveHeapBytes() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}
