//go:build campaign

package netlab

import (
	"flag"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/quic"
)

var fairnessTime = flag.Duration("fairness.time", 90*time.Second, "duration of the measurement, after the warm-up")

const (
	bottleneckRate = 1_250_000 // bytes per second
	fairnessWarmup = 10 * time.Second
	fairnessMax    = 1.5
)

// TestFECSharesABottleneck runs a saturating QUIC flow and a TCP flow (CUBIC) through one drop-tail queue, with and
// without FEC. QUIC's share includes the FEC overhead. All cases run concurrently, each on its own pair of hosts.
//
//	go test -tags campaign ./bench/host/netlab -run FECSharesABottleneck -v
func TestFECSharesABottleneck(t *testing.T) {
	cases := []struct {
		roundTrip, queue time.Duration
		loss             float64
		tcpFirst         bool
	}{
		{50 * time.Millisecond, 50 * time.Millisecond, 0, true}, {50 * time.Millisecond, 50 * time.Millisecond, 0, false},
		{10 * time.Millisecond, 100 * time.Millisecond, 0, true}, {150 * time.Millisecond, 100 * time.Millisecond, 0, true},
		{50 * time.Millisecond, 10 * time.Millisecond, 0, true}, {50 * time.Millisecond, 50 * time.Millisecond, 0.001, true},
	}

	var plan relay.Plan
	for i := range 2 * len(cases) {
		c := cases[i/2]
		from := 2*i + 1
		link := relay.Link{
			Delay: c.roundTrip / 2,
			Loss:  c.loss,
			Rate:  bottleneckRate,
			Queue: int(bottleneckRate * c.queue.Seconds()),
		}
		plan.Pairs = append(plan.Pairs,
			relay.Pair{From: from, To: from + 1, Link: link}, relay.Pair{From: from + 1, To: from, Link: link})
	}

	lab := openLab(t, Options{Hosts: 4 * len(cases), Plan: plan})
	flows := make([]struct{ tcp, quic func() uint64 }, 2*len(cases))
	for _, first := range []bool{true, false} {
		for i := range flows {
			if cases[i/2].tcpFirst == first {
				flows[i].tcp = floodTCP(t, lab, 2*i+1)
			} else {
				flows[i].quic = floodQUIC(t, lab, 2*i+1, i%2 == 1)
			}
		}
		time.Sleep(fairnessWarmup / 2)
	}

	before := make([][2]uint64, len(flows))
	for i, f := range flows {
		before[i] = [2]uint64{f.tcp(), f.quic()}
	}

	time.Sleep(*fairnessTime)
	shares := make([]float64, len(flows))
	for i, f := range flows {
		shares[i] = float64(f.quic()-before[i][1]) / float64(f.quic()-before[i][1]+f.tcp()-before[i][0])
	}

	for i, c := range cases {
		plain := shares[2*i]
		fec := shares[2*i+1]
		text := fmt.Sprintf("round trip %v, queue %v, loss %v%%, TCP first %v: quic %.1f%%, quic/fec %.1f%%, ratio %.2f",
			c.roundTrip, c.queue, 100*c.loss, c.tcpFirst, 100*plain, 100*fec, fec/plain)
		if plain > 0 && fec > 0 && fec <= fairnessMax*plain {
			t.Log(text)
		} else {
			t.Errorf("%s; want more than 0 and at most %v", text, fairnessMax)
		}
	}
}

// floodTCP sends from a host to the next one until the test finishes. It returns a counter of the bytes received.
func floodTCP(t *testing.T, lab *Lab, from int) func() uint64 {
	var listener net.Listener
	must(t, lab.On(from+1, func() (err error) {
		listener, err = net.Listen("tcp4", netip.AddrPortFrom(lab.Addr(from+1), 0).String())
		return err
	}))
	defer listener.Close()

	sender, err := lab.Dial(t.Context(), from, "tcp4", listener.Addr().String())
	must(t, err)
	receiver, err := listener.Accept()
	must(t, err)
	t.Cleanup(func() { _, _ = sender.Close(), receiver.Close() })

	raw, err := sender.(*net.TCPConn).SyscallConn()
	must(t, err)
	must(t, raw.Control(func(fd uintptr) {
		err = unix.SetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION, "cubic")
	}))
	must(t, err)
	var received atomic.Uint64
	go func() {
		for buffer := make([]byte, 64<<10); ; {
			if _, err := sender.Write(buffer); err != nil {
				return
			}
		}
	}()

	go func() {
		for buffer := make([]byte, 64<<10); ; {
			n, err := receiver.Read(buffer)
			received.Add(uint64(n))
			if err != nil {
				return
			}
		}
	}()
	return received.Load
}

// floodQUIC is like floodTCP. It counts UDP payload, including repair packets.
func floodQUIC(t *testing.T, lab *Lab, from int, fec bool) func() uint64 {
	const inFlight, messageBytes = 32, 32 << 10 // more than any of the paths holds
	authority, err := identity.NewAuthority("fairness")
	must(t, err)
	var nodes [2]*quic.Transport

	for i := range nodes {
		o := transport.Options{
			Self:            raft.NodeID(i + 1),
			Cluster:         "fairness",
			Incarnation:     1,
			FEC:             fec,
			RoundTripMax:    time.Second,
			Listen:          netip.AddrPortFrom(lab.Addr(from+i), 0).String(),
			DeadPeerTimeout: time.Minute,
			WriteTimeout:    time.Minute,
		}
		o.Identity, err = authority.Issue(o.Self)
		must(t, err)
		must(t, lab.On(from+i, func() (err error) { nodes[i], err = quic.New(o); return err }))
		t.Cleanup(func() { _ = nodes[i].Close() })
	}

	send := func(raft.Message) {
		nodes[0].Send(raft.Message{
			Kind: raft.MsgAppend,
			From: 1,
			To:   2,
			Term: 1,
			Span: raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, messageBytes)}}},
		})
	}

	for i, node := range nodes {
		must(t, node.SetPeers(map[raft.NodeID]string{raft.NodeID(2 - i): nodes[1-i].Addr()}, 0))
		must(t, node.Start(send, func(raft.NodeID, bool) {})) // each delivery sends another message
	}

	for range inFlight {
		send(raft.Message{})
	}
	return func() uint64 { return nodes[1].Metrics().Socket.ReceiveBytes }
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
