package trials

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/loadgen"
)

func TestFaultProgressLineShowsNodeAndOutage(t *testing.T) {
	recent := &observe.Recent{}
	trial := leaderKillTrial()
	recordSuccesses := func(from, to, interval time.Duration) {
		for at := from; at <= to; at += interval {
			recent.Record(&loadgen.Op{Outcome: loadgen.OK, Intended: at, Done: at})
		}
	}

	checkLine := func(want string) {
		t.Helper()
		if got := faultLine(&trial, recent); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	recordSuccesses(0, 990*ms, ms)
	trial.recover = observe.Never
	checkLine("node 2, outage ≥ 2.01s, not recovered")
	recordSuccesses(1400*ms, 2000*ms, ms)
	recordSuccesses(2000*ms, 2990*ms, ms)
	trial = leaderKillTrial()
	checkLine("node 2, outage ≤ 410ms") // no operation tested the cluster in that gap
	for at := 991 * ms; at < 1400*ms; at += ms {
		recent.Record(&loadgen.Op{Outcome: loadgen.Failed, Intended: at, Done: at})
	}

	checkLine("node 2, outage 410ms")
	trial.inject = -time.Second // the gap lies in the quiet period
	checkLine("node 2, longest gap 410ms")
	recordSuccesses(2990*ms, 3000*ms, 20*time.Nanosecond) // so many operations that Recent evicts those around the outage
	checkLine("node 2")
}
