package server

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/quic"
	"github.com/raftmark/raftmark/transport/tcp"
	"github.com/raftmark/raftmark/transport/transporttest"
)

// These tests cover the threats in docs/explanation/security.md that need complete nodes, and measure the effect on
// clients. A short version runs by default, and the full version with RAFTMARK_HOSTILE=long.

// shortOrFull returns its first argument in the short version of the tests, and its second in the full version.
func shortOrFull[T any](short, full T) T {
	if transporttest.HostileLong() {
		return full
	}
	return short
}

// loadedCluster is a cluster under light client load. The test holds the cluster's certificate authority, so it can
// issue valid certificates.
type loadedCluster struct {
	t         *testing.T
	transport string
	authority *identity.Authority
	nodes     map[raft.NodeID]*Node
	peers     map[raft.NodeID]Peer
	leader    *Node
	term      raft.Term
	load      *writeLoad
}

// startLoadedCluster starts a three-node cluster and its load, and measures the latency before the attack.
func startLoadedCluster(t *testing.T, transportName string) *loadedCluster {
	t.Helper()
	cluster := &loadedCluster{t: t, transport: transportName, nodes: map[raft.NodeID]*Node{}, peers: freshPeers(t, 1, 3)}
	var err error
	if cluster.authority, err = identity.NewAuthority("test"); err != nil {
		t.Fatal(err)
	}

	for id := range cluster.peers {
		dir := t.TempDir()
		if err := cluster.identity(id).WriteFiles(dir); err != nil {
			t.Fatal(err)
		}
		cluster.nodes[id] = startTCPNode(t, Config{
			Node:       id,
			DataDir:    t.TempDir(),
			Peers:      cluster.peers,
			Transport:  transportName,
			TLSDir:     dir,
			LogStorage: StorageMem,
		})
	}

	cluster.leader = awaitLeader(t, cluster.nodes)
	cluster.load = startLoad(t, cluster.leader.ClientAddr(), 4, 1)
	cluster.load.await(shortOrFull(200, 5000))
	cluster.term = cluster.leader.Status().Raft.Term
	cluster.load.startAttackPhase()
	return cluster
}

func (cluster *loadedCluster) identity(id raft.NodeID) *identity.Identity {
	cluster.t.Helper()
	issued, err := cluster.authority.Issue(id)
	if err != nil {
		cluster.t.Fatal(err)
	}
	return issued
}

// describeNodes returns the status of each node, one per line.
func (cluster *loadedCluster) describeNodes() string {
	var lines []string
	for _, id := range slices.Sorted(maps.Keys(cluster.nodes)) {
		line, err := json.Marshal(cluster.nodes[id].Status())
		if err != nil {
			cluster.t.Error(err)
		}
		lines = append(lines, string(line))
	}
	return strings.Join(lines, "\n")
}

// checkStable stops the load, checks that the leader and term are unchanged, and adds a row to the results table.
func (cluster *loadedCluster) checkStable(attack, expectation, measurement string) {
	cluster.t.Helper()
	cluster.load.await(shortOrFull(50, 500))
	cluster.load.stopAndWait()
	for id, n := range cluster.nodes {
		s := n.Status()
		if s.Raft.Term != cluster.term || s.IsLeader() != (n == cluster.leader) {
			cluster.t.Errorf("node %d: term %d, leader %v; want term %d and the same leader", id, s.Raft.Term, s.IsLeader(),
				cluster.term)
		}
	}
	p99Before, p99During := cluster.load.p99Latencies()
	transporttest.WriteRow(cluster.t, attack, cluster.transport, expectation, measurement,
		fmt.Sprintf("commit p99 %v, before %v", p99During, p99Before))
}

// writeLoad is a set of closed-loop clients that pipeline writes. They follow redirects, because an overloaded leader
// may transfer its leadership.
type writeLoad struct {
	leader       atomic.Pointer[string]
	wg           sync.WaitGroup
	stop         chan struct{}
	once         sync.Once
	acked        atomic.Int64
	errorReplies atomic.Int64

	mu             sync.Mutex
	phaseLatencies [2][]time.Duration // index 0: before the attack; index 1: during the attack
	phase          int
}

func startLoad(t *testing.T, address string, clients, pipeline int) *writeLoad {
	t.Helper()
	p := &writeLoad{stop: make(chan struct{})}
	p.leader.Store(&address)
	t.Cleanup(p.stopAndWait)
	for i := range clients {
		p.wg.Go(func() {
			for {
				select {
				case <-p.stop:
					return
				default:
					p.runClient(*p.leader.Load(), fmt.Sprintf("client%d", i), pipeline)
				}
			}
		})
	}
	return p
}

// runClient sends writes on one connection until the connection fails or the node replies with a redirect.
func (p *writeLoad) runClient(address, key string, pipeline int) {
	c, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		time.Sleep(time.Millisecond)
		return
	}
	defer func() { _ = c.Close() }()

	requests := strings.Repeat("SET "+key+" 0123456789012345678901234567890123456789\r\n", pipeline)
	r := bufio.NewReader(c)
	for {
		select {
		case <-p.stop:
			return
		default:
		}

		begin := time.Now()
		_ = c.SetDeadline(begin.Add(waitLimit))
		if _, err := io.WriteString(c, requests); err != nil {
			return
		}

		for range pipeline {
			line, err := r.ReadString('\n')
			if err != nil {
				return
			}
			if line == "+OK\r\n" {
				p.acked.Add(1)
				continue
			}
			p.errorReplies.Add(1)
			if fields := strings.Fields(line); len(fields) == 3 && fields[0] == "-MOVED" {
				p.leader.Store(&fields[2])
				return
			}
		}

		latency := time.Since(begin)
		p.mu.Lock()
		p.phaseLatencies[p.phase] = append(p.phaseLatencies[p.phase], latency)
		p.mu.Unlock()
	}
}

func (p *writeLoad) await(replies int) {
	wantAcked := p.acked.Load() + int64(replies)
	for end := time.Now().Add(2 * waitLimit); p.acked.Load() < wantAcked && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
	}
}

// startAttackPhase ends the baseline measurement. Later latencies are recorded in the attack phase.
func (p *writeLoad) startAttackPhase() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.phase = 1
}

func (p *writeLoad) stopAndWait() {
	p.once.Do(func() { close(p.stop) })
	p.wg.Wait()
}

// rate returns the acknowledged writes per second over the given duration.
func (p *writeLoad) rate(duration time.Duration) float64 {
	begin := time.Now()
	ackedBefore := p.acked.Load()
	time.Sleep(duration)
	return float64(p.acked.Load()-ackedBefore) / time.Since(begin).Seconds()
}

// p99Latencies returns the p99 latency before and during the attack.
func (p *writeLoad) p99Latencies() (p99Before, p99During time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var out [2]time.Duration
	for i, phaseLatencies := range p.phaseLatencies {
		slices.Sort(phaseLatencies)
		if len(phaseLatencies) > 0 {
			out[i] = phaseLatencies[len(phaseLatencies)*99/100].Round(10 * time.Microsecond)
		}
	}
	return out[0], out[1]
}

// nonMemberTransport returns a transport for a non-member that has a valid cluster certificate.
func (cluster *loadedCluster) nonMemberTransport(id raft.NodeID) replica.Transport {
	cluster.t.Helper()
	o := transport.Options{
		Self:       id,
		Cluster:    "test",
		Identity:   cluster.identity(id),
		Disk:       1,
		Nonce:      1,
		Peers:      map[raft.NodeID]string{},
		BackoffMin: time.Millisecond,
		BackoffMax: time.Millisecond,
	}

	for id, peer := range cluster.peers {
		o.Peers[id] = peer.Peer
	}
	var t replica.Transport
	var err error
	if cluster.transport == TransportQUIC {
		t, err = quic.New(o)
	} else {
		t, err = tcp.New(o)
	}
	if err != nil {
		cluster.t.Fatal(err)
	}
	cluster.t.Cleanup(func() { _ = t.Close() })

	if err := t.Start(func(raft.Message) {}, func(raft.NodeID, bool) {}); err != nil {
		cluster.t.Fatal(err)
	}
	return t
}

// forEachEncryptedTransport runs test as a subtest for each encrypted transport.
func forEachEncryptedTransport(t *testing.T, test func(t *testing.T, transportName string)) {
	for _, transportName := range []string{TransportTLS, TransportQUIC} {
		t.Run(transportName, func(t *testing.T) { test(t, transportName) })
	}
}

// refusals returns the number of handshakes that the nodes have refused for the given reason.
func (cluster *loadedCluster) refusals(reason transport.Refusal) uint64 {
	total := uint64(0)
	for _, n := range cluster.nodes {
		if m := n.Status().Transport; m != nil {
			total += m.Refusals[reason.String()]
		}
	}
	return total
}

// A non-member with a valid cluster certificate campaigns with the largest possible term.
func TestHostileVotesFromNonMember(t *testing.T) {
	need.FullSuite(t)
	forEachEncryptedTransport(t, func(t *testing.T, transportName string) {
		cluster := startLoadedCluster(t, transportName)
		const nonMemberID raft.NodeID = 9
		sender := cluster.nonMemberTransport(nonMemberID)
		sent := 0
		rounds := shortOrFull(300, 20_000)
		for range rounds {
			for targetID := range cluster.peers {
				for _, kind := range []raft.MessageKind{raft.MsgPreVote, raft.MsgVote, raft.MsgHeartbeat, raft.MsgAppend} {
					m := raft.Message{Kind: kind, From: nonMemberID, To: targetID, Term: 1<<64 - 1}
					m.Last = raft.EntryID{Term: m.Term, Index: 1 << 60}
					if sender.Send(m) {
						sent++
					}
				}
			}
			time.Sleep(100 * time.Microsecond)
		}

		maxReceived := func() (n uint64) {
			for _, node := range cluster.nodes {
				n = max(n, node.Status().Transport.Lanes[transport.LaneControl].MessagesReceived)
			}
			return n
		}
		if maxReceived() == 0 {
			t.Error("no node received a control message")
		}

		cluster.checkStable("votes of an outsider, term 2^64-1", "terms and leader unchanged",
			fmt.Sprintf("%d messages", sent))
	})
}

// A removed member keeps campaigning. The members refuse its handshakes.
func TestHostileRemovedMember(t *testing.T) {
	need.FullSuite(t)
	forEachEncryptedTransport(t, func(t *testing.T, transportName string) {
		cluster := startLoadedCluster(t, transportName)
		var removedID raft.NodeID
		for id, n := range cluster.nodes {
			if n != cluster.leader {
				removedID = id
			}
		}

		removedNode := cluster.nodes[removedID]
		changeMembers(t, cluster.nodes, MemberChange{Op: "remove", ID: removedID})
		if err := removedNode.Abort(); err != nil {
			t.Fatal(err)
		}

		delete(cluster.nodes, removedID)
		var senders []replica.Transport
		for range shortOrFull(2, 8) {
			senders = append(senders, cluster.nonMemberTransport(removedID))
		}

		begin := time.Now()
		refusalsBefore := cluster.refusals(transport.RefusedRemoved)
		done := func() bool { // connecting can be slow on a busy host
			return cluster.refusals(transport.RefusedRemoved) > refusalsBefore || time.Since(begin) > 10*time.Second
		}
		for rounds := 0; rounds < shortOrFull(200, 10_000) || !done(); rounds++ {
			for _, p := range senders {
				for targetID := range cluster.peers {
					p.Send(raft.Message{Kind: raft.MsgVote, From: removedID, To: targetID, Term: 1 << 40})
				}
			}
			time.Sleep(time.Millisecond)
		}

		refusalCount := cluster.refusals(transport.RefusedRemoved) - refusalsBefore
		if refusalCount == 0 {
			t.Error("no node refused the removed member")
		}

		cluster.checkStable("removed member floods votes", "refused, `removed`; terms and leader unchanged",
			fmt.Sprintf("%d refused in %v", refusalCount, time.Since(begin).Round(100*time.Millisecond)))
	})
}

// Unauthenticated peers connect to the leader's peer port and send nothing.
func TestHostileIdleConnections(t *testing.T) {
	need.FullSuite(t)
	cluster := startLoadedCluster(t, TransportTLS)
	var openConns []net.Conn
	defer func() {
		for _, c := range openConns {
			_ = c.Close()
		}
	}()

	dialCount := shortOrFull(300, 10_000)
	dialFailures := 0
	target := cluster.peers[cluster.leader.Status().Node].Peer
	for i := range dialCount {
		dialer := net.Dialer{Timeout: waitLimit}
		if runtime.GOOS == "linux" { // spread the connections over many loopback source addresses
			dialer.LocalAddr = &net.TCPAddr{IP: net.IPv4(127, 0, byte(1+i%4), byte(1+i%100))}
		}
		c, err := dialer.Dial("tcp", target)
		if err != nil {
			dialFailures++
			continue
		}
		openConns = append(openConns, c)
		if len(openConns) > 512 {
			_ = openConns[0].Close()
			openConns = openConns[1:]
		}
	}

	m := cluster.leader.Status().Transport
	if m.GreetingsMost > 64 {
		t.Errorf("got %d concurrent handshakes, want at most 64", m.GreetingsMost)
	}

	cluster.checkStable("idle connections at the leader", "at most 64 handshakes; leader unchanged",
		fmt.Sprintf("%d opened, at most %d handshakes", dialCount-dialFailures, m.GreetingsMost))
}

// Clients offer ten times the load that the cluster can commit.
func TestHostileClients(t *testing.T) {
	need.FullSuite(t)
	cluster := startLoadedCluster(t, TransportTLS)
	cluster.load.stopAndWait()
	address := cluster.leader.ClientAddr()
	normalLoad := startLoad(t, address, 16, 1)
	normalLoad.await(100)
	peakRate := normalLoad.rate(shortOrFull(time.Second/2, 5*time.Second))
	normalLoad.stopAndWait()

	flood := startLoad(t, address, 160, 16)
	flood.await(100)
	goodput := flood.rate(shortOrFull(time.Second/2, time.Minute))
	flood.stopAndWait()

	// The short version measures briefly, while other packages' tests run. It therefore checks only that the cluster
	// serves clients during and after the overload. The full version also checks the rates.
	begin := time.Now()
	recoveryLoad := startLoad(t, address, 16, 1)
	recoveryRate := 0.0
	for minimum := shortOrFull(0.1, 0.9); recoveryRate < minimum*peakRate && time.Since(begin) < 2*waitLimit; {
		recoveryRate = recoveryLoad.rate(100 * time.Millisecond)
	}

	recoveryTime := time.Since(begin)
	recoveryLoad.stopAndWait()
	measurement := fmt.Sprintf("peak %.0f/s, goodput %.0f/s (%.0f %%), %d errors, recovered in %v",
		peakRate, goodput, 100*goodput/peakRate, flood.errorReplies.Load(), recoveryTime.Round(100*time.Millisecond))
	if minimum := shortOrFull(0.1, 0.8); goodput < minimum*peakRate {
		t.Errorf("%s: want a goodput of at least %.0f %% of the peak", measurement, 100*minimum)
	}
	if maximum := shortOrFull(waitLimit, 5*time.Second); recoveryTime > maximum {
		t.Errorf("%s: want a recovery within %v\n%s", measurement, maximum, cluster.describeNodes())
	}

	baselineLatencies := cluster.load.phaseLatencies[0]
	cluster.load = startLoad(t, address, 4, 1)
	cluster.load.startAttackPhase()
	cluster.load.mu.Lock()
	cluster.load.phaseLatencies[0] = baselineLatencies // the latencies from before the overload
	cluster.load.mu.Unlock()
	cluster.checkStable("clients offer ten times the capacity", "goodput at least 80 %, recovery in 5 s", measurement)
}
