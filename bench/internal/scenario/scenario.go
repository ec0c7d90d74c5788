package scenario

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// The placements.
const (
	PlacementProcess = "process" // an operating system process a node
	PlacementInproc  = "inproc"  // all nodes in this process; closed loop at the core
	PlacementRemote  = "remote"  // a process a node, each on a host of its own
)

// The systems.
const (
	SystemRaftmark = "raftmark"
	SystemFloor    = "floor"
)

// The values of Scenario.Tracing.
const (
	TracingOn  = "on"
	TracingOff = "off"
)

// Scenario is one experiment: a system, a load, faults, and how often all of that is repeated. [Default] is the
// starting point; a YAML file names what differs. A field that is set to an impossible value, zero included, is an
// error and never a default.
type Scenario struct {
	// Name names the result directory and the report: letters, digits, '-', '_' and '.'.
	Name string `yaml:"name"`
	// Description says in a sentence what the scenario shows.
	Description string `yaml:"description,omitempty"`
	// Placement is process, inproc, or netns: a process a node, each on a network of its own, which needs Linux; remote:
	// each on a host of its own, which --hosts sets; or service: a cluster that is already there, which has settings of
	// its own. Default process.
	Placement string `yaml:"placement"`
	// Nodes is the size of the cluster, 1 to 9. Default 3.
	Nodes int `yaml:"nodes"`
	// Transport between nodes: tcp, tls, quic or mem (mem with inproc only). Default tcp.
	Transport string `yaml:"transport"`
	// Tuning is what only some transports can do.
	Tuning `yaml:",inline"`
	// Log is the storage of the raft log: pebble, segments or mem. Default pebble.
	Log string `yaml:"log"`
	// Sync is the durability class of log pebble: fsync, or none, which waits for no disk. Default fsync.
	Sync string `yaml:"sync"`
	// RequireStable makes the result invalid when the nodes' data are not on storage that keeps what was synced, as far
	// as calibration can tell. Default false: it is noted, on the page and in the result.
	RequireStable bool `yaml:"require_stable,omitempty"`
	// Machine is the state machine: pebble, mem or null. Default pebble.
	Machine string `yaml:"machine"`
	// Heartbeat is the leader's heartbeat interval, 1 ms or more and below election.min. Default 50 ms.
	Heartbeat Duration `yaml:"heartbeat"`
	// Election bounds the randomized election timeout.
	Election Election `yaml:"election"`
	// Tick is the clock of the nodes' cores, which the three times above are rounded to: 1 ms to the heartbeat. Default
	// that of a node. Lower: finer timeouts, more wake-ups.
	Tick Duration `yaml:"tick,omitempty"`
	// DiskStallMax is how long one write of the log may take before a node neither leads nor stands for election, or off.
	// Default 1 s.
	DiskStallMax StallLimit `yaml:"disk_stall_max"`
	// DiskDelay is how much longer each sync takes with the fault leader-disk-slow. Default 20 ms.
	DiskDelay Duration `yaml:"disk_delay,omitempty"`
	// SyncDelay is how much longer each sync of the log takes at each node, all the time, as on a slower disk; at most a
	// quarter of election.min. Default 0. No fault of the disk may be among the faults then.
	SyncDelay Duration `yaml:"sync_delay,omitempty"`
	// Tracing is on, or off: whether the nodes note the steps of sampled entries. Default on.
	Tracing string `yaml:"tracing,omitempty"`
	// Link are the conditions of the links between nodes. Default: as they are.
	Link Link `yaml:"link,omitempty"`
	// Links are those between single nodes, with placement netns. Default none: all are alike.
	Links []PairLink `yaml:"links,omitempty"`
	// ClientLink are the conditions between the clients and each node, with placement netns. Default: as they are.
	ClientLink Link `yaml:"client_link,omitempty"`
	// RetransmitMin is the least time after which the kernel's TCP sends again what was not acknowledged, with placement
	// netns, in whole milliseconds. Default: the kernel's 200 ms.
	RetransmitMin Duration `yaml:"retransmit_min,omitempty"`
	// Raft are limits of the nodes; what is left out is the node's default. See server.RaftLimits.
	Raft server.RaftLimits `yaml:"raft,omitempty"`
	// Node are further settings of each node, by the keys of its configuration file, as in client.keys_max: 100; what the
	// scenario has a key of its own for is refused. An axis of one is called node.KEY. Default none.
	Node map[string]string `yaml:"node,omitempty"`
	// SlowFollower is the share of the time, 0 to 0.9, that one follower is stopped, in turns of 100 ms, while the load
	// runs; one that leads is let alone. Default 0.
	SlowFollower float64 `yaml:"slow_follower,omitempty" unit:"share"`
	// Load is what the clients do.
	Load Load `yaml:"load"`
	// Warmup runs the load without measuring. Default 3 s.
	Warmup Duration `yaml:"warmup"`
	// Steady is the measured phase without faults, 1 s or more. Default 10 s.
	Steady Duration `yaml:"steady"`
	// Faults are the trials of a run, in an order shuffled from the seed. Default none.
	Faults []FaultPlan `yaml:"faults,omitempty"`
	// Trial bounds the steps of a trial.
	Trial TrialLimits `yaml:"trial"`
	// Runs is how often each arm is run, each time with a fresh cluster. Default 1.
	Runs int `yaml:"runs"`
	// Seed decides arrivals, keys, the order of faults and their instants. Default 1.
	Seed uint64 `yaml:"seed"`
	// System is what is measured: raftmark, or with a closed loop also floor, a replicated log with nothing but physics
	// (package floor), or one that the runner was given (Options.Systems), of which transport, log and
	// machine say nothing. Default raftmark.
	System string `yaml:"system,omitempty"`
	// Closed measures a closed loop at the core; it needs placement inproc, and replaces load, steady and faults.
	Closed *Closed `yaml:"closed,omitempty"`
	// Open measures an open loop at the core after the closed one. It needs Closed.
	Open *Open `yaml:"open,omitempty"`
	// Stops end the leader under an open loop at the core, after the others. It needs Closed.
	Stops *Stops `yaml:"stops,omitempty"`
	// Course leads the cluster through a fixed order of steps under the load, once in each run; it replaces faults.
	Course *Course `yaml:"course,omitempty"`
	// Exchange measures transports alone, without raft; it replaces load, steady and faults.
	Exchange *Exchange `yaml:"exchange,omitempty"`
	// Saturation searches for the highest rate that the cluster holds; it replaces load.rate, warmup, steady and faults.
	Saturation *Saturation `yaml:"saturation,omitempty"`
	// Axes are the matrix: each key is a field (see [AxisKeys]) and its values; the arms are all combinations.
	Axes map[string][]string `yaml:"axes,omitempty"`
}

// Election bounds the election timeout: each one is drawn uniformly from [Min, Max).
type Election struct {
	// Min is above the heartbeat. Default 150 ms. Raised, leaders are replaced later and less often without need.
	Min Duration `yaml:"min"`
	// Max is above election.min. Default 300 ms. Raised, split votes become rarer.
	Max Duration `yaml:"max"`
	// RoundTrips is how many round trips of the slowest link an election timeout has at the least, with placement netns
	// and the default times: where that is more than election.min, all of them grow. Default 10.
	RoundTrips int `yaml:"round_trips,omitempty"`
}

// Default returns the scenario of which a file names the differences.
func Default() Scenario {
	const ms = Duration(time.Millisecond)
	return Scenario{
		Name:         "custom",
		Placement:    PlacementProcess,
		System:       SystemRaftmark,
		Tracing:      TracingOn,
		Nodes:        3,
		Transport:    "tcp",
		Log:          "pebble",
		Sync:         string(storage.SyncFsync),
		Machine:      "pebble",
		Heartbeat:    50 * ms,
		Election:     Election{Min: 150 * ms, Max: 300 * ms},
		DiskStallMax: StallLimit(server.DefaultDiskStallMax), DiskDelay: 20 * ms,
		Load: Load{
			Rate: 2000, Schedule: "poisson", Payload: 128, Keys: 10_000, KeyDist: "uniform",
			ReadShare: 0.1, MaxInflight: 8192, Timeout: 10_000 * ms,
		},
		Warmup: 3000 * ms,
		Steady: 10_000 * ms,
		Trial:  TrialLimits{Settle: 500 * ms, Watch: 1000 * ms, Recover: 15_000 * ms},
		Runs:   1,
		Seed:   1,
	}
}

// Clone returns a deep copy.
func (s Scenario) Clone() Scenario {
	s.Faults = slices.Clone(s.Faults)
	s.Links = slices.Clone(s.Links)
	s.Load.Steps = slices.Clone(s.Load.Steps)
	s.Closed, s.Open, s.Stops, s.Course = s.Closed.clone(), s.Open.clone(), copyOf(s.Stops), copyOf(s.Course)
	s.Exchange = s.Exchange.clone()
	s.Saturation = s.Saturation.clone()
	s.Node = maps.Clone(s.Node)
	axes := maps.Clone(s.Axes)
	for key, values := range axes {
		axes[key] = slices.Clone(values)
	}
	s.Axes = axes
	return s
}

// HasSteady says whether the kind of experiment has a steady phase under one load, and all else under it, too.
func HasSteady(s Scenario) bool { return s.Exchange == nil && s.Closed == nil && s.Saturation == nil }

// plannedRun estimates one run of an arm.
func (s Scenario) plannedRun() time.Duration {
	const election = time.Second // of a kill: the outage, the restart
	switch {
	case s.Exchange != nil:
		return s.Exchange.planned()
	case s.Closed != nil:
		return runOverhead + s.inprocPlanned()
	case s.Saturation != nil:
		return runOverhead + s.Saturation.planned()
	}
	one := runOverhead + time.Duration(s.Warmup+s.Steady)
	if s.Course != nil {
		one += s.Course.planned()
	}
	for _, plan := range s.Faults {
		each := time.Duration(s.Trial.Settle+s.Trial.Watch) + election + fault.Of(plan.Kind).StepsTake(s.Nodes)
		one += time.Duration(plan.Trials) * each
	}
	return one
}

// copyOf returns a copy of what a pointer points to; nil of none.
func copyOf[T any](p *T) *T {
	if p == nil {
		return nil
	}
	copied := *p
	return &copied
}

// The bounds of a scenario.
const (
	nodesMax        = 9
	payloadBytesMin = loadgen.IDBytes
	payloadBytesMax = 1 << 20
	trialsMax       = 10_000
	runsMax         = 1000
	inflightMax     = 1 << 20
	keysMax         = 10_000_000
	proposersMax    = 1 << 16
	batchMax        = 1 << 10
	armsMax         = 64
	// operationsPerRunMax bounds the memory of a run: all operations of a run are kept until it was checked.
	operationsPerRunMax = 4_000_000
	// OperationsKeptMax is how many are kept, those of the trials included, whose number nobody knows before.
	OperationsKeptMax = 1 << 22
	// openCommandsMax bounds what a point of an open loop at the core writes; only its histograms are kept.
	openCommandsMax = 50_000_000
	phaseMax        = Duration(24 * time.Hour)
)

// FieldError is one thing that is wrong with a scenario.
type FieldError struct {
	Field string // as in the file: load.rate
	Value any
	Bound string // what it must be
}

// Error implements error.
func (f *FieldError) Error() string {
	return fmt.Sprintf("%s is %v: must be %s", f.Field, f.Value, f.Bound)
}

// faults collects what is wrong.
type faults []error

func (f *faults) need(ok bool, field string, value any, bound string, args ...any) {
	if !ok {
		*f = append(*f, &FieldError{Field: field, Value: value, Bound: fmt.Sprintf(bound, args...)})
	}
}

func (f *faults) oneOf(field, value string, allowed ...string) {
	f.need(slices.Contains(allowed, value), field, quoted(value), "one of %s", strings.Join(allowed, ", "))
}

func quoted(value string) string { return fmt.Sprintf("%q", value) }

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

// Validate returns all that is wrong with s, as joined [FieldError]s, or nil. It looks at s itself; see [Arms] for the
// combinations of its axes. others are systems that the runner was given beside its own.
func (s Scenario) Validate(others ...string) error {
	var f faults
	s = s.paced()
	f.need(validName.MatchString(s.Name), "name", quoted(s.Name),
		"1 to 64 letters, digits, '-', '_' or '.'")
	f.oneOf("placement", s.Placement, PlacementProcess, PlacementInproc, PlacementNetns, PlacementRemote,
		PlacementService)
	f.oneOf("system", s.System, append([]string{SystemRaftmark, SystemFloor}, others...)...)
	f.need(s.System == SystemRaftmark || s.Closed != nil, "system", quoted(s.System), "raftmark, but with closed")
	f.need(s.Nodes >= 1 && s.Nodes <= nodesMax, "nodes", s.Nodes, "1 to %d", nodesMax)
	s.validateTransport(&f)
	f.oneOf("log", s.Log, server.StoragePebble, server.StorageSegments, server.StorageMem)
	f.oneOf("tracing", s.Tracing, TracingOn, TracingOff)
	f.oneOf("sync", s.Sync, string(storage.SyncFsync), string(storage.SyncNone))
	f.oneOf("machine", s.Machine, "pebble", "mem", "null")
	f.need(!Processes(s) || s.Log != server.StorageMem || s.Machine != server.StoragePebble, "machine",
		quoted(s.Machine), "mem or null with log mem: it must not outlive its log")
	f.need(s.DiskStallMax == StallLimit(server.StallOff) || s.DiskStallMax >= StallLimit(server.DefaultTickInterval),
		"disk_stall_max", s.DiskStallMax, "%s or more, or off", server.DefaultTickInterval)
	f.need(s.DiskDelay > 0 && s.DiskDelay <= Duration(fault.DelayMax), "disk_delay", s.DiskDelay,
		"above 0s and at most %s", fault.DelayMax)
	f.need(s.Heartbeat >= Duration(time.Millisecond), "heartbeat", s.Heartbeat, "1ms or more")
	f.need(s.Heartbeat < s.Election.Min, "heartbeat", s.Heartbeat, "below election.min (%s)", s.Election.Min)
	f.need(s.Tick == 0 || s.Tick >= Duration(time.Millisecond) && s.Tick <= s.Heartbeat, "tick", s.Tick,
		"1ms to the heartbeat (%s)", s.Heartbeat)
	f.need(s.Tick == 0 || Processes(s), "tick", s.Tick, "left out with placement %s", s.Placement)
	f.need(s.Election.Max > s.Election.Min, "election.max", s.Election.Max,
		"above election.min (%s)", s.Election.Min)
	f.need(s.Election.Max <= Duration(time.Minute), "election.max", s.Election.Max, "1m or less")
	f.need(s.Runs >= 1 && s.Runs <= runsMax, "runs", s.Runs, "1 to %d", runsMax)
	f.need(s.SlowFollower >= 0 && s.SlowFollower <= 0.9, "slow_follower", s.SlowFollower, "0 to 0.9")
	f.need(s.SlowFollower == 0 || s.Nodes >= 3 && s.Closed == nil, "slow_follower", s.SlowFollower,
		"0 with nodes %d, or with a closed section", s.Nodes)
	s.validateLink(&f)
	s.validateLab(&f)
	s.validateSyncDelay(&f)
	s.validateLoad(&f)
	s.validatePhases(&f)
	s.validateClosed(&f)
	s.validateRaft(&f)
	s.validateNode(&f)
	s.validateCourse(&f)
	s.validateExchange(&f)
	s.validateSaturation(&f)
	s.validateService(&f)
	return errors.Join(f...)
}
