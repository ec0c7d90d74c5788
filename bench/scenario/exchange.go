package scenario

import (
	"fmt"
	"slices"
	"time"
)

func exchangeKind() Kind {
	return Kind{
		Section:  SectionExchange,
		selected: func(s Scenario) bool { return s.Exchange != nil },
		defaults: func(s *Scenario) { s.Exchange = new(DefaultExchange()) },
		validate: Scenario.validateExchange,
		planned:  Scenario.plannedExchange,
		ignores:  exchangeIgnores,

		payloadKey:  "exchange.sizes",
		copyPayload: func(s *Scenario) { s.Exchange.Sizes = []Size{s.Load.Payload} },
	}
}

func exchangeIgnores(Scenario) []effectRule {
	return []effectRule{{true, "the scenario measures transports alone, without Raft, disks or clients",
		"load.payload>exchange.sizes load.rate>exchange.in_flight load.max_inflight>exchange.in_flight " +
			"closed.batch>exchange.in_flight warmup>exchange.warmup steady>exchange.duration " +
			"heartbeat>exchange.heartbeat_every " + clusterKeys + electionKeys +
			"nodes require_stable allow_volatile tick disk_stall_max disk_delay sync_delay slow_follower load trial node"}}
}

// Exchange configures a transport benchmark: two processes exchange messages without Raft.
type Exchange struct {
	Sizes          []Size   `yaml:"sizes"`
	InFlight       []int    `yaml:"in_flight"`
	Warmup         Duration `yaml:"warmup"`
	Duration       Duration `yaml:"duration"`
	Lanes          Duration `yaml:"lanes"`
	HeartbeatEvery Duration `yaml:"heartbeat_every"`
	Snapshot       Size     `yaml:"snapshot"`
	HeartbeatMax   Duration `yaml:"heartbeat_max"`
	Connections    int      `yaml:"connections"`
}

// DefaultExchange returns the defaults of the exchange section.
func DefaultExchange() Exchange {
	const ms = Duration(time.Millisecond)
	return Exchange{
		Sizes:          []Size{64, 256, 1 << 10, 16 << 10, 128 << 10, 1 << 20},
		InFlight:       []int{1, 4, 16, 64, 256},
		Warmup:         25 * ms,
		Duration:       240 * ms,
		Lanes:          650 * ms,
		HeartbeatEvery: ms,
		Snapshot:       64 << 20,
		HeartbeatMax:   50 * ms,
		Connections:    9,
	}
}

// UnmarshalYAML decodes the section. Absent keys keep their defaults.
func (x *Exchange) UnmarshalYAML(unmarshal func(any) error) error {
	type plain Exchange
	*x = DefaultExchange()
	return unmarshal((*plain)(x))
}

// Limits of a transport benchmark.
const (
	exchangeSizeMax   = 4 << 20
	exchangeFlightMax = 4096
	// ExchangeWindowMax bounds the in-flight bytes of an echo loop: half of a transport's per-peer queue.
	ExchangeWindowMax = 16 << 20
	exchangePointsMax = 400
)

// clone returns a deep copy.
func (x *Exchange) clone() *Exchange {
	x = copyOf(x)
	if x != nil {
		x.Sizes, x.InFlight = slices.Clone(x.Sizes), slices.Clone(x.InFlight)
	}
	return x
}

func (s Scenario) validateExchange(f *fieldErrors) {
	x := s.Exchange
	const at = "exchange."
	second := Duration(time.Second)
	f.need(s.Closed == nil && s.Course == nil && len(s.Faults) == 0, "exchange", "set",
		"left out with closed, course or faults")
	f.need(len(x.Sizes) > 0, at+"sizes", "empty", "one size or more")
	for i, size := range x.Sizes {
		f.need(size >= 1 && size <= exchangeSizeMax, fmt.Sprintf("%ssizes[%d]", at, i), size, "1B to %dB", exchangeSizeMax)
	}

	f.need(len(x.InFlight) > 0, at+"in_flight", "empty", "one number or more")
	for i, n := range x.InFlight {
		f.need(n >= 1 && n <= exchangeFlightMax, fmt.Sprintf("%sin_flight[%d]", at, i), n, "1 to %d", exchangeFlightMax)
	}

	f.need(len(x.Sizes)*len(x.InFlight) <= exchangePointsMax, at+"sizes", len(x.Sizes),
		"few enough for at most %d combinations with in_flight", exchangePointsMax)
	f.need(x.Warmup >= 0 && x.Warmup <= 60*second, at+"warmup", x.Warmup, "0s to 1m")
	f.need(x.Duration >= second/100 && x.Duration <= 60*second, at+"duration", x.Duration, "10ms to 1m")
	f.need(x.HeartbeatEvery >= second/10_000 && x.HeartbeatEvery <= second, at+"heartbeat_every", x.HeartbeatEvery,
		"100us to 1s")
	f.need(x.Lanes >= x.HeartbeatEvery && x.Lanes <= 60*second, at+"lanes", x.Lanes, "heartbeat_every (%s) to 1m",
		x.HeartbeatEvery)
	f.need(x.Snapshot >= 1<<20 && x.Snapshot <= 1<<30, at+"snapshot", x.Snapshot, "1MiB to 1024MiB")
	f.need(x.HeartbeatMax > 0 && x.HeartbeatMax <= 60*second, at+"heartbeat_max", x.HeartbeatMax,
		"above 0s and at most 1m")
	f.need(x.Connections >= 1 && x.Connections <= 1000, at+"connections", x.Connections, "1 to 1000")
}

func (s Scenario) plannedExchange() time.Duration {
	const (
		start   = 250 * time.Millisecond // process startup and shutdown, and connection setup
		between = 4 * time.Millisecond
		beside  = 60 * time.Millisecond // overhead of each heartbeat measurement
		// backgrounds is the number of background traffic patterns for the heartbeat measurement.
		backgrounds = 4
	)

	x := s.Exchange
	loops := len(x.Sizes) // one streaming measurement per size
	for _, n := range x.InFlight {
		for _, size := range x.Sizes {
			if n*int(size) <= ExchangeWindowMax {
				loops++
			}
		}
	}

	return start + time.Duration(loops)*(time.Duration(x.Warmup+x.Duration)+between) +
		backgrounds*(time.Duration(x.Lanes)+beside)
}
