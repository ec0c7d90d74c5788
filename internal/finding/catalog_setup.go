package finding

// setupKinds are the findings about the network lab and durability.
var setupKinds = []Kind{
	// Network lab.
	{
		Code:     WireLate,
		Severity: invalid,
		Noise:    true,
		Advice:   adviceNoise,
		Message:  "late packets in the network lab can have changed the result ({late_ms:1} ms late at p99)",
		old: []string{
			"the network lab delivered packets {late_ms:1} ms late at p99, above {limit_ms:1} ms",
			"the wire of the network lab was late by {late_ms:1} ms at p99, and may be by {limit_ms:1} ms: the " +
				"machine was too busy",
			"the machine was too busy",
		},
	},
	{
		Code:     WireInflated,
		Severity: warning,
		Advice:   adviceNoise,
		Message: "late packets in the network lab added up to {added_us:0} µs to the {quantile} of {response_us:0} µs, " +
			"so that quantile and the higher ones are upper bounds",
	},
	{
		Code:     LeaderVaried,
		Severity: warning,
		Message: "the leader left the requested node, or its place on unequal links varied within or between runs or " +
			"arms, which can change the latency",
		Advice: "Set the scenario key leader, or make it an axis. If it is set, an election moved the leader.",
	},
	{
		Code:     LeaderUnplaced,
		Severity: warning,
		Message:  "the hosts are unequally far apart, and the leader could not be put on the first",
		Advice: "The arms are not ranked. List the host on which this system leads first in --hosts, or add a leader query " +
			"to the system file.",
	},
	{
		Code:     LeaderOnFirstHost,
		Severity: note,
		Message:  "the hosts are unequally far apart, so the first one leads, and a write spends {trip_ms:1} ms between them",
	},
	{
		Code:     LeaderDistant,
		Severity: warning,
		Message: "the first host leads, so a write spends {trip_ms:1} ms between the hosts, instead of {best_ms:1} ms " +
			"under node {node:0}",
		Advice: "List that host first, or choose the leader with -L leader.",
	},
	{
		Code:     LeaderByChance,
		Severity: note,
		Message: "the system did not move its leader, so only the {kept:0} of {started:0} new clusters that elected it in " +
			"the right place were measured",
	},
	{
		Code:     WireSlow,
		Severity: invalid,
		Noise:    true,
		Advice:   adviceNoise,
		Message:  "a round trip in the network lab took {rtt_ms:1} ms instead of the configured {configured_ms:1} ms",
		old: []string{
			"a round trip in the network lab took {rtt_ms:1} ms, and its links take {configured_ms:1} ms: the " +
				"machine was too busy",
		},
	},
	{
		Code:     WireLoss,
		Severity: invalid,
		Message:  "the network lab dropped {packets:0} packets in addition to the configured loss",
		Advice:   "The packet relay could not keep up. Lower the rate or the payload size.",
		old:      []string{"the wire of the network lab lost {packets:0} packets that it should have carried"},
	},
	// Durability.
	{
		Code:     DurabilityNone,
		Severity: warning,
		Advice:   adviceDurability,
		Message:  "durability none: writes were acknowledged without fsync",
		old:      []string{"DURABILITY none: no acknowledged write waited for a disk"},
	},
	{
		Code:     DurabilityMem,
		Severity: warning,
		Advice:   adviceDurability,
		Message:  "durability mem: acknowledged writes were only in memory",
		old:      []string{"DURABILITY mem: acknowledged writes were in the memory of the nodes only"},
	},
	{
		Code:     StorageUnstable,
		Severity: warning,
		Message:  "synced data may not survive a power failure ({storage})",
		Advice:   "Put the nodes' data on a disk that honors fsync, with --output or --hosts HOST:/DIR.",
		old:      []string{"STORAGE {storage}: what was synced may not outlive the machine's power"},
	},
}
