package capacity

import (
	"math"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// oneClient returns a level with two slices of a second, in a load of ten seconds. Each operation takes 1 ms, and is
// sent after a quarter of that.
func oneClient(outcome func(seq uint64) loadgen.Outcome) (*level, *loadgen.Trace) {
	trace := loadgen.NewTrace(1, 0)
	for seq := range uint64(10_000) {
		at := time.Duration(seq) * time.Millisecond
		trace.Record(&loadgen.Op{
			Seq:        seq,
			Intended:   at,
			Dispatched: at,
			Sent:       at + time.Millisecond/4,
			Done:       at + time.Millisecond,
			Outcome:    outcome(seq),
		})
	}
	return &level{
		Run:     &run.Run{},
		clients: 1,
		began:   []time.Duration{time.Second / 2, 4 * time.Second},
		used:    usage{nodes: time.Second, generator: time.Second / 4, ok: 2500},
		slices:  []hostwatch.Span{{From: time.Second, To: 2 * time.Second}, {From: 5 * time.Second, To: 6 * time.Second}},
	}, trace
}

func TestSliceCountsOperationsByTheirShareInIt(t *testing.T) {
	l, trace := oneClient(func(uint64) loadgen.Outcome { return loadgen.OK })
	for i := range l.slices { // ten and a half operations
		l.slices[i].To = l.slices[i].From + 10500*time.Microsecond
	}
	if p := l.point(trace); math.Abs(p.PerS-1000) > 0.001 {
		t.Errorf("got %.1f/s, want 1000/s", p.PerS)
	}
}

func TestArmPaysForItsBackgroundWork(t *testing.T) {
	for background, want := range map[time.Duration][2]float64{0: {1000, 0}, time.Second / 2: {800, 0.2}} {
		l, trace := oneClient(func(uint64) loadgen.Outcome { return loadgen.OK })
		l.background = background * time.Duration(runtime.GOMAXPROCS(0))
		p := l.point(trace)
		if p.PerS != want[0] || p.Background != want[1] || p.N != 2000 || math.Abs(p.P50Us-1000) > 2 ||
			p.CPUUsPerOp != float64((time.Second+l.background).Microseconds())/2500 ||
			p.GeneratorCPUUsPerOp != 100 || p.Unsent != 0.25 || len(l.Findings()) > 0 {
			t.Errorf("with %v per CPU in the background: got %v and %v, want the rate and the share %v", background, p,
				l.Findings(), want)
		}
	}
}

// The nodes work with a fifth of a CPU, like a paced compaction, from 100 ms before their turn.
func TestArmKeepsItsTurnDuringBackgroundWork(t *testing.T) {
	const ms, idle, length, left = time.Millisecond, 0.03, 180 * time.Millisecond, time.Second
	limit := restLimit(30 * time.Second)
	for _, c := range []struct{ work, measured, charged time.Duration }{
		{0, length, 0},
		{600 * ms, 3 * length, (100*ms + 2*probeWindow) / 5},
		{3200 * ms, left, (3200*ms - left) / 5},
		{40 * time.Second, left, (40*time.Second - left) / 5},
		{time.Hour, left, (100*ms + 5*probeWindow + limit) / 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			b := &background{
				clock: func() turns.CPUClock { return nil },
				limit: limit,
				read: func() reading {
					at := time.Since(began)
					return reading{at, time.Duration(idle*float64(at)) + min(max(0, at-idleWindow), c.work)/5}
				},
			}
			if err := b.calibrate(t.Context()); err != nil {
				t.Fatal(err)
			}

			b.afterTurn()
			<-time.After(100 * ms) // the turn of another arm
			measured, charged, err := b.turn(t.Context(), length, left, func(d time.Duration) (time.Duration, error) {
				<-time.After(d)
				return d, nil
			})
			if err != nil || measured != c.measured || charged.Round(ms) != c.charged {
				t.Errorf("work for %v: measured %v and charged %v (%v), want %v and %v", c.work, measured, charged, err,
					c.measured, c.charged)
			}

			l, trace := oneClient(func(uint64) loadgen.Outcome { return loadgen.OK })
			l.work = b
			l.point(trace)
			warned := len(l.Findings()) == 1 && l.Findings()[0].Code == finding.WorkUnfinished
			if warned != (c.work > limit) {
				t.Errorf("work for %v: got the findings %v", c.work, l.Findings())
			}
		})
	}
}

// The nodes use one CPU for 2 s, wait for the disk for half a second, and work for another 2 s.
func TestPauseOfLongWorkDoesNotEndTheWait(t *testing.T) {
	const work, pause = 2 * time.Second, time.Second / 2
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		b := &background{limit: restLimit(30 * time.Second), read: func() reading {
			at := time.Since(began)
			return reading{at, min(at, work) + min(max(0, at-work-pause), work)}
		}}

		if used := b.rest(t.Context()); used != 2*work || b.unfinished {
			t.Errorf("got %v of work (unfinished: %t), want %v", used, b.unfinished, 2*work)
		}
	})
}

func TestFailedOperationsInvalidateALevel(t *testing.T) {
	l, trace := oneClient(func(seq uint64) loadgen.Outcome {
		return map[bool]loadgen.Outcome{true: loadgen.Failed, false: loadgen.OK}[seq%2 == 0]
	})
	if p := l.point(trace); p.PerS != 500 || p.Failed != 1000 || len(l.Findings()) != 1 ||
		l.Findings()[0].Code != finding.NotAcknowledged || !l.Findings()[0].Severity.Fails() {
		t.Errorf("got %v and %v, want 500 ops/s and an invalid result", p, l.Findings())
	}
}

func TestGeneratorLimits(t *testing.T) {
	for _, c := range []struct {
		point result.ClosedPoint
		want  int
	}{
		{result.ClosedPoint{PerS: 65_000, GeneratorCPUUsPerOp: 4.5, Unsent: 0.12}, 0},
		{result.ClosedPoint{PerS: 150_000, GeneratorCPUUsPerOp: 4.8}, 1},
		{result.ClosedPoint{PerS: 1000, GeneratorCPUUsPerOp: 30, Unsent: 0.9}, 1},
	} {
		if got := generatorLimits([]result.ClosedPoint{c.point}, 2); len(got) != c.want {
			t.Errorf("%v: got %v, want %d warnings", c.point, got, c.want)
		}
	}
}

// The nodes use one CPU whenever they run, until their work is done. Each turn is followed by a pause of a second.
func TestPausedArmPaysForAllWorkOutsideOfItsSlices(t *testing.T) {
	const ms, length, latency, work = time.Millisecond, 100 * time.Millisecond, 10 * time.Millisecond, time.Second
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		var paused, charged time.Duration
		b := &background{
			clock: func() turns.CPUClock { return nil },
			limit: restLimit(3 * length),
			read:  func() reading { return reading{time.Since(began), min(work, time.Since(began)-paused)} },
		}

		for range 3 {
			measured, used, err := b.pausedTurn(t.Context(), latency, func() (time.Duration, error) {
				<-time.After(length)
				return length, nil
			})
			if measured != length || err != nil {
				t.Fatalf("got a turn of %v and the error %v, want %v", measured, err, length)
			}
			charged += used

			<-time.After(1000 * ms)
			paused += 1000 * ms
		}

		charged += b.finishPaused(t.Context())
		if charged != work-3*length {
			t.Errorf("got a charge of %v, want %v", charged, work-3*length)
		}
	})
}
