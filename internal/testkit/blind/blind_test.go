package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/node/telemetry"
)

// The samples are runs of make test-explain.
func TestRecordedRunsAreNamed(t *testing.T) {
	all, err := outcomes("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range all {
		if !o.correct() || o.after > o.before {
			t.Errorf("%s: planted %s, named %s%s; the advice changed %v to %v", o.name, o.plant.Code, o.named, o.breakdown,
				o.before, o.after)
		}
	}
}

func TestDisturbedRunsAreRepeatedWithinTheBudgetAndReported(t *testing.T) {
	dir := t.TempDir()
	for run, steal := range []int64{5, 20, 30, 0} {
		recordings, err := diagnosis.Read(filepath.Join("testdata", "disk", result.TelemetryFile))
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range recordings[0].Nodes {
			n.Totals[telemetry.Steal] = steal * int64(recordings[0].To-recordings[0].From) / 100
		}
		data, _ := diagnosis.Encode(recordings)
		_ = os.MkdirAll(runDir(dir, run), 0o755) // the writes report a failure
		for name, content := range map[string][]byte{result.TelemetryFile: data, plantFile: []byte(`{"code":"disk"}`)} {
			if err := os.WriteFile(filepath.Join(runDir(dir, run), name), content, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, want := range []int{2, -1} {
		if run, err := discardMostDisturbed(dir, 4); run != want || err != nil {
			t.Fatalf("got %d, %v; want %d", run, err, want)
		}
	}
	var page strings.Builder
	if err := score(&page, dir); err != nil || !strings.Contains(page.String(), "10%: 1 (1 correct") ||
		!strings.Contains(page.String(), "like the others: 1.") {
		t.Errorf("got %v:\n%s", err, &page)
	}
}

// The trace-event format needs a name, a phase, a process and a thread in each event. Viewers drop slices that overlap
// on one thread without being nested.
func TestTracesOfRecordedRunsFollowTheFormat(t *testing.T) {
	files, _ := filepath.Glob(filepath.Join("testdata", "*", result.TelemetryFile))
	for _, file := range files {
		recordings, err := diagnosis.Read(file)
		var out bytes.Buffer
		var trace struct {
			TraceEvents []struct {
				Name, Ph          string
				Ts, Dur, Pid, Tid int64
				Args              struct{ Name string }
			}
		}
		if err != nil || diagnosis.Trace(&out, recordings) != nil || json.Unmarshal(out.Bytes(), &trace) != nil ||
			len(trace.TraceEvents) == 0 {
			t.Fatalf("%s: got %v and the trace %.200s", file, err, &out)
		}
		ends := map[int64]int64{}
		for _, e := range trace.TraceEvents {
			metadata := e.Ph == "M" && e.Args.Name != "" && (e.Name == "process_name" || e.Name == "thread_name")
			slice := e.Ph == "X" && e.Name != "" && e.Tid > 0 && e.Dur > 0 && e.Ts >= ends[e.Tid]
			if e.Pid <= 0 || !metadata && !slice {
				t.Fatalf("%s: got %+v after a slice that ends at %d", file, e, ends[e.Tid])
			}
			ends[e.Tid] = max(ends[e.Tid], e.Ts+e.Dur)
		}
	}
}

func TestPlantsAreValidScenarios(t *testing.T) {
	for run := range 100 {
		p := plantOf(7, run, abilities{fuse: true, lab: run%2 == 0})
		s, err := bench.ParseScenario("blind.yaml", []byte(p.scenario()))
		if err == nil {
			err = s.Validate()
		}
		if err != nil {
			t.Errorf("%+v: %v", p, err)
		}
	}
}
