package overview

import (
	"cmp"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/internal/analysis/overview"
)

// Plan holds the choices of a command line that decide which parts run, and how.
type Plan struct {
	Compared  string // the axis with several values, or ""
	Foreign   bool   // the system is not raftmark's own cluster: --system or --targets
	Elsewhere bool   // the nodes run on other hosts, or from another program
	Running   bool   // --targets
	Lossy     bool
	NoFaults  bool
	Budget    time.Duration // of all parts together; 0 for the default
}

// Omits returns a sentence that says why a built-in part cannot apply, or "".
func (p Plan) Omits(part string) string {
	faults := part == overview.Standard || part == overview.Loaded
	switch {
	case faults && p.NoFaults:
		return "Leader failures are left out, because of `--no-faults`."
	case part == overview.Batching && (p.Foreign || p.Elsewhere):
		return "This question is left out, because it is measured with this program's Raft library, in one process."
	case part == overview.Batching && p.Lossy:
		return "This question is left out, because it is measured in one process, where packet loss is only modeled."
	case part == overview.Throughput && p.Compared != "":
		return "The rate that lasts is left out, because one search per side cannot rank them. `raftmark bench saturation` " +
			"compares it."
	case part == overview.Throughput && p.Running:
		return "The rate that lasts is left out, because a search would overload a running cluster."
	case part == overview.Loaded && p.Compared != "":
		return "The leader kill under a heavy load is left out, because its rate follows from that search."
	}
	return ""
}

// Ignores returns the flags of "raftmark bench" that are meant for the other parts.
func (p Plan) Ignores(part string) []string {
	flags := []string{"no-faults", "budget"} // see Omits and ShareBudget
	if part != overview.Capacity {
		flags = append(flags, "clients")
	}
	if part != overview.Latency && part != overview.Standard {
		flags = append(flags, "rate")
	}
	if part != overview.Standard && part != overview.Loaded {
		flags = append(flags, "trials", "profile")
	}
	if !p.budgeted(part) {
		flags = append(flags, "precision")
	}
	return flags
}

// budgeted reports whether a part is measured until it is decided.
func (p Plan) budgeted(part string) bool {
	return (p.Compared != "" || p.Budget > 0 && !p.Foreign) && (part == overview.Latency || part == overview.Capacity)
}

const (
	// comparedBudget is the default budget of a comparing overview.
	comparedBudget = 4 * time.Minute
	// foreignRate is a light load for systems that are ten times slower than raftmark.
	foreignRate = 200
)

// Adapt changes a shortened part, before the flags apply. The compared axis takes the place of the part's own.
func (p Plan) Adapt(s *bench.Scenario) {
	if (p.Compared != "" || p.Foreign) && s.Name != overview.Batching {
		s.Transport, s.Axes, s.Description = "tcp", nil, ""
	}
	if p.budgeted(s.Name) {
		s.Runs = 1
		s.Steady = max(s.Steady, bench.Duration(2*time.Second)) // a round's start and checks take as long
	}
	if p.Compared != "" && s.Name == overview.Standard {
		s.Runs = 2
	}
	if p.Foreign {
		s.Tracing = bench.DefaultScenario().Tracing
		if slices.Contains([]string{overview.Latency, overview.Standard}, s.Name) {
			s.Load.Rate = foreignRate
		} else if s.Saturation != nil {
			s.Saturation.From = foreignRate * 2
		}
	}
}

// ShareBudget gives a part its share of the budget, if it is measured until it is decided.
func (p Plan) ShareBudget(s *bench.Scenario) {
	if p.budgeted(s.Name) && (p.Compared != "" || len(s.Axes) > 0) {
		s.Budget = bench.Duration(cmp.Or(p.Budget, comparedBudget) / 2)
	}
}

// FollowNetwork raises the limits and the lengths of a shortened part that are too low for its round trip. given
// reports whether the user has set a flag or an axis.
func FollowNetwork(s *bench.Scenario, given func(string) bool) {
	var trip bench.Duration
	arms, _ := bench.Arms(*s) // the caller has validated them
	for _, arm := range arms {
		trip = max(trip, 2*arm.Scenario.Link.Delay)
	}
	raise := func(flag string, d *bench.Duration, trips bench.Duration) {
		if !given(flag) {
			*d = max(*d, trips*trip)
		}
	}
	switch {
	case s.Saturation != nil:
		raise("slo_p99", &s.Saturation.SLOP99, 5)
	case s.Closed != nil:
		raise("warmup", &s.Closed.Warmup, 20) // the proposers double with each round trip
		raise("duration", &s.Closed.Duration, 12)
	case s.Capacity != nil:
		raise("warmup", &s.Warmup, 20)
		raise("duration", &s.Steady, 60)
		const perS, clientsMax = 40_000, 4096 // enough clients that the round trip alone allows this rate
		if !given("clients") {
			s.Capacity.Clients[0] = max(s.Capacity.Clients[0], min(clientsMax, int(perS*time.Duration(trip).Seconds())))
		}
	}
}
