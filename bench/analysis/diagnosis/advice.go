package diagnosis

import (
	"fmt"
	"slices"
	"strings"
)

// Change is a new value for a node setting.
type Change struct {
	Key      string // the setting's key in a scenario or node configuration file
	From, To int64
}

// Settings holds the numeric Raft settings by key, such as raft.inflight_messages_max. Missing keys use their defaults.
type Settings map[string]int64

// SettingsOf returns the settings in a decoded scenario or node configuration.
func SettingsOf(config map[string]any) Settings {
	s := Settings{}
	limits, _ := config["raft"].(map[string]any)
	for key, value := range limits {
		if number, ok := value.(float64); ok && number != 0 {
			s["raft."+key] = int64(number)
		}
	}
	return s
}

// Defaults returns the default values of the settings that [Diagnosis.Advise] can recommend changing.
func Defaults() Settings {
	return Settings{
		"raft.inflight_messages_max":   64,
		"raft.inflight_bytes_max":      8 << 20,
		"raft.uncommitted_entries_max": 1 << 16,
		"raft.uncommitted_bytes_max":   16 << 20,
		"raft.message_entries_max":     4096,
		"raft.message_bytes_max":       1 << 20,
		"raft.snapshot_log_entries":    1 << 20,
		"raft.snapshot_log_bytes":      64 << 20,
	}
}

// raise proposes higher values for related limits. If any limit is below its default, it proposes restoring that
// default. Otherwise it proposes four times the current values.
func (s Settings) raise(keys ...string) []Change {
	var lowered, others []Change
	for _, key := range keys {
		value, standard := s[key], Defaults()[key]
		switch {
		case value == 0:
			others = append(others, Change{key, standard, 4 * standard})
		case value >= standard:
			others = append(others, Change{key, value, 4 * value})
		case value > 0:
			lowered = append(lowered, Change{key, value, standard})
		}
	}

	if len(lowered) > 0 {
		return lowered
	}
	return others
}

// Advise adds advice to the named causes. The other components are healthy, or only show a symptom.
func (d *Diagnosis) Advise(s Settings) {
	for _, reason := range d.Reasons() {
		named := reason.Metric
		for _, f := range d.Findings { // a condition knows the affected node and the mechanism best
			if c := conditions(f.Causes).find(reason.Code); c != nil && f.Metric == Conditions {
				reason = *c
			}
		}

		reason.Advice = ""
		reason.advise(s)
		if reason.Code == LinkDelay && d.placement != "" {
			reason.Advice = d.placement
		}
		for _, f := range d.Findings {
			if c := conditions(f.Causes).find(reason.Code); c != nil && c.Advice == "" && f.Metric == Outage {
				c.advise(s)
			} else if c != nil && c.Advice == "" && f.Metric == named { // in other metrics, the component may be healthy
				c.Advice, c.Changes = reason.Advice, slices.Clone(reason.Changes)
			}
		}
	}
}

func (c *Cause) advise(s Settings) {
	switch {
	case c.Code == Election && c.Metric == Outage:
		// This advice applies to any system, so it names no specific setting.
		c.Advice = "A shorter failure-detection timeout replaces a failed leader sooner, but also one that is only slow."
		return
	case c.Code == CPU && c.how == byQuota:
		c.Advice = "Find the quota in cpu.max or cpu.cfs_quota_us of the node's cgroup or a parent. Replace it with a CPU " +
			"weight or a cpuset, which never stop the process. If it must stay, raise it or shorten its period."
		return
	case c.Code == LinkDelay && c.how == toMinority:
		c.Advice = "The leader has a nearer quorum, so writes wait for this link only if a nearer follower is slow or " +
			"down. If the delay is unexpected, check the link's route and queues."
		return
	case c.heavyWrites && c.Code == Compaction:
		c.Advice = writeVolumeAdvice
		return
	case c.Code == Window && c.how == held.String():
		c.Changes = s.raise("raft.uncommitted_entries_max", "raft.uncommitted_bytes_max")
	case c.Code == Window:
		c.Changes = s.raise("raft.inflight_messages_max", "raft.inflight_bytes_max")
	case c.Code == Batching:
		c.Changes = s.raise("raft.message_entries_max", "raft.message_bytes_max")
	case c.Code == Snapshot:
		c.Changes = s.raise("raft.snapshot_log_entries", "raft.snapshot_log_bytes")
	}

	var changes []string
	for _, change := range c.Changes {
		changes = append(changes, fmt.Sprintf("%s from %d to %d", change.Key, change.From, change.To))
	}

	if len(changes) > 0 {
		c.Advice = "Raise " + strings.Join(changes, " and ") + ". "
	}

	c.Advice += map[Code]string{
		NoQuorum: "Restart or reconnect members until a majority is up, and keep their data directories. Restore a backup " +
			"only if a majority has lost its data.",
		NoLeader: "Check that the members reach each other's peer ports in both directions, and that the election timeout " +
			"exceeds an fsync plus a round trip. The nodes' logs show each failed election.",
		MemberDown: "Check the member's process, log and peer links, and postpone maintenance of the others. If its data " +
			"is lost, replace it with raftmark ctl members.",
		Pause: "Look for what stops the process with that period: SIGSTOP, a debugger, the cgroup freezer, swapping, or " +
			"a snapshot or migration of the VM. Keep the election timeout above the pause.",
		Bandwidth: "The leader sends each write once per follower. Compress or shrink the values, limit the write rate, or " +
			"add capacity; on Linux, tc -s qdisc shows a traffic shaper. A larger window would only lengthen the queue. " +
			"raftmark's nodes have the setting compression, whose sizes can reveal values even under encryption.",
		CongestionWindow: "CUBIC and NewReno shrink the congestion window at each loss. Set congestion: bbr with the " +
			"transport tcp or tls on Linux or, with bandwidth for at least twice the load, quic_fec: true with quic. " +
			"By itself, more bandwidth or a larger in-flight window would not help.",
		LargeValues: "Every later write waits behind a large one. Store large values elsewhere and write a reference, or " +
			"split them. client.value_bytes_max rejects them, which also identifies the client.",
		LargeReads: "Cache the large values in the client, read fewer keys per request, or send those reads to a " +
			"follower with READONLY, on a connection of their own.",
		Disk: "Look for other users of the disk and for an IOPS limit (" + diskTools + "). Give the log a " +
			"dedicated disk, or one with a faster fsync.",
		LinkDelay: "Put the leader near a majority (raftmark ctl members priority). If one direction is slower, check its " +
			"route and queues. Pipelined writes share a round trip, and reads: lease saves it for reads.",
		LinkLoss: "Find the lossy or congested link. Until it is fixed, a lower TCP retransmission timeout or the quic " +
			"transport shortens each stall, and quic_fec: true avoids most stalls " +
			"with bandwidth for at least twice the load.",
		Window:   "The window must hold the write rate times the commit latency. A larger one takes more memory.",
		Batching: "A follower receives at most one window of messages per round trip, so their size limits the rate.",
		CPU: "Find the busy processes with top. Move them off the host, or reserve CPUs for the nodes. " +
			"Against CPU steal, use a VM with dedicated CPUs.",
		Apply: "Make the state machine faster, or send it less work. raftmark bench --pprof shows where its time goes.",
		GC: "Raise GOGC or GOMEMLIMIT in the nodes' environment, to at least twice the live heap. The admin route " +
			"/debug/pprof/allocs shows what allocates.",
		Compaction: "Use a disk with more write bandwidth, or write less data. log_storage: segments avoids the log's own " +
			"flushes and compactions.",
		Snapshot: "Less frequent snapshots make the log and restarts longer.",
		Election: "Find out why the leader stopped: see its log. If it only paused, raise the election timeout above the " +
			"pause.",
		Client: "Give the load generator its own CPUs, and place it closer to the leader.",
	}[c.Code]

	if c.heavyWrites {
		c.Advice += " " + writeVolumeAdvice
	}
	if c.Node != 0 && (c.Code == Pause || c.Code == Disk) {
		c.Advice += fmt.Sprintf(" Until then, keep the leadership off node %d (raftmark ctl transfer).", c.Node)
	}
}
