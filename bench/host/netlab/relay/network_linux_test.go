package relay

import (
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/stats"
)

// startHostsAndRelay creates n hosts and starts the packet relay that connects them. The returned Wire controls the
// relay.
func startHostsAndRelay(t testing.TB, n int, plan Plan) (*Wire, []host) {
	t.Helper()
	hosts := startHosts(t, n)
	var devices []Device
	for _, h := range hosts {
		devices = append(devices, h.Device)
	}
	w, err := Start("/proc/self/exe", devices, plan)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := w.Close(); err != nil {
			t.Error(err)
		}
	})
	return w, hosts
}

// serve handles connections on the host until the test ends, and returns the listener's address.
func serve(t testing.TB, h host, handle func(net.Conn)) string {
	t.Helper()
	var l net.Listener
	var err error
	h.runInNamespace(func() { l, err = net.Listen("tcp4", "0.0.0.0:0") })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() { defer func() { _ = c.Close() }(); handle(c) }()
		}
	}()
	return l.Addr().String()
}

func echo(c net.Conn) { _, _ = io.Copy(c, struct{ io.Reader }{c}) } // returns when the connection closes

func (h host) dial(address string, timeout time.Duration) (c net.Conn, err error) {
	h.runInNamespace(func() { c, err = net.DialTimeout("tcp4", address, timeout) })
	return c, err
}

func dial(t testing.TB, h host, address string) net.Conn {
	t.Helper()
	c, err := h.dial(address, 5*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// measureRoundTrips returns the sorted durations of n sequential round trips.
func measureRoundTrips(t testing.TB, c net.Conn, n int) []time.Duration {
	t.Helper()
	b := make([]byte, 128)
	times := make([]time.Duration, n)
	for i := range times {
		began := time.Now()
		if _, err := c.Write(b); err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadFull(c, b); err != nil {
			t.Fatal(err)
		}
		times[i] = time.Since(began)
	}
	slices.Sort(times)
	return times
}

func TestRelayDelaysAndPartitionsTCPTraffic(t *testing.T) {
	const delay = 5 * time.Millisecond
	w, hosts := startHostsAndRelay(t, 2, Plan{All: Link{Delay: delay}})
	listenAddress := serve(t, hosts[1], echo)
	c := dial(t, hosts[0], hostAddress(2, listenAddress))
	if minimum := measureRoundTrips(t, c, 20)[0]; minimum < 2*delay {
		t.Errorf("a round trip takes %v, want %v or more", minimum, 2*delay)
	}
	if err := w.Cut(2); err != nil {
		t.Fatal(err)
	}
	if _, err := hosts[0].dial(hostAddress(2, listenAddress), 100*time.Millisecond); err == nil {
		t.Error("dialing a partitioned host succeeded")
	}
	if err := w.Cut(); err != nil { // without arguments, Cut heals the partition
		t.Fatal(err)
	}

	measureRoundTrips(t, c, 1)
	r, err := w.Report()
	if err != nil {
		t.Fatal(err)
	}
	if r.All.Cut.Packets == 0 || r.All.Passed.Packets < 40 {
		t.Errorf("got report %+v, want some packets dropped by the partition and at least 40 delivered", r)
	}
}

// BenchmarkRoundTrip measures how much round trips exceed the configured delay.
func BenchmarkRoundTrip(b *testing.B) {
	for _, delay := range []time.Duration{0, time.Millisecond, 5 * time.Millisecond, 25 * time.Millisecond} {
		b.Run("delay="+delay.String(), func(b *testing.B) {
			w, hosts := startHostsAndRelay(b, 2, Plan{All: Link{Delay: delay}})
			c := dial(b, hosts[0], hostAddress(2, serve(b, hosts[1], echo)))
			measureRoundTrips(b, c, 100)
			before, err := w.Report()
			if err != nil {
				b.Fatal(err)
			}
			b.ResetTimer()
			times := measureRoundTrips(b, c, b.N)
			b.StopTimer()
			excessDelay := func(q float64) float64 {
				return float64(times[stats.Rank(b.N, q)-1]-2*delay) / float64(time.Microsecond)
			}
			b.ReportMetric(excessDelay(0), "µs-above-least")
			b.ReportMetric(excessDelay(0.5), "µs-above-p50")
			b.ReportMetric(excessDelay(0.99), "µs-above-p99")
			reportRelayMetrics(b, w, before)
		})
	}
}

// BenchmarkDownload measures the throughput of one TCP connection.
func BenchmarkDownload(b *testing.B) {
	for _, delay := range []time.Duration{0, time.Millisecond, 10 * time.Millisecond} {
		b.Run("delay="+delay.String(), func(b *testing.B) {
			w, hosts := startHostsAndRelay(b, 2, Plan{All: Link{Delay: delay}})
			c := dial(b, hosts[0], hostAddress(2, serve(b, hosts[1], streamUntilClosed)))
			download := func(n int64) {
				if _, err := io.CopyN(io.Discard, struct{ io.Reader }{c}, n<<20); err != nil {
					b.Fatal(err)
				}
			}
			download(32) // lets the congestion window grow
			before, err := w.Report()
			if err != nil {
				b.Fatal(err)
			}
			b.ResetTimer()
			download(int64(b.N))
			b.StopTimer()
			b.ReportMetric(float64(b.N)*(8<<20)/1e6/b.Elapsed().Seconds(), "Mbit/s")
			reportRelayMetrics(b, w, before)
		})
	}
}

// streamUntilClosed writes 1 MiB buffers until the connection closes.
func streamUntilClosed(c net.Conn) {
	for b := make([]byte, 1<<20); ; {
		if _, err := c.Write(b); err != nil {
			return
		}
	}
}

// reportRelayMetrics reports how late the relay delivered packets, and the relay's CPU usage, as benchmark metrics.
func reportRelayMetrics(b *testing.B, w *Wire, before Report) {
	b.Helper()
	after, err := w.Report()
	if err != nil {
		b.Fatal(err)
	}
	r := after.Sub(before)
	b.ReportMetric(r.Lateness.P50, "µs-late-p50")
	b.ReportMetric(r.Lateness.P99, "µs-late-p99")
	b.ReportMetric(float64(r.CPU)/float64(time.Microsecond)/float64(r.All.Passed.Packets), "µs-CPU/packet")
}
