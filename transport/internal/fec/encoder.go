package fec

import "time"

const (
	// A repair datagram follows repairEvery packets, or repairDelay after the first of fewer packets.
	repairEvery = 4
	repairDelay = 3 * time.Millisecond
	// A sum covers the packets of the last holdMax, but at least windowMin. A loss burst can be repaired if it has no more
	// packets than there are sums that cover it: windowMax/repairEvery under load.
	windowMin = 8
	// When the sender pauses, tailRounds rounds of repair datagrams follow at intervals of tailDelay, each with one more
	// datagram per tailEvery packets in the window. The sender may be waiting for the packets behind a gap to be
	// acknowledged.
	tailRounds = 2
	tailDelay  = 10 * time.Millisecond
	tailEvery  = 16
	// paddedMax limits the repair datagrams that are padded to test whether the path has room for the header.
	paddedMax = 16
)

// Encoder protects the packets to one peer. Its methods pass datagrams to emit, which must not retain them.
type Encoder struct {
	epoch    uint16
	feedback *feedback
	counters *Counters

	recent [windowMax]struct {
		symbol symbol
		sent   time.Duration
	}
	next        uint32 // number of the next packet
	unprotected int    // packets since the last repair datagram
	tail        int    // remaining tail rounds
	due         time.Duration
	row         byte
	sum         [symbolBytesMax]byte
	out         []byte
}

// Send emits a packet, and a repair datagram if one is due.
func (e *Encoder) Send(packet []byte, now time.Duration, emit func(datagram []byte)) {
	h := header{
		kind:      kindSource,
		congested: e.feedback.congested.Load(),
		epoch:     e.epoch,
		number:    e.next,
		stamp:     stampOf(now),
		largest:   uint16(e.feedback.largest.Load()),
	}

	if len(packet)+Overhead > e.datagramBytesMax() {
		if len(packet) <= datagramBytesMin { // not a probe, so it must arrive even if the path has no room for a header
			emit(packet)
			return
		}
		h.kind = kindProbe
	}

	e.out = append(h.append(e.out[:0]), packet...)
	emit(e.out)
	e.counters.OverheadBytes.Add(Overhead)
	if h.kind == kindProbe {
		return
	}

	e.counters.SourcePackets.Add(1)
	slot := &e.recent[e.next%windowMax]
	slot.symbol.set(packet)
	slot.sent = now
	e.next++
	e.tail = tailRounds
	e.unprotected++

	if e.unprotected == repairEvery {
		e.repair(now, emit)
	} else if e.unprotected == 1 {
		e.due = now + repairDelay
	}
}

// datagramBytesMax returns the size of the largest datagram that the path is known to carry.
func (e *Encoder) datagramBytesMax() int {
	return min(max(datagramBytesMin, int(e.feedback.peerLargest.Load())), PacketBytesMax+Overhead)
}

// ForgetPathMTU discards the datagram sizes that the path was known to carry, in both directions. It is safe for
// concurrent use.
func (e *Encoder) ForgetPathMTU() { e.feedback.forgetPathMTU() }

// Due returns the time of the next Tick, or false if none is needed.
func (e *Encoder) Due() (time.Duration, bool) { return e.due, e.tail > 0 }

// Tick emits the repair datagrams that are due.
func (e *Encoder) Tick(now time.Duration, emit func(datagram []byte)) {
	switch {
	case e.tail == 0 || now < e.due:
	case e.unprotected > 0:
		e.repair(now, emit)
	default:
		e.tail--
		for range 1 + e.window(now)/tailEvery {
			e.repair(now, emit)
		}
	}
}

// window returns the number of packets that a sum covers now.
func (e *Encoder) window(now time.Duration) int {
	for n := range windowMax {
		slot := &e.recent[(e.next-1-uint32(n))%windowMax]
		if slot.symbol == nil || (n >= windowMin && now-slot.sent > holdMax) {
			return n
		}
	}
	return windowMax
}

// repair emits one repair datagram, unless the path is congested.
func (e *Encoder) repair(now time.Duration, emit func(datagram []byte)) {
	e.unprotected = 0
	e.due = now + tailDelay
	if e.feedback.peerCongested.Load() {
		return
	}

	e.row++
	count := e.window(now)
	h := header{kind: kindRepair, epoch: e.epoch, number: e.next - uint32(count), count: byte(count), row: e.row}
	clear(e.sum[:])
	size := 0
	for n := h.number; n != e.next; n++ {
		s := e.recent[n%windowMax].symbol
		addTimes(coefficient(e.row, n), s, e.sum[:])
		size = max(size, s.size())
	}

	if e.datagramBytesMax() < datagramBytesMin+Overhead && e.feedback.padded.Load() < paddedMax {
		e.feedback.padded.Add(1)
		size = max(size, datagramBytesMin)
	}

	e.out = append(h.append(e.out[:0]), e.sum[:lengthBytes+size]...)
	emit(e.out)
	e.counters.RepairPackets.Add(1)
	e.counters.OverheadBytes.Add(uint64(len(e.out)))
}
