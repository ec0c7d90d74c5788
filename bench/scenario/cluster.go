package scenario

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/settings"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/faultfs"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

// ClusterOptions returns the options for starting the scenario's cluster.
func ClusterOptions(s Scenario, dir, executable string) cluster.Options {
	c, _ := s.processConfig() // Validate reports the error
	return cluster.Options{
		Nodes:      s.Nodes,
		Dir:        dir,
		Binary:     executable,
		Name:       "bench",
		Config:     c,
		Priorities: s.nodePriorities(),
	}
}

// SampleNode returns the configuration of an arm's first node, with placeholders for its addresses and certificates. If
// the arm has no node processes, only its Raft and transport settings apply. ok is false for other systems.
func SampleNode(s Scenario, dir string) (c server.Config, ok bool) {
	if Foreign(s) || s.System != SystemRaftmark {
		return c, false
	}

	processes := NodeProcesses(s)
	if !processes {
		plain := Default()
		if s.Transport != server.TransportMem {
			plain.Transport = s.Transport
		}
		plain.Raft = s.Raft
		plain.Tuning = s.Tuning
		s = plain
	}

	c, _ = s.processConfig() // Validate reports the error
	if !processes {
		c.DiskReserve = server.BytesOff // the default log is not the arm's, which may need no disk
	}
	c.Node, c.DataDir, c.TLSDir, c.Peers = 1, cmp.Or(dir, "."), "tls", map[raft.NodeID]server.Peer{}
	for i := range s.Nodes {
		c.Peers[raft.NodeID(i+1)] = server.Peer{Peer: "127.0.0.1:0", Client: "127.0.0.1:0", Admin: "127.0.0.1:0"}
	}
	return c, true
}

// processConfig returns the configuration of nodes that run as separate processes.
func (s Scenario) processConfig() (server.Config, error) {
	c := s.nodeConfig()
	c.Heartbeat, c.TickInterval = time.Duration(s.Heartbeat), time.Duration(s.Tick)
	c.ElectionMin, c.ElectionMax = time.Duration(s.Election.Min), time.Duration(s.Election.Max)
	c.DiskStallMax, c.EnableFaults = server.StallLimit(s.DiskStallMax), NeedsFaultPorts(s)
	c.Insecure = PlacementOf(s).exposed
	c.ClientTLS = s.ClientTLS

	// A return of leadership would move a placed leader, or add an outage to a trial.
	_, chosen := s.Node["raft.no_leader_return"]
	if len(s.Priorities) > 0 && s.Safety == nil && !chosen {
		c.Raft.NoLeaderReturn = true
	}

	var errs []error
	for _, key := range slices.Sorted(maps.Keys(s.Node)) {
		errs = append(errs, settings.Set(&c, key, s.Node[key], true))
	}
	return c, errors.Join(errs...)
}

// nodeConfig returns the configuration that in-process nodes and node processes share.
func (s Scenario) nodeConfig() server.Config {
	c := TransportConfig(s)
	c.LogStorage, c.Machine, c.Sync, c.Raft = s.Log, s.Machine, storage.Sync(s.Sync), s.Raft
	c.TraceOneIn, c.DiskFaults = s.traceOneIn(), s.diskRules()
	if !PlacementOf(s).lab {
		c.LinkFaults = s.Link.rules()
	}
	return c
}

// TransportConfig returns the settings of the transport between nodes.
func TransportConfig(s Scenario) server.Config {
	return server.Config{Transport: s.Transport, Tuning: s.Tuning}
}

// tracesWanted is the number of traces that a long steady phase is sampled with. A node keeps its last 8,192.
const tracesWanted = 7000

// traceOneIn converts Tracing to server.Config.TraceOneIn. It samples a long steady phase so sparsely that the nodes
// keep the traces of all of it, unless the short trials of a disk fault need traces too.
func (s Scenario) traceOneIn() int {
	switch s.Tracing {
	case TracingOff:
		return replica.TraceOff
	case TracingAll:
		return 1
	}
	if !HasSteady(s) || slices.ContainsFunc(s.Faults, func(f FaultPlan) bool { return faultkind.TraitsOf(f.Kind).Disk }) {
		return 0
	}
	writes := s.Load.operations(0, time.Duration(s.Steady)) * (1 - s.Load.ReadShare)
	if oneIn := int(min(writes/tracesWanted, math.MaxInt32)); oneIn > replica.TraceOneInDefault {
		return oneIn
	}
	return 0
}

// InprocOptions returns the options of an in-process cluster, excluding the options that are common to all systems.
func InprocOptions(s Scenario) cluster.InprocOptions {
	c := s.nodeConfig()
	c.EnableFaults = NeedsFaultPorts(s)
	return cluster.InprocOptions{Config: c}
}

// validateNode validates the node section as a node configuration.
func (s Scenario) validateNode(f *fieldErrors) {
	if len(s.Node) == 0 {
		return
	}
	f.need(NodeProcesses(s), "node", "set", "left out unless each node runs in its own process")
	_, err := s.processConfig()
	if err == nil {
		err = ClusterOptions(s, "data", "raftmark").WithDefaults().Validate()
	}
	f.need(err == nil, "node", "set", "a valid node configuration: %v%s", err, s.ownAxisHint())
}

func (s Scenario) validateRaft(f *fieldErrors) {
	if s.Raft == (server.RaftLimits{}) {
		return
	}
	plain := Default()
	plain.Raft = s.Raft
	err := ClusterOptions(plain, "data", "raftmark").WithDefaults().Validate()
	f.need(err == nil, "raft", "set", "a valid node configuration: %v", err)
	f.need(s.Raft.SnapshotLogEntries >= 0, "raft.snapshot_log_entries", s.Raft.SnapshotLogEntries,
		"0 (the default) or more")
	f.need(s.Raft.SnapshotLogBytes >= -1, "raft.snapshot_log_bytes", s.Raft.SnapshotLogBytes, "-1 (never) or more")
	f.need(s.Raft.SnapshotKeepEntries >= -1, "raft.snapshot_keep_entries", s.Raft.SnapshotKeepEntries,
		"-1 (none) or more")
}

// NeedsFaultPorts reports whether the scenario needs the nodes' fault injection ports.
func NeedsFaultPorts(s Scenario) bool {
	if s.Placement == PlacementTestbed {
		return false
	}
	return (!s.Link.IsZero() && !PlacementOf(s).lab) || !s.SyncDelay.IsZero() ||
		slices.ContainsFunc(s.Faults, func(p FaultPlan) bool { return faultkind.TraitsOf(p.Kind).FaultPorts })
}

// diskRules returns the disk fault rules that each node starts with.
func (s Scenario) diskRules() []faultfs.Rule {
	if s.SyncDelay.IsZero() {
		return nil
	}

	mean := max(1, s.SyncDelay.Mean())
	return []faultfs.Rule{{
		Op:     faultfs.Sync,
		Path:   storage.LogDir("") + "/",
		Action: faultfs.Delay,
		Delay:  faultfs.Duration(mean),
		Jitter: faultfs.Duration(mean - s.SyncDelay.Min),
	}}
}

// rules returns the link fault rules that each node applies to its outgoing messages.
func (l Link) rules() []linkfaults.Rule {
	var rules []linkfaults.Rule
	add := func(r linkfaults.Rule) {
		r.Name = "arm"
		r.Direction = linkfaults.Out
		rules = append(rules, r)
	}

	if l.Bandwidth > 0 {
		add(linkfaults.Rule{Action: linkfaults.Bandwidth, Bandwidth: int64(l.Bandwidth)})
	}
	if l.Loss > 0 {
		add(linkfaults.Rule{Action: linkfaults.Drop, Probability: l.Loss})
	}

	if l.Delay > 0 {
		add(linkfaults.Rule{
			Action: linkfaults.Delay,
			Delay:  linkfaults.Duration(l.Delay),
			Jitter: linkfaults.Duration(l.Jitter),
		})
	}
	return rules
}

func (s Scenario) validateSyncDelay(f *fieldErrors) {
	d := s.SyncDelay
	testbed := s.Placement == PlacementTestbed
	if testbed {
		f.need(d.Min >= 0 && d.Max <= time.Second, "sync_delay", d, "0s to 1s")
	} else {
		f.need(d.Min >= 0 && Duration(d.Max) <= s.Election.Min/4, "sync_delay", d,
			"0s to a quarter of election.min (%s)", s.Election.Min/4)
	}

	f.need(d.IsZero() || (s.Log != "mem" && s.Sync != string(storage.SyncNone)), "sync_delay", d,
		"left out with log mem or sync none: the log is never fsynced")
	f.need(d.IsZero() || testbed || (s.System == SystemRaftmark && KindOf(s).replicates), "sync_delay", d,
		"left out with an exchange or a system other than raftmark, unless it is started from a system file")
	for _, plan := range s.Faults { // healing a disk fault briefly removes the sync delay
		disk := faultkind.TraitsOf(plan.Kind).Disk || plan.Kind == faultkind.Chaos // chaos includes disk faults
		f.need(d.IsZero() || !disk, "sync_delay", d, "left out with the fault %s", plan.Kind)
	}
}

// TimesSyncs reports whether an arm's numbers can include the time of an fsync on storage that the benchmark chooses.
// That is assumed of other systems, whose durability is unknown. A safety search measures no time.
func TimesSyncs(s Scenario) bool {
	if !KindOf(s).replicates || s.Placement == PlacementService || s.Safety != nil {
		return false
	}
	return Foreign(s) || s.System != SystemRaftmark || DurabilityOf(s) == result.DurabilityFsync
}

// DurabilityOf returns the durability class of the scenario's acknowledged writes (see R20 in
// docs/contributing/rules.md).
func DurabilityOf(s Scenario) result.Durability {
	switch {
	case !KindOf(s).replicates, Foreign(s):
		return "" // no log is written, or the durability is unknown
	case s.Log == server.StorageMem:
		return result.DurabilityMem
	case s.Sync == string(storage.SyncNone):
		return result.DurabilityNone
	default:
		return result.DurabilityFsync
	}
}
