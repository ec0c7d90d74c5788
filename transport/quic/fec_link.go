package quic

import (
	"cmp"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/transport/internal/fec"
)

// fecLink is the forward error correction with one address. It sends the encoder's datagrams in GSO batches.
type fecLink struct {
	socket      *fecSocket
	to          *net.UDPAddr
	connections int          // guarded by fecSocket.linksMu
	answered    atomic.Int32 // an fecAnswer
	decoder     *fec.Decoder // only the reading goroutine uses it

	mu      sync.Mutex
	encoder *fec.Encoder
	timer   *time.Timer
	timerAt time.Duration
	oob     []byte // control messages of quic-go's latest write, such as the ECN mark
	gso     bool   // whether oob has a segment size
	batch   []byte // datagrams of equal size, of which the last may be shorter
	size    int
	err     error // the first error of the current write
}

// Limits of a GSO batch in Linux.
const gsoSegmentsMax, gsoBytesMax = 64, 65000

// fecAnswer is whether a peer offered FEC in its latest handshake.
type fecAnswer int32

const (
	fecUndecided fecAnswer = iota
	fecAgreed
	fecDeclined
)

// answer returns fecUndecided if l is nil.
func (l *fecLink) answer() fecAnswer {
	if l == nil {
		return fecUndecided
	}
	return fecAnswer(l.answered.Load())
}

func (l *fecLink) setAnswer(answer fecAnswer) {
	l.answered.Store(int32(answer))
	if answer != fecAgreed {
		l.timer.Stop()
	}
}

func (l *fecLink) deliver(packet, oob []byte) { l.socket.deliver(packet, oob, l.to) }

// write sends one packet, or several if oob specifies a segment size.
func (l *fecLink) write(b, oob []byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	size := segmentSize(oob)
	now := l.socket.now()
	l.oob = append(l.oob[:0], oob...)
	l.gso = size > 0
	for packet := range slices.Chunk(b, cmp.Or(size, len(b))) {
		l.encoder.Send(packet, now, l.emit)
	}
	return l.finish(now)
}

func (l *fecLink) tick() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.answer() == fecAgreed {
		now := l.socket.now()
		l.timerAt = 0
		l.encoder.Tick(now, l.emit)
		_ = l.finish(now) // an error counts as packet loss
	}
}

// finish sends the last batch, sets the timer, and returns the first error of all batches.
func (l *fecLink) finish(now time.Duration) (err error) {
	l.flush()
	if due, ok := l.encoder.Due(); ok && due != l.timerAt {
		l.timerAt = due
		l.timer.Reset(due - now)
	}
	err, l.err = l.err, nil
	return err
}

func (l *fecLink) emit(datagram []byte) {
	if n := len(l.batch); n == 0 || !l.gso || len(datagram) > l.size || n%l.size != 0 ||
		n == gsoSegmentsMax*l.size || n+len(datagram) > gsoBytesMax {
		l.flush()
		l.size = len(datagram)
	}
	l.batch = append(l.batch, datagram...)
}

func (l *fecLink) flush() {
	if len(l.batch) == 0 {
		return
	}
	if len(l.batch) > l.size {
		setSegmentSize(l.oob, l.size)
	} else {
		setSegmentSize(l.oob, 0)
	}
	if _, _, err := l.socket.socket.WriteMsgUDP(l.batch, l.oob, l.to); l.err == nil {
		l.err = err
	}
	l.batch = l.batch[:0]
}
