package launch

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/raft/replica"
)

func TestStageDurationsIgnoreStalledAndUnfinishedTraces(t *testing.T) {
	const us = time.Microsecond
	typicalTrace := replica.Trace{
		Batched:   2 * us,
		Appended:  6 * us,
		Writing:   10 * us,
		Committed: 100 * us,
		Durable:   120 * us,
		Applied:   150 * us,
		Answered:  160 * us,
	}

	stalledTrace := typicalTrace
	unfinishedTrace := typicalTrace
	stalledTrace.Answered, unfinishedTrace.Answered = time.Second, replica.NotSeen
	got := typicalStages([]replica.Trace{stalledTrace, typicalTrace, unfinishedTrace, typicalTrace, typicalTrace})
	var want []ab.Stage
	for i, name := range []string{"queue", "append", "leader_sync", "replication", "apply", "answer"} {
		want = append(want, ab.Stage{Name: name, Us: []float64{2, 4, 110, 4, 30, 10}[i]})
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
