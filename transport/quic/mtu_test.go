package quic_test

import (
	"bytes"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/quic"
	"github.com/raftmark/raftmark/transport/transporttest"
)

func listenUDP(t *testing.T) net.PacketConn {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// mtuLimitedRelay relays the datagrams between nodes 1 and 2, and drops those above a size limit.
type mtuLimitedRelay struct {
	net.PacketConn
	mu    sync.Mutex
	sizes [3]map[int]int // the number of relayed datagrams, by sender and size
}

func newMTULimitedRelay(t *testing.T, limit int, addr1, addr2 string) *mtuLimitedRelay {
	p := &mtuLimitedRelay{PacketConn: listenUDP(t), sizes: [3]map[int]int{1: {}, 2: {}}}
	sender := map[string]int{addr1: 1, addr2: 2}
	var receiver [3]net.Addr
	receiver[1], _ = net.ResolveUDPAddr("udp", addr2)
	receiver[2], _ = net.ResolveUDPAddr("udp", addr1)
	go func() {
		for buffer := make([]byte, 1<<16); ; {
			n, from, err := p.ReadFrom(buffer)
			if err != nil {
				return
			}
			if id := sender[from.String()]; id != 0 && n <= limit {
				p.mu.Lock()
				p.sizes[id][n]++
				p.mu.Unlock()
				_, _ = p.WriteTo(buffer[:n], receiver[id])
			}
		}
	}()
	return p
}

// packetSize returns the largest packet size that a node has used at least 10 times, which excludes MTU probes.
func (p *mtuLimitedRelay) packetSize(id int) (size int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for n, count := range p.sizes[id] {
		if count >= 10 {
			size = max(size, n)
		}
	}
	return size
}

func TestPacketSizeFollowsPathMTU(t *testing.T) {
	for name, c := range map[string]struct {
		limit, want int
		faults      bool
	}{
		"QUIC minimum": {1200, 1200, false}, "VPN": {1252, 1220, false},
		"Ethernet": {1472, 1400, false}, "Ethernet with fault injection": {1472, 1400, true},
	} {
		t.Run(name, func(t *testing.T) {
			p := newNodePair(t)
			for id := 1; id <= 2; id++ {
				o := transport.Options{
					Self: raft.NodeID(id), Cluster: "pair", Incarnation: 1, Identity: p.ids[id], HeartbeatDatagrams: true,
					DeadPeerTimeout: transporttest.Patience(),
				}
				if c.faults {
					o.Faults = faults.New(faults.DatagramLevel, 1)
					delay := faults.Rule{Direction: faults.Both, Action: faults.Delay, Delay: faults.Duration(time.Millisecond)}
					if err := o.Faults.Add(delay); err != nil {
						t.Fatal(err)
					}
				}
				p.nodes[id] = newTransport(t, o)
			}
			path := newMTULimitedRelay(t, c.limit, p.nodes[1].Addr(), p.nodes[2].Addr())
			p.start(1, path.LocalAddr().String())
			p.start(2, path.LocalAddr().String())
			p.awaitDelivery(1, 2, 1)
			p.awaitDelivery(2, 1, 2)
			for from := 1; from <= 2; from++ { // test both the dialing and the accepting end of the shared connection
				to, timeout := 3-from, time.After(deliveryTimeout)
				for done := false; !done; {
					p.nodes[from].Send(raft.Message{
						Kind: raft.MsgAppend, From: raft.NodeID(from), To: raft.NodeID(to), Term: 1,
						Span: raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, 32<<10)}}},
					})
					select {
					case m := <-p.delivered[to]:
						done = m.Kind != raft.MsgHeartbeat && path.packetSize(from) >= c.want
					case <-timeout:
						t.Fatalf("node %d sends packets of %d bytes, want at least %d", from, path.packetSize(from), c.want)
					}
				}
			}
		})
	}
}

func newTransport(t *testing.T, o transport.Options) *quic.Transport {
	node, err := quic.New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Close() })
	return node
}

// logWatch is a log writer that closes its seen channel at the first line that contains the given text.
type logWatch struct {
	text  string
	found atomic.Bool
	seen  chan struct{}
}

func (w *logWatch) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(w.text)) && !w.found.Swap(true) {
		close(w.seen)
	}
	return len(line), nil
}

func TestUnresponsivePeerWarningMentionsMTU(t *testing.T) {
	t.Parallel()
	p, log := newNodePair(t), &logWatch{text: "UDP payloads of 1200 bytes (MTU)", seen: make(chan struct{})}
	p.nodes[1] = newTransport(t, transport.Options{
		Self: 1, Cluster: "pair", Incarnation: 1, Identity: p.ids[1], Logger: slog.New(slog.NewTextHandler(log, nil)),
	})
	p.start(1, listenUDP(t).LocalAddr().String())
	select {
	case <-log.seen:
	case <-time.After(2 * deliveryTimeout):
		t.Fatal("timed out waiting for a warning that names the MTU as a possible cause")
	}
}
