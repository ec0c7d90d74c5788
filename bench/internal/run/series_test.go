package run

import (
	"context"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/loadgen"
)

func TestSeriesIsReadableBeforeTheResultIsWritten(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "result")
	out, err := result.Create(dir)
	if err != nil {
		t.Fatal(err)
	}

	s := scenario.Default()
	s.Steady = scenario.Duration(time.Hour)
	e := &experiment.Experiment{Writer: out}
	e.AddArm(scenario.Arm{Scenario: s})
	e.Arms[0].Follow(0, time.Minute) // an earlier run
	progress := experiment.StartProgress(nil, 0, 1)
	defer progress.Stop()

	r := New(s, 2, clock.New(), progress)
	r.Cluster = clusterOf(nil)
	closeSeries, err := NewClusters(e, nil).openSeries(e.Arms[0], r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = closeSeries() }()

	now := r.Clock.Now()
	r.series.begin(now - time.Second)
	r.series.Record(&loadgen.Op{Intended: now - time.Second, Done: now}) // in the warm-up
	r.startSeries(context.Background())
	r.Begin(faultkind.LeaderKill)
	r.series.Record(&loadgen.Op{Intended: now, Dispatched: now + time.Millisecond, Done: now + 5*time.Millisecond})
	r.series.Record(&loadgen.Op{Intended: now, Done: now + time.Second, Outcome: loadgen.Shed})
	r.Begin(observe.PhaseSettle)
	r.series.stop()

	arms, err := series.Read(&result.Result{Dir: dir, Summary: result.Summary{Arms: make([]result.Arm, 1)}})
	if err != nil {
		t.Fatal(err)
	}
	if total := series.Merge(arms[0]); total.OK != 1 || total.NotOK != 1 || total.SlowestUs != 5000 {
		t.Fatalf("got %+v, want one operation of 5 ms and one shed", total)
	}

	i := arms[0][slices.IndexFunc(arms[0], func(i series.Interval) bool { return i.Slowest.Us() > 0 })]
	if i.Run != 2 || i.Slowest.FromUs != 61e6 || i.SlowestLagUs != 1000 || !i.Faulty() {
		t.Errorf("got %+v, want a fault in run 2, and an operation at 61 s with a send lag of 1 ms", i)
	}
}

func TestNodeActivitiesAreClassified(t *testing.T) {
	recorder := telemetry.NewRecorder(1, 0, nil)
	defer recorder.Close()
	recorder.Journal(0)
	recorder.Flushed(time.Now())
	recorder.Finished(telemetry.Compaction, time.Now())
	recorder.Finished(telemetry.Truncation, time.Now())
	recorder.Finished(telemetry.Wrote, time.Now().Add(-time.Second))
	recorder.Add(telemetry.Wrote, 0, telemetry.Mark{At: time.Hour, Until: time.Hour + time.Millisecond})
	count := map[series.Kind]int{}
	for _, s := range recorder.Activities(0).Series {
		if s.Kind.PerBatch() {
			t.Errorf("the activities include the series %s", s.Kind)
		}
		for _, m := range s.Marks {
			count[activityOf(s.Kind, m)]++
		}
	}

	for _, kind := range []series.Kind{series.Flush, series.Compaction, series.Snapshot, series.SlowWrite} {
		if count[kind] != 1 {
			t.Errorf("got %d of %s, want 1", count[kind], kind)
		}
	}
}
