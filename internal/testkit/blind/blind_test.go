package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
)

// Each sample is the telemetry of a benchmark with one injected cause. Its directory is named after the cause.
func TestRecordedRunsAreDiagnosedCorrectly(t *testing.T) {
	samples, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, sample := range samples {
		recordings, err := diagnosis.Read(filepath.Join("testdata", sample.Name(), result.TelemetryFile))
		d := diagnosis.Diagnose(recordings)
		if named := d.Reasons(); err != nil || len(named) == 0 || string(named[0].Code) != sample.Name() {
			t.Errorf("%s: got %q, %v", sample.Name(), d.Headline(), err)
		}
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
