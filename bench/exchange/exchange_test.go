package exchange_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/exchange"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/server"
)

// TestMain runs the test binary as one endpoint of the transport benchmark if its first argument is "exchange-end".
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "exchange-end" {
		if err := exchange.Serve(context.Background(), os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

const ms = time.Millisecond

// startPair starts two endpoint processes that are connected by the given transport.
func startPair(t *testing.T, transport string) *exchange.Pair {
	t.Helper()
	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	pair, err := exchange.Start(t.Context(), exchange.Options{
		Executable: testBinary,
		Dir:        dir,
		Config: server.Config{
			Transport: transport,
			// Do not drop in-flight messages if a busy host stalls an endpoint for a second.
			DeadPeerTimeout: 30 * time.Second,
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() { // the logs have the transports' counters
			for _, endpoint := range []string{"driver", "echo"} {
				text, _ := os.ReadFile(filepath.Join(dir, endpoint+".log"))
				t.Logf("%s:\n%s", endpoint, text)
			}
		}
		if err := pair.Close(); err != nil {
			t.Error(err)
		}
	})
	return pair
}

func forEachTransport(t *testing.T, test func(t *testing.T, pair *exchange.Pair)) {
	for _, transport := range []string{"tcp", "tls", "quic"} {
		t.Run(transport, func(t *testing.T) { test(t, startPair(t, transport)) })
	}
}

func TestEchoAndStreamLoopsReportMeasurements(t *testing.T) {
	need.FullSuite(t)
	forEachTransport(t, func(t *testing.T, pair *exchange.Pair) {
		for _, l := range []exchange.Loop{
			{Mode: exchange.Echo, SizeBytes: 64, InFlight: 1},
			{Mode: exchange.Echo, SizeBytes: 1 << 10, InFlight: 64},
			{Mode: exchange.Echo, SizeBytes: 1 << 20, InFlight: 4},
			{Mode: exchange.Stream, SizeBytes: 256, InFlight: exchange.StreamWindow(256)},
			{Mode: exchange.Stream, SizeBytes: 1 << 20, InFlight: exchange.StreamWindow(1 << 20)},
		} {
			n := int64(l.InFlight)
			var c exchange.Cell
			poll.Longer(t, "a latency sample for each message in flight", 60*ms, func(duration time.Duration) bool {
				l.Duration = duration
				var err error
				if c, err = pair.Loop(t.Context(), l); err != nil {
					t.Fatal(err)
				}
				return c.Times.TotalCount() >= n
			})
			if float64(c.Messages) < c.Completed || c.Messages < n {
				t.Errorf("loop %+v: got %d messages, %.1f completions and %d latency samples; want at least InFlight samples", l,
					c.Messages, c.Completed, c.Times.TotalCount())
			}
			if roundTripMin := time.Duration(c.Times.Min()); roundTripMin < 5*time.Microsecond || c.Used.CPU <= 0 ||
				c.Used.Allocs <= 0 {
				t.Errorf("loop %+v: got minimum round trip %v, CPU time %v and %d allocations; want >= 5µs, > 0 and > 0", l,
					roundTripMin, c.Used.CPU, c.Used.Allocs)
			}

			// Nothing is compressed, so the socket bytes are at least the payload bytes.
			payloadBytes := uint64(c.Messages) * uint64(l.SizeBytes)
			if l.Mode == exchange.Echo {
				payloadBytes *= 2
			}
			if s := c.Used.Socket; s != nil && (s.SendBytes < payloadBytes || s.ReceiveBytes < payloadBytes || s.Sends == 0) {
				t.Errorf("loop %+v: got socket counters %+v, want at least the payload bytes of %d messages", l, *s, c.Messages)
			}
		}
	})
}

// A transport drops messages if its queue is full. Loop must then fail, rather than silently measure with fewer
// messages in flight.
func TestDroppedMessageFailsLoop(t *testing.T) {
	pair := startPair(t, "tcp")
	_, err := pair.Loop(t.Context(), exchange.Loop{
		Mode:      exchange.Echo,
		SizeBytes: 4 << 20,
		InFlight:  64,
		Duration:  10 * ms,
	})
	if !errors.Is(err, exchange.ErrLost) {
		t.Errorf("got %v, want ErrLost", err)
	}
	if _, err := pair.Loop(t.Context(), exchange.Loop{
		Mode:      exchange.Echo,
		SizeBytes: 64,
		InFlight:  1,
		Duration:  10 * ms,
	}); err != nil {
		t.Errorf("Loop after the failed one: got %v, want no error", err)
	}
}

func TestHeartbeatsUnderEachBackgroundLoad(t *testing.T) {
	need.FullSuite(t)
	forEachTransport(t, func(t *testing.T, pair *exchange.Pair) {
		for _, background := range []exchange.Background{
			exchange.Idle, exchange.Append, exchange.Snapshot, exchange.OneLane,
		} {
			var backgroundBytes int64
			poll.Longer(t, "background traffic", 100*ms, func(duration time.Duration) bool {
				b, err := pair.Beat(t.Context(), exchange.Beat{
					Background:    background,
					Every:         2 * ms,
					Duration:      duration,
					SnapshotBytes: 4 << 20,
				})
				if err != nil {
					t.Fatal(err)
				}
				n := int64(duration / (2 * ms))
				if int64(b.Sent) != n || b.Lost != 0 || b.Times.TotalCount() != n || b.Lag.TotalCount() != n {
					t.Errorf("%s: got %d heartbeats sent, %d lost and %d latency samples; want %d sent and sampled, 0 lost",
						background,
						b.Sent, b.Lost, b.Times.TotalCount(), n)
				}
				backgroundBytes = b.BackgroundBytes
				return backgroundBytes > 0 || background == exchange.Idle
			})
			if (background == exchange.Idle) != (backgroundBytes == 0) {
				t.Errorf("%s: got %d bytes of background traffic, want 0 only when idle", background, backgroundBytes)
			}
		}
	})
}

func TestConnectMeasuresEachConnection(t *testing.T) {
	need.FullSuite(t)
	forEachTransport(t, func(t *testing.T, pair *exchange.Pair) {
		for _, reconnect := range []bool{false, true} {
			c, err := pair.Connect(t.Context(), exchange.Connect{Count: 3, Again: reconnect})
			if err != nil {
				t.Fatal(err)
			}
			if len(c.Took) != 3 || c.Took[0] <= 0 || c.Used.CPU <= 0 {
				t.Errorf("reconnect=%v: got connection times %v and CPU time %v, want 3 positive times and positive CPU time",
					reconnect,
					c.Took, c.Used.CPU)
			}
		}

		// The endpoints are still connected.
		if _, err := pair.Loop(t.Context(), exchange.Loop{
			Mode:      exchange.Echo,
			SizeBytes: 64,
			InFlight:  1,
			Duration:  10 * ms,
		}); err != nil {
			t.Error(err)
		}
	})
}

func TestKilledEndpointIsAnError(t *testing.T) {
	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	pair, err := exchange.Start(t.Context(), exchange.Options{
		Executable: testBinary,
		Dir:        t.TempDir(),
		Config:     server.Config{Transport: "tcp"},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = pair.Close() }() // fails because the endpoint was killed
	ctx, cancel := context.WithTimeout(t.Context(), 200*ms)
	defer cancel()
	_, err = pair.Loop(ctx, exchange.Loop{Mode: exchange.Echo, SizeBytes: 64, InFlight: 1, Duration: time.Hour})
	if err == nil || !strings.Contains(err.Error(), "deadline") {
		t.Errorf("got %v, want a deadline error", err)
	}
	if _, err := pair.Facts(t.Context()); err == nil {
		t.Error("got a reply from a killed endpoint")
	}
}

func TestStartRejectsInvalidOptions(t *testing.T) {
	_, err := exchange.Start(t.Context(), exchange.Options{Config: server.Config{Transport: "mem"}})
	for _, want := range []string{"Executable", "Dir", "Transport"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error that names %s", err, want)
		}
	}
}
