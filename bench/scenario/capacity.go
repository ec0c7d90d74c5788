package scenario

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

func capacityKind() Kind {
	return Kind{
		Section:    SectionCapacity,
		replicates: true,
		clientPort: true,
		selected:   func(s Scenario) bool { return s.Capacity != nil },
		defaults:   func(s *Scenario) { s.Capacity = new(DefaultCapacity()) },
		validate:   Scenario.validateCapacity,
		planned:    Scenario.plannedCapacity,
		ignores:    capacityIgnores,
	}
}

func capacityIgnores(s Scenario) []effectRule {
	const why = "the scenario is a closed loop, whose clients send as fast as they get replies"
	return []effectRule{
		{true, why, "load.rate>capacity.clients load.lag_tolerance"},
		{s.Open == nil, why, "load.max_inflight>capacity.clients load.schedule"},
	}
}

// Capacity configures a closed loop through the client port: each client sends its next operation when it has the reply
// to the previous one. Each number of clients gets the scenario's warm-up and steady phase, on the same cluster.
type Capacity struct {
	Clients    []int `yaml:"clients"`
	ClientsMax int   `yaml:"clients_max,omitempty"`
	CheckOneIn int   `yaml:"check_one_in,omitempty"`
}

// clientsGrowth is the factor between the levels that capacity.clients_max adds.
const clientsGrowth = 4

// checkOneInMax keeps the sample of capacity.check_one_in large enough to find a loss.
const checkOneInMax = 64

// Levels returns the numbers of clients that a run may measure: those of c.Clients, and then those up to c.ClientsMax.
func Levels(c *Capacity) []int {
	levels := slices.Clone(c.Clients)
	if len(levels) == 0 {
		return nil
	}

	for n := slices.Max(levels); n > 0 && n < min(c.ClientsMax, loadgen.ClientsMax); {
		n = min(n*clientsGrowth, c.ClientsMax)
		levels = append(levels, n)
	}
	return levels
}

// DefaultCapacity returns the defaults of the capacity section.
func DefaultCapacity() Capacity { return Capacity{Clients: []int{1, 64, 1024}} }

// UnmarshalYAML decodes the section. Absent keys keep their defaults.
func (c *Capacity) UnmarshalYAML(unmarshal func(any) error) error {
	type plain Capacity
	*c = DefaultCapacity()
	return unmarshal((*plain)(c))
}

func (c *Capacity) clone() *Capacity {
	if c == nil {
		return nil
	}
	clone := *c
	clone.Clients = slices.Clone(c.Clients)
	return &clone
}

func (s Scenario) validateCapacity(f *fieldErrors) {
	const at, bound = "capacity.clients", " with a closed loop (capacity)"
	clients := s.Capacity.Clients
	f.need(len(s.selectedKinds()) == 1, SectionCapacity, "set", "left out with a %s section", KindOf(s).Section)
	f.need(len(s.Faults) == 0, "faults", len(s.Faults), "empty"+bound)
	f.need(s.SlowFollower == 0, "slow_follower", s.SlowFollower, "0"+bound)
	f.need(!Moves(s.Load), "load.schedule", quoted(s.Load.Schedule), "left out"+bound)
	f.need(len(clients) > 0, at, clients, "at least one number")
	limit := min(loadgen.ClientsMax, loadgen.InflightBytes/max(1, int64(s.Workload().PayloadMax())))
	for i, n := range clients {
		f.need(n >= 1 && int64(n) <= limit && !slices.Contains(clients[:i], n), fmt.Sprintf("%s[%d]", at, i), n,
			"1 to %d, and listed once", limit)
	}
	f.need(s.Capacity.ClientsMax >= 0 && int64(s.Capacity.ClientsMax) <= limit, "capacity.clients_max",
		s.Capacity.ClientsMax, "0 to %d", limit)
	f.need(s.Capacity.CheckOneIn >= 0 && s.Capacity.CheckOneIn <= checkOneInMax, "capacity.check_one_in",
		s.Capacity.CheckOneIn, "0 to %d", checkOneInMax)

	s.validateOpen(f)
	if o := s.Open; o != nil {
		f.need(o.TailMax == 0, "open.tail_max", o.TailMax, "left out"+bound)
		f.need(slices.IsSorted(o.Rates) && !slices.ContainsFunc(o.Rates, func(r Rate) bool { return r > 1e6 }),
			"open.rates", o.Rates, "in ascending order, and at most 1000000/s"+bound)
	}
}

// plannedCapacity doubles the time under load for lead-ins, background work and the checks. It assumes that
// capacity.clients_max adds one level.
func (s Scenario) plannedCapacity() time.Duration {
	levels := min(len(Levels(s.Capacity)), len(s.Capacity.Clients)+1)
	return s.runOverhead() + time.Duration(levels)*time.Duration(s.Warmup+s.Steady)*2
}
