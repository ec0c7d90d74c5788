package quic

import (
	"net"
	"slices"
	"sort"
	"sync"
	"time"

	"golang.org/x/net/ipv4"

	"github.com/raftmark/raftmark/transport/faults"
)

// Limits on the delayed datagrams per socket, for both directions combined. Excess datagrams are dropped, as in a
// router with a full queue.
const (
	lateDatagramsMax = 8192
	lateBytesMax     = 8 << 20
)

// writeGated splits a GSO batch into datagrams, applies fault injection to each, and sends or delays it.
func (s *socket) writeGated(b, oob []byte, size int, to *net.UDPAddr) (n, oobn int, err error) {
	peer := s.owner(to.AddrPort())
	if size == 0 {
		size = len(b)
	}

	plainOOB := oob
	if len(b) > size {
		plainOOB = nil // disable GSO; this also drops the ECN mark
	}

	for begin := 0; begin < len(b); begin += size {
		datagram := b[begin:min(begin+size, len(b))]
		hold, pass := s.gate.Datagram(peer, true, len(datagram))
		switch {
		case !pass:
		case hold > 0:
			s.late.hold(held{due: time.Now().Add(hold), to: to, data: append([]byte(nil), datagram...)})
		default:
			if _, _, err := s.write(datagram, plainOOB, 0, to); err != nil {
				return begin, 0, err
			}
		}
	}

	return len(b), len(oob), nil
}

// filter applies fault injection to the received datagrams in ms. It moves those that are neither dropped nor delayed
// to the front, and returns their count. It copies their contents, because quic-go identifies buffers by position.
func (s *socket) filter(ms []ipv4.Message) int {
	kept := 0
	for i := range ms {
		from, ok := ms[i].Addr.(*net.UDPAddr)
		if !ok {
			continue
		}

		hold, pass := s.gate.Datagram(s.owner(from.AddrPort()), false, ms[i].N)
		if !pass {
			continue
		}
		if hold > 0 {
			data := append([]byte(nil), ms[i].Buffers[0][:ms[i].N]...)
			s.late.hold(held{due: time.Now().Add(hold), from: from, data: data})
			continue
		}
		if kept < i {
			fill(&ms[kept], ms[i].Buffers[0][:ms[i].N], ms[i].OOB[:ms[i].NN], from)
		}

		kept++
	}

	return kept
}

func fill(m *ipv4.Message, data, oob []byte, from net.Addr) {
	m.N, m.NN, m.Addr = copy(m.Buffers[0], data), copy(m.OOB, oob), from
}

// held is a delayed datagram. An outbound one has a destination address, and an inbound one has a source address.
type held struct {
	due      time.Time
	to, from *net.UDPAddr
	data     []byte
}

// late is a delay queue for datagrams. Its timer runs only while the queue is not empty.
type late struct {
	socket *socket

	mu      sync.Mutex
	waiting []held // delayed datagrams, sorted by due time
	bytes   int
	ready   []held // inbound datagrams whose delay has expired
	timer   *time.Timer
	stopped bool
}

func (l *late) hold(h held) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stopped || len(l.waiting)+len(l.ready) >= lateDatagramsMax || l.bytes+len(h.data) > lateBytesMax {
		return
	}
	l.bytes += len(h.data)

	// The gate reads the clock before its caller does. While the delay shrinks, that error could swap two datagrams.
	for _, earlier := range l.waiting[l.dueBy(h.due):] {
		if earlier.to.AddrPort() == h.to.AddrPort() && earlier.from.AddrPort() == h.from.AddrPort() {
			h.due = earlier.due
		}
	}

	at := l.dueBy(h.due)
	l.waiting = slices.Insert(l.waiting, at, h)
	if at == 0 {
		l.schedule()
	}
}

// dueBy returns the number of datagrams that are due by the given time. l.mu must be held.
func (l *late) dueBy(at time.Time) int {
	return sort.Search(len(l.waiting), func(i int) bool { return l.waiting[i].due.After(at) })
}

// schedule sets the timer for the earliest datagram. l.mu must be held.
func (l *late) schedule() {
	if len(l.waiting) == 0 || l.stopped {
		return
	}
	pause := max(0, time.Until(l.waiting[0].due)-faults.SleepMax)
	if l.timer == nil {
		l.timer = time.AfterFunc(pause, l.release)
		return
	}
	l.timer.Reset(pause)
}

// release sends the outbound datagrams that are due, and passes the inbound ones to the reader.
func (l *late) release() {
	l.mu.Lock()
	if len(l.waiting) > 0 { // timers can fire late, so the timer is set early and a precise sleep covers the rest
		due := l.waiting[0].due
		l.mu.Unlock()
		faults.SleepUntil(due)
		l.mu.Lock()
	}

	due := l.dueBy(time.Now())
	var out []held
	arrived := false
	for _, h := range l.waiting[:due] {
		if h.to == nil {
			l.ready = append(l.ready, h)
			arrived = true
			continue
		}
		l.bytes -= len(h.data)
		out = append(out, h)
	}

	l.waiting = slices.Delete(l.waiting, 0, due)
	l.schedule()
	l.mu.Unlock()

	for i := range out {
		_, _, _ = l.socket.write(out[i].data, nil, 0, out[i].to) // an error counts as packet loss
	}
	if arrived {
		l.socket.wake()
	}
}

// arrived fills ms with the inbound datagrams that are due, and returns their count.
func (l *late) arrived(ms []ipv4.Message) int {
	if l.socket.gate == nil {
		return 0
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	n := min(len(l.ready), len(ms))
	for i := range n {
		fill(&ms[i], l.ready[i].data, nil, l.ready[i].from)
		l.bytes -= len(l.ready[i].data)
	}

	clear(l.ready[:n])
	l.ready = l.ready[n:]
	if len(l.ready) == 0 {
		l.ready = nil
	}
	return n
}

func (l *late) stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stopped = true
	l.waiting = nil
	l.ready = nil
	l.bytes = 0
	if l.timer != nil {
		l.timer.Stop()
	}
}
