package scenario

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

func saturationKind() Kind {
	return Kind{
		Section:    SectionSaturation,
		replicates: true,
		clientPort: true,
		selected:   func(s Scenario) bool { return s.Saturation != nil },
		defaults:   func(s *Scenario) { s.Saturation = new(DefaultSaturation()) },
		validate:   Scenario.validateSaturation,
		planned:    Scenario.plannedSaturation,
		ignores:    saturationIgnores,
	}
}

func saturationIgnores(Scenario) []effectRule {
	return []effectRule{{true, "the scenario searches for the knee, and chooses its own rates and phases",
		"load.rate>saturation.from warmup>saturation.warmup steady>saturation.hold"}}
}

// Saturation configures a search for the maximum rate that meets a p99 objective (see R19 in
// docs/contributing/rules.md), followed by latency measurements at fractions of that rate. Each rate is a separate
// open loop with its own warm-up, on the same cluster.
type Saturation struct {
	SLOP99    Duration  `yaml:"slo_p99"`
	From      Rate      `yaml:"from"`
	Start     Rate      `yaml:"start,omitempty"`
	To        Rate      `yaml:"to"`
	Growth    float64   `yaml:"growth"`
	Refine    int       `yaml:"refine"`
	Warmup    Duration  `yaml:"warmup"`
	Hold      Duration  `yaml:"hold"`
	Confirm   Duration  `yaml:"confirm,omitempty"`
	TimeMax   Duration  `yaml:"time_max,omitempty"`
	Shares    []float64 `yaml:"shares" unit:"share"`
	ShareHold Duration  `yaml:"share_hold"`
}

// DefaultSaturation returns the defaults of the saturation section.
func DefaultSaturation() Saturation {
	const second = Duration(time.Second)
	return Saturation{
		SLOP99:    second / 100,
		From:      1000,
		To:        80_000,
		Growth:    1.6,
		Refine:    3,
		Warmup:    second / 2,
		Hold:      2 * second,
		Shares:    []float64{0.3, 0.6, 0.8},
		ShareHold: 4 * second,
	}
}

// UnmarshalYAML decodes the section. Absent keys keep their defaults.
func (o *Saturation) UnmarshalYAML(unmarshal func(any) error) error {
	type plain Saturation
	*o = DefaultSaturation()
	return unmarshal((*plain)(o))
}

// Limits of a saturation search.
const (
	saturationGrowthMax = 10
	saturationRefineMax = 6
	saturationClimbMax  = 40 // maximum number of rate increases before bisecting
	saturationSharesMax = 10
	// confirmOperationsMax bounds the window of a descent, whose operations are all recorded.
	confirmOperationsMax = 30_000_000
	// saturationTimeoutMax bounds the client timeout, because draining an overloaded cluster can take that long.
	saturationTimeoutMax = Duration(30 * time.Second)
)

// SaturationPause is the minimum idle time between two measured rates.
const SaturationPause = 300 * time.Millisecond

func (o *Saturation) clone() *Saturation {
	o = copyOf(o)
	if o != nil {
		o.Shares = slices.Clone(o.Shares)
	}
	return o
}

func (s Scenario) validateSaturation(f *fieldErrors) {
	o := s.Saturation
	const at = "saturation."
	f.need(len(s.selectedKinds()) == 1, "saturation", "set", "left out with closed, course or exchange")
	f.need(len(s.Faults) == 0, "faults", len(s.Faults), "empty with saturation")
	f.need(s.SlowFollower == 0, "slow_follower", s.SlowFollower, "0 with saturation")
	f.need(s.Load.Schedule == string(loadgen.SchedulePoisson) || s.Load.Schedule == string(loadgen.ScheduleConst),
		"load.schedule", quoted(s.Load.Schedule), "poisson or const with saturation")
	f.need(s.Load.Timeout <= saturationTimeoutMax, "load.timeout", s.Load.Timeout, "at most %s with saturation",
		saturationTimeoutMax)
	f.need(o.SLOP99 >= Duration(100*time.Microsecond) && o.SLOP99 < s.Load.Timeout, at+"slo_p99", o.SLOP99,
		"100µs or more, and below load.timeout (%s)", s.Load.Timeout)
	f.need(o.From > 0 && o.From <= 1e6, at+"from", o.From, "above 0 and at most 1000000/s")
	f.need(o.To > o.From && o.To <= 1e6, at+"to", o.To, "above from (%s) and at most 1000000/s", o.From)
	f.need(o.Start >= 0 && o.Start <= o.To, at+"start", o.Start, "0/s to saturation.to (%s)", o.To)
	f.need(o.Growth > 1 && o.Growth <= saturationGrowthMax, at+"growth", o.Growth, "above 1 and at most %d",
		saturationGrowthMax)
	f.need(o.Refine >= 0 && o.Refine <= saturationRefineMax, at+"refine", o.Refine, "0 to %d", saturationRefineMax)
	f.need(o.Warmup >= 0 && o.Warmup <= phaseMax, at+"warmup", o.Warmup, "0s to %s", phaseMax)

	for _, hold := range []struct {
		field string
		value Duration
		rate  float64 // the lowest rate that is offered for this duration
	}{{"hold", o.Hold, float64(o.From)}, {"share_hold", o.ShareHold, float64(o.From) * leastShare(o.Shares)}} {
		least := stats.MinSample(0.99)
		f.need(hold.value >= Duration(time.Second) && hold.value <= phaseMax, at+hold.field, hold.value, "1s to %s", phaseMax)
		f.need(hold.rate*time.Duration(hold.value).Seconds() >= float64(least), at+hold.field, hold.value,
			"long enough for the %d operations that a p99 needs, at %.0f/s", least, hold.rate)
	}

	length := time.Duration(o.Warmup + max(o.Hold, o.ShareHold)).Seconds()
	f.need(float64(o.To)*length <= operationsPerPointMax, at+"to", o.To,
		"at most %.0f/s, so that a point has %d operations or fewer", operationsPerPointMax/max(1, length),
		operationsPerPointMax)
	f.need(o.Confirm >= 0 && float64(o.To)*time.Duration(o.Confirm).Seconds() <= confirmOperationsMax, at+"confirm",
		o.Confirm, "0s or more, and at most %d operations at saturation.to (%s)", confirmOperationsMax, o.To)
	f.need(o.TimeMax == 0 || (o.TimeMax > 0 && o.Confirm > 0), at+"time_max", o.TimeMax,
		"0s, or more with saturation.confirm")
	for i, share := range o.Shares {
		f.need(share > 0 && share < 1 && !slices.Contains(o.Shares[:i], share), fmt.Sprintf("%sshares[%d]", at, i), share,
			"above 0, below 1, and listed once")
	}

	f.need(len(o.Shares) <= saturationSharesMax, at+"shares", len(o.Shares), "at most %d", saturationSharesMax)
	if o.From > 0 && o.To > o.From && o.Growth > 1 {
		climb := math.Log(float64(o.To/o.From)) / math.Log(o.Growth)
		f.need(climb <= saturationClimbMax, at+"growth", o.Growth, "high enough for at most %d rates up to %s",
			saturationClimbMax, o.To)
	}
}

func leastShare(shares []float64) float64 {
	if len(shares) == 0 {
		return 1
	}
	return slices.Min(shares)
}

// plannedSaturation estimates the duration of one search. It assumes that the maximum rate is reached after two thirds
// of the rate increases.
func (s Scenario) plannedSaturation() time.Duration {
	o := s.Saturation
	points := math.Log(float64(o.To/max(o.From, o.Start)))/math.Log(o.Growth)*2/3 + 2
	if o.TimeMax == 0 { // the bisection
		points += 1.5 * float64(o.Refine)
	}
	each := time.Duration(o.Warmup+o.Hold) + SaturationPause + time.Second/2
	total := time.Duration(points * float64(each))
	for range o.Shares {
		total += time.Duration(o.Warmup+o.ShareHold) + SaturationPause
	}
	if o.Confirm > 0 { // assume that the descent takes half a window to reach its final rate
		return s.runOverhead() + total + time.Duration(o.Confirm)*3/2
	}
	return s.runOverhead() + 2*total // doubled because every key is read back
}
