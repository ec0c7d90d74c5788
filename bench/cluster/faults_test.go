package cluster

import (
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage/faultfs"
)

func TestKillAllAndRestartAll(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startCluster(t, Options{Nodes: 3})
	if err := client(t, c).Set(t.Context(), "before", "1", 0).Err(); err != nil {
		t.Fatal(err)
	}

	startTime := c.Now()
	commandTime, effectiveTime, err := c.KillAll()
	if err != nil {
		t.Fatal(err)
	}
	if commandTime < startTime || effectiveTime <= commandTime || effectiveTime > c.Now() {
		t.Errorf("got kill command time %v and effective time %v, want them in order between %v and now", commandTime,
			effectiveTime, startTime)
	}

	for _, n := range c.Nodes() {
		if n.Running() {
			t.Errorf("node %d is still running after KillAll", n.ID())
		}
	}
	if _, _, err := c.KillAll(); err == nil || !strings.Contains(err.Error(), "node 1 is not running") {
		t.Errorf("got %v from a second KillAll, want a not-running error", err)
	}
	if err := c.RestartAll(t.Context()); err != nil {
		t.Fatal(err)
	}

	leader := awaitLeader(t, c)
	leaderClient := redis.NewClient(&redis.Options{Addr: leader.ClientAddr()})
	defer func() { _ = leaderClient.Close() }()
	if got, err := leaderClient.Get(t.Context(), "before").Result(); err != nil || got != "1" {
		t.Errorf("Get after RestartAll: got value %q and error %v, want 1", got, err)
	}
	if err := c.Err(); err != nil {
		t.Errorf("a requested kill was reported as a failure: %v", err)
	}
}

func TestKillAllRequiresAllNodesRunning(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Nodes: 3})
	if _, _, err := c.Node(3).Kill(); err != nil {
		t.Fatal(err)
	}
	if _, _, err := c.KillAll(); err == nil || !c.Node(1).Running() || !c.Node(2).Running() {
		t.Errorf("KillAll with one node down: got %v, want an error and the other nodes still running", err)
	}
}

func TestDiskFaultsTakeEffectAndAreCleared(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Nodes: 1, Config: server.Config{EnableFaults: true}})
	adminAddr := c.Node(1).AdminAddr()
	r := client(t, c)
	const delay = 150 * time.Millisecond
	rule := faultfs.Rule{Op: faultfs.Sync, Path: "log/", Action: faultfs.Delay, Delay: faultfs.Duration(delay)}
	if _, err := c.Control().AddFaults(t.Context(), adminAddr, rule); err != nil {
		t.Fatal(err)
	}

	start := time.Now()
	if err := r.Set(t.Context(), "k", "v", 0).Err(); err != nil {
		t.Fatal(err)
	}
	if latency := time.Since(start); latency < delay {
		t.Errorf("a write took %v, want at least the injected sync delay of %v", latency, delay)
	}

	activeFaults, err := c.Control().Faults(t.Context(), adminAddr)
	if err != nil || len(activeFaults.Rules) != 1 || activeFaults.Rules[0].Hits == 0 {
		t.Errorf("got fault rules %+v and error %v, want one rule that has matched a sync", activeFaults.Rules, err)
	}
	if _, err := c.Control().ClearFaults(t.Context(), adminAddr); err != nil {
		t.Fatal(err)
	}
	if activeFaults, err := c.Control().Faults(t.Context(), adminAddr); err != nil || len(activeFaults.Rules) != 0 {
		t.Errorf("after ClearFaults: got fault rules %+v and error %v, want no rules", activeFaults.Rules, err)
	}

	rule.Op = "sink"
	if _, err := c.Control().AddFaults(t.Context(), adminAddr, rule); err == nil ||
		!strings.Contains(err.Error(), "sink") {
		t.Errorf("got %v for an unknown operation, want the node's error", err)
	}
}

func TestDiskFaultsRequireEnableFaults(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Nodes: 1})
	_, err := c.Control().AddFaults(t.Context(), c.Node(1).AdminAddr(),
		faultfs.Rule{Op: faultfs.Sync, Action: faultfs.Stall})
	if err == nil || !strings.Contains(err.Error(), "--enable-faults") {
		t.Errorf("got %v from a node without fault injection, want an error that names --enable-faults", err)
	}
}
