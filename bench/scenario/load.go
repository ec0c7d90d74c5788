package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/scenario/preload"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// Load configures the client load.
type Load struct {
	Rate         Rate     `yaml:"rate"`
	Schedule     string   `yaml:"schedule" choice:"poisson,const,step,ramp"`
	Steps        Steps    `yaml:"steps,omitempty"`
	RampTo       Rate     `yaml:"ramp_to,omitempty"`
	Spacing      string   `yaml:"spacing,omitempty" choice:"poisson,const"`
	Payload      Size     `yaml:"payload"`
	Keys         int      `yaml:"keys"`
	KeyDist      string   `yaml:"key_dist" choice:"uniform,zipfian,scrambled,hotspot,cyclic,sequential,hashed,latest"`
	ReadShare    float64  `yaml:"read_share" unit:"share"`
	MaxInflight  int      `yaml:"max_inflight"`
	Timeout      Duration `yaml:"timeout"`
	Conns        string   `yaml:"conns,omitempty"`
	LagTolerance Duration `yaml:"lag_tolerance,omitempty"`
	Preload      bool     `yaml:"preload,omitempty"`
	Maintenance  string   `yaml:"maintenance,omitempty"`
	IncrShare    float64  `yaml:"incr_share,omitempty" unit:"share"`
	CASShare     float64  `yaml:"cas_share,omitempty" unit:"share"`
	InsertShare  float64  `yaml:"insert_share,omitempty" unit:"share"`
	HotShare     float64  `yaml:"hot_share,omitempty" unit:"share"`
	ZipfS        float64  `yaml:"zipf_s,omitempty"`
	HotspotKeys  float64  `yaml:"hotspot_keys,omitempty" unit:"share"`
	HotspotOps   float64  `yaml:"hotspot_ops,omitempty" unit:"share"`
	Sizes        string   `yaml:"sizes,omitempty"`
	Filler       string   `yaml:"filler,omitempty" choice:"random,text,constant"`
	Scatter      bool     `yaml:"scatter,omitempty"`
	AllowMisses  bool     `yaml:"allow_misses,omitempty"`
}

// steadyStepsMax bounds the steps of a steady phase, including their repeats. Each has a row in the result.
const steadyStepsMax = 1000

// Steps lists the rates and durations of the "step" schedule, written as in "1000/s:10s,2000/s:10s".
type Steps []loadgen.Step

// MarshalText implements encoding.TextMarshaler.
func (s Steps) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// String formats the steps as in a scenario file.
func (s Steps) String() string {
	parts := make([]string, len(s))
	for i, step := range s {
		parts[i] = fmt.Sprintf("%s:%s", Rate(step.Rate), step.For)
	}
	return strings.Join(parts, ",")
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *Steps) UnmarshalText(text []byte) error {
	steps, err := loadgen.ParseSteps(clean(text))
	if err != nil {
		return syntaxError{clean(text), "a list of steps such as 1000/s:10s,2000/s:10s"}
	}
	*s = steps
	return nil
}

func (s Steps) total() (sum time.Duration) {
	for _, step := range s {
		sum += step.For
	}
	return sum
}

// Rates returns the distinct rates of the steps, in ascending order.
func (s Steps) Rates() (rates []float64) {
	for _, step := range s {
		rates = append(rates, step.Rate)
	}
	slices.Sort(rates)
	return slices.Compact(rates)
}

// Span is a step's place in the steady phase, counted from its start.
type Span struct {
	Rate     float64
	From, To time.Duration
}

// Within returns the steps of a steady phase of the given length, in which they repeat.
func (s Steps) Within(length time.Duration) (spans []Span) {
	for from := time.Duration(0); from < length && s.total() > 0; {
		step := s[len(spans)%len(s)]
		spans = append(spans, Span{Rate: step.Rate, From: from, To: min(from+step.For, length)})
		from += step.For
	}
	return spans
}

// Drained returns the end of the last step that has no more than the first rate and follows a higher one. A system that
// carries the load has served the backlog of every earlier burst by then. It returns 0 if there is no such step.
func (s Steps) Drained(length time.Duration) (end time.Duration) {
	burst := false
	for _, span := range s.Within(length) {
		if span.Rate > s[0].Rate {
			burst = true
		} else if burst {
			end = span.To
		}
	}
	return end
}

// wholeCycles returns the shortest steady phase of at least the given length in which the steps repeat completely. If
// they end with their only burst, they occur twice, so that the phase shows whether its backlog drains.
func (s Steps) wholeCycles(length Duration) Duration {
	cycle := s.total()
	if cycle <= 0 || cycle > time.Duration(phaseMax) { // Validate reports it
		return length
	}

	cycles := max(1, (time.Duration(length)+cycle-1)/cycle)
	if cycles == 1 && s.Drained(cycle) == 0 && s.Drained(2*cycle) > 0 {
		cycles = 2
	}
	return Duration(cycles * cycle)
}

// Moves reports whether the rate varies during the steady phase, in which case there is no steady state to check.
func Moves(l Load) bool {
	return l.Schedule == string(loadgen.ScheduleStep) || l.Schedule == string(loadgen.ScheduleRamp)
}

// inserts reports whether every write uses a new key.
func (l Load) inserts() bool { return loadgen.KeyDist(l.KeyDist).Inserts() }

// operations estimates the number of operations in a warm-up and a steady phase.
func (l Load) operations(warmup, steady time.Duration) float64 {
	return loadgen.Options{
		Rate:     float64(l.Rate),
		RampTo:   float64(l.RampTo),
		Schedule: loadgen.ScheduleKind(l.Schedule),
		Steps:    l.Steps,
		Repeat:   true,
		Warmup:   warmup,
		Duration: steady,
	}.Operations()
}

// LoadOptions returns the generator options for the scenario's clients, without the seed and the clock.
func LoadOptions(s Scenario) loadgen.Options {
	l := s.Load
	o := loadgen.Options{
		Warmup:      time.Duration(s.Warmup),
		InflightMax: InflightLimit(l, s.Workload().PayloadMax()),
		Timeout:     time.Duration(l.Timeout),
		Workload:    s.Workload(),
	}

	if Preloads(s) {
		o = preload.Automatic(o)
	}
	if s.Safety != nil {
		o.Workload.CASShare = s.Safety.CASShare
		o.Workload.InsertShare = safetyInsertShare
	}
	if s.Capacity != nil {
		o.Closed, o.Clients, o.Warmup = true, slices.Max(Levels(s.Capacity)), 0
		return o
	}

	o.Rate, o.Schedule = float64(l.Rate), loadgen.ScheduleKind(l.Schedule)
	if !Moves(l) {
		return o
	}

	o.Duration = time.Duration(s.Steady)
	o.Spacing = loadgen.SchedulePoisson
	if l.Spacing != "" {
		o.Spacing = loadgen.ScheduleKind(l.Spacing)
	}
	if o.Schedule == loadgen.ScheduleStep {
		o.Rate = 0
		o.Steps = l.Steps
		o.Repeat = true
	} else {
		o.RampTo = float64(l.RampTo)
	}
	if len(s.Faults) > 0 { // the load ends with the last trial
		o.Duration = 0
	}

	return o
}

func (s Scenario) validateLoad(f *fieldErrors) {
	l := s.Load
	f.need(l.Rate > 0 && l.Rate <= 1e6, "load.rate", l.Rate, "above 0 and at most 1000000/s")
	s.validateSchedule(f)
	s.validateState(f)
	s.validateWorkload(f)
	f.need(l.Payload >= payloadBytesMin && l.Payload <= payloadBytesMax, "load.payload", l.Payload,
		"%dB to %dB", payloadBytesMin, payloadBytesMax)
	f.need(l.Keys >= 1 && l.Keys <= keysMax, "load.keys", l.Keys, "1 to %d", keysMax)
	f.oneOf("load.key_dist", l.KeyDist,
		"uniform", "zipfian", "scrambled", "hotspot", "cyclic", "sequential", "hashed", "latest")
	f.need(l.ReadShare >= 0 && l.ReadShare <= 1, "load.read_share", l.ReadShare, "0 to 1")
	f.need(l.MaxInflight >= 1 && l.MaxInflight <= inflightMax, "load.max_inflight", l.MaxInflight,
		"1 to %d", inflightMax)
	f.need(l.Timeout >= Duration(10*time.Millisecond) && l.Timeout <= Duration(10*time.Minute),
		"load.timeout", l.Timeout, "10ms to 10m")

	_, connsErr := connpool.Parse(l.Conns)
	f.need(connsErr == nil, "load.conns", quoted(l.Conns), connpool.Choices)
	f.need(l.LagTolerance >= 0 && l.LagTolerance <= Duration(time.Second), "load.lag_tolerance", l.LagTolerance,
		"0 to 1s")
}

// validateState validates the preload and the maintenance tasks.
func (s Scenario) validateState(f *fieldErrors) {
	l := s.Load
	if l.Preload {
		f.need(s.canPreload(), "load.preload", true, "left out with a %s section", KindOf(s).Section)
		f.need(l.Keys <= preloadKeysMax, "load.keys", l.Keys, "at most %d with load.preload", preloadKeysMax)
	}
	tasks, ok := product.ParseTasks(l.Maintenance)
	need := func(ok bool, bound string, args ...any) {
		f.need(ok, "load.maintenance", quoted(l.Maintenance), bound, args...)
	}
	need(ok, "none, or different tasks with periods of %v or more, such as compact:10s+snapshot:1m", product.TaskEveryMin)
	need(len(tasks) == 0 || HasSteady(s), "left out with a %s section", KindOf(s).Section)
	for _, t := range tasks {
		need(t.Every <= time.Duration(s.Steady), "a list with periods of at most steady (%s)", s.Steady)
	}
}

func (s Scenario) validateSchedule(f *fieldErrors) {
	l := s.Load
	f.oneOf("load.schedule", l.Schedule, "poisson", "const", "step", "ramp")
	step, ramp := l.Schedule == string(loadgen.ScheduleStep), l.Schedule == string(loadgen.ScheduleRamp)
	f.need(step || len(l.Steps) == 0, "load.steps", l.Steps, "left out with schedule %s", l.Schedule)
	f.need(ramp || l.RampTo == 0, "load.ramp_to", l.RampTo, "left out with schedule %s", l.Schedule)
	f.need(Moves(l) || l.Spacing == "", "load.spacing", quoted(l.Spacing), "left out with schedule %s", l.Schedule)

	if l.Spacing != "" {
		f.oneOf("load.spacing", l.Spacing, "poisson", "const")
	}
	if !Moves(l) {
		return
	}

	f.need(s.Course == nil, "load.schedule", quoted(l.Schedule), "poisson or const with a course")
	if ramp {
		f.need(len(s.Faults) == 0, "load.schedule", quoted(l.Schedule), "poisson, const or step with faults")
		f.need(l.RampTo > 0 && l.RampTo <= 1e6, "load.ramp_to", l.RampTo, "above 0 and at most 1000000/s")
		return
	}

	f.need(len(l.Steps) > 0 && len(l.Steps) <= loadgen.StepsReportedMax, "load.steps", l.Steps, "1 to %d steps",
		loadgen.StepsReportedMax)
	for i, one := range l.Steps {
		f.need(one.Rate > 0 && one.Rate <= 1e6 && one.For > 0, "load.steps", l.Steps,
			"a list of rates above 0 and at most 1000000/s, each for more than 0s; step %d is invalid", i+1)
	}
	total := l.Steps.total()
	steady := time.Duration(s.Steady)
	repeatsMax := max(1, steadyStepsMax/max(1, len(l.Steps)))
	f.need(steady >= total && steady/time.Duration(repeatsMax) <= total, "steady", s.Steady,
		"1 to %d times the sum of load.steps (%s)", repeatsMax, total)
}
