package link

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

const paceTestRate = 16 << 10

// withPacedReader runs test in virtual time with a paced reader, which enforces a minimum transfer rate within each
// frame. The test receives the reader, the peer's end of the connection, and a function replies. That function closes
// the connection, and returns the number of keep-alive replies that the reader sent.
func withPacedReader(t *testing.T, test func(t *testing.T, r *wire.Reader, peer net.Conn, replies func() int)) {
	synctest.Test(t, func(t *testing.T) {
		local, remote := net.Pipe()
		r := wire.NewReader(local, 1<<20)
		pace(r, &transport.Options{BodyRateMin: paceTestRate, DeadPeerTimeout: time.Second})
		replyCounts := make(chan int, 1)
		go func() {
			count := 0
			replyReader := wire.NewReader(remote, 0)
			for {
				if _, err := replyReader.Next(); err != nil {
					replyCounts <- count
					return
				}
				count++
			}
		}()

		test(t, r, remote, func() int {
			_ = local.Close()
			return <-replyCounts
		})
		_, _ = local.Close(), remote.Close()
		time.Sleep(2 * time.Hour) // lets sleeping writer goroutines see the closed connection and exit
	})
}

// writeSlowly writes data in pieces, with a pause after each.
func writeSlowly(conn io.Writer, data []byte, pieceBytes int, pause time.Duration) {
	for len(data) > 0 {
		n := min(pieceBytes, len(data))
		if _, err := conn.Write(data[:n]); err != nil {
			return
		}
		data = data[n:]
		time.Sleep(pause)
	}
}

func TestSlowFramesAreRefused(t *testing.T) {
	frame := wire.AppendFrame(nil, wire.KindMessages, make([]byte, 256<<10))
	for name, c := range map[string]struct {
		pieceBytes       int
		pause            time.Duration
		minTime, maxTime time.Duration
	}{
		"slow header": {1, time.Second, 2 * time.Second, 2100 * time.Millisecond},
		"slow body":   {wire.HeaderBytes, 100 * time.Millisecond, 2 * time.Second, 2100 * time.Millisecond},
		"half the minimum rate": {paceTestRate / 20, 100 * time.Millisecond, 3900 * time.Millisecond,
			4100 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			withPacedReader(t, func(t *testing.T, r *wire.Reader, peer net.Conn, _ func() int) {
				go writeSlowly(peer, frame, c.pieceBytes, c.pause)
				start := time.Now()
				_, err := r.Next()
				elapsed := time.Since(start)
				if transport.ReasonOf(err) != transport.RefusedSlow || elapsed < c.minTime || elapsed > c.maxTime {
					t.Errorf("got %v after %v, want RefusedSlow after at least %v and at most %v", err, elapsed, c.minTime, c.maxTime)
				}
			})
		})
	}
}

// Frames arrive at exactly the minimum rate. Idle time between frames must not count against the peer.
func TestFramesAtMinimumRateAreAccepted(t *testing.T) {
	frame := wire.AppendFrame(nil, wire.KindMessages, make([]byte, 256<<10))
	withPacedReader(t, func(t *testing.T, r *wire.Reader, peer net.Conn, replies func() int) {
		start := time.Now()
		go func() {
			for range 3 {
				writeSlowly(peer, frame, paceTestRate/10, 100*time.Millisecond)
				time.Sleep(time.Hour)
				// The start of the next frame arrives together with the end of this one.
				writeSlowly(peer, append(wire.KeepAlive(), frame[:100]...), 1000, time.Second)
				writeSlowly(peer, frame[100:], paceTestRate/2, 100*time.Millisecond)
			}
		}()

		for i := range 9 {
			if _, err := r.Next(); err != nil {
				t.Fatalf("frame %d after %v: %v", i, time.Since(start), err)
			}
		}

		// While one of the six long frames arrives, the reader sends at most one keep-alive per eighth of the dead peer
		// timeout. Data arrives every 100 ms, so the reader replies to every second piece.
		if got, maxReplies := replies(), 3*(16+1+4)*answersPerTimeout; got > maxReplies || got < maxReplies/2 {
			t.Errorf("the reader sent %d keep-alives, want 50 to 100 percent of the maximum, %d", got, maxReplies)
		}
	})
}

// The first read deadline fires a minute late, as if this process had been paused by SIGSTOP. The reader must extend
// the deadline instead of blaming the peer. Later deadlines fire on time.
func TestLocalPauseDoesNotCountAgainstPeer(t *testing.T) {
	local, remote := net.Pipe()
	defer func() { _, _ = local.Close(), remote.Close() }()
	r := wire.NewReader(local, 1<<20)
	go func() { _, _ = remote.Write(append(wire.KeepAlive(), wire.KeepAlive()[:5]...)) }()
	if _, err := r.Next(); err != nil {
		t.Fatal(err)
	}

	now := time.Now()
	s := &pacedSource{src: local, reader: r, rate: paceTestRate, begun: now.Add(-time.Minute)}
	s.armed = s.deadline(r.Buffered())
	if err := s.expired(now); err != nil || !s.armed.After(now) {
		t.Fatalf("after a pause of this process: got error %v and a deadline %v from now, want nil and a future deadline",
			err, s.armed.Sub(now))
	}
	if err := s.expired(s.armed); err != nil {
		t.Fatalf("at the next deadline: got %v, want nil, which allows one final read", err)
	}
	if err := s.expired(s.armed); transport.ReasonOf(err) != transport.RefusedSlow {
		t.Errorf("after the final read: got %v, want RefusedSlow", err)
	}
}

// A read deadline fires while the rest of the frame is ready to be read. That can happen after a pause of this process
// that is too short to detect. The reader must try one final read before it refuses the peer.
func TestBufferedDataIsReadBeforeRefusingSlowPeer(t *testing.T) {
	local, remote := net.Pipe()
	defer func() { _, _ = local.Close(), remote.Close() }()
	r := wire.NewReader(local, 1<<20)
	frame := wire.KeepAlive()
	go func() { _, _ = remote.Write(append(wire.KeepAlive(), frame[:5]...)) }()
	if _, err := r.Next(); err != nil {
		t.Fatal(err)
	}

	begun := time.Now().Add(-frameGrace - 100*time.Millisecond)
	s := &pacedSource{src: local, reader: r, rate: paceTestRate, grace: frameGrace, begun: begun, after: r.Buffered()}
	if err := s.set(s.deadline(r.Buffered())); err != nil {
		t.Fatal(err)
	}
	if err := s.expired(s.armed); err != nil {
		t.Fatalf("at the deadline: got %v, want nil, which allows one final read", err)
	}

	s.armed = time.Now().Add(time.Minute) // on a busy host, the final read may miss its short deadline
	if err := local.SetReadDeadline(s.armed); err != nil {
		t.Fatal(err)
	}

	go func() { _, _ = remote.Write(frame[5:]) }()
	p := make([]byte, 100)
	if n, err := s.Read(p); n != len(frame)-5 || err != nil {
		t.Errorf("final read: got %d bytes, %v; want %d", n, err, len(frame)-5)
	}
	if err := s.expired(time.Now()); transport.ReasonOf(err) != transport.RefusedSlow {
		t.Errorf("second deadline in the same frame: got %v, want RefusedSlow", err)
	}
}

// TestFrameMayStallForTwoRoundTrips delays the end of a frame by almost two round trips, as the retransmission of a
// lost packet would on a slow path.
func TestFrameMayStallForTwoRoundTrips(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const roundTrip = 3 * time.Second
		local, remote := net.Pipe()
		defer func() { _, _ = local.Close(), remote.Close() }()
		r := wire.NewReader(local, 1<<20)
		pace(r, &transport.Options{BodyRateMin: paceTestRate, DeadPeerTimeout: time.Minute, RoundTripMax: roundTrip})
		go func() { _, _ = io.Copy(io.Discard, remote) }()
		go func() {
			frame := wire.KeepAlive()
			_, _ = remote.Write(frame[:5])
			time.Sleep(2*roundTrip - time.Millisecond)
			_, _ = remote.Write(frame[5:])
		}()
		if _, err := r.Next(); err != nil {
			t.Error(err)
			time.Sleep(2 * roundTrip)
		}
	})
}

// Every keep-alive probe must get a reply, even if it arrives slightly early. A probe is early if the sender's previous
// tick was late.
func TestEachProbeGetsAReply(t *testing.T) {
	const probes = 40
	withPacedReader(t, func(t *testing.T, r *wire.Reader, peer net.Conn, replies func() int) {
		go func() {
			for i := range probes {
				_, _ = peer.Write(wire.KeepAlive())
				time.Sleep(time.Second/probesPerTimeout + []time.Duration{20, -20}[i%2]*time.Millisecond)
			}
		}()
		for i := range probes {
			if _, err := r.Next(); err != nil {
				t.Fatalf("probe %d: %v", i, err)
			}
		}
		if got := replies(); got != probes {
			t.Errorf("got %d replies, want one for each of the %d probes", got, probes)
		}
	})
}

// While reading the handshake, the reader also buffers the start of the next frame. Rate enforcement starts only then,
// and must accept that frame.
func TestPacingStartsWithPartlyBufferedFrame(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		local, remote := net.Pipe()
		handshake := wire.KeepAlive()
		frame := wire.AppendFrame(nil, wire.KindMessages, make([]byte, 1000))
		go func() {
			writeSlowly(remote, append(handshake, frame[:20]...), 100, time.Second)
			writeSlowly(remote, frame[20:], 100, 100*time.Millisecond)
		}()
		r := wire.NewReader(local, 1<<20)
		if _, err := r.Next(); err != nil {
			t.Fatal(err)
		}
		pace(r, &transport.Options{BodyRateMin: paceTestRate, DeadPeerTimeout: time.Second})
		go func() { _, _ = io.Copy(io.Discard, remote) }()
		if _, err := r.Next(); err != nil {
			t.Error(err)
		}
		_, _ = local.Close(), remote.Close()
		time.Sleep(time.Hour)
	})
}
