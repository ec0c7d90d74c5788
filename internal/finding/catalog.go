package finding

import "slices"

// Advice texts that several finding codes share.
const (
	// AdviceOverload is the advice for any finding that is caused by overload.
	AdviceOverload = "The offered load exceeds the capacity of this configuration. To measure its latency, lower the " +
		"rate or change the configuration. To find its maximum rate, run the saturation scenario."
	// AdviceReplied comes first if a server gave a reason for the operations that it did not acknowledge.
	AdviceReplied = "The server gave a reason for the errors. Start there, and check the server logs."
	// AdviceBusy is the advice for any finding that other processes may have caused.
	AdviceBusy  = "Other processes kept the host busy. Stop them, or use another host."
	adviceNoise = "The load generator or the host was short of CPU time. Repeat the run on a quieter machine, or with a " +
		"lower rate."
	adviceUnsafe = "Keep the result directory and the nodes' data. raftmark check DIR repeats the check."
	adviceErrors = "Operations failed without a fault being injected. Check the server logs. If the generator was late " +
		"too, fix that first."
	adviceLogs       = "Check logs and events.jsonl in the result directory."
	adviceQuota      = "Raise the container's CPU limit, or lower the rate."
	adviceProgram    = "Install the same build on the host, or pass it with --host-program."
	adviceDurability = "Do not compare these numbers with those of a system that syncs its writes."
	adviceRecover    = "If the system needs more time, raise trial.recover. Otherwise check the server logs."
	adviceSettle     = "If the host became slower, set trial.recovered_p99. " + adviceRecover
	adviceSnapshot   = "Raise course.backlog.entries, or make the leader compact its log earlier."
	adviceUnverified = "Outside a safety search, the measurements stay valid, but the exit code is 5."
	adviceEviction   = "Raise maxmemory, or write less: --key-dist uniform with fewer --keys."
	adviceRepeat     = "Fix the error that stopped the benchmark, and repeat it."
)

var catalog = slices.Concat(safetyKinds, loadKinds, hostKinds, setupKinds, trialKinds, benchmarkKinds)
