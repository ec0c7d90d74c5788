//go:build linux

package netlab

import (
	"errors"
	"io"
	"math"
	"net"
	"os"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/internal/need"
)

// This test compares a download over a lossy link with the formula of Mathis, Semke, Mahdavi and Ott. The formula
// models a sender that grows its window by one packet per round trip, and halves it after a loss:
//
//	packets per second = C / (round trip * sqrt(loss rate))
//
// C is sqrt(3/2) for periodic losses, and 1.31 for independent losses. Linux is about 10% slower, because its window
// does not grow during loss recovery.
func TestTCPThroughputMatchesMathisFormula(t *testing.T) {
	need.FullSuite(t)
	const (
		delay, loss    = 25 * time.Millisecond, 0.01
		connections    = 12
		mathisConstant = 1.31
		tolerance      = 0.25
	)

	lab := openLab(t, Options{
		Hosts: 1,
		Plan: relay.Plan{
			All:   relay.Link{Delay: delay},
			Pairs: []relay.Pair{{From: 1, Delay: delay, Loss: loss}},
			Seed:  1,
		},
	})

	address := startStreamingServer(t, lab, 1)
	conns := make([]net.Conn, connections)
	for i := range conns {
		var err error
		if conns[i], err = net.Dial("tcp4", address); err != nil {
			t.Fatal(err)
		}
		defer func() { _ = conns[i].Close() }()
	}

	download(t, conns, time.Second) // lets the congestion windows reach steady state
	// A busy host makes the relay deliver packets late, which lengthens the round trip. The sample therefore consists of
	// the downloads in which the relay was on time, whatever their rate.
	var deliveredPackets, lostPackets, seconds float64
	for deadline := time.Now().Add(3 * time.Minute); seconds < 6; {
		if time.Now().After(deadline) {
			t.Fatalf("the relay was on time for only %.0f s in three minutes", seconds)
		}
		r, duration := measureDownload(t, lab, conns)
		i := slices.IndexFunc(r.Pairs, func(p relay.PairTraffic) bool { return p.From == 1 })
		if us := float64(delay.Microseconds()); i < 0 || r.Lateness.P50 > us/10 || r.Lateness.P99 > us {
			download(t, conns, time.Second) // lets the congestion windows recover
			continue
		}
		deliveredPackets += float64(r.Pairs[i].Passed.Packets)
		lostPackets += float64(r.Pairs[i].Chance.Packets)
		seconds += duration.Seconds()
	}

	got := deliveredPackets / seconds / connections
	want := mathisConstant / ((2 * delay).Seconds() * math.Sqrt(lostPackets/(lostPackets+deliveredPackets)))
	t.Logf("got %.0f packets per second and connection, and the formula gives %.0f", got, want)
	if math.Abs(got/want-1) > tolerance {
		t.Errorf("the difference is above %.0f%%", 100*tolerance)
	}
}

// measureDownload runs one download, and returns the relay's traffic report and the download's duration.
func measureDownload(t *testing.T, lab *Lab, conns []net.Conn) (relay.Report, time.Duration) {
	t.Helper()
	before, err := lab.Wire.Report()
	if err != nil {
		t.Fatal(err)
	}
	duration := download(t, conns, 3*time.Second)
	after, err := lab.Wire.Report()
	if err != nil {
		t.Fatal(err)
	}
	return after.Sub(before), duration
}

// startStreamingServer starts a server on the host that streams data to every client. The server uses Reno congestion
// control, which the formula models.
func startStreamingServer(t *testing.T, lab *Lab, host int) (address string) {
	t.Helper()
	renoConfig := net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) error {
		var setsockoptErr error
		err := raw.Control(func(fd uintptr) {
			setsockoptErr = unix.SetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION, "reno")
		})
		return errors.Join(err, setsockoptErr)
	}}

	var listener net.Listener
	err := lab.On(host, func() (err error) {
		listener, err = renoConfig.Listen(t.Context(), "tcp4", lab.Addr(host).String()+":0")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	go func() {
		for {
			c, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				_, _ = io.Copy(c, endlessReader{}) // until the client closes
				_ = c.Close()
			}()
		}
	}()
	return listener.Addr().String()
}

// endlessReader is a reader that never returns EOF.
type endlessReader struct{}

// Read implements io.Reader.
func (endlessReader) Read(b []byte) (int, error) { return len(b), nil }

// download reads from all connections for d, and returns the elapsed time.
func download(t *testing.T, conns []net.Conn, d time.Duration) time.Duration {
	t.Helper()
	began := time.Now()
	var readers sync.WaitGroup
	for _, c := range conns {
		readers.Go(func() {
			err := c.SetReadDeadline(began.Add(d))
			if err == nil {
				_, err = io.Copy(io.Discard, c)
			}
			if !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("download stopped early: %v", err)
			}
		})
	}
	readers.Wait()
	return time.Since(began)
}
