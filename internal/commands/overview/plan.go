package overview

import (
	"cmp"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/internal/harness/applies"
)

// Plan holds the choices of a command line that decide which parts run, and how.
type Plan struct {
	Compared string        // the axis with several values, or ""
	Features []string      // for package applies
	Budget   time.Duration // of all parts together; 0 for the default
	NoHints  bool          // a setting excludes the arms with disconnect hints
}

// Foreign reports whether the system is not raftmark's own cluster.
func (p Plan) Foreign() bool {
	return slices.Contains(p.Features, applies.Testbed) || slices.Contains(p.Features, applies.Service)
}

// budgeted reports whether a part is measured until it is decided.
func (p Plan) budgeted(part string) bool {
	return (p.Compared != "" || (p.Budget > 0 && !p.Foreign())) && (part == overview.Latency || part == overview.Capacity)
}

const (
	// comparedBudget is the default budget of a comparing overview.
	comparedBudget = 4 * time.Minute
	// foreignRate is a light load for systems that are ten times slower than raftmark.
	foreignRate = 200
)

// Adapt changes a shortened part, before the flags apply. The compared axis takes the place of the part's own.
func (p Plan) Adapt(s *bench.Scenario) {
	if (p.Compared != "" || p.Foreign()) && s.Name != overview.Batching {
		s.Transport = "tcp"
		s.Axes = nil
		s.Description = ""
	}
	if p.NoHints {
		delete(s.Axes, "disconnect_hints")
		s.Description = ""
	}
	if p.budgeted(s.Name) {
		s.Runs = 1
		s.Steady = max(s.Steady, bench.Duration(2*time.Second)) // a round's start and checks take as long
	}
	if p.Compared != "" && s.Name == overview.Standard {
		s.Runs = 2
	}

	if p.Foreign() {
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

// FollowNetwork raises the limits and the lengths of a shortened part that are too low for its round trip, which is the
// measured one plus the emulated one. given reports whether the user has set a flag or an axis.
func FollowNetwork(s *bench.Scenario, measured time.Duration, given func(string) bool) {
	var trip bench.Duration
	arms, _ := bench.Arms(*s) // the caller has validated them
	for _, arm := range arms {
		trip = max(trip, bench.Duration(measured)+2*arm.Scenario.Link.Delay)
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
		if s.Budget > 0 {
			raise("budget", &s.Budget, 4000) // about seven rounds of two sides
		}
		const perS, clientsMax = 40_000, 4096 // enough clients that the round trip alone allows this rate
		if !given("clients") {
			s.Capacity.Clients[0] = max(s.Capacity.Clients[0], min(clientsMax, int(perS*time.Duration(trip).Seconds())))
		}
	}
}

// RoundTrip returns the longest round trip of a write on hosts: from the client to a node, and on to another node.
// It is rounded up to a power of two in milliseconds, so that repeats get the same load and stay comparable.
func RoundTrip(found bench.HostsFound) time.Duration {
	var clientUs float64
	for _, host := range found.Hosts {
		if host.RoundTripUs.P50 != nil {
			clientUs = max(clientUs, *host.RoundTripUs.P50)
		}
	}
	trip := time.Millisecond
	for trip < found.Slowest()+time.Duration(clientUs)*time.Microsecond {
		trip *= 2
	}
	return trip
}
