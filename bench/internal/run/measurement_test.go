package run

import (
	"runtime"
	"testing"
	"weak"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/clock"
)

// The runs of a round wait for each other before they are recorded. Each must hold only the digest of its journals.
func TestFinishedRunInSlicesReleasesItsTelemetry(t *testing.T) {
	r := New(scenario.Scenario{}, 1, clock.New(), nil)
	r.Cluster = clusterOf(metricsSystem{})
	r.telemetry = r.StartTelemetry(t.Context(), 0, 0)
	telemetry := weak.Make(r.telemetry)

	observed, times := slicedMeasurement()
	r.observed = observed
	r.Host = &hostwatch.Meter{}
	r.sliced = &slicedLoad{Run: r, turnTimes: times}

	m := r.finish()
	runtime.GC()

	if held := telemetry.Value() != nil; held || len(m.recorded) != 1 {
		t.Errorf("got %d digests, and telemetry held = %v; want one digest and no telemetry", len(m.recorded), held)
	}
	runtime.KeepAlive(r)
	runtime.KeepAlive(m)
}
