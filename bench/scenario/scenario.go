package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/scenario/applies"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// The built-in systems under test. SystemFloor is the baseline: a replicated log without Raft.
const (
	SystemRaftmark = "raftmark"
	SystemFloor    = "floor"
)

// SystemWithHints is a value of the axis "system" in a scenario with [Stops]: raftmark with disconnect hints. Unlike
// the axis "disconnect_hints", it does not repeat the other systems.
const SystemWithHints = "raftmark-hints"

// The values of Scenario.Tracing.
const (
	TracingOn  = "on"
	TracingOff = "off"
	TracingAll = "all"
)

// Scenario describes one experiment. Start from [Default]. A zero field is not replaced by its default,
// unless the field is optional. docs/reference/scenarios.md describes each field under its YAML key.
type Scenario struct {
	Name        string `yaml:"name"`
	Description string `yaml:"description,omitempty"`
	Placement   string `yaml:"placement" choice:"process,inproc,netns,remote,service,testbed"`
	Nodes       int    `yaml:"nodes"`
	Program     string `yaml:"program,omitempty"`
	Leader      Place  `yaml:"leader,omitempty"`
	Transport   string `yaml:"transport" choice:"lower"`

	transportkind.Tuning `yaml:",inline"`

	ClientTLS     bool                `yaml:"client_tls,omitempty"`
	Log           string              `yaml:"log" choice:"pebble,segments,mem"`
	Sync          string              `yaml:"sync" choice:"fsync,none"`
	RequireStable bool                `yaml:"require_stable,omitempty"`
	AllowVolatile bool                `yaml:"allow_volatile,omitempty"`
	Machine       string              `yaml:"machine" choice:"pebble,mem,null"`
	Heartbeat     Duration            `yaml:"heartbeat"`
	Election      Election            `yaml:"election"`
	Priorities    map[string]int      `yaml:"priorities,omitempty"`
	Tick          Duration            `yaml:"tick,omitempty"`
	DiskStallMax  StallLimit          `yaml:"disk_stall_max"`
	DiskDelay     Duration            `yaml:"disk_delay,omitempty"`
	SyncDelay     quantity.Spread     `yaml:"sync_delay,omitempty"`
	Tracing       string              `yaml:"tracing,omitempty" choice:"on,off,all"`
	AllOps        bool                `yaml:"all_ops,omitempty"`
	Regions       Regions             `yaml:"regions,omitempty"`
	RoundTrips    RoundTrips          `yaml:"round_trips,omitempty"`
	Clients       Clients             `yaml:"clients,omitempty"`
	LostRegion    string              `yaml:"lost_region,omitempty"`
	Link          Link                `yaml:"link,omitempty"`
	Links         []PairLink          `yaml:"links,omitempty"`
	ClientLink    Link                `yaml:"client_link,omitempty"`
	HostBandwidth Bandwidth           `yaml:"host_bandwidth,omitempty"`
	RetransmitMin Duration            `yaml:"retransmit_min,omitempty"`
	Raft          server.RaftLimits   `yaml:"raft,omitempty"`
	Node          map[string]string   `yaml:"node,omitempty"`
	SlowFollower  float64             `yaml:"slow_follower,omitempty" unit:"share"`
	Load          Load                `yaml:"load"`
	Warmup        Duration            `yaml:"warmup"`
	Steady        Duration            `yaml:"steady"`
	Faults        []FaultPlan         `yaml:"faults,omitempty"`
	Trial         TrialLimits         `yaml:"trial"`
	Runs          int                 `yaml:"runs"`
	Budget        Duration            `yaml:"budget,omitempty"`
	Precision     float64             `yaml:"precision,omitempty" unit:"share"`
	Interleave    string              `yaml:"interleave,omitempty" choice:"auto,slices,rounds,runs"`
	Seed          uint64              `yaml:"seed"`
	System        string              `yaml:"system,omitempty"`
	Vars          map[string]string   `yaml:"vars,omitempty"`
	Routing       string              `yaml:"routing,omitempty" choice:"leader,follower,all"`
	Capacity      *Capacity           `yaml:"capacity,omitempty"`
	Closed        *Closed             `yaml:"closed,omitempty"`
	Open          *Open               `yaml:"open,omitempty"`
	Stops         *Stops              `yaml:"stops,omitempty"`
	Course        *Course             `yaml:"course,omitempty"`
	Exchange      *Exchange           `yaml:"exchange,omitempty"`
	Saturation    *Saturation         `yaml:"saturation,omitempty"`
	Safety        *Safety             `yaml:"safety,omitempty"`
	Axes          map[string][]string `yaml:"axes,omitempty"`
	Thresholds    []string            `yaml:"thresholds,omitempty"` // package bench parses them

	testbedOnHosts bool       // see OnHosts
	measured       *hostTrips // see Measured
}

// Election bounds the election timeout, which is drawn uniformly between Min and Max.
type Election struct {
	Min        Duration `yaml:"min"`
	Max        Duration `yaml:"max"`
	RoundTrips int      `yaml:"round_trips,omitempty"`
}

// Default returns the scenario that an empty file describes.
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
		DiskStallMax: StallLimit(server.DefaultDiskStallMax),
		DiskDelay:    20 * ms,
		Load: Load{
			Rate:        2000,
			Schedule:    "poisson",
			Payload:     128,
			Keys:        10_000,
			KeyDist:     "uniform",
			ReadShare:   0.1,
			MaxInflight: 8192,
			Timeout:     10_000 * ms,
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
	s.Thresholds = slices.Clone(s.Thresholds)
	s.Regions = slices.Clone(s.Regions)
	s.RoundTrips = s.RoundTrips.clone()
	s.Clients = slices.Clone(s.Clients)
	s.Priorities = maps.Clone(s.Priorities)
	s.Load.Steps = slices.Clone(s.Load.Steps)
	s.Raft.DisconnectHints = copyOf(s.Raft.DisconnectHints)
	s.Closed, s.Open, s.Stops, s.Course = s.Closed.clone(), s.Open.clone(), copyOf(s.Stops), copyOf(s.Course)
	s.Exchange = s.Exchange.clone()
	s.Capacity = s.Capacity.clone()
	s.Saturation, s.Safety = s.Saturation.clone(), copyOf(s.Safety)
	s.Node, s.Vars = maps.Clone(s.Node), maps.Clone(s.Vars)
	axes := maps.Clone(s.Axes)
	for key, values := range axes {
		axes[key] = slices.Clone(values)
	}
	s.Axes = axes
	return s
}

// copyOf returns a pointer to a copy of *p, or nil if p is nil.
func copyOf[T any](p *T) *T {
	if p == nil {
		return nil
	}
	copied := *p
	return &copied
}

// Limits on the values of a scenario.
const (
	nodesMax        = 9
	payloadBytesMin = loadgen.IDBytes
	payloadBytesMax = 1 << 20
	trialsMax       = 10_000
	inflightMax     = 1 << 20
	keysMax         = 10_000_000
	preloadKeysMax  = 1 << 20 // as in package loadgen
	casKeysMax      = 1 << 22 // as in package loadgen
	proposersMax    = 1 << 16
	batchMax        = 1 << 10
	armsMax         = 64
	// operationsPerPointMax bounds a short attempt of a saturation search.
	operationsPerPointMax = 4_000_000
	// RunsMax bounds the runs of an arm, also with a budget.
	RunsMax = 1000
	// openCommandsMax bounds the commands per rate of an open section, which keeps only histograms.
	openCommandsMax = 50_000_000
	phaseMax        = Duration(24 * time.Hour)
)

// FieldError reports an invalid value in a scenario.
type FieldError struct {
	Field string // the key in the scenario file, such as load.rate
	Value any
	Bound string // the requirement that the value violates
}

// Error implements error.
func (f *FieldError) Error() string {
	return fmt.Sprintf("%s is %v: must be %s", f.Field, f.Value, f.Bound)
}

// fieldErrors collects validation errors.
type fieldErrors []error

func (f *fieldErrors) need(ok bool, field string, value any, bound string, args ...any) {
	if !ok {
		*f = append(*f, &FieldError{Field: field, Value: value, Bound: fmt.Sprintf(bound, args...)})
	}
}

func (f *fieldErrors) oneOf(field, value string, allowed ...string) {
	f.need(slices.Contains(allowed, value), field, quoted(value), "one of %s", strings.Join(allowed, ", "))
}

func quoted(value string) string { return fmt.Sprintf("%q", value) }

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

// Validate returns all validation errors of s as joined [FieldError] values, or nil. It does not check the combinations
// of the axes; [Arms] does. The parameter others lists the additional systems that the caller provides.
func (s Scenario) Validate(others ...string) error {
	var f fieldErrors
	s = s.paced()
	processes := PlacementOf(s).processes
	f.need(validName.MatchString(s.Name), "name", quoted(s.Name),
		"1 to 64 letters, digits, '-', '_' or '.'")
	f.oneOf("placement", s.Placement, placementNames()...)

	supported := s.validateKinds(&f)
	if s.Placement != PlacementTestbed {
		f.oneOf("system", s.System, append([]string{SystemRaftmark, SystemFloor}, others...)...)
		f.need(s.System == SystemRaftmark || s.Closed != nil, "system", quoted(s.System),
			"raftmark unless the scenario has a closed section")
	} else if !supported { // further errors would be misleading
		s.validateTestbed(&f)
		return errors.Join(f...)
	}

	f.need((s.Nodes >= 1 && s.Nodes <= nodesMax) || len(s.Regions) > 0, "nodes", s.Nodes, "1 to %d", nodesMax)
	s.validateRegions(&f)
	s.validatePlaces(&f)
	f.applies(s.Program != "", applies.Program, s, "program", quoted(s.Program))
	s.validateTransport(&f)
	f.oneOf("log", s.Log, server.StoragePebble, server.StorageSegments, server.StorageMem)
	f.oneOf("tracing", s.Tracing, TracingOn, TracingOff, TracingAll)
	f.applies(s.AllOps, "--all-ops", s, "all_ops", s.AllOps)
	f.oneOf("sync", s.Sync, string(storage.SyncFsync), string(storage.SyncNone))
	f.oneOf("machine", s.Machine, "pebble", "mem", "null")
	f.need(!processes || s.Log != server.StorageMem || s.Machine != server.StoragePebble, "machine",
		quoted(s.Machine), "mem or null with log mem: the state machine must not outlive its log")
	f.need(s.DiskStallMax == StallLimit(server.StallOff) || s.DiskStallMax >= StallLimit(server.DefaultTickInterval),
		"disk_stall_max", s.DiskStallMax, "%s or more, or off", server.DefaultTickInterval)
	f.need(s.DiskDelay > 0 && s.DiskDelay <= Duration(fault.DelayMax), "disk_delay", s.DiskDelay,
		"above 0s and at most %s", fault.DelayMax)
	f.need(s.Heartbeat >= Duration(time.Millisecond), "heartbeat", s.Heartbeat, "1ms or more")
	f.need(s.Heartbeat < s.Election.Min, "heartbeat", s.Heartbeat, "below election.min (%s)", s.Election.Min)
	f.need(s.Tick == 0 || (s.Tick >= Duration(time.Millisecond) && s.Tick <= s.Heartbeat), "tick", s.Tick,
		"1ms to the heartbeat (%s)", s.Heartbeat)
	f.need(s.Tick == 0 || processes, "tick", s.Tick, "left out with placement %s", s.Placement)
	f.need(s.Election.Max > s.Election.Min, "election.max", s.Election.Max,
		"above election.min (%s)", s.Election.Min)
	f.need(s.Election.Max <= Duration(time.Minute), "election.max", s.Election.Max, "1m or less")
	f.need(s.Runs >= 1 && s.Runs <= RunsMax, "runs", s.Runs, "1 to %d", RunsMax)
	f.need(s.Budget >= 0 && s.Budget <= phaseMax, "budget", s.Budget, "0s to %s", phaseMax)
	f.need(s.Precision >= 0 && s.Precision <= 1, "precision", s.Precision, "0 to 1")
	f.applies(s.Budget != 0, "--budget", s, "budget", s.Budget)
	f.oneOf("interleave", cmp.Or(s.Interleave, InterleaveAuto),
		InterleaveAuto, InterleaveSlices, InterleaveRounds, InterleaveRuns)
	f.need(s.SlowFollower >= 0 && s.SlowFollower <= 0.9, "slow_follower", s.SlowFollower, "0 to 0.9")
	f.need(s.SlowFollower == 0 || (s.Nodes >= 3 && s.Closed == nil), "slow_follower", s.SlowFollower,
		"0 with fewer than 3 nodes, and with a closed section")
	s.validateLink(&f)
	s.validateLab(&f)
	s.validateSyncDelay(&f)
	s.validateLoad(&f)
	s.validatePhases(&f)
	s.validateWithoutClosed(&f)
	s.validateRaft(&f)
	s.validateNode(&f)
	for _, kind := range s.selectedKinds() {
		kind.validate(s, &f)
	}

	s.validateService(&f)
	s.validateTestbed(&f)
	return errors.Join(f...)
}
