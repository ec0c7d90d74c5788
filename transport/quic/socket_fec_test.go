package quic

import (
	"net"
	"net/netip"
	"testing"

	"github.com/raftmark/raftmark/transport/internal/fec"
)

// Nothing arrives after the gap, so only the alarm can release the held packets. They exceed one read batch.
func TestPacketsBehindAnUnrepairedGapAreReleased(t *testing.T) {
	sender, receiver := openSocket(t), newFECSocket(openSocket(t))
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
