package inproc

import (
	"context"
	"errors"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
)

const ms = time.Millisecond

// closedPoint measures one concurrency level in a whole run.
func closedPoint(
	ctx context.Context, p proposer, n, batch, payload int, warmup, duration time.Duration, saturate bool,
) (result.ClosedPoint, float64, error) {
	loop := newClosedLoop(p, n, batch, payload, saturate)
	err := loop.measure(ctx, nil, warmup, duration)
	point, queueing := loop.result()
	return point, queueing, err
}

// A stall that outlasts a slice must lower the throughput as it would in a whole run.
func TestClosedLoopSliceExtendsToEndOfStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		loop := newClosedLoop(stallingProposer{stallStart: time.Now().Add(200*ms - ms/2)}, 8, 1, 64, false)
		for _, want := range []time.Duration{100 * ms, 580 * ms} { // the stall begins 80 ms into the second slice
			if took, err := loop.turn(t.Context(), 10*ms, 100*ms, 10*ms); took != want || err != nil {
				t.Fatalf("got a slice of %v and error %v, want %v", took, err, want)
			}
		}
		if point, _ := loop.result(); point.PerS < 2100 || point.PerS > 2160 {
			t.Errorf("got %v commands/s, want about 2140 (8,000/s for 180 of 680 ms)", point.PerS)
		}
	})
}

// slowProposer takes a fixed time for each proposal.
type slowProposer struct {
	latency time.Duration
}

func (p *slowProposer) Propose(ctx context.Context, data []byte) error {
	return await.Pause(ctx, p.latency)
}

func TestClosedLoopMeasuresRateAndLatency(t *testing.T) {
	p := &slowProposer{latency: 5 * ms}
	point, _, err := closedPoint(context.Background(), p, 4, 1, 64, 50*ms, 300*ms, false)
	if err != nil {
		t.Fatal(err)
	}
	if point.Proposers != 4 || point.PayloadBytes != 64 {
		t.Errorf("got %+v, want 4 proposers and a payload of 64 B", point)
	}
	// Four proposers at 5 ms per command reach at most 800/s, and at least a quarter of that on a busy host.
	if point.PerS > 800 || point.PerS < 200 || point.P50Us < 5000 {
		t.Errorf("got %+v, want 200 to 800 commands/s and a median of at least 5 ms", point)
	}
	if point.N > 367 || point.P99Us != nil { // about 240 commands are expected
		t.Errorf("got %d commands, want fewer than the 368 that a p99 requires, and no p99", point.N)
	}
}

// stallingProposer takes 1 ms per proposal until stallStart, and 500 ms per proposal afterwards.
type stallingProposer struct{ stallStart time.Time }

func (p stallingProposer) Propose(ctx context.Context, _ []byte) error {
	if time.Now().After(p.stallStart) {
		return await.Pause(ctx, 500*ms)
	}
	return await.Pause(ctx, ms)
}

// A stall that outlasts the measurement window appears in the latencies. The rate accounts for commands that are in
// flight at the start or end of the window.
func TestClosedLoopMeasuresStallAtEndOfWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := stallingProposer{stallStart: time.Now().Add(300*ms - ms/2)} // the last millisecond of the window
		point, _, err := closedPoint(t.Context(), p, 8, 1, 64, 100*ms, 200*ms, false)
		if err != nil {
			t.Fatal(err)
		}
		if point.P50Us < 1000 || point.P50Us > 1001 || point.P99Us == nil || *point.P99Us < 1000 {
			t.Errorf("got %+v, want a median of 1 ms", point)
		}
		if point.PerS != 8000 {
			t.Errorf("got %v commands/s, want 8000 (8 proposers at 1 ms per command)", point.PerS)
		}
		stall := stallingProposer{stallStart: time.Now().Add(190 * ms)}
		if point, _, err = closedPoint(t.Context(), stall, 8, 1, 64, 100*ms, 100*ms, false); err != nil {
			t.Fatal(err)
		}
		if point.P99Us == nil || *point.P99Us < 499_000 {
			t.Errorf("got %+v, want a p99 of 500 ms, because the stall delayed 1 in 91 proposals", point)
		}
	})
}

// leaderlessProposer fails all proposals in the interval [from, to), like a system that is electing a leader.
type leaderlessProposer struct{ from, to time.Time }

var errNoLeader = errors.New("no leader")

func (p leaderlessProposer) Propose(ctx context.Context, _ []byte) error {
	if now := time.Now(); !now.Before(p.from) && now.Before(p.to) {
		return errNoLeader
	}
	return await.Pause(ctx, ms)
}

// An election under load reduces throughput but does not fail the experiment. If the election never ends, the result
// contains a failure reason instead of measurements.
func TestClosedLoopSurvivesElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		p := leaderlessProposer{from: start.Add(120 * ms), to: start.Add(170 * ms)}
		point, _, err := closedPoint(t.Context(), p, 8, 1, 64, 100*ms, 100*ms, false)
		if err != nil || point.Why != "" || point.Failed != 8*5 || point.Failure != errNoLeader.Error() {
			t.Errorf("got %+v and error %v, want 40 failures (8 proposers retrying every 10 ms for 50 ms)", point, err)
		}
		if point.P99Us == nil || *point.P99Us < 50_000 {
			t.Errorf("got a p99 of %v, want at least 50 ms, because 1 in 50 commands waited for the election", point.P99Us)
		}
		if point.PerS != 4000 {
			t.Errorf("got %v commands/s, want 4000 (8 proposers served for 50 of 100 ms)", point.PerS)
		}
		p = leaderlessProposer{from: start, to: start.Add(time.Hour)}
		point, _, err = closedPoint(t.Context(), p, 8, 1, 64, 100*ms, 200*ms, false)
		if err != nil || point.Why == "" || point.Failure != errNoLeader.Error() || point.PerS != 0 {
			t.Errorf("endless election: got %+v and error %v, want no measurements and a failure reason", point, err)
		}
	})
}

func TestClosedLoopStopsWhenContextExpires(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 50*ms)
	defer cancel()
	p := &slowProposer{latency: ms}
	_, _, err := closedPoint(ctx, p, 2, 1, 64, time.Minute, time.Minute, false)
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want the context's error", err)
	}
}

// unresponsiveProposer replies until a given time, and then blocks.
type unresponsiveProposer struct{ until time.Time }

func (p unresponsiveProposer) Propose(ctx context.Context, _ []byte) error {
	if time.Now().Before(p.until) {
		return await.Pause(ctx, ms)
	}
	<-ctx.Done()
	return ctx.Err()
}

// If a system stops replying, the result contains a failure reason, and the experiment neither hangs nor fails. For a
// command without a reply, the recorded latency is the time that the proposer waited.
func TestClosedLoopReportsUnresponsiveSystem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		point, _, err := closedPoint(t.Context(), unresponsiveProposer{}, 8, 1, 64, 100*ms, 200*ms, false)
		if err != nil || point.Why == "" || point.PerS != 0 || point.N != 0 || point.P99Us != nil {
			t.Errorf("got %+v and error %v, want no measurements and a failure reason", point, err)
		}
		if elapsed := time.Since(start); elapsed != 300*ms+closedDrainMax {
			t.Errorf("got a duration of %v, want 300 ms (warm-up and measurement) plus the drain timeout of %v", elapsed,
				closedDrainMax)
		}
		// Each proposer has 101 commands in the window.
		halfwayProposer := unresponsiveProposer{until: time.Now().Add(200 * ms)}
		point, _, err = closedPoint(t.Context(), halfwayProposer, 8, 1, 64, 100*ms, 200*ms, false)
		if err != nil || point.Why == "" || point.PerS != 4000 || point.N != 808 {
			t.Errorf("got %+v and error %v, want 808 commands, including the 8 without a reply", point, err)
		}
		if point.P99Us == nil || *point.P99Us < 1000 || *point.P99Us > 1001 {
			t.Errorf("got a p99 of %v, want 1 ms, because only 1 in 101 commands got no reply", point.P99Us)
		}
	})
}

// queueProposer serves a limited number of commands at a time, each in 10 ms.
type queueProposer chan struct{}

func (q queueProposer) Propose(context.Context, []byte) error {
	q <- struct{}{}
	defer func() { <-q }()
	time.Sleep(10 * ms)
	return nil
}

// A saturating loop adjusts the number of proposers, up to the given maximum, until commands queue. The queueing factor
// is the median service time divided by the minimum service time.
func TestSaturatingAndFixedLoopThroughput(t *testing.T) {
	for _, c := range []struct {
		slots, proposers int
		saturate         bool
		perS             float64
	}{{1, 4096, true, 100}, {256, 4096, true, 25_600}, {256, 64, false, 6400}} {
		synctest.Test(t, func(t *testing.T) {
			got, queueingFactor, err := closedPoint(t.Context(), make(queueProposer, c.slots), c.proposers, 1, 64, 505*ms,
				time.Second, c.saturate)
			if err != nil || math.Round(got.PerS) != c.perS || (queueingFactor >= 3) != c.saturate || got.P50Us > 300_000 {
				t.Errorf("case %+v: got result %+v, queueing factor %.1f and error %v, "+
					"want the case's rate, and a factor of at least 3 only when saturating", c, got, queueingFactor, err)
			}
		})
	}
}
