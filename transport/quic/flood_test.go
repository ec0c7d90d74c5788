package quic_test

import (
	"crypto/rand"
	"net"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/raftmark/raftmark/transport/quic"
)

// initialPacket returns a packet with a valid QUIC Initial header and a random payload.
func initialPacket(t *testing.T) []byte {
	t.Helper()
	packet := make([]byte, 1200)
	if _, err := rand.Read(packet); err != nil {
		t.Fatal(err)
	}
	packet[0] = 0xc3                     // long header, Initial
	copy(packet[1:], []byte{0, 0, 0, 1}) // version 1
	packet[5] = 8                        // length of the random destination ID
	packet[14] = 8                       // length of the source ID
	packet[23] = 0                       // no token
	packet[24], packet[25] = 0x44, 0x96  // remaining length: 1174 bytes
	return packet
}

// The test sends thousands of QUIC Initial packets, but never continues those handshakes. The node must reply with
// Retry packets, use little memory, and still accept its peer.
func TestInitialPacketFloodTriggersRetryPackets(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // the measured heap size depends on the GC percentage
	p := newNodePair(t)
	a := p.open(1, 1, "")
	b := p.open(2, 1, "")
	p.start(1, b.Addr())
	runtime.GC()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	floodConn, err := net.Dial("udp", a.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = floodConn.Close() }()

	packets := 0
	deadline := time.Now().Add(time.Minute) // a busy node drops most packets of a burst
	for ; packets < 5000 || (a.Retries() < 500 && time.Now().Before(deadline)); packets++ {
		if _, err := floodConn.Write(initialPacket(t)); err != nil {
			t.Fatal(err)
		}
		if packets%50 == 49 {
			time.Sleep(time.Millisecond) // gives the node time to read the packets
		}
	}

	runtime.GC()
	runtime.ReadMemStats(&after)
	heapGrowth := int64(after.HeapInuse) - int64(before.HeapInuse)
	m := a.Metrics()
	t.Logf("sent %d packets: got %d Retry packets, a peak of %d concurrent handshakes, and heap growth of %d KiB",
		packets, a.Retries(), m.GreetingsMost, heapGrowth>>10)
	if a.Retries() < 500 {
		t.Errorf("the node sent %d Retry packets for %d handshakes, want at least 500", a.Retries(), packets)
	}
	if m.GreetingsMost > 16 {
		t.Errorf("got a peak of %d concurrent handshakes, want at most 16", m.GreetingsMost)
	}
	if heapGrowth > 16<<20 {
		t.Errorf("the heap grew by %d MiB, want at most 16 MiB", heapGrowth>>20)
	}

	p.start(2, a.Addr())
	p.awaitDelivery(2, 1, 1)
	p.awaitDelivery(1, 2, 2)
}

func TestStatusReportsSocketSettings(t *testing.T) {
	p := newNodePair(t)
	status, err := p.open(1, 1, "").Status()
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", status)
	if status.Socket.WantedBytes != quic.BufferBytesWanted || status.Socket.ReceiveBufferBytes == 0 ||
		status.Congestion != quic.Congestion || status.ConnectionWindowBytes < 3*status.StreamWindowBytes {
		t.Errorf("Status() = %+v, want socket buffer sizes, congestion control, and a connection window >= 3 stream windows",
			status)
	}
}
