package trials

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/internal/await"
)

// The cluster has recovered once the last recoveredWindow has at least recoveredShare of the expected acknowledgements,
// and their p99 response time is close to that of the steady phase.
const (
	recoveredWindow = 400 * time.Millisecond
	recoveredShare  = 0.8
)

const noLeader = "no node answered as the leader"

// awaitRecovery waits until all nodes have applied the entries that were committed at the time of the call, and
// throughput and latency match the steady phase. It ignores acknowledgements that are older than since. If the wait
// ends before that, unmet describes the condition that failed last. It sets *at to the time when the nodes caught up.
func (r *trials) awaitRecovery(ctx context.Context, since time.Duration, at *time.Duration) (unmet string, err error) {
	*at = observe.Never
	commit := uint64(0)
	check := func() (unmet string) {
		statuses := r.Look(ctx)
		leader, ok := sut.LeaderOf(statuses)
		if !ok {
			return noLeader
		}
		commit = cmp.Or(commit, leader.Commit)
		if len(statuses) < r.Scenario.Nodes {
			return fmt.Sprintf("only %d of %d nodes answered", len(statuses), r.Scenario.Nodes)
		}
		if !sut.CaughtUp(statuses, r.Scenario.Nodes, commit) {
			return "a node had not applied the committed entries"
		}
		if *at == observe.Never {
			*at = r.Clock.Now()
		}
		if r.Clock.Now()-since < recoveredWindow {
			return fmt.Sprintf("the load was observed for less than %v", recoveredWindow)
		}
		return r.degradation()
	}

	_, err = await.Until(ctx, time.Duration(r.Scenario.Trial.Recover), func() bool {
		unmet = check()
		return unmet == ""
	})
	return unmet, err
}

// degradation describes how the throughput or p99 of the last recoveredWindow is worse than in the steady phase. It
// returns "" if both match.
func (r *trials) degradation() string {
	n, p99 := r.Recent.Window(r.Clock.Now() - recoveredWindow)
	perS := float64(n) / recoveredWindow.Seconds()
	switch limit := r.Baseline.Limit(); {
	case perS < recoveredShare*r.Baseline.PerS:
		return fmt.Sprintf("it served %.0f ops/s, against %.0f in the steady phase", perS, r.Baseline.PerS)
	case p99 > limit:
		return fmt.Sprintf("p99 was %.1f ms, above the limit of %.1f ms", p99.Seconds()*1000, limit.Seconds()*1000)
	}
	return ""
}

// drain waits for the operations that a client still holds although the cluster serves new ones, such as those that it
// sent to a dead node. It then observes one more recoveredWindow, because the recovery time ends with the last one.
func (r *trials) drain(ctx context.Context, limit time.Duration) error {
	r.Recent.Mark(0)
	_, err := await.Until(ctx, limit, func() bool {
		return r.Recent.Drained(r.Clock.Now()-recoveredWindow, max(recoveredWindow, r.Baseline.Limit()))
	})
	return err
}
