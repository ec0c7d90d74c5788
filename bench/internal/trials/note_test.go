package trials

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/loadgen"
)

func TestFaultProgressLineShowsNodeAndOutage(t *testing.T) {
	recent, trial := &observe.Recent{}, leaderKillTrial()
	serve := func(from, to, every time.Duration) {
		for at := from; at <= to; at += every {
			recent.Record(&loadgen.Op{Outcome: loadgen.OK, Intended: at, Done: at})
		}
	}
	wantLine := func(line string) {
		t.Helper()
		if got := faultLine(&trial, recent); got != line {
			t.Errorf("got %q, want %q", got, line)
		}
	}
	serve(0, 990*ms, ms)
	trial.recover = observe.Never
	wantLine("node 2, outage ≥ 2.01s, not recovered")
	serve(1400*ms, 2000*ms, ms)
	serve(2000*ms, 2990*ms, ms)
	trial = leaderKillTrial()
	wantLine("node 2, outage 410ms")
	serve(2990*ms, 3000*ms, 20*time.Nanosecond) // enough operations to push the outage out of the buffer
	wantLine("node 2")
}
