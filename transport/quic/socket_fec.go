package quic

import (
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	quicgo "github.com/quic-go/quic-go"
	"golang.org/x/net/ipv4"

	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/fec"
)

// fecSocket adds forward error correction to a socket. It lies above the socket's fault injection, so injected loss is
// repaired like real loss. It exists only with Options.FEC; otherwise quic-go uses the socket directly.
type fecSocket struct {
	*socket
	origin   time.Time
	counters fec.Counters

	linksMu  sync.RWMutex
	links    map[netip.AddrPort]*fecLink // one per address with an authenticated connection
	attached map[*quicgo.Conn]*fecLink   // the link that each of those connections uses

	// Only the reading goroutine accesses the remaining fields.
	batch   []ipv4.Message    // datagrams from the socket
	ms      []ipv4.Message    // quic-go's buffers that are still empty
	backlog []received        // packets that did not fit into ms
	waiting map[*fecLink]bool // links that hold packets behind a gap
	alarm   *time.Timer       // interrupts the read at alarmAt
	alarmAt time.Duration     // 0 if the alarm is not set
}

// received is a packet that awaits quic-go's next read.
type received struct {
	packet, oob []byte
	from        net.Addr
}

// fecBatch is the number of datagrams per read, as in quic-go. fecDatagramBytes holds the largest of them.
const fecBatch, fecDatagramBytes = 8, fec.PacketBytesMax + fec.Overhead

func newFECSocket(s *socket) *fecSocket {
	s.interruptible = true
	f := &fecSocket{
		socket:   s,
		origin:   time.Now(),
		links:    map[netip.AddrPort]*fecLink{},
		waiting:  map[*fecLink]bool{},
		attached: map[*quicgo.Conn]*fecLink{},
		batch:    make([]ipv4.Message, fecBatch),
		alarm:    time.AfterFunc(time.Hour, s.wake),
	}
	f.alarm.Stop()
	for i := range f.batch {
		f.batch[i].Buffers, f.batch[i].OOB = [][]byte{make([]byte, fecDatagramBytes)}, make([]byte, len(s.inbox.oob))
	}

	return f
}

func (f *fecSocket) now() time.Duration { return time.Since(f.origin) }

// WriteMsgUDP protects the packets to a peer that has agreed to FEC. QUIC's handshake packets, which have a long
// header, are always sent unchanged, because the process at the address may have been replaced.
func (f *fecSocket) WriteMsgUDP(b, oob []byte, to *net.UDPAddr) (n, oobn int, err error) {
	if len(b) == 0 || isHandshake(b) {
		return f.socket.WriteMsgUDP(b, oob, to)
	}

	l := f.link(to)
	if l == nil {
		l = f.follow(to)
	}

	switch answer := l.answer(); {
	case answer == fecAgreed:
		err = l.write(b, oob)
	case answer == fecUndecided && len(b) > packetBytesFirst && segmentSize(oob) == 0:
		// This path MTU probe must not confirm a size that leaves no space for a header. A peer without FEC drops it.
		_, _, err = f.socket.WriteMsgUDP(fec.WrapProbe(b), oob, to)
	default:
		return f.socket.WriteMsgUDP(b, oob, to)
	}
	if err != nil {
		return 0, 0, err
	}

	return len(b), len(oob), nil
}

// ReadBatch reads at least one packet.
func (f *fecSocket) ReadBatch(ms []ipv4.Message, _ int) (int, error) {
	n := min(len(ms), len(f.backlog))
	for i, r := range f.backlog[:n] {
		fill(&ms[i], r.packet, r.oob, r.from)
	}

	f.backlog = slices.Delete(f.backlog, 0, n)
	f.ms = ms[n:]
	for len(f.ms) == len(ms) {
		n, err := f.socket.ReadBatch(f.batch, 0)
		if err != nil {
			return 0, err
		}
		now := f.now()
		for i := range f.batch[:n] {
			f.receive(&f.batch[i], now)
		}
		if len(f.waiting) > 0 {
			f.expire(now)
		}
	}

	return len(ms) - len(f.ms), nil
}

func (f *fecSocket) receive(m *ipv4.Message, now time.Duration) {
	from, _ := m.Addr.(*net.UDPAddr)
	datagram := m.Buffers[0][:m.N]
	oob := m.OOB[:m.NN]
	if l := f.link(from); l != nil {
		l.decoder.Receive(datagram, oob, now, l.deliver)
		if _, holds := l.decoder.Due(); holds {
			f.waiting[l] = true
		}
	} else if packet := fec.Unwrap(datagram); packet != nil { // after a restart, quic-go answers with a stateless reset
		f.deliver(packet, oob, from)
	}
}

func (f *fecSocket) deliver(packet, oob []byte, from net.Addr) {
	if len(f.ms) == 0 {
		f.backlog = append(f.backlog, received{slices.Clone(packet), slices.Clone(oob), from})
		return
	}
	fill(&f.ms[0], packet, oob, from)
	f.ms = f.ms[1:]
}

// expire releases the packets that have waited long enough, and sets the alarm for the others.
func (f *fecSocket) expire(now time.Duration) {
	if f.alarmAt <= now {
		f.alarmAt = 0
	}
	for l := range f.waiting {
		l.decoder.Tick(now, l.deliver)
		if due, holds := l.decoder.Due(); !holds {
			delete(f.waiting, l)
		} else if f.alarmAt == 0 || due < f.alarmAt {
			f.alarmAt = due
			f.alarm.Reset(due - now)
		}
	}
}

// fecMetrics returns the counters, or nil if f is nil.
func (f *fecSocket) fecMetrics() *transport.FECMetrics {
	if f == nil {
		return nil
	}

	c := &f.counters
	m := &transport.FECMetrics{
		SourcePackets: c.SourcePackets.Load(),
		RepairPackets: c.RepairPackets.Load(),
		OverheadBytes: c.OverheadBytes.Load(),
		Repaired:      c.Repaired.Load(),
		Unrepaired:    c.Unrepaired.Load(),
		Congested:     c.Congested.Load(),
	}

	f.linksMu.RLock()
	defer f.linksMu.RUnlock()

	for _, l := range f.links {
		if l.answer() == fecAgreed {
			m.Peers++
		}
	}
	return m
}
