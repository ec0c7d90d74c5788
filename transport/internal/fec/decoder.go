package fec

import "time"

const (
	// The decoder waits for a missing packet for twice the round-trip time, within these bounds.
	holdMin, holdMax = 30 * time.Millisecond, 100 * time.Millisecond
	// heldMax limits the packets from the first gap on. If it is exceeded, the gap counts as lost. The held packets are
	// released at once, and quic-go queues at most 256 per connection.
	heldMax = 192
	// slots is the size of the ring of packets: the held ones, and the delivered ones that a sum can still cover.
	slots = 512
	_     = uint(slots - heldMax - windowMax)
	// straysMax limits the consecutive datagrams that precede the ring. Fewer are merely late. More mean that the decoder
	// has followed a wrong number, or that a new encoder has the epoch of the previous one.
	straysMax = heldMax
)

// Deliver receives a packet with the control messages of the datagram that carried or repaired it. It must not retain
// either.
type Deliver func(packet, oob []byte)

// slot holds one packet, or marks it as missing.
type slot struct {
	number            uint32
	present, repaired bool
	deadline          time.Duration // until when to wait for a missing packet
	symbol            symbol
	oob               []byte
}

// Decoder repairs and orders the packets from one peer.
type Decoder struct {
	hold     time.Duration
	feedback *feedback
	counters *Counters
	guard    guard

	started bool
	epoch   uint16
	strays  int
	// next is the number of the next packet to deliver, and end follows the highest known number.
	//
	// Invariant: 0 <= end-next <= heldMax, and the equations contain only missing packets in that range.
	next, end uint32
	ring      [slots]slot
	equations equations
}

// Receive processes a datagram, and delivers the packets that are ready. It delivers a datagram without an FEC header
// unchanged.
func (d *Decoder) Receive(datagram, oob []byte, now time.Duration, deliver Deliver) {
	h, body, ok := parse(datagram)
	if !ok {
		deliver(datagram, oob)
		return
	}

	switch {
	case h == header{kind: kindProbe}: // from WrapProbe, so it belongs to no encoder
		deliver(body, oob)
		return
	case !d.started || h.epoch != d.epoch:
		d.restart(h, deliver)
		d.guard = guard{queueMax: d.guard.queueMax} // the peer's clock may have a new origin
		d.feedback.forgetPathMTU()                  // and the path may be a new one
	case after(h.number, d.next) >= -slots:
	case d.strays == straysMax:
		d.restart(h, deliver)
	default:
		d.strays++
		if h.kind != kindRepair {
			deliver(body, oob)
		}
		return
	}

	d.strays = 0
	raise(&d.feedback.largest, uint32(len(datagram)))
	if h.kind != kindRepair {
		d.feedback.peerLargest.Store(uint32(h.largest))
		d.feedback.peerCongested.Store(h.congested)
	}

	switch h.kind {
	case kindSource:
		if after(h.number, d.end) <= 0 { // a packet that overtook others would lower the base delay
			d.guard.arrived(h.stamp, now)
		} else {
			d.guard.gap(now)
		}
		d.source(h.number, body, oob, now, deliver)
	case kindRepair:
		d.repair(h, body, now, deliver)
	case kindProbe:
		// A probe that overtook a gap would make QUIC declare the gap lost. Path MTU discovery tolerates a lost probe.
		if after(h.number, d.next) <= 0 {
			deliver(body, oob)
		}
	}

	for e := d.equations.solved(); e != nil; e = d.equations.solved() {
		if s := symbol(e.value()); s.size() > 0 && s.size() <= PacketBytesMax {
			d.ring[e.pivot].fill(s.packet(), oob, true)
		}
	}
	d.Tick(now, deliver)
}

// Due returns the time of the next Tick, or false if none is needed.
func (d *Decoder) Due() (time.Duration, bool) { return d.ring[d.next%slots].deadline, d.next != d.end }

// Tick delivers the packets up to the first gap that is still worth waiting for.
func (d *Decoder) Tick(now time.Duration, deliver Deliver) {
	for d.next != d.end {
		if s := &d.ring[d.next%slots]; !s.present && now < s.deadline && !d.guard.congested() {
			break
		}
		d.advance(deliver)
	}
	d.feedback.congested.Store(d.guard.congested())
}

// restart delivers the held packets, and follows the encoder that sent h.
func (d *Decoder) restart(h header, deliver Deliver) {
	for d.next != d.end {
		d.advance(deliver)
	}
	for i := range d.ring {
		d.ring[i].present = false
	}
	d.started = true
	d.epoch = h.epoch
	d.next = h.number + uint32(h.count) // the packets in a sum were sent before the decoder followed this encoder
	if d.next < windowMin {
		d.next = 0 // the encoder's first packets can still be repaired
	}
	d.end = d.next
}

// advance delivers the next packet, or counts it as lost.
func (d *Decoder) advance(deliver Deliver) {
	s := &d.ring[d.next%slots]
	if s.present {
		deliver(s.symbol.packet(), s.oob)
	} else {
		d.equations.abandon(int(d.next % slots))
		d.lose(1)
	}
	if s.repaired {
		d.counters.Repaired.Add(1)
	}
	d.guard.count(!s.present || s.repaired)
	d.next++
}

func (d *Decoder) lose(packets int) {
	d.counters.Unrepaired.Add(uint64(packets))
	if d.guard.congested() {
		d.counters.Congested.Add(uint64(packets))
	}
}

// extend notes that the peer has sent all packets before end.
func (d *Decoder) extend(end uint32, now time.Duration, deliver Deliver) {
	if after(end, d.next) <= after(d.end, d.next) {
		return
	}

	for after(end, d.next) > heldMax && d.next != d.end {
		d.advance(deliver)
	}
	if gap := after(end, d.next) - 1; gap >= heldMax { // an outage, which no sum can repair
		d.lose(gap)
		d.next = end - 1
		d.end = end - 1
	}

	for ; d.end != end; d.end++ {
		s := &d.ring[d.end%slots]
		s.number = d.end
		s.present = false
		s.repaired = false
		s.deadline = now + d.hold
	}
}

func (d *Decoder) source(number uint32, packet, oob []byte, now time.Duration, deliver Deliver) {
	d.extend(number+1, now, deliver)
	switch s := &d.ring[number%slots]; {
	case number-d.next >= d.end-d.next: // late: QUIC discards the packet if it is a duplicate
		if s.number == number && (!s.present || s.repaired) {
			s.fill(packet, oob, false)
			d.guard.retract()
		}
		deliver(packet, oob)
	case !s.present:
		s.fill(packet, oob, false)
		d.equations.substitute(int(number%slots), s.symbol)
	case string(packet) != string(s.symbol.packet()): // one of the two is forged, and only QUIC can tell which
		deliver(packet, oob)
	default:
		s.repaired = false // it was only reordered
	}
}

// repair adds a sum to the equations, if it covers a packet that the decoder is waiting for.
func (d *Decoder) repair(h header, sum []byte, now time.Duration, deliver Deliver) {
	end := h.number + uint32(h.count)
	d.extend(end, now, deliver)
	if end-d.next-1 >= d.end-d.next || d.guard.congested() {
		return
	}

	e := &equation{}
	copy(e.value(), sum)
	for n := h.number; n != end; n++ {
		switch s := &d.ring[n%slots]; {
		case s.number == n && s.present:
			addTimes(coefficient(h.row, n), s.symbol, e.value())
		case after(n, d.next) < 0:
			return // the sum covers a packet that the decoder has given up
		default:
			e.row[n%slots] = coefficient(h.row, n)
		}
	}

	d.equations.add(e)
}

func (s *slot) fill(packet, oob []byte, repaired bool) {
	s.symbol.set(packet)
	s.oob = append(s.oob[:0], oob...)
	s.present = true
	s.repaired = repaired
}
