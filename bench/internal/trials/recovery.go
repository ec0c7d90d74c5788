package trials

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/scenario"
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
// ends before that, unmet describes the condition that failed last. It sets t.caughtUp and t.baseline.
func (r *trials) awaitRecovery(ctx context.Context, since time.Duration, t *trialRecord) (unmet string, err error) {
	t.caughtUp = observe.Never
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
		if t.caughtUp == observe.Never {
			t.caughtUp = r.Clock.Now()
		}
		t.baseline = r.baselineUnder(leader.Node)
		return r.awaitBaseline(ctx, since, t.baseline)
	}

	_, err = await.Until(ctx, time.Duration(r.Scenario.Trial.Recover), func() bool {
		unmet = check()
		return unmet == ""
	})
	return unmet, err
}

// awaitBaseline waits for a recoveredWindow after since without degradation, or until the nodes are to be polled again.
// It checks more often than that, because it needs no requests.
func (r *trials) awaitBaseline(ctx context.Context, since time.Duration, baseline observe.Baseline) (unmet string) {
	const checks = 4
	for check := 1; ; check++ {
		unmet = fmt.Sprintf("the load was observed for less than %v", recoveredWindow)
		if r.Clock.Now()-since >= recoveredWindow {
			unmet = r.degradation(baseline)
		}
		if unmet == "" || check == checks || await.Pause(ctx, await.Every/checks) != nil {
			return unmet
		}
	}
}

// baselineUnder returns what a recovered cluster must serve under a leader. One that is farther away than the leader of
// the steady phase adds its longer round trips, and a load with steps may be at its lowest rate.
func (r *trials) baselineUnder(leader uint64) observe.Baseline {
	b := r.Baseline
	b.P99 += max(0, scenario.SlowestWriteTrip(r.Scenario, int(leader))-r.steadyTrip)
	if rates := r.Scenario.Load.Steps.Rates(); len(rates) > 0 {
		b.PerS = min(b.PerS, rates[0])
	}
	return b
}

// degradation describes how the throughput or p99 of the last recoveredWindow of load is worse than the baseline. It
// returns "" if both match.
func (r *trials) degradation(baseline observe.Baseline) string {
	n, p99 := r.Recent.Window(r.LoadedSince(recoveredWindow))
	perS := float64(n) / recoveredWindow.Seconds()
	switch limit := baseline.Limit(); {
	case perS < recoveredShare*baseline.PerS:
		return fmt.Sprintf("it served %.0f ops/s, against %.0f in the steady phase", perS, baseline.PerS)
	case p99 > limit:
		return fmt.Sprintf("p99 was %.1f ms, above the limit of %.1f ms", p99.Seconds()*1000, limit.Seconds()*1000)
	}
	return ""
}

// drain waits for the operations that a client still holds although the cluster serves new ones, such as those that it
// sent to a dead node. It then observes one more recoveredWindow, because the recovery time ends with the last one.
func (r *trials) drain(ctx context.Context, limit time.Duration, baseline observe.Baseline) error {
	r.Recent.Mark(0)
	_, err := await.Until(ctx, limit, func() bool {
		return r.Recent.Drained(r.Clock.Now()-recoveredWindow, max(recoveredWindow, baseline.Limit()))
	})
	return err
}
