package diagnosis

import (
	"fmt"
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
		"raft.inflight_messages_max": 64, "raft.inflight_bytes_max": 8 << 20,
		"raft.uncommitted_entries_max": 1 << 16, "raft.uncommitted_bytes_max": 16 << 20,
		"raft.message_entries_max": 4096, "raft.message_bytes_max": 1 << 20,
		"raft.snapshot_log_entries": 1 << 20, "raft.snapshot_log_bytes": 64 << 20,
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

// Advise adds advice to each cause.
func (d *Diagnosis) Advise(s Settings) {
	for _, f := range d.Findings {
		for i := range f.Causes {
			if c := &f.Causes[i]; c.Advice == "" {
				c.advise(s)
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
		Disk:      "Put the log on a disk with faster fsync, and keep other writers off that disk.",
		LinkDelay: "Shorten the round trip from the leader to a majority: move the nodes, or the leadership, closer.",
		LinkLoss: "Find the lossy or congested link. Until it is fixed, a lower TCP retransmission timeout or the quic " +
			"transport shortens each stall.",
		Window:   "A larger window takes more memory.",
		Batching: "Each message then carries more entries.",
		CPU:      "Give the nodes more CPUs or a higher quota, or move other processes off their hosts.",
		Apply:    "Make the state machine faster, or send it less work. raftmark bench --pprof shows where its time goes.",
		GC:       "Raise GOGC or GOMEMLIMIT in the nodes' environment.",
		Compaction: "Use a disk with more write bandwidth, or write less data. log_storage: segments avoids the log's own " +
			"flushes and compactions.",
		Snapshot: "Less frequent snapshots make the log and restarts longer.",
		Election: "Find out why the leader stopped: see its log. If it only paused, raise the election timeout above the " +
			"pause.",
		Client:  "Give the load generator its own CPUs, and place it closer to the leader.",
		Unknown: "No measurement accounts for this time.",
	}[c.Code]
}
