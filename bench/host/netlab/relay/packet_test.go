package relay

import (
	"bytes"
	"container/heap"
	"testing"
)

func TestPacketHeapOrdersByDueTimeThenSequenceNumber(t *testing.T) {
	var q packets
	for _, p := range []packet{{due: 3, number: 1}, {due: 1, number: 2}, {due: 1, number: 3}, {due: 2, number: 4}} {
		heap.Push(&q, &p)
	}
	for _, want := range []uint64{2, 3, 4, 1} {
		if got := heap.Pop(&q).(*packet).number; got != want {
			t.Errorf("got packet %d, want %d", got, want)
		}
	}
}

// take copies a payload into a pooled packet, or returns nil if the pool is full. give returns a packet to the pool.
func TestPoolIsBoundedAndReusesPackets(t *testing.T) {
	smallPayload := []byte("small")
	largePayload := bytes.Repeat([]byte("large"), 1000)
	p := pool{packetsMax: 3, bytesMax: 16 << 10}
	a := p.take(smallPayload)
	b := p.take(largePayload)
	if a == nil || !bytes.Equal(a.data, smallPayload) || b == nil || !bytes.Equal(b.data, largePayload) {
		t.Fatalf("got packets %v and %v, want copies of the small and the large payload", a, b)
	}
	if got := p.take(largePayload); got != nil {
		t.Error("the pool exceeded bytesMax")
	}

	c := p.take(smallPayload)
	if got := p.take(smallPayload); c == nil || got != nil {
		t.Error("the pool exceeded packetsMax")
	}

	p.give(a)
	if got := p.take(smallPayload[:1]); got != a || len(got.data) != 1 {
		t.Error("a free packet was not reused")
	}

	p.give(a)
	p.give(b)
	p.give(c)
	if p.take(largePayload) != b || p.take(largePayload) != nil {
		t.Error("want the pool to reuse the free large packet, and to refuse to allocate a second large packet")
	}

	p.give(b)
	p.bytesMax = 64 << 10
	if p.take(make([]byte, packetBytesMax)) == nil || p.packets != 1 || p.bytes != packetBytesMax {
		t.Errorf("after a maximum-size allocation: got %d packets and %d bytes in the pool, "+
			"want only the new packet, because the free packets of other sizes must be released", p.packets, p.bytes)
	}
}
