package launch

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/collect"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/raft/replica"
)

// partReplication names the stage between append and commit, excluding the leader's own fsync.
const partReplication = "replication"

// Stages implements ab.Tracer. It queries only the leader, so that all timestamps come from one clock and one request.
func (c *raftmark) Stages(ctx context.Context) ([]ab.Stage, error) {
	leader, err := c.Leader(ctx)
	if errors.Is(err, cluster.ErrNoLeader) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	answer, err := leader.Stages(ctx)
	return typicalStages(answer.Traces), err
}

// typicalStages returns the mean stage durations of the complete traces in the interquartile range of latency.
func typicalStages(traces []replica.Trace) []ab.Stage {
	traces = slices.DeleteFunc(traces, func(t replica.Trace) bool {
		return slices.Contains([]time.Duration{
			t.Proposed, t.Batched, t.Appended, t.Writing, t.Durable, t.Committed, t.Applied, t.Answered,
		}, replica.NotSeen)
	})
	if len(traces) == 0 {
		return nil
	}

	slices.SortFunc(traces, func(a, b replica.Trace) int {
		return cmp.Compare(a.Answered-a.Proposed, b.Answered-b.Proposed)
	})
	traces = traces[len(traces)/4 : len(traces)-len(traces)/4]
	stages := []ab.Stage{
		{Name: result.PartQueue}, {Name: result.PartAppend}, {Name: result.PartLeaderSync}, {Name: partReplication},
		{Name: result.PartApply}, {Name: result.PartAnswer},
	}
	for _, t := range traces {
		// An entry can commit before it is durable on the leader. If applying it waits for the leader's fsync, that wait
		// counts as fsync time.
		synced := t.Durable
		if synced > t.Applied {
			synced = 0
		}
		ready := max(t.Committed, synced)
		fsync := max(0, synced-t.Writing)
		for i, d := range []time.Duration{
			t.Batched - t.Proposed, t.Appended - t.Batched, fsync, ready - t.Appended - fsync,
			t.Applied - ready, t.Answered - t.Applied,
		} {
			stages[i].Us += float64(d) / float64(time.Microsecond) / float64(len(traces))
		}
	}

	return stages
}

// Diagnose implements ab.Diagnoser.
func (c *raftmark) Diagnose(ctx context.Context, d time.Duration) (ab.Diagnosis, error) {
	seen, err := collect.Cluster(ctx, []string{c.Nodes()[0].AdminAddr()}, adminCredentials(c.Cluster), d)
	if err != nil {
		return ab.Diagnosis{}, err
	}
	var found ab.Diagnosis
	for _, f := range seen.Diagnose().Findings {
		for _, c := range f.Causes {
			if f.Metric == diagnosis.Median {
				found.Causes = append(found.Causes, ab.Cause{Code: string(c.Code), Us: float64(c.Time), Evidence: c.Evidence})
			}
		}
	}
	return found, nil
}
