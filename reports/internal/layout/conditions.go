package layout

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// defaults holds the default values of the settings that every result records. Other settings are recorded only if they
// were set explicitly.
var defaults = map[string]string{
	"heartbeat":         "50ms",
	"election.min":      "150ms",
	"election.max":      "300ms",
	"disk_stall_max":    "1s",
	"disk_delay":        "20ms",
	"tracing":           "on",
	"load.schedule":     "poisson",
	"load.max_inflight": "8192",
	"load.timeout":      "10s",

	"raft.disconnect_hints": "true", // absent if the nodes did not use them, or if the arm has no faults
}

// described lists the settings and setting groups that are never reported as non-default. They either have their own
// entry in Conditions or only control the schedule of the experiment.
var described = []string{
	"name", "description", "seed", "runs", "budget", "precision", "interleave",
	"warmup", "steady", "faults", "trial", "require_stable", "allow_volatile", "version", "all_ops",
	"placement", "nodes", "transport", "log", "sync", "machine", "system", "settings", "vars", "routing",
	"load.rate", "load.payload", "load.read_share", "closed", "open", "stops", "course", "exchange", "saturation",
	"safety", "capacity", "load.key_dist", "load.keys", "load.steps",
}

// Conditions returns the setup of an experiment.
func Conditions(s *model.Study, c Chapter) []page.Fact {
	if c.Conditions != nil {
		return c.Conditions
	}

	injected, some := model.Injected(s.Arms)
	if len(some) > 0 {
		injected = append(injected, "in some arms: "+strings.Join(some, ", "))
	}

	var cluster, durable, safety string
	if !c.NoCluster {
		cluster, durable, safety = clusterText(s), durability(s), safetyChecks(s)
	}
	if safety != "" && safety != notChecked && !c.Pinned {
		safety += "; " + blindSpots(s)
	}

	return slices.DeleteFunc(append([]page.Fact{
		{Name: "Cluster", Value: cluster}, {Name: "Placement", Value: placement(s)},
		{Name: "CPU quota", Value: cpuQuota(s.Manifest.Environment)}, {Name: "Nodes ran with", Value: nodeSurprises(s)},
		{Name: workloadFact, Value: workloads(s)}, {Name: "Load", Value: c.Load},
		{Name: "Reads", Value: analysis.ReadsText(&s.Summary)}, {Name: "CAS", Value: analysis.CASText(&s.Summary)},
		{Name: ClientsFact, Value: connections(s)}, {Name: "Durability", Value: durable},
		{Name: "Injected", Value: strings.Join(injected, ", ")}, {Name: "Non-default", Value: nonDefault(s)},
		{Name: "Runs", Value: runsText(s)}, {Name: "Safety", Value: safety},
	}, systemFacts(s)...), func(f page.Fact) bool { return f.Value == "" })
}

const workloadFact = "Workload"

// workloads names the presets or files of the arms' loads.
func workloads(s *model.Study) string {
	return strings.Join(format.DistinctOf(s.Arms, func(a *model.Arm) string { return a.Workload }), ", ")
}

// runsText states the number of runs. If the benchmark stopped within a round, not every arm has completed that many.
func runsText(s *model.Study) string {
	runs := s.Setting("runs")
	incomplete := slices.ContainsFunc(s.Summary.Findings, func(f result.Finding) bool {
		return f.Code == finding.Interrupted || f.Code == finding.Unfinished || f.Code == finding.EndedEarly
	})

	switch {
	case runs == "":
		return ""
	case incomplete:
		return "at most " + runs + " per arm, of which the last may be incomplete"
	}
	return runs + " per arm"
}

// blindSpots states how much the linearizability check of a performance experiment could see.
func blindSpots(s *model.Study) string {
	all := func(key string, values ...string) bool {
		return !slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return !slices.Contains(values, a.Settings()[key]) })
	}
	const instead = " (see raftmark bench safety)"
	if all("load.read_share", "0") {
		return "the load has no reads, so the check cannot see stale reads" + instead
	}

	text := "clients leave a node that fails, so the check is unlikely to see stale reads from a deposed leader"
	if !slices.ContainsFunc(s.Manifest.Systems, func(o result.System) bool { return o.Routing != "leader" }) {
		text = "clients follow the leader, so the check cannot see stale reads from a follower or a deposed leader"
	}
	if all("load.key_dist", "sequential", "hashed") {
		text += ", and with each key written once it sees almost nothing but lost writes"
	}
	return text + instead
}

// Settings formats the given settings of the arms as a comma-separated list. pairs alternates between setting keys and
// format strings. Settings that no arm has are omitted.
func Settings(s *model.Study, pairs ...string) string {
	var parts []string
	for pair := range slices.Chunk(pairs, 2) {
		if value := s.Setting(pair[0]); value != "" {
			parts = append(parts, fmt.Sprintf(pair[1], value))
		}
	}
	return strings.Join(parts, ", ")
}

func clusterText(s *model.Study) string {
	if m := s.Manifest; len(m.Service) == 1 && m.Endpoint != "" && m.Service[0].Address == m.Endpoint {
		return strings.TrimPrefix(m.Service[0].Program+", an unknown number of servers", ", ")
	}
	if len(s.Manifest.Systems) > 0 {
		return systemCluster(s)
	}

	if s.OfService() {
		var programs []string
		for _, server := range s.Manifest.Service {
			programs = append(programs, server.Program)
		}
		return strings.Join(format.Distinct(append([]string{format.Plural(len(programs), "server")}, programs...)...), ", ")
	}

	nodes := "%s nodes"
	if s.Setting("nodes") == "1" {
		nodes = "%s node"
	}
	if slices.ContainsFunc(s.Arms, func(a *model.Arm) bool {
		return a.System() != "" && a.System() != "raftmark" && !a.Baseline()
	}) { // other systems use their own transport and log
		return Settings(s, "nodes", nodes, "machine", "%s state machine unless the system has its own")
	}
	return Settings(s, "nodes", nodes, "transport", "%s", "log", "%s log", "machine", "%s state machine")
}

func placement(s *model.Study) string {
	e := s.Manifest.Environment
	where := "one host"
	switch {
	case s.Manifest.Endpoint != "":
		return "an existing service, measured through " + s.Manifest.Endpoint
	case s.OfService():
		return "an existing service, measured over the network"
	case s.Hosts.Several():
		where = fmt.Sprintf("%d hosts", s.Hosts.Machines)
	case e.CPUs > 0 && !s.Hosts.Apart():
		where = fmt.Sprintf("one %d-core host", e.CPUs)
	}

	how := map[string]string{"inproc": "one process", "netns": "separate network namespaces"}
	if systems := s.Manifest.Systems; len(systems) > 0 {
		if systems[0].Lab {
			e.Placement = "netns"
		}
		if systems[0].FUSE {
			where += ", with FUSE disks"
		}
	}
	return cmp.Or(how[e.Placement], "separate processes") + " on " + where
}

// scope describes how far the numbers can be generalized.
func scope(s *model.Study, c Chapter) string {
	switch {
	case c.Conditions != nil:
		return "simulated in virtual time"
	case s.OfService() || s.Hosts.Several():
		return "times include these hosts and their network"
	default:
		return "the nodes share one host: compare ratios, not absolute times"
	}
}

// nonDefault lists the settings that differ from their default in any arm. It omits axes, which the arms' labels show.
func nonDefault(s *model.Study) string {
	var parts []string
	for _, a := range s.Arms {
		axes, _ := analysis.Axes(a.Name)
		if lacksHints(s, a) && !slices.Contains(axes, "disconnect_hints") {
			parts = append(parts, "raftmark without disconnect hints")
		}

		for key, value := range a.Settings() {
			group, _, _ := strings.Cut(key, ".")
			isAxis := s.Setting(key) != value && // arm labels omit an axis that has only one value
				slices.ContainsFunc(axes, func(axis string) bool { return strings.HasSuffix("."+key, "."+axis) })
			if value == defaults[key] || isAxis || analysis.Impairs(key) || slices.Contains(described, key) ||
				slices.Contains(described, group) {
				continue
			}
			part := key + " " + s.Setting(key)
			if slices.ContainsFunc(s.Arms, func(other *model.Arm) bool { return other.Settings()[key] == "" }) {
				part += " (some arms)"
			}
			parts = append(parts, part)
		}
	}

	slices.Sort(parts)
	return strings.Join(slices.Compact(parts), ", ")
}

// lacksHints reports whether all arms measured crashes without disconnect hints, and this arm of raftmark does not say
// so. That was the default up to 0.6.0.
func lacksHints(s *model.Study, a *model.Arm) bool {
	return a.System() == "raftmark" && !s.OfService() && a.Settings()["raft.disconnect_hints"] == "" &&
		!slices.ContainsFunc(s.Arms, model.Hints) && slices.ContainsFunc(s.Kinds, faultkind.CrashesLeader)
}

// promises describes the guarantee of each durability class.
var promises = map[result.Durability]string{
	result.DurabilityFsync: "fsync on a majority before each acknowledgement",
	result.DurabilityNone:  "no fsync, so a power loss can lose acknowledged writes",
	result.DurabilityMem:   "memory only, so a crash of all nodes loses acknowledged writes",
}

func durability(s *model.Study) string {
	var texts []string
	for _, a := range s.Arms {
		texts = append(texts, promises[a.Durability])
	}
	text := cmp.Or(systemDurability(s), strings.Join(format.Distinct(texts...), "; or "), "unknown")
	if !s.Calibration.Storage.Stable() && !s.OfService() { // external servers use other storage
		text += ", but the storage may not be stable"
	}
	return text
}

// notDurable lists the reasons why acknowledged writes may not survive a power loss.
func notDurable(s *model.Study) (lines []string) {
	arms := map[result.Durability][]string{}
	for _, a := range s.Arms {
		if a.Durability != "" {
			arms[a.Durability] = append(arms[a.Durability], a.Label)
		}
	}

	for _, class := range slices.Sorted(maps.Keys(arms)) {
		if class != result.DurabilityFsync {
			lines = append(lines, fmt.Sprintf("Durability class %s in %s: %s.", class, strings.Join(arms[class], ", "),
				cmp.Or(promises[class], "its guarantees are unknown")))
		}
	}

	if len(arms) > 1 {
		lines = append(lines, "The arms have different durability classes, so their differences include the cost of syncing.")
	}

	const risk = " Synced data may not survive a power loss."
	if storage := s.Calibration.Storage; !storage.Stable() {
		lines = append(lines, "Storage: "+storage.Verdict+"."+risk)
	} else if s.Calibration.DurabilityClass == "volatile" { // older results have no storage verdict
		lines = append(lines, "Storage: fsync returned implausibly fast."+risk)
	} else if anyHas([]*model.Study{s}, finding.StorageUnstable) {
		lines = append(lines, "Storage: a system kept its data on volatile storage outside of its directory."+risk)
	}
	return lines
}
