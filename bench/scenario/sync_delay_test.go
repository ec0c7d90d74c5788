package scenario

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/server"
)

// Each commit waits for at least one delayed fsync, either on the leader or on a majority of the nodes.
func TestSyncDelayDelaysCommits(t *testing.T) {
	need.FullSuite(t)
	s := Default()
	if err := s.Axis("sync_delay=20ms"); err != nil {
		t.Fatal(err)
	}
	if o := ClusterOptions(s, "", "").Config; !o.EnableFaults || len(o.DiskFaults) != 1 {
		t.Fatalf("got node configuration %+v, want fault injection with one disk fault rule", o)
	}

	nodes, err := cluster.StartInproc(t.Context(), cluster.InprocOptions{
		Dir: t.TempDir(),
		Config: server.Config{
			Transport:     "tcp",
			LogStorage:    "pebble",
			Machine:       "mem",
			DiskFaults:    s.diskRules(),
			WALPrimeBytes: race.WALPrimeBytesSmall,
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := nodes.Close(); err != nil {
			t.Error(err)
		}
	}()

	leader, err := nodes.Leader(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	start := time.Now()
	if _, err := leader.Replica().ProposeWait(t.Context(), []byte("a command")); err != nil {
		t.Fatal(err)
	}
	if commitLatency := time.Since(start); commitLatency < 20*time.Millisecond {
		t.Errorf("a commit took %v, want 20ms or more", commitLatency)
	}
}
