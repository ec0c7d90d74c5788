package loadgen

import (
	"cmp"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
)

// Upper limits for Options.
const (
	RateMax        = 10_000_000
	ClientsMax     = 1 << 16
	InflightMax    = 1 << 20
	InflightBytes  = 2 << 30 // limit on the total payload of in-flight operations
	TimeoutMax     = 10 * time.Minute
	PayloadMax     = 64 << 20
	KeysMax        = 1_000_000_000
	KeyPrefixBytes = 64
	StepsMax       = 256
)

// Options configure a Generator. The zero value generates 1,000 writes per second until the context is done.
type Options struct {
	// Rate is the offered rate of the open loop in operations per second, or the initial rate of ScheduleRamp. Default
	// 1000. It must be 0 with ScheduleStep.
	Rate float64
	// Schedule is the arrival process of the open loop. Default ScheduleConst.
	Schedule ScheduleKind
	// Steps are the rates of ScheduleStep, at most StepsMax. The warm-up uses the first rate.
	Steps []Step `json:",omitempty"`
	// Repeat starts the Steps again after the last one. Duration then has no default, and can be any length.
	Repeat bool `json:",omitempty"`
	// RampTo is the rate that ScheduleRamp reaches at the end of Duration. The warm-up uses Rate.
	RampTo float64 `json:",omitempty"`
	// Spacing is the arrival process within steps and ramps: ScheduleConst or SchedulePoisson. Default ScheduleConst.
	Spacing ScheduleKind `json:",omitempty"`
	// Closed selects a closed loop, in which each worker waits for one operation to complete before it starts the next. A
	// closed loop measures service time and hides queueing delay (coordinated omission).
	Closed bool
	// Clients is the number of workers in a closed loop. More workers raise throughput until the target saturates; beyond
	// that, they only increase latency. Default 64.
	Clients int
	// Duration is the length of the measured phase. If it is 0, the run continues until the context is done. With
	// ScheduleStep it equals the total duration of the steps unless they repeat, and with ScheduleRamp it is required.
	Duration time.Duration
	// Warmup is the length of the warm-up before the measured phase. Warm-up operations are recorded, but fall outside the
	// measurement window. Default 0.
	Warmup time.Duration
	// InflightMax limits the operations in flight in the open loop. At the limit, new operations are shed and counted.
	// Each in-flight operation uses about 200 B of memory plus its payload. Default 65536, or fewer if the payloads could
	// exceed InflightBytes.
	InflightMax int
	// Timeout limits each operation, measured from its intended start. Default 10 s.
	Timeout time.Duration
	// Drain is how long Run waits for operations in flight before it closes the target. Default Timeout + 1 s, so that
	// every operation can reach its deadline.
	Drain time.Duration
	// BatchInterval is the minimum time between two wake-ups of the open loop, each of which sends the operations that
	// are due. A longer interval saves CPU time, and the wait counts as send lag and as response time. Default:
	// BatchIntervalMin, and above 10,000 operations per second 1/10 of the median service time, up to 300 µs. Give loads
	// that are compared the same value.
	BatchInterval time.Duration `json:",omitempty"`
	// Seed determines the schedule, the keys and the values. Default 1.
	Seed uint64
	// Workload describes the operations.
	Workload Workload
	// PreloadWithin makes the preload optional. The preload then stops after this time, or after a failed write, and the
	// load starts with the keys written so far. Default 0: the run fails unless every key is written.
	PreloadWithin time.Duration `json:",omitempty"`
	// Clock is the run's clock. Default: a new clock.
	Clock Clock `json:"-"`
}

// WithDefaults returns a copy with every zero field at its default.
func (o Options) WithDefaults() Options {
	o.Schedule = cmp.Or(o.Schedule, ScheduleConst)
	if o.Schedule != ScheduleStep {
		o.Rate = cmp.Or(o.Rate, 1000)
	} else if !o.Repeat {
		o.Duration = cmp.Or(o.Duration, total(o.Steps))
	}
	if o.Schedule == ScheduleStep || o.Schedule == ScheduleRamp {
		o.Spacing = cmp.Or(o.Spacing, ScheduleConst)
	}

	o.Clients = cmp.Or(o.Clients, 64)
	o.Timeout = cmp.Or(o.Timeout, 10*time.Second)
	o.Drain = cmp.Or(o.Drain, o.Timeout+time.Second)
	o.Seed = cmp.Or(o.Seed, 1)
	o.Workload = o.Workload.withDefaults(o.Seed)
	o.InflightMax = cmp.Or(o.InflightMax, inflightPreset(o.Workload.PayloadMax()))

	if o.Clock == (Clock{}) {
		o.Clock = NewClock()
	}
	return o
}

// inflightPreset returns the default of Options.InflightMax for the given maximum value size.
func inflightPreset(payload int) int {
	return min(1<<16, max(1, InflightBytes/max(1, payload)))
}

// Validate returns all validation errors. Call WithDefaults first.
func (o Options) Validate() error {
	var errs valid.Errors
	errs = append(errs, o.validateSchedule())
	errs.Field(o.Clients > 0 && o.Clients <= ClientsMax,
		"Clients", "%d: want 1 to %d", o.Clients, ClientsMax)
	errs.Field(o.Duration >= 0, "Duration", "%v: want 0 (until stopped) or more", o.Duration)
	errs.Field(o.Warmup >= 0, "Warmup", "%v: want 0 or more", o.Warmup)
	errs.Field(o.InflightMax > 0 && o.InflightMax <= InflightMax,
		"InflightMax", "%d: want 1 to %d", o.InflightMax, InflightMax)
	errs.Field(o.Timeout > 0 && o.Timeout <= TimeoutMax,
		"Timeout", "%v: want above 0 and at most %v", o.Timeout, TimeoutMax)
	errs.Field(o.Drain > 0, "Drain", "%v: want above 0", o.Drain)
	errs.Field(o.PreloadWithin >= 0, "PreloadWithin", "%v: want 0 or more", o.PreloadWithin)
	errs.Field(o.BatchInterval >= 0 && o.BatchInterval <= sleepMax,
		"BatchInterval", "%v: want 0 to %v", o.BatchInterval, sleepMax)

	under := o.InflightMax
	if o.Closed {
		under = o.Clients
	}

	errs.Field(int64(under)*int64(o.Workload.PayloadMax()) <= InflightBytes,
		"InflightMax (Clients when closed) × PayloadBytes", "%d × %d: want at most %d bytes",
		under, o.Workload.PayloadMax(), InflightBytes)
	return append(errs, o.Workload.validate()).Err()
}
