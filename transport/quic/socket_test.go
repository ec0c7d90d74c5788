package quic

import (
	"bytes"
	"net"
	"os"
	"runtime"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	quicgo "github.com/quic-go/quic-go"
	"golang.org/x/net/ipv4"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/identity"
)

// The socket wrapper must have all methods of *net.UDPConn that quic-go uses.
var _ quicgo.OOBCapablePacketConn = (*socket)(nil)

func openSocket(t *testing.T) *socket {
	t.Helper()
	s, err := listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// The test sends 4 MiB with quic-go between two sockets. On Linux, the socket metrics must show several datagrams per
// system call, because of segmentation offload (GSO and GRO).
func TestSegmentationOffloadBatchesDatagrams(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Log("segmentation offload requires Linux; expecting one datagram per call")
	}
	authority, err := identity.NewAuthority("gso")
	if err != nil {
		t.Fatal(err)
	}

	sender := openSocket(t)
	receiver := openSocket(t)
	config := &quicgo.Config{MaxIncomingUniStreams: 1}
	server := &quicgo.Transport{Conn: receiver}
	client := &quicgo.Transport{Conn: sender}
	t.Cleanup(func() { _, _ = server.Close(), client.Close() })

	identities := [2]*identity.Identity{}
	for i := range identities {
		if identities[i], err = authority.Issue(raft.NodeID(i + 1)); err != nil {
			t.Fatal(err)
		}
	}

	listener, err := server.Listen(identities[1].ServerTLS(identity.TLSOptions{Protocol: protocol}), config)
	if err != nil {
		t.Fatal(err)
	}

	clientTLS := identities[0].ClientTLS(identity.TLSOptions{Protocol: protocol}, 2)
	conn, err := client.Dial(t.Context(), receiver.LocalAddr(), clientTLS, config)
	if err != nil {
		t.Fatal(err)
	}

	status, err := sender.status()
	if err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS == "linux" && !status.GSO {
		t.Error("GSO is off")
	}
	if runtime.GOOS == "linux" && !status.GRO {
		t.Error("GRO is off")
	}
	if status.ReceiveBufferBytes < 64<<10 || status.SendBufferBytes < 64<<10 {
		t.Errorf("socket status %+v, want send and receive buffers of at least 64 KiB", status)
	}

	const totalBytes = 4 << 20
	go func() {
		stream, err := conn.OpenUniStreamSync(t.Context())
		if err != nil {
			return
		}
		_, _ = stream.Write(make([]byte, totalBytes))
		_ = stream.Close()
	}()

	serverConn, err := listener.Accept(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	stream, err := serverConn.AcceptUniStream(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	var got bytes.Buffer
	if _, err := got.ReadFrom(stream); err != nil || got.Len() != totalBytes {
		t.Fatalf("read %d bytes (error %v), want 4 MiB", got.Len(), err)
	}

	sent := sender.metrics()
	received := receiver.metrics()
	t.Logf("sender %+v, receiver %+v", sent, received)
	if sent.SendBytes < totalBytes || received.ReceiveBytes < totalBytes {
		t.Errorf("got sender metrics %+v and receiver metrics %+v, want at least %d bytes in each", sent, received,
			totalBytes)
	}
	if runtime.GOOS == "linux" &&
		(sent.SendSegments < 2*sent.Sends || received.ReceiveSegments < 2*received.Receives) {
		t.Errorf("got %d datagrams in %d send calls and %d datagrams in %d receive calls, want at least 2 per call",
			sent.SendSegments, sent.Sends, received.ReceiveSegments, received.Receives)
	}
}

// The method socket.again reports whether a failed read should be retried. Reads are retried after a temporary error,
// or after socket.wake has interrupted them. They are not retried after a deadline set by quic-go has expired.
func TestTemporaryReadErrorsAreRetried(t *testing.T) {
	s := openSocket(t)
	readError := func(err error) error {
		return &net.OpError{Op: "read", Net: "udp", Err: os.NewSyscallError("recvmsg", err)}
	}
	readOnce := func() error {
		_, _, err := s.ReadFromUDPAddrPort(make([]byte, 1))
		return err
	}
	s.wake()
	if err := readOnce(); !s.again(err) {
		t.Errorf("a read interrupted by wake (%v) is not retried, want a retry", err)
	}

	for err, want := range map[error]bool{
		readError(syscall.EINTR): true,
		readError(syscall.EBADF): false,
		net.ErrClosed:            false,
	} {
		if got := s.again(err); got != want {
			t.Errorf("retry after the error %v: got %v, want %v", err, got, want)
		}
	}

	if err := s.SetReadDeadline(time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	if err := readOnce(); s.again(err) {
		t.Errorf("a read that exceeded quic-go's deadline (%v) is retried, want no retry", err)
	}
}

// The test sends seven datagrams with one call, and reads them four at a time.
func TestCoalescedDatagramsAreSplitOnRead(t *testing.T) {
	sender := openSocket(t)
	receiver := openSocket(t)
	address, ok := receiver.LocalAddr().(*net.UDPAddr)
	if !ok {
		t.Fatal(receiver.LocalAddr())
	}

	const size, count = 1000, 7
	sent := make([]byte, size*(count-1)+10) // the last datagram is shorter
	for i := range sent {
		sent[i] = byte(i / size)
	}
	if err := sendSegmented(sender, sent, size, address); err != nil {
		t.Fatal(err)
	}

	var lengths []int
	var got []byte
	for len(got) < len(sent) {
		messages := newReadBatch()
		n, err := receiver.ReadBatch(messages, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range messages[:n] {
			lengths = append(lengths, m.N)
			got = append(got, m.Buffers[0][:m.N]...)
			if m.Addr.String() != sender.LocalAddr().String() {
				t.Errorf("got source address %v, want %v", m.Addr, sender.LocalAddr())
			}
		}
	}

	want := []int{size, size, size, size, size, size, 10}
	if !bytes.Equal(got, sent) || !slices.Equal(lengths, want) {
		t.Errorf("received datagrams of %v bytes, want %v", lengths, want)
	}
	if m := receiver.metrics(); m.ReceiveSegments != count || m.ReceiveBytes != uint64(len(sent)) {
		t.Errorf("got receiver metrics %+v, want 7 datagrams and all sent bytes", m)
	}
}

// sendSegmented sends data as datagrams of one size, with a single call if the OS supports it.
func sendSegmented(s *socket, data []byte, size int, destination *net.UDPAddr) error {
	if oob := segmentControlMessage(size); oob != nil {
		_, _, err := s.WriteMsgUDP(data, oob, destination)
		return err
	}
	for offset := 0; offset < len(data); offset += size {
		if _, _, err := s.WriteMsgUDP(data[offset:min(offset+size, len(data))], nil, destination); err != nil {
			return err
		}
	}
	return nil
}

// testGate implements the socket's fault injection hook (its gate). It drops or delays the datagrams in one direction.
type testGate struct {
	outgoing      bool
	delay         time.Duration
	drop          atomic.Bool
	datagramCount atomic.Int64
}

func (g *testGate) Active() bool { return true }

func (g *testGate) Datagram(_ raft.NodeID, outgoing bool, _ int) (time.Duration, bool) {
	if outgoing != g.outgoing {
		return 0, true
	}
	g.datagramCount.Add(1)
	return g.delay, !g.drop.Load()
}

func TestGateDelaysAndDropsDatagrams(t *testing.T) {
	for _, outgoing := range []bool{true, false} {
		gate := &testGate{outgoing: outgoing, delay: 30 * time.Millisecond}
		sender := openSocket(t)
		receiver := openSocket(t)
		if outgoing {
			sender.gate = gate
		} else {
			receiver.gate = gate
		}

		address, ok := receiver.LocalAddr().(*net.UDPAddr)
		if !ok {
			t.Fatal(receiver.LocalAddr())
		}

		start := time.Now()
		for i := range 3 {
			if _, _, err := sender.WriteMsgUDP([]byte{byte(i), 7}, nil, address); err != nil {
				t.Fatal(err)
			}
		}

		for range 3 {
			if data := receive(t, receiver); len(data) != 2 || data[1] != 7 {
				t.Errorf("outgoing=%v: received %v, want one of the delayed datagrams", outgoing, data)
			}
		}
		if elapsed := time.Since(start); elapsed < gate.delay {
			t.Errorf("outgoing=%v: the datagrams arrived after %v, want a delay of at least %v", outgoing, elapsed, gate.delay)
		}

		gate.drop.Store(true)
		if _, _, err := sender.WriteMsgUDP([]byte("lost"), nil, address); err != nil {
			t.Fatal(err)
		}

		for !outgoing && gate.datagramCount.Load() < 4 { // inbound datagrams are dropped during a read
			if err := receiver.SetReadDeadline(time.Now().Add(20 * time.Millisecond)); err != nil {
				t.Fatal(err)
			}
			if n, err := receiver.ReadBatch(newReadBatch(), 0); err == nil {
				t.Fatalf("%d datagrams arrived, want all dropped", n)
			}
		}

		gate.drop.Store(false)
		if err := receiver.SetReadDeadline(time.Time{}); err != nil {
			t.Fatal(err)
		}
		if _, _, err := sender.WriteMsgUDP([]byte("kept"), nil, address); err != nil {
			t.Fatal(err)
		}
		if data := receive(t, receiver); string(data) != "kept" {
			t.Errorf("outgoing=%v: received %q, want the datagram sent after dropping stopped", outgoing, data)
		}
	}
}

// newReadBatch returns buffers for reading four datagrams with ReadBatch.
func newReadBatch() []ipv4.Message {
	messages := make([]ipv4.Message, 4)
	for i := range messages {
		messages[i].Buffers, messages[i].OOB = [][]byte{make([]byte, 1500)}, make([]byte, 128)
	}
	return messages
}

// receive reads one datagram.
func receive(t *testing.T, s *socket) []byte {
	t.Helper()
	messages := newReadBatch()[:1]
	n, err := s.ReadBatch(messages, 0)
	if err != nil || n != 1 {
		t.Fatalf("read %d datagrams: %v", n, err)
	}
	return messages[0].Buffers[0][:messages[0].N]
}
