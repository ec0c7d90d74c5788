package finding

const adviceDiskSpace = "Free disk space, or choose a directory on a larger disk with --output."

// loadKinds are the findings about the load.
var loadKinds = []Kind{
	{
		Code:     RateNotAchieved,
		Severity: invalid,
		Symptom:  true,
		Advice:   adviceErrors,
		Message:  "achieved {achieved_per_s:1} of {offered_per_s:1} ops/s offered, below {min_percent:0}%",
		old:      []string{"achieved {achieved_per_s:1}/s of {offered_per_s:1}/s offered: below {min_percent:0} %"},
	},
	{
		Code:     NotAcknowledged,
		Severity: invalid,
		Symptom:  true,
		Advice:   adviceErrors,
		Message: "{operations:0} of {offered:0} operations were not acknowledged: {failed:0} failed, {unknown:0} " +
			"ended unknown, {shed:0} were shed",
		old: []string{
			"{shed:0} operations of the steady phase were shed",
			"{failed:0} operations failed and {unknown:0} ended unknown",
			"{failed:0} operations failed, {unknown:0} ended unknown and {shed:0} were shed",
		},
	},
	{
		Code:     NoneAcknowledged,
		Severity: invalid,
		Symptom:  true,
		Advice:   adviceErrors,
		Message:  "none of {offered:0} operations was acknowledged",
	},
	{
		Code:     WritesHeld,
		Severity: invalid,
		Symptom:  true,
		Message: "the generator held back {operations:0} of {offered:0} operations, because a growing queue threatened " +
			"their timeout",
		Advice: "Their latency includes that wait. Lower the rate, or raise --timeout to send them on time.",
	},
	{
		Code:     LatencyDrift,
		Severity: invalid,
		Symptom:  true,
		Message: "latency was not steady: the median response time went from {first_ms:d} in the first half to " +
			"{second_ms:d} in the second",
		Advice: "If latency fell, lengthen the warm-up. If it rose, a queue was growing: lower the rate. " +
			"CPU steal can cause either.",
		old: []string{
			"the steady phase was not steady: the median response went from {first_ms:d} in its first half to " +
				"{second_ms:d} in its second",
			"a growing backlog: the median response went from {first_ms:d} in its first half to {second_ms:d} in " +
				"its second",
		},
	},
	{
		Code:     TailAboveLimit,
		Severity: note,
		Message:  "p99 {p99_us:0} µs is above the limit of {limit_us:0} µs",
		old:      []string{"p99 {p99_us:0} µs is above {limit_us:0} µs"},
	},
	{
		Code:     TooFewOperations,
		Severity: invalid,
		Message:  "{operations:0} operations are too few for a p99",
		Advice:   "Raise the rate or measure for longer.",
		old:      []string{"only {operations:0} operations were due: no p99"},
	},
	{
		Code:     FirstRateMissed,
		Severity: overload,
		Message:  "the first rate of the search, {rate}, was not sustained",
		Advice:   "Lower saturation.from, or raise saturation.slo_p99.",
		old:      []string{"the first rate, {rate}, was not held"},
	},
	{
		Code:     RateNotSustained,
		Severity: overload,
		Message:  "no arm sustained this rate",
		Advice:   "Remove the rate from open.rates, or lower it.",
		old:      []string{"no system held it"},
	},
	{
		Code:     TailCliff,
		Severity: warning,
		Message:  "the p99.9 is {ratio:2} times the p99, above {limit:g}",
		Advice:   "The system stalls occasionally. Look for compactions, snapshots or garbage collection.",
	},
	{
		Code:     ClosedLoopStalled,
		Severity: invalid,
		Message:  "the closed loop stalled",
		Advice:   "Check that the system elects a leader. If it is only slow, measure for longer.",
		old:      []string{"nothing was committed within the measured time", "commands were not answered within"},
	},
	{
		Code:     ConcurrencyLimit,
		Severity: warning,
		Message: "the closed loop may be limited by its {clients:0} clients and not by the system: the median service " +
			"time is {ratio:1} times the minimum",
		old: []string{"the closed loop may be limited by its {clients:0} clients and not by the system: the median " +
			"service time is only {ratio:1} times the minimum"},
		Advice: "To measure the capacity, use more clients, or set closed.saturate or capacity.clients_max.",
	},
	{
		Code:       BandwidthUnknown,
		Severity:   warning,
		OfLoadHost: true,
		Message:    "the bandwidth of the load's network link could not be measured, so that link may have been the limit",
		Advice:     "With --load-host, run the load next to the nodes.",
	},
	{
		Code:       LoadLimited,
		Severity:   warning,
		OfLoadHost: true,
		Message:    "the load saturated its own host or network link, which limits the throughput and adds latency",
		Advice:     "The system may be faster. With --load-host, run the load on a larger host, or on one next to the nodes.",
	},
	{
		Code:          GeneratorLimit,
		Severity:      warning,
		OfLoadHost:    true,
		Message:       "the load generator may have limited the throughput",
		Advice:        "The system may be faster. Give the load generator more CPUs or connections, or a host of its own.",
		AdviceOnHosts: "The system may be faster. Raise --conns, or give the load generator more CPUs with --load-host.",
	},
	{
		Code:     WorkUnfinished,
		Severity: warning,
		Message:  "the nodes were still working {limit_ms:d} after the load, so the throughput omits some of its cost",
		Advice:   "The system may be slower. Measure for longer, which also extends the wait for that work.",
	},
	{
		Code:     SearchRangeLimit,
		Severity: warning,
		Message:  "the cluster sustained {rate}, the highest rate of the search",
		Advice:   "The system may be faster. Raise saturation.to.",
	},
	{
		Code:       SearchDiskLimit,
		Severity:   warning,
		Message:    "the search did not try {rate}, because its data would not fit into {free_mb:0} MB of free disk space",
		OfLoadHost: true,
		Advice:     adviceDiskSpace,
		AdviceOnHosts: "The load generator records its operations on that host. Free disk space there, or choose another " +
			"directory with --output, or with --load-host HOST:/DIR.",
	},
	{
		Code:          DiskFull,
		Severity:      warning,
		Message:       "the nodes ran out of disk space: less than their reserve of {reserve_mb:0} MB was free",
		Advice:        adviceDiskSpace,
		AdviceOnHosts: "Free disk space on that host, or choose a directory on a larger disk with --hosts HOST:/DIR.",
	},
	{
		Code:     ProposalsFailed,
		Severity: warning,
		Message:  "{failed:0} proposals failed and were retried; first error",
		Advice:   "Their latency includes the retries. The usual cause is a leader change under load.",
		old:      []string{"{failed:0} proposals failed, the first with"},
	},
}
