package quic_test

import (
	"bytes"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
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
	limit atomic.Int64
	mu    sync.Mutex
	sizes [3]map[int]int // the number of relayed datagrams, by sender and size
}

func newMTULimitedRelay(t *testing.T, limit int, addr1, addr2 string) *mtuLimitedRelay {
	r := &mtuLimitedRelay{PacketConn: listenUDP(t), sizes: [3]map[int]int{1: {}, 2: {}}}
	r.limit.Store(int64(limit))
	nodeIDByAddr := map[string]int{addr1: 1, addr2: 2}
	var forwardAddr [3]net.Addr
	forwardAddr[1], _ = net.ResolveUDPAddr("udp", addr2)
	forwardAddr[2], _ = net.ResolveUDPAddr("udp", addr1)
	go func() {
		for buffer := make([]byte, 1<<16); ; {
			n, from, err := r.ReadFrom(buffer)
			if err != nil {
				return
			}
			if id := nodeIDByAddr[from.String()]; id != 0 && int64(n) <= r.limit.Load() {
				r.mu.Lock()
				r.sizes[id][n]++
				r.mu.Unlock()
				_, _ = r.WriteTo(buffer[:n], forwardAddr[id])
			}
		}
	}()
	return r
}

// packetSize returns the largest packet size that the given node has sent at least 10 times. The threshold excludes MTU
// probes.
func (r *mtuLimitedRelay) packetSize(id int) (size int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n, count := range r.sizes[id] {
		if count >= 10 {
			size = max(size, n)
		}
	}
	return size
}

func TestPacketSizeFollowsPathMTU(t *testing.T) {
	for name, c := range map[string]struct {
		maxPayload, wantPacketSize int
		faults, fec                bool
	}{
		"QUIC minimum":                  {1200, 1200, false, false},
		"VPN":                           {1252, 1220, false, false},
		"Ethernet":                      {1472, 1400, false, false},
		"Ethernet with fault injection": {1472, 1400, true, false},
		"QUIC minimum with FEC":         {1200, 1200, false, true},
		"VPN with FEC":                  {1252, 1220, false, true},
		"Ethernet with FEC":             {1472, 1400, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			p := newNodePair(t)
			for id := 1; id <= 2; id++ {
				o := transport.Options{
					Self:               raft.NodeID(id),
					Cluster:            "pair",
					Incarnation:        1,
					Identity:           p.identities[id],
					HeartbeatDatagrams: true,
					DeadPeerTimeout:    transporttest.Patience(),
					FEC:                c.fec,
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

			relay := newMTULimitedRelay(t, c.maxPayload, p.nodes[1].Addr(), p.nodes[2].Addr())
			p.start(1, relay.LocalAddr().String())
			p.start(2, relay.LocalAddr().String())
			p.awaitDelivery(1, 2, 1)
			p.awaitDelivery(2, 1, 2)

			// Test both the dialing and the accepting end of the shared connection.
			for senderID := 1; senderID <= 2; senderID++ {
				receiverID := 3 - senderID
				timeout := time.After(deliveryTimeout)
				for done := false; !done; {
					p.sendEntry(senderID, raft.MsgAppend, 0, 32<<10)
					select {
					case m := <-p.delivered[receiverID]:
						done = m.Kind != raft.MsgHeartbeat && relay.packetSize(senderID) >= c.wantPacketSize
					case <-timeout:
						t.Fatalf("node %d sends packets of %d bytes, want at least %d", senderID, relay.packetSize(senderID),
							c.wantPacketSize)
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

// logWatcher is a log writer that closes its seen channel at the first line that contains the given text.
type logWatcher struct {
	text  string
	found atomic.Bool
	seen  chan struct{}
}

func (w *logWatcher) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(w.text)) && !w.found.Swap(true) {
		close(w.seen)
	}
	return len(line), nil
}

func TestUnresponsivePeerWarningMentionsMTU(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	p := newNodePair(t)
	log := &logWatcher{text: "UDP payloads of 1200 bytes (MTU)", seen: make(chan struct{})}
	p.nodes[1] = newTransport(t, transport.Options{
		Self:        1,
		Cluster:     "pair",
		Incarnation: 1,
		Identity:    p.identities[1],
		Logger:      slog.New(slog.NewTextHandler(log, nil)),
	})
	p.start(1, listenUDP(t).LocalAddr().String())
	select {
	case <-log.seen:
	case <-time.After(2 * deliveryTimeout):
		t.Fatal("timed out waiting for a warning that names the MTU as a possible cause")
	}
}
