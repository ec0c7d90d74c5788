package fec

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"
	"time"
)

// path simulates one direction between an encoder and a decoder. Feedback returns without loss or delay.
type path struct {
	t   *testing.T
	rng *rand.Rand
	// fate returns the delay of a datagram, or false if it is lost.
	fate func(size int) (time.Duration, bool)

	now            time.Duration
	counters       Counters
	encoder, reply *Encoder
	decoder, echo  *Decoder
	inFlight       []flight
	sent           [][]byte
	delivered      []int // indexes into sent
}

type flight struct {
	due      time.Duration
	datagram []byte
}

const oneWay = 25 * time.Millisecond

func newPath(t *testing.T, seed uint64) *path {
	p := &path{t: t, rng: rand.New(rand.NewPCG(seed, 0))}
	p.encoder, p.echo = New(1, 2*oneWay, &p.counters)
	p.reply, p.decoder = New(2, 2*oneWay, &p.counters)
	p.reply.counters = &Counters{}
	p.fate = p.lossy(0, 1)
	return p
}

// lossy returns the Gilbert model with the given loss rate and mean burst length.
func (p *path) lossy(loss, burst float64) func(int) (time.Duration, bool) {
	losing := false
	return func(int) (time.Duration, bool) {
		leave := min(1/burst, 1-loss)
		if losing {
			losing = p.rng.Float64() >= leave
		} else {
			losing = p.rng.Float64() < leave*loss/(1-loss)
		}
		return oneWay, !losing
	}
}

func (p *path) emit(datagram []byte) {
	if delay, ok := p.fate(len(datagram)); ok {
		at := sort.Search(len(p.inFlight), func(i int) bool { return p.inFlight[i].due > p.now+delay })
		p.inFlight = slices.Insert(p.inFlight, at, flight{p.now + delay, slices.Clone(datagram)})
	}
}

// deliver checks that every delivered packet equals one that was sent.
func (p *path) deliver(packet, _ []byte) {
	i := int(binary.LittleEndian.Uint32(packet[1:]))
	if i >= len(p.sent) || !bytes.Equal(packet, p.sent[i]) {
		p.t.Fatalf("delivered a packet of %d bytes with index %d that was never sent", len(packet), i)
	}
	p.delivered = append(p.delivered, i)
}

// send sends packets with random contents, one per interval. If size is 0, the sizes are random too.
func (p *path) send(packets, size int, interval time.Duration) {
	for range packets {
		packet := make([]byte, size)
		if size == 0 {
			packet = make([]byte, 5+p.rng.IntN(datagramBytesMin-Overhead-4))
		}
		for i := 0; i+8 <= len(packet); i += 8 {
			binary.LittleEndian.PutUint64(packet[i:], p.rng.Uint64())
		}
		packet[0] = 0x40
		binary.LittleEndian.PutUint32(packet[1:], uint32(len(p.sent)))
		p.sent = append(p.sent, packet)
		p.encoder.Send(packet, p.now, p.emit)
		p.wait(interval)
	}
}

func (p *path) wait(d time.Duration) {
	const clockOffset = 1234567 * time.Millisecond
	for until := p.now + d; p.now < until; {
		p.now = min(until, p.now+time.Millisecond)
		p.encoder.Tick(p.now, p.emit)
		for len(p.inFlight) > 0 && p.inFlight[0].due <= p.now {
			p.decoder.Receive(p.inFlight[0].datagram, nil, p.now+clockOffset, p.deliver)
			p.inFlight = p.inFlight[1:]
		}
		if due, ok := p.decoder.Due(); ok && due <= p.now+clockOffset {
			p.decoder.Tick(p.now+clockOffset, p.deliver)
		}
		p.reply.Send([]byte{0x40}, p.now, func(datagram []byte) {
			p.echo.Receive(datagram, nil, p.now, func(_, _ []byte) {})
		})
	}
}

// missing waits for the packets in flight, and returns how many of all packets were never delivered.
func (p *path) missing() int {
	p.wait(time.Second)
	return len(p.sent) - len(slices.Compact(slices.Sorted(slices.Values(p.delivered))))
}
