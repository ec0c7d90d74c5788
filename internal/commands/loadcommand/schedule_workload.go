package loadcommand

import (
	"errors"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/workloads"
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
	load.Schedule, load.Rate = kind, f.rate.PerSecond
	step, ramp := kind == loadgen.ScheduleStep, kind == loadgen.ScheduleRamp
	errs.Check(step == (f.steps != ""), "--schedule %s with --steps %q: want both or neither", kind, f.steps)
	errs.Check(ramp == (f.ramp != ""), "--schedule %s with --ramp %q: want both or neither", kind, f.ramp)
	errs.Check(!step && !ramp || !changed("rate"),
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

// applyWorkload loads --workload into w, and then applies any explicitly set flags on top of it.
func (f *loadFlags) applyWorkload(w *loadgen.Workload, changed func(string) bool) error {
	flags := *w
	named := f.workload != ""
	if named {
		loaded, err := workloads.Load(f.workload)
		if err != nil {
			return fmt.Errorf("--workload: %w", err)
		}
		*w = loaded
	}
	var errs valid.Errors
	given := func(flag string) bool { return !named || changed(flag) }
	if given("keys") {
		w.Keys = flags.Keys
	}
	if given("key-dist") {
		w.KeyDist = loadgen.KeyDist(f.keyDist)
	}
	if given("filler") {
		w.Filler = loadgen.Filler(f.filler)
	}
	if given("hot-share") {
		w.HotShare = flags.HotShare
	}
	if given("preload") {
		w.Preload = flags.Preload
	}
	if given("read-share") {
		w.ReadShare = flags.ReadShare
	}
	if given("payload") {
		fixed, sizes, err := loadgen.ParseSizes(f.payload)
		if err == nil && fixed == 0 && sizes.Dist == "" {
			err = fmt.Errorf("%s: want above 0", f.payload)
		}
		errs.Check(err == nil, "--payload: %w", err)
		w.PayloadBytes, w.Sizes = fixed, sizes
	}
	if f.mix != "" {
		errs.Check(!changed("read-share"), "--read-share with --mix: use only one of them")
		errs = append(errs, applyMix(w, f.mix))
	}
	return errs.Err()
}

// mixSlack is the tolerance within which the shares of --mix must sum to 1.
const mixSlack = 1e-6

// applyMix parses shares such as get=0.5,set=0.5.
func applyMix(w *loadgen.Workload, text string) error {
	w.ReadShare, w.IncrShare, w.CASShare = 0, 0, 0
	set, sum := 0.0, 0.0
	shares := map[string]*float64{"get": &w.ReadShare, "set": &set, "incr": &w.IncrShare, "cas": &w.CASShare}
	for part := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(part), "=")
		name = strings.ToLower(name)
		share, known := shares[name]
		if !known {
			return fmt.Errorf("--mix: %q: want get, set, incr and cas, each once, such as get=0.5,set=0.5", part)
		}
		delete(shares, name)
		var ok bool
		if *share, ok = quantity.Share(value); !ok || *share < 0 || *share > 1 {
			return fmt.Errorf("--mix: %q: want a share from 0 to 1", part)
		}
		sum += *share
	}
	if sum < 1-mixSlack || sum > 1+mixSlack {
		return fmt.Errorf("--mix: the shares add up to %v, want 1", sum)
	}
	return nil
}

// flagNames replaces field names with flag names in errors of the form "Field = value: want ...".
func flagNames(err error) error {
	if err == nil {
		return nil
	}
	flags := map[string]string{
		"Rate": "--rate", "Schedule": "--schedule", "Clients": "--clients", "Duration": "--duration", "Warmup": "--warmup",
		"InflightMax": "--max-inflight", "Timeout": "--timeout", "Keys": "--keys", "KeyDist": "--key-dist",
		"ReadShare": "--read-share", "PayloadBytes": "--payload", "Filler": "--filler", "Spacing": "--spacing",
		"HotShare": "--hot-share", "IncrShare": "--mix: incr", "CASShare": "--mix: cas",
		"InflightMax (Clients when closed) × PayloadBytes": "--max-inflight (--clients when --closed) × --payload",
	}
	lines := strings.Split(err.Error(), "\n")
	for i, line := range lines {
		field, rest, _ := strings.Cut(line, " = ")
		if flag, ok := flags[field]; ok {
			lines[i] = flag + " = " + rest
		}
	}
	return errors.New(strings.Join(lines, "\n"))
}
