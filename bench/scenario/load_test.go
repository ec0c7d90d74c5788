package scenario

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// The load settings of a scenario are converted to a valid schedule for the load generator.
func TestStepsAndRampsReachTheGenerator(t *testing.T) {
	for name, c := range map[string]struct {
		text           string
		wantOperations float64 // expected total, including a warm-up of 1 s
		want           loadgen.Options
	}{
		"step": {
			"name: x\nwarmup: 1s\nsteady: 3s\nload:\n  schedule: step\n  steps: 100/s:1s,300/s:2s\n", 800,
			loadgen.Options{Schedule: loadgen.ScheduleStep, Spacing: loadgen.SchedulePoisson, Duration: 3 * time.Second},
		},
		"ramp": {
			"name: x\nwarmup: 1s\nsteady: 2s\nload: {schedule: ramp, rate: 100/s, ramp_to: 500/s, spacing: const}\n", 700,
			loadgen.Options{
				Rate:     100,
				RampTo:   500,
				Schedule: loadgen.ScheduleRamp,
				Spacing:  loadgen.ScheduleConst,
				Duration: 2 * time.Second,
			},
		},
		"poisson": {"name: x\nwarmup: 1s\nsteady: 2s\nload: {rate: 50/s}\n", 150,
			loadgen.Options{Rate: 50, Schedule: loadgen.SchedulePoisson}},
	} {
		s := mustParse(t, c.text)
		got := LoadOptions(s)
		if got.Rate != c.want.Rate || got.RampTo != c.want.RampTo || got.Schedule != c.want.Schedule ||
			got.Spacing != c.want.Spacing || got.Duration != c.want.Duration || len(got.Steps) != len(s.Load.Steps) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
		if err := got.WithDefaults().Validate(); err != nil {
			t.Errorf("%s: the generator rejects the options: %v", name, err)
		}
		if n := s.Load.operations(time.Duration(s.Warmup), time.Duration(s.Steady)); n != c.wantOperations {
			t.Errorf("%s: got %v operations, want %v", name, n, c.wantOperations)
		}
	}
}
