package netlab

import (
	"encoding/binary"
	"math"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
)

// The tests in this file measure the lab with plain UDP sockets, and compare the results with arithmetic.

// listenUDP returns a socket on a host.
func listenUDP(t *testing.T, lab *Lab, host int) *net.UDPConn {
	t.Helper()
	var socket *net.UDPConn
	listen := func() (err error) {
		socket, err = net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.AddrPortFrom(lab.Addr(host), 0)))
		return err
	}

	var err error
	if host == ClientHost {
		err = listen()
	} else {
		err = lab.On(host, listen)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = socket.Close() })
	return socket
}

// pinger measures the round trips between two hosts in an open loop.
type pinger struct {
	socket *net.UDPConn
	echo   net.Addr

	tripsMs   []float64
	overtaken int
}

func newPinger(t *testing.T, lab *Lab, from, to int) *pinger {
	t.Helper()
	echo := listenUDP(t, lab, to)
	go func() {
		for data := make([]byte, 8); ; {
			_, sender, err := echo.ReadFrom(data)
			if err != nil {
				return // the test has ended
			}
			_, _ = echo.WriteTo(data, sender) // the pinger misses the reply
		}
	}()
	return &pinger{socket: listenUDP(t, lab, from), echo: echo.LocalAddr()}
}

// run sends n probes from the given time on, and waits for their replies.
func (p *pinger) run(t *testing.T, begin time.Time, n int, gap time.Duration) {
	var sender sync.WaitGroup
	defer sender.Wait()
	sender.Go(func() {
		for i := range time.Duration(n) {
			time.Sleep(time.Until(begin.Add(i * gap)))
			_, _ = p.socket.WriteTo(binary.BigEndian.AppendUint64(nil, uint64(time.Since(begin))), p.echo)
		}
	})

	var latest time.Duration
	data := make([]byte, 8)
	for range n {
		_ = p.socket.SetReadDeadline(time.Now().Add(time.Minute))
		if _, err := p.socket.Read(data); err != nil {
			t.Errorf("got %d of %d replies: %v", len(p.tripsMs), n, err)
			return
		}

		sent := time.Duration(binary.BigEndian.Uint64(data))
		p.tripsMs = append(p.tripsMs, (time.Since(begin)-sent).Seconds()*1000)
		if sent < latest {
			p.overtaken++
		}
		latest = max(latest, sent)
	}
}

func meanAndDeviation(values []float64) (mean, deviation float64) {
	var sum, squares float64
	for _, v := range values {
		sum += v
		squares += v * v
	}
	mean = sum / float64(len(values))
	return mean, math.Sqrt(max(0, squares/float64(len(values))-mean*mean))
}

// pingAllPairs measures a link between all pairs of seven hosts, so that a few seconds give enough independent delays.
// At the same time, it measures a link with only the delay, whose error is the host's.
func pingAllPairs(t *testing.T, link relay.Link, gap time.Duration) (all pinger, controlMs []float64) {
	t.Helper()
	const hosts, span, controlGap = 7, 2400 * time.Millisecond, 10 * time.Millisecond
	lab := openLab(t, Options{Hosts: hosts, Plan: relay.Plan{
		All:   link,
		Pairs: []relay.Pair{{From: ClientHost, Delay: link.Delay}, {To: ClientHost, Delay: link.Delay}},
	}})

	control := newPinger(t, lab, ClientHost, 1)
	var pingers []*pinger
	for from := 1; from <= hosts; from++ {
		for to := from + 1; to <= hosts; to++ {
			pingers = append(pingers, newPinger(t, lab, from, to))
		}
	}

	begin := time.Now()
	var running sync.WaitGroup
	running.Go(func() { control.run(t, begin, int(span/controlGap), controlGap) })
	for i, p := range pingers {
		stagger := gap * time.Duration(i) / time.Duration(len(pingers))
		running.Go(func() { p.run(t, begin.Add(stagger), int(span/gap), gap) })
	}
	running.Wait()

	for _, p := range pingers {
		all.tripsMs = append(all.tripsMs, p.tripsMs...)
		all.overtaken += p.overtaken
	}
	return all, slices.Sorted(slices.Values(control.tripsMs))
}

func TestRoundTripsHaveTheMeanAndSpreadOfTheirLink(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	jittery := relay.Link{Delay: 150 * ms, Jitter: 100 * ms}
	reordering := relay.Link{Delay: 150 * ms, Reorder: 0.2}
	jitterDeviation := 100 * math.Sqrt(2.0/3)     // two uniform deviations of up to 100 ms
	reorderDeviation := 15 * math.Sqrt(2*0.2*0.8) // two chances of a detour of 15 ms

	for _, c := range []struct {
		name                        string
		link                        relay.Link
		gap                         time.Duration
		minimum, deviation          float64 // in ms
		meanMargin, deviationMargin float64 // five standard errors of 126 independent round trips, in ms
	}{
		{"jitter at a low rate", jittery, 400 * ms, 100, jitterDeviation, 36, 22},
		{"jitter at a high rate", jittery, 10 * ms, 100, jitterDeviation, 36, 22},
		{"reordering at a low rate", reordering, 400 * ms, 294, reorderDeviation, 4, 3},
		{"reordering at a high rate", reordering, 10 * ms, 294, reorderDeviation, 4, 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			got, control := pingAllPairs(t, c.link, c.gap)
			if t.Failed() {
				return
			}

			mean, deviation := meanAndDeviation(got.tripsMs)
			controlMean, controlDeviation := meanAndDeviation(control)
			hostError := 3 * (controlMean - 300 + controlDeviation)
			t.Logf("mean %.1f ms, standard deviation %.1f ms, allowed for the host %.1f ms", mean, deviation, hostError)

			if mean < 300-c.meanMargin || mean > 300+c.meanMargin+hostError {
				t.Errorf("got a mean of %.1f ms, want 300 ± %g", mean, c.meanMargin)
			}
			if math.Abs(deviation-c.deviation) > c.deviationMargin+hostError {
				t.Errorf("got a standard deviation of %.1f ms, want %.1f ± %g", deviation, c.deviation, c.deviationMargin)
			}

			// Long stalls of the host widen those margins, but hardly move a quantile. The link's median is at most 300 ms.
			quintile := slices.Sorted(slices.Values(got.tripsMs))[len(got.tripsMs)/5]
			if usual := control[len(control)*3/4]; quintile > usual {
				t.Errorf("got a p20 of %.1f ms, want less than the p75 of a constant delay (%.1f ms)", quintile, usual)
			}
			if fastest := slices.Min(got.tripsMs); fastest < c.minimum-1 { // the relay estimates a packet's arrival
				t.Errorf("got a round trip of %.1f ms, want at least %g", fastest, c.minimum)
			}

			closeEnough := c.gap < c.link.Delay/10
			if (c.link.Reorder == 0 && got.overtaken > 0) || (c.link.Reorder > 0 && closeEnough && got.overtaken == 0) {
				t.Errorf("%d probes were overtaken on a link that reorders %g", got.overtaken, c.link.Reorder)
			}
		})
	}
}

// flow is a burst of IP packets of 1000 bytes.
type flow struct{ from, to, packets int }

// transfer starts all flows at once, and returns how long their packets take to arrive.
func transfer(t *testing.T, lab *Lab, flows []flow) time.Duration {
	t.Helper()
	const payload = 1000 - 20 - 8 // without the headers of IP and UDP
	var senders, receivers []*net.UDPConn
	for _, f := range flows {
		senders = append(senders, listenUDP(t, lab, f.from))
		receivers = append(receivers, listenUDP(t, lab, f.to))
	}

	begin := time.Now()
	data := make([]byte, payload)
	for i, f := range flows {
		for range f.packets {
			if _, err := senders[i].WriteTo(data, receivers[i].LocalAddr()); err != nil {
				t.Fatal(err)
			}
		}
	}

	for i, f := range flows {
		_ = receivers[i].SetReadDeadline(time.Now().Add(time.Minute))
		for received := range f.packets {
			if n, err := receivers[i].Read(data); n != payload {
				t.Fatalf("%+v: got %d bytes after %d packets: %v", f, n, received, err)
			}
		}
	}
	return time.Since(begin)
}

// In each case, 60 kB pass a limit of 60 kB/s. A limit per pair of hosts would need at most half of that second, and
// one for both directions would need two.
func TestSharedLimitsCarryTheirBandwidth(t *testing.T) {
	t.Parallel()
	const rate = 60_000
	east, west := []int{1, 2, ClientHost}, []int{3, 4}
	lines := relay.Plan{Lines: []relay.Line{{From: east, To: west, Rate: rate}, {From: west, To: east, Rate: rate}}}
	host := relay.Plan{HostRates: map[int]int64{1: rate}}
	both := relay.Plan{Lines: lines.Lines, HostRates: map[int]int64{1: 2 * rate, 3: 2 * rate}}

	for _, c := range []struct {
		name  string
		plan  relay.Plan
		flows []flow
	}{
		{"nodes and clients share a line", lines, []flow{{1, 3, 20}, {2, 4, 20}, {ClientHost, 3, 20}}},
		{"each direction has a line, which a region does not use", lines, []flow{{1, 3, 60}, {4, 2, 60}, {1, 2, 60}}},
		{"a host sends", host, []flow{{1, 2, 20}, {1, 3, 20}, {1, ClientHost, 20}}},
		{"a host receives", host, []flow{{2, 1, 20}, {3, 1, 20}, {ClientHost, 1, 20}}},
		{"a host sends and receives", host, []flow{{1, 2, 60}, {2, 1, 60}, {2, 3, 60}}},
		{"the slowest limit of a route decides", both, []flow{{1, 3, 30}, {2, 3, 30}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.plan.All.Delay = 10 * time.Millisecond
			lab := openLab(t, Options{Hosts: 4, Plan: c.plan})

			// A busy host can only lengthen a transfer, so the fastest one counts.
			const want, tolerated = 1010 * time.Millisecond, 1300 * time.Millisecond
			fastest := transfer(t, lab, c.flows)
			for attempt := 1; fastest > tolerated && attempt < 10; attempt++ {
				fastest = min(fastest, transfer(t, lab, c.flows))
			}
			if fastest < want-time.Millisecond || fastest > tolerated {
				t.Errorf("the transfer took %v, want %v", fastest, want)
			}
		})
	}
}
