package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/internal/stuck"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

const testTimeout = time.Minute

func startCluster(t *testing.T, o Options) *Cluster {
	t.Helper()
	need.Cluster(t)
	if o.Dir == "" {
		o.Dir = t.TempDir()
	}

	o.StopGrace = 2 * time.Second
	o.Config.WALPrimeBytes = cmp.Or(o.Config.WALPrimeBytes, race.WALPrimeBytesSmall)
	o.Config.ElectionMin = cmp.Or(o.Config.ElectionMin, 600*time.Millisecond) // keeps the leader stable on a busy host
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	defer cancel()

	c, err := Start(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			stuck.Report(t)
		}
		if err := c.Close(); err != nil {
			t.Errorf("Close: %v", err)
		}
		for _, n := range c.Nodes() {
			if n.Running() {
				t.Errorf("node %d is still running after Close", n.ID())
			}
		}
	})
	return c
}

func awaitLeader(t *testing.T, c *Cluster) *Node {
	t.Helper()
	for deadline := time.Now().Add(testTimeout); ; time.Sleep(10 * time.Millisecond) {
		n, err := c.Leader(t.Context())
		if err == nil {
			return n
		}
		if !errors.Is(err, ErrNoLeader) || time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

// client returns a Redis cluster client for the nodes of c.
func client(t *testing.T, c *Cluster) *redis.ClusterClient {
	t.Helper()
	var addresses []string
	for _, n := range c.Nodes() {
		addresses = append(addresses, n.ClientAddr())
	}
	r := redis.NewClusterClient(&redis.ClusterOptions{Addrs: addresses, MaxRedirects: 20})
	t.Cleanup(func() { _ = r.Close() })
	return r
}

func TestKillAndRestartOfTheLeader(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Nodes: 3})
	r := client(t, c)
	if err := r.Set(t.Context(), "before", "1", 0).Err(); err != nil {
		t.Fatal(err)
	}

	oldLeader := awaitLeader(t, c)
	startTime := c.Now()
	commandTime, effectiveTime, err := oldLeader.Kill()
	if err != nil {
		t.Fatal(err)
	}
	if commandTime < startTime || effectiveTime < commandTime || effectiveTime > c.Now() {
		t.Errorf("got kill command time %v and effective time %v, want them in order between %v and now", commandTime,
			effectiveTime, startTime)
	}
	if oldLeader.Running() {
		t.Error("the leader is still running after Kill")
	}

	leader := awaitLeader(t, c)
	if leader == oldLeader {
		t.Fatal("the killed node is still the leader")
	}

	leaderClient := redis.NewClient(&redis.Options{Addr: leader.ClientAddr()})
	defer func() { _ = leaderClient.Close() }()
	if got, err := leaderClient.Get(t.Context(), "before").Result(); err != nil || got != "1" {
		t.Errorf("Get after the kill: got value %q and error %v, want 1", got, err)
	}
	if err := oldLeader.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := c.AwaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}

	s, err := oldLeader.Status(t.Context())
	if err != nil || s.Incarnation != 2 || s.PID != oldLeader.Pid() {
		t.Errorf("after the restart: got incarnation %d, PID %d and error %v; want incarnation 2 and PID %d", s.Incarnation,
			s.PID, err, oldLeader.Pid())
	}
	if err := c.Err(); err != nil {
		t.Errorf("a requested kill was reported as a failure: %v", err)
	}
	checkEvents(t, c, leader, effectiveTime)
}

// checkEvents checks that the events record the election of the new leader after the kill.
func checkEvents(t *testing.T, c *Cluster, leader *Node, killTime time.Duration) {
	t.Helper()
	events, err := c.Events()
	if err != nil {
		t.Fatal(err)
	}
	var kinds []replica.EventKind
	for i, e := range events {
		if i > 0 && e.TimeNs < events[i-1].TimeNs {
			t.Fatalf("events out of order: %+v before %+v", events[i-1], e)
		}
		if e.Node == leader.ID() && e.TimeNs > killTime.Nanoseconds() {
			kinds = append(kinds, e.Kind)
		}
	}
	if text := fmt.Sprint(kinds); !strings.Contains(text, "leader term_committed") {
		t.Errorf("got the events %s after the kill, want an election", text)
	}
}

func TestPauseAndResume(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startCluster(t, Options{Nodes: 3})
	oldLeader := awaitLeader(t, c)
	commandTime, pauseTime, err := oldLeader.Pause()
	if err != nil {
		t.Fatal(err)
	}
	if paused, err := oldLeader.Paused(); err != nil || !paused || pauseTime <= commandTime {
		t.Errorf("after Pause: got paused=%v, error %v, command time %v and pause time %v; want a pause after the command",
			paused, err, commandTime, pauseTime)
	}

	leader := awaitLeader(t, c)
	for leader == oldLeader {
		leader = awaitLeader(t, c)
	}
	if err := oldLeader.Resume(); err != nil {
		t.Fatal(err)
	}
	if paused, err := oldLeader.Paused(); err != nil || paused {
		t.Errorf("after Resume: got paused=%v and error %v, want not paused", paused, err)
	}
	if err := c.AwaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, _, err := oldLeader.Pause(); err != nil { // Close must also stop a paused node
		t.Fatal(err)
	}
}

func TestQUICClusterReusesDirectory(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	c := startCluster(t, Options{Nodes: 1, Dir: dir, Config: server.Config{Transport: server.TransportQUIC}})
	if err := client(t, c).Set(t.Context(), "k", "v", 0).Err(); err != nil {
		t.Fatal(err)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := Start(t.Context(), Options{Nodes: 3, Dir: dir}); !server.IsConfig(err) ||
		!strings.Contains(err.Error(), "nodes: 3, but the cluster in ") {
		t.Errorf("starting three nodes in the directory of a one-node cluster: got %v, want a configuration error", err)
	}
	if _, err := Start(t.Context(), Options{Nodes: 1, Dir: dir, Name: "other"}); !server.IsConfig(err) ||
		!strings.Contains(err.Error(), `found "raftmark", want "other"`) {
		t.Errorf("starting in the directory of a differently named cluster: got %v, want a configuration error", err)
	}

	reopenedCluster := startCluster(t, Options{Nodes: 1, Dir: dir})
	if got, err := client(t, reopenedCluster).Get(t.Context(), "k").Result(); err != nil || got != "v" {
		t.Errorf("Get after restarting the cluster: got value %q and error %v, want v", got, err)
	}
}

// A cluster that grew and shrank restarts with its current members, without the removed node.
func TestClusterRestartsWithChangedMembership(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	c := startCluster(t, Options{Nodes: 1, Dir: dir, Config: server.Config{Transport: server.TransportTLS}})
	if err := client(t, c).Set(t.Context(), "k", "v", 0).Err(); err != nil {
		t.Fatal(err)
	}

	secondNode, err := c.AddNode(t.Context())
	if err != nil || secondNode.ID() != 2 {
		t.Fatalf("AddNode: got %v, %v, want node 2", secondNode, err)
	}
	if err := c.RemoveNode(t.Context(), 1); err != nil { // node 1 is the leader
		t.Fatal(err)
	}
	if c.Node(1) != nil || len(c.Nodes()) != 1 || awaitLeader(t, c) != secondNode {
		t.Fatalf("after RemoveNode: got nodes %v, want only node 2, as the leader", c.Nodes())
	}

	thirdNode, err := c.AddNode(t.Context())
	if err != nil || thirdNode.ID() != 3 {
		t.Fatalf("AddNode: got %v, %v, want node 3", thirdNode, err)
	}
	if _, err := c.Transfer(t.Context(), 3); err != nil || awaitLeader(t, c) != thirdNode {
		t.Fatalf("Transfer: got error %v, want node 3 to become the leader", err)
	}

	membership, err := c.Members(t.Context())
	if err != nil || membership.Configuration != "2 3" || membership.Leader != 3 {
		t.Fatalf("Members: got %+v and error %v, want members 2 and 3 with leader 3", membership, err)
	}

	commandTime, effectiveTime, err := thirdNode.Stop(t.Context())
	if err != nil || effectiveTime < commandTime || thirdNode.Running() {
		t.Fatalf("Stop: got command time %v, exit time %v and error %v; want the node to exit after the command", commandTime,
			effectiveTime, err)
	}
	if err := thirdNode.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}

	events, err := c.Events()
	if err != nil || events[0].Node != 1 {
		t.Errorf("Events: got error %v or no events from the removed node 1, want its events to be kept", err)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}

	restartedCluster := startCluster(t, Options{Nodes: 1, Dir: dir, Config: server.Config{Transport: server.TransportTLS}})
	if restartedCluster.Node(1) != nil || len(restartedCluster.Nodes()) != 2 ||
		restartedCluster.Node(2).ClientAddr() != secondNode.ClientAddr() {
		t.Errorf("after restarting the cluster: got nodes %v, want nodes 2 and 3 with unchanged addresses",
			restartedCluster.Nodes())
	}

	leaderClient := redis.NewClient(&redis.Options{Addr: awaitLeader(t, restartedCluster).ClientAddr()})
	defer func() { _ = leaderClient.Close() }()
	if got, err := leaderClient.Get(t.Context(), "k").Result(); err != nil || got != "v" {
		t.Errorf("Get after restarting the cluster: got value %q and error %v, want v", got, err)
	}
}

func TestUnexpectedExitIsAnError(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startCluster(t, Options{Nodes: 1})
	if err := syscall.Kill(c.Nodes()[0].Pid(), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	select {
	case <-c.Failed():
	case <-time.After(testTimeout):
		t.Fatal("the node's exit was not detected")
	}
	if err := c.Err(); err == nil || !strings.Contains(err.Error(), "node 1 exited unexpectedly: signal: killed") {
		t.Errorf("got %v, want an error that reports the unexpected exit of node 1", err)
	}
}

func TestChildrenExitWithTheirParent(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Nodes: 1})
	p := c.Nodes()[0].current()
	if err := p.Running.(*child.Process).Abandon(); err != nil {
		t.Fatal(err)
	}
	select {
	case <-p.Done():
	case <-time.After(testTimeout):
		t.Fatal("the child is still running")
	}
}

func TestStartFailureIncludesLastLogLine(t *testing.T) {
	occupyingListener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = occupyingListener.Close() }()

	o := Options{Nodes: 1, Dir: t.TempDir()}.WithDefaults()
	address := occupyingListener.Addr().String()
	config, err := o.configOf(1, map[raft.NodeID]server.Peer{
		1: {Peer: "127.0.0.1:1", Client: address, Admin: "127.0.0.1:2"},
	}).Encode()
	if err != nil {
		t.Fatal(err)
	}

	file := filepath.Join(o.Dir, "node.yaml")
	log := filepath.Join(o.Dir, "node.log")
	if err := os.WriteFile(file, config, 0o644); err != nil {
		t.Fatal(err)
	}

	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	p, err := child.Start(child.Spec{
		Program: testBinary,
		Log:     log,
		Args:    []string{"node", "--config", file, "--exit-with-parent"},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}

	<-p.Done()
	err = p.End()
	want := "client_listen: listen tcp " + address
	if !addressInUse(err) || refused(err) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an address-in-use error", err)
	}
}

func TestNodeWithMemoryLogCannotRestart(t *testing.T) {
	c := startCluster(t, Options{Nodes: 1, Config: server.Config{LogStorage: server.StorageMem}})
	if _, _, err := c.Nodes()[0].Kill(); err != nil {
		t.Fatal(err)
	}
	if err := c.Nodes()[0].Restart(t.Context()); err == nil || !strings.Contains(err.Error(), "forgotten its vote") {
		t.Errorf("Restart: got %v, want an error because the node has forgotten its vote", err)
	}
}

func TestValidateReportsInvalidOptions(t *testing.T) {
	for _, c := range []struct {
		o    Options
		want string
	}{
		{Options{Nodes: -1, Dir: "d"}, "nodes: -1, want 1 to 15"},
		{Options{Nodes: 99, Dir: "d"}, "nodes: 99, want 1 to 15"},
		{Options{}, "dir: empty"},
		{Options{Dir: "d", Config: server.Config{Heartbeat: time.Second}},
			"heartbeat: 1s, want less than election_min 150ms"},
		{Options{Dir: "d", Config: server.Config{Transport: "mem"}}, "transport: mem works only within one process"},
		{Options{Dir: "d", StopGrace: -1}, "StopGrace: -1ns"},
		{Options{Dir: "d", Config: server.Config{Node: 2, Cluster: "c"}},
			"cluster: must not be set, because the cluster chooses it; node: must not be set"},
		{Options{Dir: "d", Config: server.Config{ClientListener: &net.TCPListener{}}},
			"ClientListener: must not be set, because the cluster chooses it"},
		{Options{Dir: "d", Env: []string{"GOMEMLIMIT"}}, `env: "GOMEMLIMIT", want NAME=VALUE`},
	} {
		err := c.o.WithDefaults().Validate()
		if !server.IsConfig(err) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v, want %q", c.o, err, c.want)
		}
	}

	if err := (Options{Dir: "d"}).WithDefaults().Validate(); err != nil {
		t.Error(err)
	}
}

func TestTruncatedEventLinesAreSkipped(t *testing.T) {
	text := `{"t_ns":1,"node":1,"kind":"start"}` + "\n" +
		`{"t_ns":2,"node":1,"ki{"t_ns":3,"node":1,"kind":"start"}` + "\n" +
		`{"t_ns":4,"node":1,"kind":"leader","term":2}` + "\n" + `{"t_ns":5,"no`
	events, err := readEvents(strings.NewReader(text))
	if err != nil || len(events) != 2 || events[1].Event.TimeNs != 4 || events[1].Event.Term != 2 {
		t.Errorf("got events %+v and error %v, want the events of the two complete lines", events, err)
	}
	unstartedNode := &Node{cluster: &Cluster{}, config: server.Config{DataDir: t.TempDir()}}
	if events, err := unstartedNode.events(); err != nil || events != nil {
		t.Errorf("without an event file: got events %v and error %v, want neither", events, err)
	}
}
