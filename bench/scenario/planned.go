package scenario

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/calibrate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/server"
)

// CalibrateEach is the duration of each calibration step, and calibrations is the number of steps.
const (
	CalibrateEach = 800 * time.Millisecond
	calibrations  = 5
)

// runOverhead estimates the time that a run takes in addition to its load: startup, drain and checks.
// Other placements also build a network or reach hosts, and other systems elect their first leader more slowly.
func (s Scenario) runOverhead() time.Duration {
	if s.Placement == PlacementProcess {
		return 2500 * time.Millisecond
	}
	return 6 * time.Second
}

// Planned estimates the duration of all arms and runs, including calibration, on a host that keeps up with the load. It
// returns 0 if the scenario is invalid. systems lists the additional systems that the caller provides. A
// comparison with a budget may end sooner.
func (s Scenario) Planned(systems ...string) time.Duration {
	arms, err := Arms(s, systems...)
	if err != nil {
		return 0
	}

	var round, open time.Duration
	for _, arm := range arms {
		round += KindOf(arm.Scenario).planned(arm.Scenario)
		open += arm.Scenario.Open.planned()
	}

	if s.inShortSlices() && s.Closed == nil { // the clusters start and are checked at the same time
		round -= time.Duration(len(arms)-1) * s.runOverhead()
	}
	if s.Budget > 0 && len(arms) > 1 { // the first round always runs
		return max(time.Duration(s.Budget), calibrationPlanned(arms)+round+open)
	}

	if s.Open.InRun(s.Runs) {
		open *= time.Duration(s.Runs)
	} else if s.Open != nil {
		open *= time.Duration(s.Open.Runs)
	}
	return calibrationPlanned(arms) + time.Duration(s.Runs)*round + open
}

// HasPreload reports whether any arm writes its keys before the warm-up. [Scenario.Planned] omits that time, because it
// depends on the system.
func (s Scenario) HasPreload(systems ...string) bool {
	arms, _ := Arms(s, systems...) // an invalid scenario has none
	for _, arm := range arms {
		if KindOf(arm.Scenario).clientPort && Preloads(arm.Scenario) {
			return true
		}
	}
	return false
}

// PlannedRun estimates the length of one run of a scenario without axes.
func PlannedRun(s Scenario) time.Duration { return KindOf(s).planned(s) + s.Open.planned() }

// PlannedOperations estimates the client operations of one run. It returns 0 if the scenario has no steady phase.
func PlannedOperations(s Scenario) float64 {
	if !HasSteady(s) {
		return 0
	}
	warmup := time.Duration(s.Warmup)
	steady := time.Duration(s.Steady)
	trials := KindOf(s).planned(s) - s.runOverhead() - warmup - steady
	return s.Load.operations(warmup, steady) + float64(s.Load.Rate)*trials.Seconds()
}

// loadKeys are the axes that configure the client load.
var loadKeys = [...]string{
	"rate", "schedule", "timeout", "keys", "key_dist", "read_share", "max_inflight", "load.preload", "load.maintenance",
	axisWorkload,
	"load.conns",
}

// payload returns the payload size of the measured commands, in bytes.
func (s Scenario) payload() int {
	if s.Closed != nil {
		return int(s.Closed.Payload)
	}
	return int(s.Load.Payload)
}

// hasFloor reports whether calibration can estimate the minimum commit latency. It cannot for other systems (which have
// their own transport), transport benchmarks (which commit nothing), or tuned transports.
func (s Scenario) hasFloor() bool {
	return KindOf(s).replicates && s.System == SystemRaftmark && !s.tuned() &&
		s.Placement != PlacementRemote && !Foreign(s)
}

// Transports returns the distinct transports that calibration must measure to estimate the arms' minimum latency.
func Transports(arms []Arm) []calibrate.Transport {
	var all []calibrate.Transport
	for _, arm := range arms {
		s := arm.Scenario
		if !s.hasFloor() || s.Nodes < 2 || s.Transport == server.TransportMem {
			continue
		}
		t := s.calibrated()
		if !slices.ContainsFunc(all, func(o calibrate.Transport) bool {
			return o.Name == t.Name && o.PayloadBytes == t.PayloadBytes && o.Link == t.Link
		}) {
			all = append(all, t)
		}
	}
	return all
}

// FloorUs estimates the minimum commit latency from the calibration's medians: the client's round trip to the leader,
// plus the time until the entry is durable on a majority (see R15 in docs/contributing/rules.md). All followers
// share one host, so they are treated as equal. It returns nil if the calibration lacks a component.
func FloorUs(s Scenario, c *result.Calibration) *float64 {
	client := 0.0
	disk := 0.0
	peer := 0.0
	if !s.hasFloor() {
		return nil
	}
	if KindOf(s).clientPort {
		if c.RTTUs.P50 == nil {
			return nil
		}
		client = float64(clientTrip(s, s.bestLeader()).Nanoseconds()) / 1000
		if s.measured == nil { // a measured round trip includes the network stack
			client += *c.RTTUs.P50
		}
	}
	if DurabilityOf(s) == result.DurabilityFsync {
		if c.FsyncUs.P50 == nil {
			return nil
		}
		disk = *c.FsyncUs.P50 + float64(s.SyncDelay.Min.Nanoseconds())/1000
	}

	if s.Nodes > 1 {
		want := s.calibrated()
		i := slices.IndexFunc(c.Transports, func(t result.TransportRTT) bool {
			return t.Name == want.Name && t.PayloadBytes == want.PayloadBytes && t.Link == want.Link
		})
		if i < 0 || c.Transports[i].RTTUs.P50 == nil {
			return nil
		}
		peer = *c.Transports[i].RTTUs.P50 + float64(QuorumTrip(s, s.bestLeader()).Nanoseconds())/1000
	}

	floor := client + peer + disk
	return &floor
}

// calibrationPlanned returns how long the calibration takes.
func calibrationPlanned(arms []Arm) time.Duration {
	return calibrations*CalibrateEach + time.Duration(len(Transports(arms)))*calibrate.TransportEachMax
}
