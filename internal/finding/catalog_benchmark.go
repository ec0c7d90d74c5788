package finding

// benchmarkKinds are the findings about the other kinds of benchmark, and the benchmark itself.
var benchmarkKinds = []Kind{
	// Saturation search.
	{
		Code:     SearchNotSettled,
		Severity: invalid,
		Message:  "the search stopped because the cluster did not settle within {limit} after {rate}",
		Advice:   "Raise trial.recover, or lower saturation.to.",
		old:      []string{"the cluster did not settle within {limit} after {rate}: the search was ended"},
	},
	{
		Code:     SearchStopped,
		Severity: invalid,
		Advice:   adviceRepeat,
		Message:  "the search stopped before any rate was sustained",
		old:      []string{"the search was broken off before a rate was held"},
	},
	// Transport measurements.
	{
		Code:     PointDisturbed,
		Severity: invalid,
		Noise:    true,
		Advice:   adviceNoise,
		Message:  "other processes used more than {percent:0}% of the CPUs in {disturbed:0} of {runs:0} runs",
		old: []string{
			"other programs used more than {percent:0} % of the CPUs in {disturbed:0} of {runs:0} runs",
		},
	},
	{
		Code:     RowsDisturbed,
		Severity: invalid,
		Noise:    true,
		Advice:   adviceNoise,
		Message: "{disturbed:0} of {rows:0} rows are disturbed, because other processes used more than {percent:0}% " +
			"of the CPUs",
		old: []string{
			"{disturbed:0} of {rows:0} rows were excluded because other processes used more than {percent:0}% of the CPUs",
			"{disturbed:0} of {rows:0} rows are left out: other programs used more than {percent:0} % of the CPUs",
		},
	},
	{
		Code:     HeartbeatsLate,
		Severity: invalid,
		Noise:    true,
		Advice:   adviceNoise,
		Message:  "heartbeats were sent {late_ms:1} ms late at p99, too late to check a bound of {bound_ms:1} ms",
		old: []string{
			"heartbeats were sent late, by {late_ms:1} ms at p99: what they took says nothing about a bound of " +
				"{bound_ms:1} ms",
		},
	},
	{
		Code:     TooFewRoundTrips,
		Severity: invalid,
		Message:  "only {round_trips:0} round trips were timed",
		Advice:   "Lengthen exchange.duration.",
	},
	{
		Code:     MessageLost,
		Severity: invalid,
		Message:  "the transport lost a message",
		Advice:   "Check the configured packet loss and the socket buffer limits.",
	},
	{
		Code:     InterferenceUnknown,
		Severity: note,
		Message:  "the CPU usage of other processes is not available on this system",
		old:      []string{"nothing says what other programs used"},
	},
	{
		Code:     TooFewRuns,
		Severity: note,
		Message:  "{runs:0} runs are too few for a 95% confidence interval of the median; {min:0} are needed",
		old:      []string{"no 95 % interval with runs {runs:0}, at least {min:0} are needed"},
	},
	// Commit stages.
	{
		Code:     StagesDisordered,
		Severity: note,
		Message: "the stages of node {node:0} were excluded: {steps:0} timestamps precede their cause by more than " +
			"the clock error of {error_us:1} µs",
		old: []string{
			"{steps:0} steps of node {node:0} come before their cause by more than the clocks' error of " +
				"{error_us:1} µs: its stages are left out",
		},
	},
	{
		Code:     StagesPartial,
		Severity: note,
		Message: "the stages cover only the last {percent:0}% of the steady phase, because the nodes keep a limited " +
			"number of traces",
		old: []string{"the stages are of the last {percent:0} %"},
	},
	// The benchmark itself.
	{
		Code:     Interrupted,
		Severity: invalid,
		Message:  "the benchmark was interrupted, so the results are partial",
		Advice:   "Repeat the run.",
		old:      []string{"interrupted: what follows is partial"},
	},
	{
		Code:     Unfinished,
		Severity: invalid,
		Message:  "the benchmark was killed or is still running, so the run in progress was not verified",
		Advice:   "If the benchmark is still running, wait for it. Otherwise, repeat it.",
	},
	{
		Code:     RoundsKept,
		Severity: warning,
		Message:  "the benchmark was interrupted, so the result ends with round {round:0}",
		Advice:   "If a comparison is inconclusive, resume the benchmark to add rounds.",
	},
	{
		Code:     EndedEarly,
		Severity: invalid,
		Advice:   adviceRepeat,
		Message:  "the benchmark stopped with an error",
		old:      []string{"ended early"},
	},
	{
		Code:     NothingMeasured,
		Severity: invalid,
		Advice:   adviceRepeat,
		Message:  "nothing was measured",
		old:      []string{"no steady phase was measured"},
	},
	{
		Code:     ServerDown,
		Severity: invalid,
		Message:  "{server} was down at the end",
		Advice:   "Restart the server, and check the --start command.",
		old:      []string{"{server} is down at the end"},
	},
	{
		Code:     Other,
		Severity: invalid,
		Message:  "{text}",
		Advice:   "An earlier release or another program stored this sentence. Follow what it says.",
	},
}
