package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
)

// Host holds the measurements by which the parts are sized. A field is 0 until it is measured.
type Host struct {
	RoundTrip time.Duration // see [RoundTrip]
	Fsync     time.Duration // see [Fsync]
}

// diskStep holds the sizes for a range of fsync times.
type diskStep struct {
	from    time.Duration // the minimum fsync time
	write   time.Duration // the assumed latency of a write under load
	clients int           // of a closed loop; 0 for the default
	conns   int           // 0 for the default
}

// diskSteps are few and wide, so that repeats on one host get the same sizes and stay comparable.
func diskSteps() []diskStep {
	return []diskStep{
		{},
		{from: 2500 * time.Microsecond, write: 25 * time.Millisecond, clients: 4096, conns: 16},
		{from: 15 * time.Millisecond, write: 62500 * time.Microsecond, clients: 8192, conns: 16},
		{from: 50 * time.Millisecond, write: 250 * time.Millisecond, clients: 16384, conns: 16},
	}
}

const (
	// A connection carries up to connRequests requests at once, and the default connections defaultRequests.
	connRequests, defaultRequests = 1024, 4096
	// inflightBytesMax bounds the values that added clients have in flight. A node would not read more.
	inflightBytesMax = 64 << 20
	// tripPerS is the rate that the round trip alone must allow the clients.
	tripPerS = 40_000
)

// sizer changes one part.
type sizer struct {
	*scenario.Scenario
	given   func(string) bool
	trip    time.Duration
	disk    diskStep
	changes []string
}

// Size raises the limits, the clients and the lengths of a shortened part that are too low for its round trip and its
// fsync time. Each is the measured one plus the emulated one. given reports whether the user has set a flag or an axis,
// which then stays. Size returns a sentence that says what it chose, or "" if the part keeps its defaults.
func Size(s *scenario.Scenario, host Host, given func(string) bool) string {
	z := sizer{Scenario: s, given: given}
	var fsync time.Duration
	arms, _ := scenario.Arms(*s) // the caller has validated them
	for _, arm := range arms {
		a := arm.Scenario
		_, _, slowest := scenario.SlowestLink(a)
		z.trip = max(z.trip, host.RoundTrip+max(slowest, 2*time.Duration(a.Link.Delay)))
		if a.Log != "mem" && a.Sync != "none" {
			fsync = max(fsync, host.Fsync+a.SyncDelay.Max)
		}
	}
	for _, step := range diskSteps() {
		if fsync >= step.from {
			z.disk = step
		}
	}

	z.useSlices(arms)
	if scenario.InLab(*s) && s.Capacity == nil { // until the congestion windows have opened
		z.raise("warmup", "warmup", &z.Warmup, z.span(15, 0))
	}
	switch {
	case s.Closed != nil:
		z.sizeInProcess()
	case s.Capacity != nil:
		z.sizeCapacity()
	case s.Name == overview.Latency:
		z.sizeBudget(arms)
	case s.Name == overview.Standard, s.Name == overview.Regions, s.Name == overview.RegionLoss:
		z.sizeBaseline(arms)
	case s.Name == overview.Loaded:
		z.addConnections() // its rate follows the throughput
		z.raise("warmup", "warmup", &z.Warmup, z.span(20, 8))
		z.sizeBaseline(arms)
		z.raise("trial.watch", "trial.watch", &s.Trial.Watch, z.span(8, 8))         // until the backlog has drained
		z.raise("trial.recover", "trial.recover", &s.Trial.Recover, z.span(0, 240)) // a restart takes many fsyncs
	}
	if len(s.Faults) > 0 { // a trial must include the start of the operations that its fault interrupts
		z.raise("trial.settle", "trial.settle", &s.Trial.Settle, z.span(2, 4))
	}
	return z.describe(fsync)
}

// span returns the time of some round trips and some writes to the disk.
func (z *sizer) span(trips, writes time.Duration) time.Duration {
	return trips*z.trip + writes*z.disk.write
}

// raise raises the value of a scenario key to a minimum, unless the user has set it with the flag.
func (z *sizer) raise(flag, key string, value *scenario.Duration, minimum time.Duration) {
	if !z.given(flag) && time.Duration(*value) < minimum {
		*value = scenario.Duration(minimum)
		z.changes = append(z.changes, key+" "+value.String())
	}
}

// addConnections lets raftmark's client keep enough requests in flight. Other systems may have their own clients.
func (z *sizer) addConnections() {
	foreign := slices.Contains([]string{scenario.PlacementTestbed, scenario.PlacementService}, z.Placement)
	if z.disk.conns > 0 && !foreign && !z.given("conns") && !z.given("load.conns") {
		z.Load.Conns = strconv.Itoa(z.disk.conns)
		z.changes = append(z.changes, format.Plural(z.disk.conns, "connection"))
	}
}

// sizeBaseline makes the steady phase before the trials long enough for the p99 by which they judge a recovery.
func (z *sizer) sizeBaseline(arms []scenario.Arm) {
	const operations, lengthMax = 1000, 6 * time.Second

	if scenario.Moves(z.Load) { // it consists of whole repeats of the steps
		return
	}

	length := z.span(32, 32)
	for _, arm := range arms {
		length = max(length, time.Duration(operations/float64(arm.Scenario.Load.Rate)*float64(time.Second)))
	}
	if !z.given("duration") { // not a change to report, because the page quotes no number from this phase
		z.Steady = max(z.Steady, scenario.Duration(min(length, lengthMax)))
	}
}

// sizeBudget gives a comparison in the network lab the time for the rounds of a confidence interval.
func (z *sizer) sizeBudget(arms []scenario.Arm) {
	if z.Budget == 0 || !scenario.InLab(*z.Scenario) {
		return
	}

	var round time.Duration
	for _, arm := range arms {
		round += scenario.PlannedRun(arm.Scenario)
	}
	z.raise("budget", "budget", &z.Budget, (stats.BlocksMin * round).Round(10*time.Second))
}

func (z *sizer) sizeInProcess() {
	z.raise("warmup", "closed.warmup", &z.Closed.Warmup, z.span(20, 20)) // the proposers double with each write
	z.raise("duration", "closed.duration", &z.Closed.Duration, z.span(12, 16))
	if z.Open != nil { // the first writes find the disk idle, so the latency rises at first
		z.raise("warmup", "open.warmup", &z.Open.Warmup, z.span(0, 4))
		z.raise("duration", "open.duration", &z.Open.Duration, z.span(0, 24))
	}
}

// sizeCapacity gives a closed loop enough clients that neither the round trip nor the disk limits it by its latency
// alone. A service may have other users, so the disk adds none there.
func (z *sizer) sizeCapacity() {
	z.addConnections()
	if c := z.Capacity; !z.given("clients") {
		clients := min(defaultRequests, int(tripPerS*z.trip.Seconds()))
		if z.Placement != scenario.PlacementService {
			clients = max(clients, z.disk.clients)
		}

		conns, _ := strconv.Atoi(z.Load.Conns) // 0 unless it is a number
		clients = min(clients, max(defaultRequests, min(conns, 64)*connRequests), inflightBytesMax/z.payloadMax())
		if clients > c.Clients[0] {
			c.Clients[0] = clients
			z.changes = append(z.changes, format.Plural(clients, "client"))
		}
	}

	z.raise("warmup", "warmup", &z.Warmup, z.span(20, 8))
	z.raise("duration", "steady", &z.Steady, z.span(60, 32))
	if z.Open != nil {
		z.raise("open.warmup", "open.warmup", &z.Open.Warmup, z.span(8, 4))
		z.raise("open.duration", "open.duration", &z.Open.Duration, z.span(24, 16))
	}
	if z.Budget > 0 {
		z.raise("budget", "budget", &z.Budget, z.span(4000, 4000)) // about seven rounds of two sides
	}
}

// payloadMax returns the size of the largest value of any arm.
func (z *sizer) payloadMax() int {
	bytes := 1
	arms, _ := scenario.Arms(*z.Scenario) // the caller has validated them
	for _, arm := range arms {
		bytes = max(bytes, arm.Scenario.Workload().PayloadMax())
	}
	return bytes
}

// describe returns the sentence of [Size].
func (z *sizer) describe(fsync time.Duration) string {
	if len(z.changes) == 0 {
		return ""
	}

	var causes []string
	if z.trip > 0 {
		causes = append(causes, "a round trip of "+format.Time(float64(z.trip.Microseconds())))
	}
	if z.disk.from > 0 {
		causes = append(causes, "an fsync of "+format.Time(float64(fsync.Microseconds())))
	}
	if len(causes) == 0 {
		causes = []string{"its load"}
	}
	return fmt.Sprintf("Sized for %s: %s.", format.Listed(causes), format.Listed(z.changes))
}

// Fsync returns the median fsync time of the nodes' disk, or the minimum if it was too slow for enough samples.
func Fsync(c result.Calibration) time.Duration {
	return time.Duration(*cmp.Or(c.FsyncUs.P50, c.FsyncUs.Min, new(0.0)) * float64(time.Microsecond))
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
