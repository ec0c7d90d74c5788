package transporttest

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// Hostile provides the transport-specific ways in which an attacker connects to a node.
type Hostile struct {
	// Name is the transport's name in the results table.
	Name string
	// Protocol is the transport's ALPN name.
	Protocol string
	// Knock connects from the given address and performs the TLS handshake with config.
	Knock func(target string, from net.IP, config *tls.Config) (Line, error)
	// Idle connects from the given address and sends just enough data for the node to keep the connection open.
	Idle func(target string, from net.IP) (io.Closer, error)
}

// Line is an attacker's connection for one lane.
type Line interface {
	// Greet sends the given handshake and returns the node's reply.
	Greet(hello []byte) (wire.HandshakeReply, error)
	// Utter writes b as part of the handshake, without waiting for a reply.
	Utter(b []byte) error
	// Write writes b to the lane after the handshake. An empty b only opens the lane.
	Write(b []byte) (int, error)
	// Closed waits until the node closes the connection. It returns false on timeout.
	Closed(within time.Duration) bool
	Close() error
}

// RunHostile attacks a node that is exchanging heartbeats with its peer. It checks that each attack stays within its
// time and memory limits and does not affect the peer. The attacks are those that docs/contributing/security.md lists
// for the transport. By default it runs a short version of each, and with RAFTMARK_HOSTILE=long (make test-hostile) it
// runs them in full. If RAFTMARK_HOSTILE_ROWS names a directory, the rows of the results table are written there.
func RunHostile(t *testing.T, network func() New, config Config) {
	for _, p := range []struct {
		name  string
		bound string
		run   func(*hostile) string
		waits bool // the attack mostly waits for timeouts, so it can run in parallel
	}{
		{"frame lengths", "closed, `malformed`; heap + 1 MiB at most", attackLengths, false},
		{"frame that never ends", "closed in 3 s, `slow`; heap + 1 MiB each at most", attackEndless, false},
		{"slow handshake, 4 B/s", "closed in 2.5 s, `timeout`", attackSlowHandshake, true},
		{"slow frame, 4 B/s", "closed in 3 s, `slow`", attackSlowFrame, true},
		{"certificates", "refused before any message, each by its reason", attackCertificates, false},
		{"forged sender", "dropped, `from` or `identity`", attackFrom, false},
		{"version, feature", "refused, both sides told", attackVersion, false},
		{"replayed bytes", "nothing delivered", attackReplay, true},
		{"duplicate node ID", "newer incarnation stays; equal incarnations: both refused", attackTwin, false},
		{"removed member floods", "refused, `removed`", attackRemoved, false},
		{"idle flood, one address", "at most 64 handshakes; peers can connect", attackCrowd, false},
		{"idle flood, many addresses", "at most 64 handshakes; peers can connect", attackCrowds, false},
	} {
		t.Run(fileName.Replace(p.name), func(t *testing.T) {
			if p.waits && !HostileLong() {
				t.Parallel()
			}
			h := newHostile(newEnv(t, network(), config))
			measured := p.run(h)
			meanwhile := h.end()
			WriteRow(t, p.name, config.Hostile.Name, p.bound, measured, meanwhile)
		})
	}
}

// fileName converts an attack's name into a file name. It is immutable.
var fileName = strings.NewReplacer(" ", "_", ",", "", "/", "_", "'", "")

// WriteRow logs a row of the results table, and writes it to RAFTMARK_HOSTILE_ROWS if set and the test has not failed.
func WriteRow(t testing.TB, party, name, bound, measured, meanwhile string) {
	t.Helper()
	t.Logf("%s, %s: %s; meanwhile %s", party, name, measured, meanwhile)
	dir := os.Getenv("RAFTMARK_HOSTILE_ROWS")
	if dir == "" || t.Failed() {
		return
	}
	file := fileName.Replace(party+" "+name) + ".row"
	row := fmt.Sprintf("| %s | %s | %s | %s | %s |\n", party, name, bound, measured, meanwhile)
	if err := os.WriteFile(filepath.Join(dir, file), []byte(row), 0o644); err != nil {
		t.Error(err)
	}
}

// HostileLong reports whether to run the full versions of the attacks instead of the short ones.
func HostileLong() bool { return strings.EqualFold(os.Getenv("RAFTMARK_HOSTILE"), "long") }

// Patience returns the DeadPeerTimeout for nodes under attack. Short runs use a long timeout, because a busy host may
// stall a connection for longer than the default. Full runs use the default.
func Patience() time.Duration {
	if HostileLong() {
		return 0
	}
	return 30 * time.Second
}

// hostile holds the state of one attack on node 2 (the victim) of a two-node cluster under load.
type hostile struct {
	*env
	nodes   []*node
	victim  *node
	tools   *Hostile
	load    *load
	downs   int
	heap    uint64
	counted map[string]uint64
}

const (
	peerID     raft.NodeID = 1
	victimID   raft.NodeID = 2
	attackerID raft.NodeID = 7
)

func newHostile(e *env) *hostile {
	e.inbox = 16 // the inbox is never read
	h := &hostile{env: e, tools: e.config.Hostile, load: &load{}}
	h.nodes = e.cluster(2, func(o *transport.Options, n *node) {
		o.DeadPeerTimeout = Patience()
		if n != nil {
			n.onMessage = h.load.receiver(n)
		}
	})
	h.victim = h.nodes[1]
	_, h.downs = h.victim.heard(peerID)
	h.load.start(e, h.nodes[0])
	h.load.awaitReplies(h.pick(200, 3000))
	h.heap = heapNow()
	h.counted = h.victim.Metrics().Refusals
	return h
}

// pick returns its first argument in a short run, and its second in a full run.
func (h *hostile) pick(sample, all int) int {
	if HostileLong() {
		return all
	}
	return sample
}

// end checks that the attack did not affect the peers, and returns a summary of the heartbeat latency.
func (h *hostile) end() string {
	h.Helper()
	h.load.awaitReplies(h.pick(20, 200)) // check that heartbeats are still answered
	before, during := h.load.stop()
	if _, downs := h.victim.heard(peerID); downs != h.downs {
		h.Errorf("%d connections of the peer broke", downs-h.downs)
	}
	if n := h.load.forged.Load(); n > 0 {
		h.Errorf("%d messages from the attacker were delivered", n)
	}
	if m := h.victim.Metrics(); m.GreetingsMost > 64 {
		h.Errorf("%d handshakes were in progress at once", m.GreetingsMost)
	}
	return fmt.Sprintf("p99 %v, before %v", during, before)
}

// refusals returns how many connections the victim has refused for that reason since the attack began.
func (h *hostile) refusals(reason transport.Refusal) uint64 {
	return h.victim.Metrics().Refusals[reason.String()] - h.counted[reason.String()]
}

// refusedFor waits for the given number of refusals.
func (h *hostile) refusedFor(reason transport.Refusal, times uint64) {
	h.Helper()
	h.eventually(fmt.Sprintf("%d connections refused as %v", times, reason), func() bool {
		return h.refusals(reason) >= times
	})
}

// certified returns a TLS configuration with a valid certificate for the node.
func (h *hostile) certified(id raft.NodeID) *tls.Config {
	h.Helper()
	return h.identity(clusterName, id).ClientTLS(identity.TLSOptions{Protocol: h.tools.Protocol}, victimID)
}

// hello returns a valid handshake.
func (h *hostile) hello(from raft.NodeID, incarnation uint64) wire.Hello {
	return wire.Hello{
		Head:        wire.OwnHead(),
		From:        from,
		To:          victimID,
		Lane:        transport.LaneControl,
		Incarnation: incarnation,
		Instance:    incarnation,
		Cluster:     clusterName,
		Address:     "127.0.0.1:9",
	}
}

func frameOf(h wire.Hello) []byte { return wire.AppendFrame(nil, wire.KindHello, h.Append(nil)) }

// connect opens a connection with the certificate of a node.
func (h *hostile) connect(id raft.NodeID) Line {
	h.Helper()
	line, err := h.tools.Knock(h.victim.addr, loopback(1), h.certified(id))
	if err != nil {
		h.Fatalf("connect: %v", err)
	}
	h.Cleanup(func() { _ = line.Close() })
	return line
}

// connectAdmitted opens a connection that the victim admits.
func (h *hostile) connectAdmitted(id raft.NodeID, incarnation uint64) Line {
	h.Helper()
	ups, _ := h.victim.heard(id)
	line := h.connect(id)
	answer, err := line.Greet(frameOf(h.hello(id, incarnation)))
	if !accepted(answer, err) {
		h.Fatalf("handshake: %v, %v", answer.Refusal, err)
	}
	if _, err := line.Write(nil); err != nil {
		h.Fatal(err)
	}

	h.eventually("the connection is admitted", func() bool {
		now, _ := h.victim.heard(id)
		return now > ups
	})
	return line
}

// accepted reports whether a handshake was accepted.
func accepted(w wire.HandshakeReply, err error) bool {
	return err == nil && w.Refusal == transport.RefusedNone
}

// loopback returns the n-th loopback address.
func loopback(n int) net.IP { return net.IPv4(127, byte(n>>16), byte(n>>8), byte(n)) }

// heapNow returns the heap size after a garbage collection.
func heapNow() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// heapGrowth returns the heap growth since the attack started, including the attacker's own allocations.
func (h *hostile) heapGrowth() int64 { return max(0, int64(heapNow())-int64(h.heap)) }

// load sends heartbeats between two nodes and measures their round-trip times.
type load struct {
	node *node
	end  chan struct{}
	work sync.WaitGroup
	// forged counts delivered messages that came from an attacker.
	forged atomic.Int64

	mu       sync.Mutex
	sent     map[uint64]time.Time
	seq      uint64
	before   []time.Duration // round-trip times before the attack
	during   []time.Duration
	attacked bool
}

func (l *load) receiver(n *node) func(raft.Message) {
	return func(m raft.Message) {
		switch {
		case m.Seq == unwanted || (m.From != peerID && m.From != victimID):
			l.forged.Add(1)
		case m.Kind == raft.MsgHeartbeat:
			m.Kind, m.From, m.To = raft.MsgHeartbeatReply, m.To, m.From
			n.Send(m)
		default:
			l.answered(m.Seq)
		}
	}
}

func (l *load) answered(seq uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	at, ok := l.sent[seq]
	if !ok {
		return
	}
	delete(l.sent, seq)
	if l.attacked {
		l.during = append(l.during, time.Since(at))
	} else {
		l.before = append(l.before, time.Since(at))
	}
}

// start sends one heartbeat per millisecond.
func (l *load) start(e *env, n *node) {
	l.node = n
	l.end = make(chan struct{})
	l.sent = map[uint64]time.Time{}
	l.seq = unwanted + 1
	l.work.Go(func() {
		ticker := time.NewTicker(time.Millisecond)
		defer ticker.Stop()

		for {
			select {
			case <-ticker.C:
			case <-l.end:
				return
			}
			l.mu.Lock()
			l.seq++
			m := heartbeat(peerID, victimID, l.seq)
			l.sent[l.seq] = time.Now()
			l.mu.Unlock()
			n.Send(m)
		}
	})

	e.Cleanup(func() { l.stop() })
}

// awaitReplies waits for the given number of additional heartbeat replies. The first call ends the baseline phase:
// later replies are recorded in l.during.
func (l *load) awaitReplies(answers int) {
	l.node.env.Helper()
	count := func() int {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.before) + len(l.during)
	}
	until := count() + answers
	l.node.env.eventually("heartbeats are answered", func() bool { return count() >= until })
	l.mu.Lock()
	defer l.mu.Unlock()
	l.attacked = true
}

// stop stops the load and returns the p99 round-trip time before and during the attack.
func (l *load) stop() (before, during time.Duration) {
	l.mu.Lock()
	select {
	case <-l.end:
	default:
		close(l.end)
	}
	l.mu.Unlock()
	l.work.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	return percentile99(l.before), percentile99(l.during)
}

func percentile99(times []time.Duration) time.Duration {
	if len(times) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(times))
	return sorted[len(sorted)*99/100].Round(10 * time.Microsecond)
}
