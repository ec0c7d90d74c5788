package scenario

import (
	"strings"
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

func TestSyncDelayMayBeASpread(t *testing.T) {
	s := parseRegions(t, "sync_delay: 1ms..4ms\n")
	text, err := Marshal(s)
	if err != nil || !strings.Contains(string(text), "\nsync_delay: 1ms..4ms\n") {
		t.Errorf("got the error %v, and the stored scenario\n%s", err, text)
	}
	if got := s.diskRules()[0].Delays().String(); got != "1ms..4ms" {
		t.Errorf("the nodes delay a sync by %s, want 1ms..4ms", got)
	}

	if err := s.Axis("sync_delay=0,2ms,0..8ms"); err != nil {
		t.Fatal(err)
	}
	arms, err := Arms(s)
	if err != nil || len(arms) != 3 || arms[2].Scenario.diskRules()[0].Delays().String() != "0s..8ms" {
		t.Errorf("got the arms %+v and the error %v, want a third one with 0s..8ms", arms, err)
	}
	if err := s.Axis("sync_delay=4ms..1ms"); err == nil || !strings.Contains(err.Error(), "MIN..MAX") {
		t.Errorf("got the error %v for a reversed spread", err)
	}
}
