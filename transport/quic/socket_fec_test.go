package quic

import (
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/raftmark/raftmark/transport/internal/fec"
)

// Nothing arrives after the gap, so only the alarm can release the held packets. They exceed one read batch.
func TestPacketsBehindAnUnrepairedGapAreReleased(t *testing.T) {
	sender := openSocket(t)
	receiver := newFECSocket(openSocket(t))
	from, _ := sender.LocalAddr().(*net.UDPAddr)
	to, _ := receiver.LocalAddr().(*net.UDPAddr)
	encoder, decoder := fec.New(1, 0, &receiver.counters)
	receiver.links = map[netip.AddrPort]*fecLink{plain(from.AddrPort()): {socket: receiver, to: from, decoder: decoder}}
	const packets = 20
	for i := range byte(packets) {
		encoder.Send([]byte{0x40, i}, 0, func(datagram []byte) {
			if i == 0 || fec.Unwrap(datagram) == nil { // lose the first packet and all repair packets
				return
			}
			if _, _, err := sender.WriteMsgUDP(datagram, nil, to); err != nil {
				t.Fatal(err)
			}
		})
	}

	for want := byte(1); want < packets; {
		messages := newReadBatch()
		n, err := receiver.ReadBatch(messages, 0)
		if err != nil || n == 0 {
			t.Fatalf("read %d packets: %v", n, err)
		}
		for _, m := range messages[:n] {
			if got := m.Buffers[0][:m.N]; len(got) != 2 || got[1] != want {
				t.Fatalf("got the packet %v, want number %d", got, want)
			}
			want++
		}
	}

	if m := receiver.fecMetrics(); m.Unrepaired != 1 || m.Repaired != 0 {
		t.Errorf("got %+v, want one unrepaired packet", m)
	}
}

// A size that QUIC confirms before the negotiation must still fit the path when the packets get a header.
func TestPathMTUProbeHasHeaderUnlessPeerDeclined(t *testing.T) {
	sender := newFECSocket(openSocket(t))
	receiver := newFECSocket(openSocket(t))
	to, _ := receiver.LocalAddr().(*net.UDPAddr)
	_ = receiver.SetReadDeadline(time.Now().Add(time.Minute))
	check := func(when string, size, want int) {
		packet := make([]byte, size)
		packet[0] = 0x40
		before := receiver.receiveBytes.Load()
		if n, _, err := sender.WriteMsgUDP(packet, nil, to); err != nil || n != size {
			t.Fatalf("%s: wrote %d bytes: %v", when, n, err)
		}
		messages := newReadBatch()
		if _, err := receiver.ReadBatch(messages, 0); err != nil {
			t.Fatal(err)
		}
		if got := int(receiver.receiveBytes.Load() - before); got != want || messages[0].N != size {
			t.Errorf("%s: a datagram of %d bytes held a packet of %d, want %d and %d", when, got, messages[0].N, want, size)
		}
	}

	check("no probe", packetBytesFirst, packetBytesFirst)
	check("before the handshake", 1326, 1326+fec.Overhead)
	link := &fecLink{timer: time.NewTimer(time.Hour)}
	sender.links[plain(to.AddrPort())] = link
	check("during the handshake", 1326, 1326+fec.Overhead)
	link.setAnswer(fecDeclined)
	check("declined", 1326, 1326)
}
