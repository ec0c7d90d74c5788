package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// effectRule lists the keys that have no effect under one condition.
type effectRule struct {
	applies bool
	why     string
	// keys is a space-separated list of scenario keys or sections. An item "a>b" suggests using key b instead of key a.
	keys string
}

// Groups of keys for effect rules.
const (
	clusterKeys  = "log sync durability machine tracing link raft "
	electionKeys = "heartbeat election "
)

func noLagTolerance() effectRule {
	return effectRule{true, "only a steady phase or a saturation search tolerates send lag", "load.lag_tolerance"}
}

// effectRules returns the rules that determine which keys an arm ignores. The rules for the arm's kind of experiment
// come first, and the first match wins. Keys that Validate rejects need no rule.
func (s Scenario) effectRules() (rules []effectRule) {
	for _, kind := range s.selectedKinds() {
		rules = append(rules, kind.ignores(s)...)
	}
	slowDisk := slices.ContainsFunc(s.Faults, func(p FaultPlan) bool {
		return p.Kind == faultkind.LeaderDiskSlow || p.Kind == faultkind.Chaos
	})
	losesRegion := slices.ContainsFunc(s.Faults, func(p FaultPlan) bool { return p.Kind == faultkind.RegionLoss })
	usual := Default()
	links := "links link"
	switch {
	case len(s.Regions) > 0: // the clients' packets cross them too
		links = ""
	case PlacementOf(s).lab: // other placements reject client_link
		links += ">client_link"
	}

	return slices.Concat(rules, s.linkEffectRules(), []effectRule{
		{s.Closed == nil, "only a closed loop in one process proposes in batches",
			"closed.batch>batching"},
		{!NodeProcesses(s), "it needs a cluster with one process per node", "priorities client_tls"},
		{!NodeProcesses(s) && s.Placement != PlacementTestbed, "it needs a cluster with one process per node", AxisLeader},
		{s.Nodes == 1, "the only node is always the leader", "leader priorities"},
		{!losesRegion, "the scenario lacks the fault " + faultkind.RegionLoss, AxisLostRegion},
		{s.Budget == 0, "it needs a budget (--budget)", "precision"},
		{!Foreign(s), "it needs a system file (--system)", AxisRouting},
		{s.Saturation == nil, "only a saturation search has a latency objective", "saturation"},
		{s.Course == nil, "only a scenario with a course section, such as restart-time, writes a backlog", "course"},

		{len(s.Faults) == 0 && s.Stops == nil, "the scenario has no faults",
			"trials trial.settle>warmup trial.watch>steady trial.recovery_optional trial.recovered_p99"},
		// trial.recover also bounds the drain in a saturation search, and Validate requires it to be at least election.max.
		{len(s.Faults) == 0 && s.Saturation == nil && s.Election.Max <= usual.Trial.Recover &&
			s.Placement != PlacementTestbed, "the scenario has no faults", "trial.recover"}, // also a testbed's start timeout
		{!slowDisk, "the scenario lacks the fault " + faultkind.LeaderDiskSlow, "disk_delay>sync_delay"},

		{s.Load.Schedule == string(loadgen.ScheduleStep), fmt.Sprintf("the rates are in load.steps (%s)", s.Load.Steps),
			"load.rate"},
		{s.Load.unboundedKeys() && !Preloads(s) && s.Load.IncrShare == 0, "load.key_dist is " + s.Load.KeyDist +
			", which gives each write a new key, unlike uniform and zipfian", "load.keys>key_dist"},
		{s.Load.inserts(), "with load.key_dist " + s.Load.KeyDist + ", every write is an insert", "load.insert_share"},
		{s.Load.KeyDist != "zipfian" && s.Load.KeyDist != "latest", "it needs load.key_dist zipfian or latest",
			"load.zipf_s"},
		{s.Load.KeyDist != "hotspot", "it needs load.key_dist hotspot", "load.hotspot_keys load.hotspot_ops"},
		{s.Load.ReadShare == 1 && !Preloads(s), "load.read_share is 1, so the clients write nothing",
			"load.payload load.sizes load.filler"},
		// Lease reads also change election behavior, so that setting has an effect even if the load has no reads.
		{s.Load.ReadShare == 0 && s.Node["reads"] != server.ReadsLease, "load.read_share is 0, so the load has no reads",
			"node.reads"},

		{s.Log == server.StorageMem, "log mem has no disk", "sync>durability disk_stall_max"},
		{s.Raft.SnapshotLogBytes == -1, "raft.snapshot_log_bytes is -1, which turns snapshots off",
			"raft.snapshot_log_entries>snapshot_log_bytes"},
		// Even with snapshots off, a node compacts a log that nears log_bytes_max, so these keys matter if that limit is
		// set.
		{s.Raft.SnapshotLogBytes == -1 && s.Node["log_bytes_max"] == "",
			"raft.snapshot_log_bytes is -1, which turns snapshots off unless node.log_bytes_max forces one",
			"raft.snapshot_keep_entries raft.snapshot_chunk_bytes raft.snapshot_inflight_bytes"},
		{s.Nodes == 1, "a cluster of one node sends no messages between nodes",
			links + " transport raft.message_entries_max raft.inflight_messages_max raft.inflight_bytes_max " +
				"raft.adaptive_window raft.adaptive_timeout raft.disconnect_hints raft.snapshot_chunk_bytes " +
				"raft.snapshot_inflight_bytes " + strings.Join(transportkind.TuningKeys(), " ")},
	})
}

// suggestion separates the reason why a key is ignored from the key that was probably meant.
const suggestion = "; did you mean "

// noEffect explains why a key is ignored. It is zero for a key that has an effect.
type noEffect struct {
	why   string
	meant string // the key that was probably meant, or ""
}

func (n noEffect) String() string {
	if n.meant == "" {
		return n.why
	}
	return n.why + suggestion + n.meant + "?"
}

// ignored returns a function that explains why the arm ignores a scenario key.
func (s Scenario) ignored() func(key string) noEffect {
	rules := slices.DeleteFunc(s.effectRules(), func(r effectRule) bool { return !r.applies })
	placement := PlacementOf(s)
	return func(key string) noEffect {
		if key != "trials" && !placement.applies(key) {
			if s.Placement == PlacementService {
				return noEffect{why: "the servers are a service with its own configuration"}
			}
			return noEffect{why: "it configures raftmark's own nodes, and the system is " + s.System}
		}

		for _, rule := range rules {
			for entry := range strings.FieldsSeq(rule.keys) {
				if section, meant, _ := strings.Cut(entry, ">"); within(key, section) {
					return noEffect{rule.why, meant}
				}
			}
		}

		return noEffect{}
	}
}
