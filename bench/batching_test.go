package bench

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/server"
)

// With one entry per message and one message in flight, concurrent proposers mostly wait. Larger batches must therefore
// be much faster.
func TestBatchingSettingsAffectThroughput(t *testing.T) {
	need.FullSuite(t)
	s, err := LoadScenario("batching")
	if err != nil {
		t.Fatal(err)
	}

	s.Log = server.StorageSegments // this log storage starts without preallocating files
	s.Runs, s.Closed.Warmup, s.Closed.Duration = 3, 0,
		scenario.Duration(500*ms) // the median of 3 runs tolerates a busy host
	for _, axis := range []string{"message_entries_max=1,4096", "inflight_messages_max=1,64"} {
		if err := s.Axis(axis); err != nil {
			t.Fatal(err)
		}
	}

	r, _ := runInprocScenario(t, s)
	rates := map[string]float64{}
	for _, arm := range r.Summary.Arms {
		if len(arm.Closed) != 1 || arm.Closed[0].N == 0 {
			t.Fatalf("configuration %s: got closed-loop results %+v, want one result with at least one operation", arm.Name,
				arm.Closed)
		}
		rates[arm.Name] = arm.Closed[0].PerS
	}

	unbatchedArm := "inflight_messages_max=1,message_entries_max=1"
	fastestArm := slices.MaxFunc(r.Summary.Arms, func(a, b result.Arm) int {
		return int(a.Closed[0].PerS - b.Closed[0].PerS)
	}).Name
	if rates[fastestArm] < 3*rates[unbatchedArm] || strings.HasSuffix(fastestArm, "entries_max=1") {
		t.Errorf("got throughputs %v, want the fastest configuration to use batching and be at least 3x as fast as unbatched",
			rates)
	}
}
