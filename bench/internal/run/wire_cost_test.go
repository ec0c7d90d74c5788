package run

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/transport"
)

func TestNetworkCostPerCommitNeedsTwoValidReadings(t *testing.T) {
	firstReading := wireReading{
		ok:       true,
		commit:   100,
		messages: 10,
		socket: transport.SocketMetrics{
			Sends:        10,
			Receives:     20,
			SendSegments: 30,
			SendBytes:    1000,
		},
	}

	secondReading := wireReading{
		ok:       true,
		commit:   200,
		messages: 410,
		socket: transport.SocketMetrics{
			Sends:        210,
			Receives:     220,
			SendSegments: 330,
			SendBytes:    51_000,
		},
	}

	cost := costBetween(firstReading, secondReading, 0).perCommit()
	if cost == nil || cost.Commits != 100 || cost.Messages != 4 || cost.Bytes != 500 || *cost.Segments != 3 ||
		cost.Calls != 4 {
		t.Errorf("got %+v, want 100 commits, each with 4 messages, 500 bytes, 3 segments and 4 system calls", cost)
	}

	for name, readings := range map[string][2]wireReading{
		"a node did not reply":  {firstReading, {commit: 200, socket: secondReading.socket}},
		"nothing was committed": {firstReading, {ok: true, commit: 100, socket: secondReading.socket}},
		"a node restarted":      {secondReading, {ok: true, commit: 300, socket: firstReading.socket}},
	} {
		if cost := costBetween(readings[0], readings[1], 0).perCommit(); cost != nil {
			t.Errorf("%s: got %+v, want no cost per commit", name, cost)
		}
	}
}

func TestSegmentCountIsNullIfNotMeasured(t *testing.T) {
	if cost := (wireCost{Commits: 2, Bytes: 10}).perCommit(); cost.Segments != nil || cost.Bytes != 5 {
		t.Errorf("got %+v, want 5 bytes per commit and no segment count", cost)
	}
}

func TestFECCountersCoverOnlyTheSteadyPhases(t *testing.T) {
	var total wireCost
	one := costBetween(
		wireReading{ok: true, commit: 1, fec: result.FEC{SourcePackets: 10, Repaired: 1, Unrepaired: 5}},
		wireReading{ok: true, commit: 2, fec: result.FEC{SourcePackets: 110, Repaired: 4, Unrepaired: 5}}, 0)
	total.add(one)
	total.add(one)
	if got, want := total.perCommit().FEC, (result.FEC{SourcePackets: 200, Repaired: 6}); got == nil || *got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestCommitRateNeedsNoLeader(t *testing.T) {
	if got := commitRate(wireReading{commit: 10}, wireReading{at: 2 * time.Second, commit: 210}); got != 100 {
		t.Errorf("got %v commits per second, want 100", got)
	}
}
