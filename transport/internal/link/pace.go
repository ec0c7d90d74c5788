package link

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// ErrSilent means that nothing was received on a connection for Options.DeadPeerTimeout.
var ErrSilent = errors.New("nothing received within the dead peer timeout")

// frameGrace is the minimum grace period for receiving a frame, in addition to its transfer time at
// Options.BodyRateMin. On a slow network the grace period is two round trips, which is enough to detect the loss of the
// frame's last packet and retransmit it.
const frameGrace = 2 * time.Second

// graceRead is the timeout of a final read, which picks up data that arrived while this process was paused.
const graceRead = 2 * time.Millisecond

// answersPerTimeout limits the keep-alive replies per Options.DeadPeerTimeout. It is twice the number of keep-alive
// probes that a peer sends, so that a probe that arrives slightly early still gets a reply.
const answersPerTimeout = 2 * probesPerTimeout

// deadliner is a reader that supports deadlines.
type deadliner interface {
	io.Reader
	SetReadDeadline(t time.Time) error
}

// pacedSource wraps the connection that a [wire.Reader] reads from. It fails a read if a frame arrives more slowly than
// Options.BodyRateMin. If the connection is writable, it also answers received data with keep-alive frames.
//
// To avoid setting the read deadline for each frame, an existing deadline is kept unless it is too late for the current
// frame. If it then expires too early, it is extended. On a busy connection, the deadline thus changes about once per
// grace period.
type pacedSource struct {
	src    deadliner
	reader *wire.Reader
	rate   int // minimum rate in bytes per second
	grace  time.Duration

	armed      time.Time // current read deadline of src, or zero
	begun      time.Time // time of the current frame's first read
	last       time.Time // start time of the last frame that was granted a graceRead
	after      int       // number of bytes buffered after the last read
	lastReadAt time.Time // time of the last read

	// back is the writer for keep-alive replies, and may be nil. The next field is the minimum time between replies.
	back     answerer
	every    time.Duration
	answered time.Time
}

// answerer is the write side of a bidirectional source.
type answerer interface {
	io.Writer
	SetWriteDeadline(t time.Time) error
}

// pace makes r enforce Options.BodyRateMin and send keep-alive replies. It ignores a source without deadlines.
func pace(r *wire.Reader, o *transport.Options) {
	src, ok := r.Source().(deadliner)
	if !ok {
		return
	}

	s := &pacedSource{
		src:        src,
		reader:     r,
		rate:       o.BodyRateMin,
		every:      o.DeadPeerTimeout / answersPerTimeout,
		grace:      max(frameGrace, 2*o.RoundTripMax),
		lastReadAt: time.Now(),
		after:      r.Buffered(), // the start of a frame may have arrived with the handshake
	}
	s.back, _ = r.Source().(answerer)
	r.SetSource(s)
}

// Read implements io.Reader.
func (s *pacedSource) Read(p []byte) (int, error) {
	for {
		if err := s.arm(); err != nil {
			return 0, err
		}
		n, err := s.src.Read(p)
		if n > 0 {
			return n, errors.Join(err, s.heard(n))
		}
		if s.armed.IsZero() || !errors.Is(err, os.ErrDeadlineExceeded) {
			return 0, err
		}
		if err := s.expired(time.Now()); err != nil {
			return 0, err
		}
	}
}

// arm sets the deadline for the next bytes of a partial frame, unless an earlier deadline is set.
func (s *pacedSource) arm() error {
	pending := s.reader.Buffered()
	if pending == 0 {
		s.begun = time.Time{}
		return nil
	}
	if pending != s.after || s.begun.IsZero() { // the previous frame was consumed, and a new one has started
		s.begun = s.lastReadAt
	}
	if want := s.deadline(pending); s.armed.IsZero() || (s.armed.After(want) && !s.last.Equal(s.begun)) {
		return s.set(want)
	}
	return nil
}

// deadline returns the time by which more data must arrive, given the number of bytes of the frame received so far.
func (s *pacedSource) deadline(pending int) time.Time {
	return s.begun.Add(s.grace + perSecond(pending, s.rate))
}

// perSecond returns the time needed to transfer bytes at rate bytes per second.
func perSecond(bytes, rate int) time.Duration {
	return time.Duration(float64(bytes) / float64(rate) * float64(time.Second))
}

// expired handles an expired read deadline. Either the deadline was set for an earlier frame, or the peer is too slow.
func (s *pacedSource) expired(now time.Time) error {
	pending := s.reader.Buffered()
	if pending == 0 {
		return s.set(time.Time{})
	}

	want := s.deadline(pending)
	if now.Before(want) {
		return s.set(want)
	}
	if late := now.Sub(s.armed); late > frameGrace/4 { // this process was paused; the peer is not at fault
		s.begun = s.begun.Add(late + frameGrace/4)
		return s.set(s.deadline(pending))
	}
	if !s.last.Equal(s.begun) { // allow only one graceRead per frame, so that a slow peer cannot exploit it
		s.last = s.begun
		return s.set(now.Add(graceRead))
	}

	return transport.Refused(transport.RefusedSlow,
		"%d bytes of a frame in %v, want %d per second: the link is slow, or drops large packets (MTU)",
		pending, now.Sub(s.begun).Round(time.Millisecond), s.rate)
}

func (s *pacedSource) set(deadline time.Time) error {
	s.armed = deadline
	if err := s.src.SetReadDeadline(deadline); err != nil {
		return fmt.Errorf("set deadline: %w", err)
	}
	return nil
}

// heard records received bytes and sends a rate-limited keep-alive reply.
func (s *pacedSource) heard(bytes int) error {
	s.lastReadAt, s.after = time.Now(), s.reader.Buffered()+bytes
	if s.back == nil || s.lastReadAt.Sub(s.answered) < s.every {
		return nil
	}
	s.answered = s.lastReadAt
	if err := s.back.SetWriteDeadline(s.lastReadAt.Add(s.grace)); err != nil {
		return fmt.Errorf("set deadline: %w", err)
	}
	if _, err := s.back.Write(wire.KeepAlive()); err != nil {
		return fmt.Errorf("answer: %w", err)
	}
	return nil
}
