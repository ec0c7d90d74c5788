package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/race"
)

// Each directory in testdata has the telemetry of a benchmark with one injected fault, and is named after the cause
// that the diagnosis must report.
func TestRecordedRunsAreDiagnosedCorrectly(t *testing.T) {
	race.SkipSequential(t)
	samples, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, sample := range samples {
		recordings, err := diagnosis.Read(filepath.Join("testdata", sample.Name(), result.TelemetryFile))
		d := diagnosis.Diagnose(recordings)
		if reportedCauses := d.Reasons(); err != nil || len(reportedCauses) == 0 ||
			string(reportedCauses[0].Code) != sample.Name() {
			t.Errorf("sample %s: got headline %q and error %v, want a headline that reports the injected cause first",
				sample.Name(), d.Headline(), err)
		}
	}
}

// Chrome's trace event format requires a name, a phase, a process and a thread in each event. Trace viewers drop
// duration events (slices) that overlap on one thread without being nested.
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
			t.Fatalf("%s: got error %v and trace %.200s, want JSON with at least one event", file, err, &out)
		}

		sliceEndByThread := map[int64]int64{}
		for _, e := range trace.TraceEvents {
			isMetadata := e.Ph == "M" && e.Args.Name != "" && (e.Name == "process_name" || e.Name == "thread_name")
			isValidSlice := e.Ph == "X" && e.Name != "" && e.Tid > 0 && e.Dur > 0 && e.Ts >= sliceEndByThread[e.Tid]
			if e.Pid <= 0 || (!isMetadata && !isValidSlice) {
				t.Fatalf("%s: event %+v is incomplete, or overlaps the previous slice of its thread, which ends at %d", file, e,
					sliceEndByThread[e.Tid])
			}
			sliceEndByThread[e.Tid] = max(sliceEndByThread[e.Tid], e.Ts+e.Dur)
		}
	}
}
