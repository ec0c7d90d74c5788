package cluster

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/internal/need"
)

// If two of three nodes lost their data and restarted empty, they could form a quorum and lose every acknowledged
// write.
func TestNodesWithoutDataAreNotReinitialized(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	c := startCluster(t, Options{Dir: dir})
	if err := client(t, c).Set(t.Context(), "k", "v", 0).Err(); err != nil {
		t.Fatal(err)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}

	for _, n := range c.Nodes()[:2] {
		if err := os.RemoveAll(n.DataDir()); err != nil {
			t.Fatal(err)
		}
	}

	_, err := Start(t.Context(), Options{Dir: dir, ReadyTimeout: 3 * time.Second})
	if err == nil || !strings.HasSuffix(err.Error(), "; not started because the data directory is missing: node 1, 2") {
		t.Errorf("got %v, want an error that names the nodes without data", err)
	}

	for _, n := range c.Nodes()[:2] {
		if _, err := os.Stat(n.DataDir()); !os.IsNotExist(err) {
			t.Errorf("node %d: Stat of its deleted data directory returned %v, want it still missing", n.ID(), err)
		}
	}
}

// The port may belong to a killed node of another cluster, whose clients would reach this one.
func TestRestartedClusterLeavesAReservedPort(t *testing.T) {
	need.Linux(t, "port reservations")
	need.FullSuite(t)
	t.Parallel()
	o := Options{Dir: t.TempDir(), Nodes: 1}
	c := startCluster(t, o)
	address := c.Node(1).ClientAddr()

	var other loopback.Ports
	defer func() { _ = other.Close() }()
	if err := errors.Join(c.Close(), other.Keep(address)); err != nil {
		t.Fatal(err)
	}

	if startCluster(t, o).Node(1).ClientAddr() == address {
		t.Errorf("the node listens on %s, which another cluster has reserved", address)
	}
}
