package scenario

import (
	"fmt"
	"slices"
	"time"
)

func closedKind() Kind {
	return Kind{
		Section:    SectionClosed,
		replicates: true,
		selected:   func(s Scenario) bool { return s.Closed != nil },
		defaults:   func(s *Scenario) { s.Closed = new(DefaultClosed()) },
		validate:   Scenario.validateClosed,
		planned:    Scenario.plannedClosed,
		ignores:    Scenario.closedIgnores,

		payloadKey: "closed.payload",
		copyPayload: func(s *Scenario) {
			s.Closed.Payload = s.Load.Payload
			s.Closed.Payloads = nil
		},
	}
}

func (s Scenario) closedIgnores() []effectRule {
	return []effectRule{
		{s.System != SystemRaftmark, "it is a setting of raftmark, and the system is " + s.System, clusterKeys + "transport"},
		{s.System == SystemFloor, "the system is the baseline (floor), which has no elections", electionKeys},
		{s.Open == nil && s.Stops == nil, "the scenario is a closed loop in one process",
			"load.rate>closed.proposers load.max_inflight>closed.proposers"},
		{true, "the scenario is a closed loop in one process, without a client port",
			"load.rate>open.rates load.payload>closed.payload warmup>closed.warmup steady>closed.duration load.conns " +
				"load.schedule load.steps load.ramp_to load.spacing load.timeout " + workloadKeys},
		noLagTolerance(),
		{true, "the scenario is a closed loop in one process, without disk faults or fault trials",
			"trial.settle>stops.settle trial disk_stall_max"},
	}
}

// Closed configures a closed loop: each proposer submits its next command when the previous one has been applied.
type Closed struct {
	Proposers []int    `yaml:"proposers"`
	Saturate  bool     `yaml:"saturate,omitempty"`
	Batch     int      `yaml:"batch,omitempty"`
	Payload   Size     `yaml:"payload"`
	Payloads  []Size   `yaml:"payloads,omitempty"`
	Warmup    Duration `yaml:"warmup"`
	Duration  Duration `yaml:"duration"`
}

// Open configures an open loop at constant rates. Latency is measured from each command's intended start.
type Open struct {
	Rates    []Rate   `yaml:"rates"`
	Warmup   Duration `yaml:"warmup"`
	Duration Duration `yaml:"duration"`
	Runs     int      `yaml:"runs,omitempty"`
	TailMax  float64  `yaml:"tail_max,omitempty"`
}

// InRun reports whether the run with a number, counted from 1, has the open loop. o may be nil.
func (o *Open) InRun(number int) bool { return o != nil && (o.Runs == 0 || number <= o.Runs) }

// planned returns the time that one run spends in the open loop. o may be nil.
func (o *Open) planned() time.Duration {
	if o == nil {
		return 0
	}
	return time.Duration(len(o.Rates)) * time.Duration(o.Warmup+o.Duration)
}

// Stops configures failover trials, which kill and restart the leader within the benchmark's process.
type Stops struct {
	Trials int      `yaml:"trials"`
	Rate   Rate     `yaml:"rate"`
	Settle Duration `yaml:"settle"`
}

// DefaultClosed returns the defaults of the closed section.
func DefaultClosed() Closed {
	return Closed{
		Proposers: []int{1, 64, 256, 1024},
		Payload:   128,
		Warmup:    Duration(time.Second),
		Duration:  Duration(5 * time.Second),
	}
}

// UnmarshalYAML starts from the defaults, so absent keys keep their default and explicit zeros stay zero.
func (c *Closed) UnmarshalYAML(unmarshal func(any) error) error {
	type plain Closed
	*c = DefaultClosed()
	return unmarshal((*plain)(c))
}

func (c *Closed) clone() *Closed {
	c = copyOf(c)
	if c != nil {
		c.Proposers, c.Payloads = slices.Clone(c.Proposers), slices.Clone(c.Payloads)
	}
	return c
}

func (o *Open) clone() *Open {
	o = copyOf(o)
	if o != nil {
		o.Rates = slices.Clone(o.Rates)
	}
	return o
}

// SizesOf returns the distinct payload sizes, starting with c.Payload.
func SizesOf(c *Closed) []Size {
	sizes := []Size{c.Payload}
	for _, size := range c.Payloads {
		if !slices.Contains(sizes, size) {
			sizes = append(sizes, size)
		}
	}
	return sizes
}

// validateWithoutClosed rejects settings that require the "closed" section if that section is absent.
func (s Scenario) validateWithoutClosed(f *fieldErrors) {
	if s.Closed == nil {
		f.need(s.Open == nil || s.Capacity != nil, "open", "set", "left out without a closed or capacity section")
		f.need(s.Stops == nil, "stops", "set", "left out without a closed section")
		f.need(s.Placement != PlacementInproc, "placement", quoted(s.Placement),
			"%s, or the scenario must have a closed section", PlacementProcess)
	}
}

func (s Scenario) validateClosed(f *fieldErrors) {
	c := s.Closed
	f.need(len(s.Faults) == 0, "faults", len(s.Faults), "empty with a closed section")
	f.need(len(c.Proposers) > 0, "closed.proposers", c.Proposers, "at least one number")
	for i, n := range c.Proposers {
		f.need(n >= 1 && n <= proposersMax, fmt.Sprintf("closed.proposers[%d]", i), n, "1 to %d", proposersMax)
	}

	f.need(c.Batch >= 0 && c.Batch <= batchMax, "closed.batch", c.Batch, "1 to %d", batchMax)
	f.need(c.Payload >= payloadBytesMin && c.Payload <= payloadBytesMax, "closed.payload", c.Payload,
		"%dB to %dB", payloadBytesMin, payloadBytesMax)
	f.need(c.Warmup >= 0 && c.Warmup <= phaseMax, "closed.warmup", c.Warmup, "0s to %s", phaseMax)
	f.need(c.Duration >= Duration(100*time.Millisecond) && c.Duration <= phaseMax, "closed.duration", c.Duration,
		"100ms to %s", phaseMax)
	for i, size := range c.Payloads {
		f.need(size >= payloadBytesMin && size <= payloadBytesMax, fmt.Sprintf("closed.payloads[%d]", i), size,
			"%dB to %dB", payloadBytesMin, payloadBytesMax)
	}

	s.validateOpen(f)
	s.validateStops(f)
}

func (s Scenario) validateOpen(f *fieldErrors) {
	if o := s.Open; o != nil {
		f.need(len(o.Rates) > 0, "open.rates", o.Rates, "at least one rate")
		for i, r := range o.Rates {
			f.need(r > 0 && float64(r)*time.Duration(o.Warmup+o.Duration).Seconds() <= openCommandsMax,
				fmt.Sprintf("open.rates[%d]", i), r, "above 0, and at most %d commands per point", openCommandsMax)
		}
		f.need(o.TailMax == 0 || (o.TailMax >= 1 && o.TailMax <= 1000), "open.tail_max", o.TailMax, "1 to 1000, or left out")
		f.need(o.Warmup >= 0 && o.Warmup <= phaseMax, "open.warmup", o.Warmup, "0s to %s", phaseMax)
		f.need(o.Duration >= Duration(100*time.Millisecond) && o.Duration <= phaseMax, "open.duration", o.Duration,
			"100ms to %s", phaseMax)
		f.need(o.Runs >= 0 && o.Runs <= RunsMax, "open.runs", o.Runs, "1 to %d, or left out", RunsMax)
	}
}

func (s Scenario) validateStops(f *fieldErrors) {
	if k := s.Stops; k != nil {
		f.need(k.Trials >= 1 && k.Trials <= trialsMax, "stops.trials", k.Trials, "1 to %d", trialsMax)
		f.need(k.Rate >= 100 && k.Rate <= 100_000, "stops.rate", k.Rate, "100/s to 100000/s")
		f.need(k.Settle >= 0 && k.Settle <= phaseMax, "stops.settle", k.Settle, "0s to %s", phaseMax)
		f.need(s.Nodes >= 3, "stops", k.Trials, "left out with nodes %d: no majority would remain", s.Nodes)
		f.need(s.Transport != "mem" && s.Log != "mem", "stops", k.Trials, "left out with transport or log mem")
	}
}

func (s Scenario) plannedClosed() time.Duration {
	const trial = time.Second // estimated duration of a failover trial, excluding its settle time
	points := len(s.Closed.Proposers) * len(SizesOf(s.Closed))
	total := s.runOverhead()
	if s.System == SystemRaftmark {
		total = 1500 * time.Millisecond // no process startup or read-back is needed
	}
	total += time.Duration(points) * time.Duration(s.Closed.Warmup+s.Closed.Duration)
	if k := s.Stops; k != nil {
		total += time.Duration(k.Trials) * (time.Duration(k.Settle) + trial)
	}
	return total
}
