package faults

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
)

// waitTimeout bounds the wait for an expected event. Data that does not arrive within quietPeriod counts as held back
// by a fault rule. A Cut rule holds back all data until the rule is cleared, which heals the cut.
const (
	waitTimeout = time.Minute
	quietPeriod = 30 * time.Millisecond
)

// connPair dials peer 2 through the fault injector l. It returns the dialed connection and the peer's end, which has no
// fault injection.
func connPair(t *testing.T, l *Links) (conn, peer net.Conn) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()

	conn, err = l.Dial(t.Context(), 2, "append", func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", listener.Addr().String())
	})
	if err != nil {
		t.Fatal(err)
	}

	peer, err = listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = conn.Close(), peer.Close() })

	for _, c := range []net.Conn{conn, peer} {
		if err := c.SetDeadline(time.Now().Add(waitTimeout)); err != nil {
			t.Fatal(err)
		}
	}
	return conn, peer
}

// newLinks returns connection-level Links with the given rules.
func newLinks(t *testing.T, rules ...Rule) *Links {
	t.Helper()
	l := New(ConnectionLevel, 7)
	t.Cleanup(func() { _ = l.Close() })
	mustAdd(t, l, rules...)
	return l
}

func mustAdd(t *testing.T, l *Links, rules ...Rule) {
	t.Helper()
	if err := l.Add(rules...); err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, c net.Conn, text string) {
	t.Helper()
	if n, err := c.Write([]byte(text)); n != len(text) || err != nil {
		t.Fatalf("wrote %d bytes of %q: %v", n, text, err)
	}
}

func wantRead(t *testing.T, c net.Conn, text string) {
	t.Helper()
	got := make([]byte, len(text))
	if _, err := io.ReadFull(c, got); err != nil || string(got) != text {
		t.Fatalf("read %q, %v, want %q", got, err, text)
	}
}

// wantNoData checks that a read returns neither data nor EOF.
func wantNoData(t *testing.T, c net.Conn) {
	t.Helper()
	if err := c.SetReadDeadline(time.Now().Add(quietPeriod)); err != nil {
		t.Fatal(err)
	}
	if n, err := c.Read(make([]byte, 1)); n != 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("read %d bytes with error %v, want no data and a timeout", n, err)
	}
	if err := c.SetReadDeadline(time.Now().Add(waitTimeout)); err != nil {
		t.Fatal(err)
	}
}

// totalRuleHits returns how often the rules of l have affected traffic, in total.
func totalRuleHits(l *Links) (sum int64) {
	for _, r := range l.Rules() {
		sum += r.Hits
	}
	return sum
}

func TestNilLinksInjectNoFaults(t *testing.T) {
	var l *Links
	conn, peer := connPair(t, l)
	if _, ok := conn.(*net.TCPConn); !ok || l.Accepted(peer) != peer {
		t.Errorf("got %T, want the unwrapped connection", conn)
	}
	if err := HandshakeDone(peer, 1, "append"); err != nil || l.Active() || len(l.Rules()) != 0 || l.Close() != nil {
		t.Errorf("nil Links injects faults: %v", err)
	}
	buffers := net.Buffers{[]byte("a"), []byte("bc")}
	if n, err := WriteBuffers(conn, &buffers); n != 3 || err != nil {
		t.Errorf("WriteBuffers = %d, %v; want 3, nil", n, err)
	}
	wantRead(t, peer, "abc")
}

func TestCutHoldsOutboundData(t *testing.T) {
	l := newLinks(t)
	conn, peer := connPair(t, l)
	write(t, conn, "before ")
	mustAdd(t, l, Rule{Peer: 2, Direction: Out, Action: Cut})
	write(t, conn, "during ")
	buffers := net.Buffers{[]byte("it "), []byte("too ")}
	if n, err := WriteBuffers(conn, &buffers); n != 7 || err != nil {
		t.Fatalf("WriteBuffers = %d, %v; want 7, nil", n, err)
	}

	wantRead(t, peer, "before ")
	wantNoData(t, peer)
	write(t, peer, "the other way")
	wantRead(t, conn, "the other way")
	if totalRuleHits(l) != 2 {
		t.Errorf("got %d rule hits, want 2", totalRuleHits(l))
	}
	if n := l.Clear(""); n != 1 {
		t.Errorf("Clear removed %d rules, want 1", n)
	}

	wantRead(t, peer, "during it too ")
	write(t, conn, "after")
	wantRead(t, peer, "after")
}

func TestCutHoldsInboundData(t *testing.T) {
	l := newLinks(t)
	conn, peer := connPair(t, l)
	readResults := make(chan string, 2)
	go func() { // starts to read before the cut
		for range 2 {
			b := make([]byte, 16)
			n, err := conn.Read(b)
			if err != nil {
				b, n = []byte(err.Error()), len(err.Error())
			}
			readResults <- string(b[:n])
		}
	}()

	time.Sleep(5 * time.Millisecond) // usually lets the read block first; the test must pass in either order
	mustAdd(t, l, Rule{Direction: In, Action: Cut, Name: "cut"})
	write(t, peer, "late")
	if err := peer.Close(); err != nil {
		t.Fatal(err)
	}

	poll.Until(t, "the cut rule has a hit", func() bool { return totalRuleHits(l) > 0 })
	select {
	case got := <-readResults:
		t.Fatalf("read %q although the link is cut", got)
	case <-time.After(quietPeriod):
	}

	l.Clear("other")
	if len(l.Rules()) != 1 {
		t.Fatal("Clear removed a rule with a different name")
	}

	l.Clear("cut")
	if got := <-readResults; got != "late" {
		t.Errorf("read %q, want the held data", got)
	}
	if got := <-readResults; got != "EOF" {
		t.Errorf("read %q, want the held EOF", got)
	}
}

func TestRulesMatchPeerAndLane(t *testing.T) {
	l := newLinks(t,
		Rule{Peer: 3, Direction: Both, Action: Cut}, Rule{Peer: 2, Direction: Both, Lane: "control", Action: Cut})
	conn, peer := connPair(t, l)
	write(t, conn, "there")
	wantRead(t, peer, "there")
	write(t, peer, "and back")
	wantRead(t, conn, "and back")
	if totalRuleHits(l) != 0 {
		t.Errorf("got %d hits on rules for other peers or lanes, want 0", totalRuleHits(l))
	}
	mustAdd(t, l, Rule{Peer: 2, Direction: Out, Lane: "append", Action: Cut})
	write(t, conn, "never")
	wantNoData(t, peer)
}

func TestInboundConnectionIsCutAfterHandshake(t *testing.T) {
	l := newLinks(t, Rule{Peer: 2, Direction: In, Action: Cut})
	peer, acceptedConn := connPair(t, nil)
	conn := l.Accepted(acceptedConn)
	write(t, peer, "hello")
	wantRead(t, conn, "hello")
	if err := conn.SetDeadline(time.Now().Add(quietPeriod)); err != nil {
		t.Fatal(err)
	}
	if err := HandshakeDone(conn, 2, "append"); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("handshake (Greeted) during a cut: got %v, want a timeout", err)
	}
	if err := conn.SetDeadline(time.Now().Add(waitTimeout)); err != nil {
		t.Fatal(err)
	}

	handshakeErr := make(chan error, 1)
	go func() { handshakeErr <- HandshakeDone(conn, 2, "append") }()
	l.Clear("")
	if err := <-handshakeErr; err != nil {
		t.Errorf("handshake (Greeted) after the cut healed: got %v, want no error", err)
	}

	mustAdd(t, l, Rule{Direction: In, Action: Cut})
	go func() { handshakeErr <- HandshakeDone(conn, 2, "append") }()
	poll.Until(t, "the cut rule has a hit", func() bool { return totalRuleHits(l) > 0 })
	_ = conn.Close()
	if err := <-handshakeErr; !errors.Is(err, net.ErrClosed) {
		t.Errorf("handshake (Greeted) on a closed connection: got %v, want net.ErrClosed", err)
	}
}

// A write that blocks on a full buffer returns only at its deadline or on Close.
func TestBlockedWriteReturnsOnDeadlineOrClose(t *testing.T) {
	l := newLinks(t, Rule{Direction: Out, Action: Cut})
	conn, _ := connPairWithRules(t, l)
	if n, err := conn.Write(make([]byte, HeldBytesMax)); n != HeldBytesMax || err != nil {
		t.Fatalf("Write = %d, %v; want HeldBytesMax, nil", n, err)
	}
	if err := conn.SetWriteDeadline(time.Now().Add(quietPeriod)); err != nil {
		t.Fatal(err)
	}
	if n, err := conn.Write([]byte("more")); n != 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("Write = %d, %v; want 0 and a timeout", n, err)
	}
	if err := conn.SetWriteDeadline(time.Time{}); err != nil {
		t.Fatal(err)
	}

	done := make(chan error, 1)
	go func() { _, err := conn.Write([]byte("more")); done <- err }()
	select {
	case err := <-done:
		t.Fatalf("write beyond HeldBytesMax did not block: %v", err)
	case <-time.After(quietPeriod):
	}

	_ = conn.Close()
	if err := <-done; !errors.Is(err, net.ErrClosed) { // the deadline was cleared
		t.Errorf("blocked write returned %v, want net.ErrClosed", err)
	}
}

// Data written after a cut heals must arrive after the held data.
func TestWritesAfterHealedCutKeepTheirOrder(t *testing.T) {
	l := newLinks(t, Rule{Direction: Out, Action: Cut})
	conn, peer := connPairWithRules(t, l)
	for _, end := range []net.Conn{conn.(*Conn).NetConn(), peer} { // small buffers slow down the flush
		tcp := end.(*net.TCPConn)
		if err := errors.Join(tcp.SetWriteBuffer(64<<10), tcp.SetReadBuffer(64<<10)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := conn.Write(make([]byte, HeldBytesMax)); err != nil {
		t.Fatal(err)
	}

	l.Clear("")
	writeErr := make(chan error, 1)
	go func() { _, err := conn.Write([]byte{1}); writeErr <- err }()
	time.Sleep(5 * time.Millisecond) // lets the write overtake the held data if ordering is broken
	got := make([]byte, HeldBytesMax+1)
	if _, err := io.ReadFull(peer, got); err != nil || <-writeErr != nil {
		t.Fatal(err)
	}
	if offset := bytes.IndexByte(got, 1); offset != HeldBytesMax {
		t.Errorf("the last byte written arrived at offset %d, want HeldBytesMax", offset)
	}
}

// connPairWithRules removes the rules of l, creates a connection pair, and then restores the rules.
func connPairWithRules(t *testing.T, l *Links) (conn, peer net.Conn) {
	t.Helper()
	var rules []Rule
	for _, r := range l.Rules() {
		rules = append(rules, r.Rule)
	}
	l.Clear("")
	conn, peer = connPair(t, l)
	mustAdd(t, l, rules...)
	return conn, peer
}

func TestPeerSeesCloseOnlyAfterCutHeals(t *testing.T) {
	for _, heldData := range []string{"", "held"} {
		l := newLinks(t, Rule{Direction: Out, Action: Cut})
		conn, peer := connPairWithRules(t, l)
		write(t, conn, heldData)
		if err := conn.Close(); err != nil {
			t.Fatal(err)
		}
		wantNoData(t, peer)
		l.Clear("")
		wantRead(t, peer, heldData)
		if n, err := peer.Read(make([]byte, 1)); n != 0 || err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("Read = %d, %v; want 0 and a closed connection", n, err)
		}
	}
}

func TestCloseFlushesDelayedData(t *testing.T) {
	l := newLinks(t, Rule{Direction: Out, Action: Delay, Delay: Duration(quietPeriod)})
	conn, peer := connPair(t, l)
	write(t, conn, "last words")
	if err := conn.Close(); err != nil {
		t.Fatal(err)
	}
	wantRead(t, peer, "last words")
	if _, err := peer.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("got %v, want EOF", err)
	}
}

func TestDialObeysCutAndDelay(t *testing.T) {
	l := newLinks(t, Rule{Peer: 2, Direction: In, Action: Cut})
	dialAttempts := make(chan struct{}, 8)
	dial := func(context.Context) (net.Conn, error) { dialAttempts <- struct{}{}; return nil, io.EOF }
	ctx, cancel := context.WithTimeout(t.Context(), quietPeriod)
	defer cancel()

	if _, err := l.Dial(ctx, 2, "control", dial); !errors.Is(err, context.DeadlineExceeded) || len(dialAttempts) != 0 {
		t.Errorf("dial over a cut link: got %v, want a timeout and no connection attempt", err)
	}
	if _, err := l.Dial(t.Context(), 3, "control", dial); !errors.Is(err, io.EOF) {
		t.Errorf("dial of an unaffected peer: got %v, want the dialer's io.EOF", err)
	}

	<-dialAttempts
	dialErr := make(chan error, 1)
	go func() { _, err := l.Dial(t.Context(), 2, "control", dial); dialErr <- err }()
	poll.Until(t, "the dial is blocked by the cut", func() bool { return totalRuleHits(l) == 2 })
	l.Clear("")
	if err := <-dialErr; !errors.Is(err, io.EOF) {
		t.Errorf("dial after the cut healed: got %v, want the dialer's io.EOF", err)
	}

	mustAdd(t, l, Rule{Direction: Both, Action: Delay, Delay: Duration(10 * time.Millisecond)})
	begin := time.Now()
	_, err := l.Dial(t.Context(), 2, "control", dial)
	if !errors.Is(err, io.EOF) || time.Since(begin) < 20*time.Millisecond {
		t.Errorf("delayed dial returned after %v with %v, want at least 20 ms (10 ms per direction) and io.EOF",
			time.Since(begin), err)
	}
}

// The delays of consecutive writes overlap instead of adding up, as on a real link.
func TestDelayIsPipelinedAndKeepsOrder(t *testing.T) {
	const delay, writes = 100 * time.Millisecond, 100 // serial delays would take 10 s, far more than any host noise
	for _, direction := range []Direction{Out, In} {
		l := newLinks(t, Rule{Direction: direction, Action: Delay, Delay: Duration(delay), Jitter: Duration(delay / 2)})
		conn, peer := connPairWithRules(t, l)
		sender := conn
		receiver := peer
		if direction == In {
			sender = peer
			receiver = conn
		}

		begin := time.Now()
		go func() {
			for i := range writes {
				_, _ = sender.Write([]byte{byte(i)})
				time.Sleep(time.Millisecond)
			}
		}()

		got := make([]byte, writes)
		if _, err := io.ReadFull(receiver, got[:1]); err != nil {
			t.Fatal(err)
		}
		if elapsed := time.Since(begin); elapsed < delay/2 {
			t.Errorf("%s: the first byte arrived after %v, want at least %v", direction, elapsed, delay/2)
		}
		if _, err := io.ReadFull(receiver, got[1:]); err != nil {
			t.Fatal(err)
		}
		if elapsed := time.Since(begin); elapsed > writes*delay/2 {
			t.Errorf("%s: the transfer took %v, so the delays added up instead of overlapping", direction, elapsed)
		}

		for i, b := range got {
			if int(b) != i {
				t.Fatalf("%s: byte %d arrived out of order: %v", direction, b, got)
			}
		}
		if totalRuleHits(l) == 0 {
			t.Errorf("%s: the delay rule has no hits", direction)
		}
	}
}

func TestBandwidthLimitsWriteRate(t *testing.T) {
	const rate, bytes = 1 << 20, 200 << 10
	l := newLinks(t, Rule{Direction: Out, Action: Bandwidth, Bandwidth: rate})
	conn, peer := connPair(t, l)
	begin := time.Now()
	if _, err := conn.Write(make([]byte, bytes)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadFull(peer, make([]byte, bytes)); err != nil {
		t.Fatal(err)
	}
	want := time.Duration(float64(bytes)/rate*float64(time.Second)) - 2*burst
	if elapsed := time.Since(begin); elapsed < want {
		t.Errorf("the transfer took %v, want at least %v", elapsed, want)
	}
}

// Under any sequence of rules, the bytes arrive in order, and all arrive once the rules are cleared.
func TestBytesKeepTheirOrderWhileRulesChange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	l := newLinks(t)
	conn, peer := connPair(t, l)
	sent := make([]byte, 1<<20)
	for i := range sent {
		sent[i] = byte(random.Uint32())
	}

	echoErr := make(chan error, 1)
	go func() { _, err := io.CopyN(peer, peer, int64(len(sent))); echoErr <- err }()
	go func() {
		for rest := sent; len(rest) > 0; {
			n := min(len(rest), 1+int(rest[0])*100)
			if _, err := conn.Write(rest[:n]); err != nil {
				return
			}
			rest = rest[n:]
			time.Sleep(time.Millisecond)
		}
	}()

	stop := make(chan struct{})
	ruleChangesDone := make(chan struct{})
	go func() {
		defer close(ruleChangesDone)
		for i := 0; ; i++ {
			select {
			case <-stop:
				l.Clear("")
				return
			case <-time.After(time.Millisecond):
			}

			direction := Directions()[random.IntN(3)]
			switch i % 5 {
			case 0:
				_ = l.Add(Rule{Direction: direction, Action: Cut})
			case 1:
				_ = l.Add(Rule{Name: "d", Direction: direction, Action: Delay, Delay: Duration(time.Millisecond)})
			case 2:
				_ = l.Add(Rule{Direction: direction, Action: Drop, Probability: .1, Retransmit: Duration(time.Millisecond)})
			case 3:
				l.Clear("d")
			case 4:
				l.Clear("")
			}
		}
	}()

	got := make([]byte, len(sent))
	_, err := io.ReadFull(conn, got)
	close(stop)
	<-ruleChangesDone
	if err != nil || !bytes.Equal(got, sent) || <-echoErr != nil {
		t.Errorf("the echo differs from the data sent; read error: %v", err)
	}
}
