package loadcommand

import (
	"fmt"
	"maps"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
)

// applySchedule applies the schedule flags to load. --steps and --ramp imply the corresponding --schedule value.
func (f *loadFlags) applySchedule(load *loadgen.Options, changed func(string) bool) error {
	var errs valid.Errors
	kind := loadgen.ScheduleKind(f.schedule)
	switch {
	case changed("schedule"):
	case f.steps != "":
		kind = loadgen.ScheduleStep
	case f.ramp != "":
		kind = loadgen.ScheduleRamp
	}

	load.Schedule = kind
	load.Rate = f.rate.PerSecond
	step := kind == loadgen.ScheduleStep
	ramp := kind == loadgen.ScheduleRamp
	errs.Check(step == (f.steps != ""), "--schedule %s with --steps %q: want both or neither", kind, f.steps)
	errs.Check(ramp == (f.ramp != ""), "--schedule %s with --ramp %q: want both or neither", kind, f.ramp)
	errs.Check((!step && !ramp) || !changed("rate"),
		"--rate %v with --schedule %s: use only one of them", f.rate, kind)
	errs.Check(step || ramp || !changed("spacing"), "--spacing with --schedule %s: want step or ramp", kind)

	if step || ramp {
		load.Spacing = loadgen.ScheduleKind(f.spacing)
	}

	var err error
	switch {
	case len(errs) > 0:
	case step:
		load.Rate = 0
		if load.Steps, err = loadgen.ParseSteps(f.steps); err != nil {
			err = fmt.Errorf("--steps: %w", err)
		}
		if !changed("duration") {
			load.Duration = 0 // default to the total duration of the steps
		}
	case ramp:
		if load.Rate, load.RampTo, err = loadgen.ParseRamp(f.ramp); err != nil {
			err = fmt.Errorf("--ramp: %w", err)
		}
	}

	return append(errs, err).Err()
}

// flagNames replaces the fields in loadgen's validation errors with the flags or the workload's keys that set them.
func (f *loadFlags) flagNames(err error) error {
	names := map[string]string{
		"Rate":        "--rate",
		"Schedule":    "--schedule",
		"Clients":     "--clients",
		"Duration":    "--duration",
		"Warmup":      "--warmup",
		"InflightMax": "--max-inflight",
		"Timeout":     "--timeout",
		"Spacing":     "--spacing",
		"InflightMax (Clients when closed) × PayloadBytes": "--max-inflight (--clients when --closed) × --payload",
		"ReadShare + IncrShare + CASShare":                 "--read-share + the workload's shares of incr and cas",
	}

	maps.Copy(names, f.workload.Origins)
	return valid.Rename(err, names)
}
