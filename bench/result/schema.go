package result

import (
	"github.com/raftmark/raftmark/internal/metric"
)

// SummarySchema and ManifestSchema are the schema versions of the JSON files. Readers reject an unknown major version.
const (
	SummarySchema  = "raftmark.summary/1"
	ManifestSchema = "raftmark.manifest/1"
	// csvVersion is the newest known version of the CSV files. It is stored in the manifest, so that the files stay plain
	// CSV. Adding a column does not change it, because columns are found by name.
	csvVersion = 1
)

// Names of the files in a result directory.
const (
	ManifestFile    = "manifest.json"
	ScenarioFile    = "scenario.yaml"
	CalibrationFile = "calibration.json"
	SummaryFile     = "summary.json"
	SummaryCSVFile  = "summary.csv"
	BenchfmtFile    = "benchfmt.txt"
	TimelineFile    = "timeline.csv"
	TrialsFile      = "trials.csv"
	StagesFile      = "stages.csv"
	EventsFile      = "events.jsonl"
	OpsFile         = "ops.csv.gz"
	ReportDir       = "report"
)

// Verdict is the overall outcome of a result, which is the worst outcome among its arms.
type Verdict string

// The verdicts. An overloaded result has VerdictInvalid, and so does an interrupted one, unless it consists of complete
// rounds of a budget. The findings distinguish the cases.
const (
	VerdictOK      Verdict = "ok"
	VerdictInvalid Verdict = "invalid"
	VerdictUnsafe  Verdict = "unsafe"
)

// Quantiles holds order statistics of one sample. The suffix of the enclosing field's name gives the unit. A quantile
// is nil (null in JSON) if the sample is too small to estimate it.
type Quantiles struct {
	N    int      `json:"n"` // the sample size
	Min  *float64 `json:"min"`
	P50  *float64 `json:"p50"`
	P90  *float64 `json:"p90"`
	P95  *float64 `json:"p95"`
	P99  *float64 `json:"p99"`
	P999 *float64 `json:"p999"` // the p99.9
	Max  *float64 `json:"max"`
}

// Summary is the content of summary.json.
type Summary struct {
	Schema      string      `json:"schema"`      // "raftmark.summary/1"
	Verdict     Verdict     `json:"verdict"`     // ok, invalid or unsafe
	Calibration Calibration `json:"calibration"` // a copy of calibration.json
	Arms        []Arm       `json:"arms"`        // one per configuration
	// Findings lists the facts about the validity of each arm. It is never nil in a result from Open.
	Findings []Finding `json:"findings"`
	// Effects lists the effect of each axis, largest ratio first. It is empty in results from earlier releases.
	Effects []Effect `json:"effects"`
	Best    []Best   `json:"best,omitempty"` // the best arm for each metric in Effects
	// Sequential is set if the scenario has a budget.
	Sequential *Sequential `json:"sequential,omitempty"`
}

// Calibration holds the host's disk, network and timer latencies, measured before the first run. It is the content of
// calibration.json.
type Calibration struct {
	// FsyncUs is the time to write 512 B and call fdatasync in the data directory.
	FsyncUs Quantiles `json:"fsync_us"`
	// RTTUs is the round trip of a 256 B TCP echo on loopback.
	RTTUs Quantiles `json:"rtt_us"`
	// Transports has the round trip of each transport that the arms use. It is empty in older results.
	Transports []TransportRTT `json:"transports,omitempty"`
	// TimerLateUs is the wake-up delay of the load generator's timer.
	TimerLateUs Quantiles `json:"timer_late_us"`
	// GeneratorMaxPerS is the maximum rate of the load generator, in operations per second.
	GeneratorMaxPerS float64 `json:"generator_max_per_s"`
	// DurabilityClass is "fsync", or "volatile" if synced data may not survive a power failure.
	DurabilityClass string `json:"durability_class"`
	// Storage describes the disk of the data directory.
	Storage Storage `json:"storage"`
}

// TransportRTT holds the round trip times of a transport between two nodes, with one message in flight.
type TransportRTT struct {
	Name         string `json:"name"`           // tcp, tls or quic
	PayloadBytes int    `json:"payload_bytes"`  // the size of the entry in each append
	Link         string `json:"link,omitempty"` // the emulated link conditions, if any
	// RTTUs is the time from sending an append to receiving its acknowledgement.
	RTTUs Quantiles `json:"rtt_us"`
	// HeartbeatRTTUs is the round-trip time of a heartbeat, which uses a separate lane.
	HeartbeatRTTUs Quantiles `json:"heartbeat_rtt_us"`
}

// Arm holds the measurements of one configuration.
type Arm struct {
	// Name lists the axes and their values, for example "transport=tcp,nodes=3".
	Name       string         `json:"name"`
	Durability Durability     `json:"durability"` // fsync, none or mem
	Config     map[string]any `json:"config"`     // the effective scenario
	// FloorUs is the estimated minimum commit latency: the sum of the calibrated medians of the client's round trip, the
	// transport's round trip and one fsync. It is not a strict bound. It is null if a component was not calibrated.
	FloorUs *float64 `json:"floor_us"`
	// Steady summarizes the fault-free phases of all runs. It is null if the experiment has none.
	Steady *Steady `json:"steady"`
	// Closed has the results of an in-process, closed-loop benchmark, each from the run with the median throughput.
	Closed []ClosedPoint `json:"closed"`
	// Open has the results of an in-process, open-loop benchmark.
	Open       []OpenPoint     `json:"open,omitempty"`
	OpenRuns   [][]OpenPoint   `json:"open_runs,omitempty"`   // the open-loop results of each run
	ClosedRuns [][]ClosedPoint `json:"closed_runs,omitempty"` // the closed-loop results of each run
	// Saturation is the result of a search for the maximum rate, or null.
	Saturation *Saturation    `json:"saturation"`
	Faults     []FaultSummary `json:"faults"` // one per fault kind
	// StagesUs is the time from the proposal to each stage of a commit, in the steady phase.
	StagesUs map[string]Quantiles `json:"stages_us"`
	// StageGroups splits the commit latency into stages, for several latency percentiles.
	StageGroups []StageGroup `json:"stage_groups,omitempty"`
	// StageClock is the accuracy of the stage timestamps across nodes.
	StageClock *StageClock `json:"stage_clock,omitempty"`
	LogWrites  *LogWrites  `json:"log_writes,omitempty"` // synced log writes per commit
	// Courses has one entry per run of an operational scenario.
	Courses []Course `json:"courses,omitempty"`
	// Coverage is set only for a safety search.
	Coverage []FaultCoverage `json:"coverage,omitempty"`
	// SteadyRuns summarizes the steady phase of each run, if there are several runs.
	SteadyRuns []SteadyRun `json:"steady_runs,omitempty"`
	// SteadySteps has each step of each run, if the load schedule has steps.
	SteadySteps []SteadyStep `json:"steady_steps,omitempty"`
	Exchange    *Exchange    `json:"exchange,omitempty"` // transport benchmark results
	Usage       []NodeUsage  `json:"usage,omitempty"`    // one per run and node
	// NodeSettings has the settings that the raftmark nodes reported. It is empty in older results.
	NodeSettings []NodeSettings `json:"node_settings,omitempty"`
	// Leaders has one entry per run in which the leader is known.
	Leaders []RunLeader `json:"leaders,omitempty"`
	// Wire is the network cost per commit in the steady phases.
	Wire *WirePerCommit `json:"wire,omitempty"`
	// Network has one entry per run if the placement is netns.
	Network []Network `json:"network,omitempty"`
	Safety  Safety    `json:"safety"` // results of the safety checks
	// Errors has the failed and unknown operations of all phases, grouped by their reply, most frequent first.
	Errors []ErrorGroup `json:"errors,omitempty"`
	// Validity has one sentence for each of the arm's findings. Warnings begin with "warning: " and notes with
	// "note: ". The wording may change, so programs should read Summary.Findings.
	Validity []string `json:"validity"`
}

// ErrorGroup counts the unsuccessful operations whose errors differ only in keys and numbers.
type ErrorGroup struct {
	Outcome string `json:"outcome"` // failed or unknown
	N       int64  `json:"n"`       // operations in all phases
	Steady  int64  `json:"steady"`  // operations in the steady phases
	Example string `json:"example"` // the first error, truncated and without secrets
}

// Reasons returns the lines of Validity that are neither warnings nor notes.
func (a *Arm) Reasons() (reasons []string) {
	for _, text := range a.Validity {
		if severity, _ := cutSeverity(text); severity.Fails() {
			reasons = append(reasons, text)
		}
	}
	return reasons
}

// MeasuredAgain is the prefix of the Validity line that reports a discarded and repeated run. The matching finding has
// the code "measured-again".
const MeasuredAgain = "note: measured again: "

// ClosedPoint is the result of an in-process, closed-loop benchmark at one concurrency and payload size.
type ClosedPoint struct {
	Proposers    int      `json:"proposers"`        // concurrent proposers
	Batch        int      `json:"batch,omitempty"`  // commands per proposal; omitted if 1
	Active       int      `json:"active,omitempty"` // proposers started under closed.saturate
	PayloadBytes int      `json:"payload_bytes"`
	PerS         float64  `json:"per_s"`             // commands committed per second
	N            int64    `json:"n"`                 // commands that were timed
	P50Us        float64  `json:"p50_us"`            // the median service time
	P99Us        *float64 `json:"p99_us"`            // null if the sample is too small
	CPUUsPerOp   float64  `json:"cpu_us_per_op"`     // process-wide CPU time
	AllocsPerOp  float64  `json:"allocs_per_op"`     // process-wide heap allocations
	Failed       int64    `json:"failed,omitempty"`  // failed proposals, including the warm-up
	Failure      string   `json:"failure,omitempty"` // the first error
	// Disturbed is set if other processes kept the host busy. PerS is then a lower bound, and times are upper bounds.
	Disturbed bool `json:"disturbed,omitempty"`
	// Why is a human-readable reason if the measurement is invalid. If N is 0, nothing was committed.
	Why string `json:"why,omitempty"`
}

// measured returns the metrics available for p. If nothing was committed, only the throughput is available.
func (p *ClosedPoint) measured() []metric.Field {
	if p.N == 0 {
		return metric.Closed.Family(metric.Throughput)
	}
	return metric.Closed.Fields()
}

// FaultSummary summarizes the trials of one fault kind.
type FaultSummary struct {
	Kind   string `json:"kind"` // for example, leader-kill
	Trials int    `json:"trials"`
	// OutageMs is the outage that clients saw: the longest interval between consecutive acknowledged writes that
	// overlaps the time from the fault to the end of the trial. Reads count only if the load has no writes.
	OutageMs Quantiles `json:"outage_ms"`
	// ReadOutageMs is the same interval between successful reads. It is omitted unless the load has reads and writes.
	ReadOutageMs Quantiles `json:"read_outage_ms,omitzero"`
	// LeaderlessMs is the time from the fault to the new leader's first commit.
	LeaderlessMs Quantiles `json:"leaderless_ms"`
	// PhasesMs has the duration of each failover phase that applies to the kind; see PhaseNames.
	PhasesMs map[string]Quantiles `json:"phases_ms"`
	// LatencyDebtOpS is the sum of max(0, response time - steady p50) over a trial's operations, in operation-seconds.
	LatencyDebtOpS Quantiles `json:"latency_debt_op_s"`
	// Under summarizes the operations scheduled while a sustained fault, such as a slow disk, was active. It is null for
	// other faults.
	Under *Steady `json:"under"`
	// UnderStagesUs has the commit stage latencies during a disk fault, measured while the affected node was the leader.
	UnderStagesUs map[string]Quantiles `json:"under_stages_us,omitempty"`
	// NoFailover is set if any trial had no failover. In that case, the quantiles above are empty, except for Under.
	NoFailover *NoFailover `json:"no_failover,omitempty"`
	// Disturbed is set if other processes kept the host busy during over a quarter of the outages, which are then upper
	// bounds.
	Disturbed bool `json:"disturbed,omitempty"`
	// OutageLowerBound is set by [Open] if it corrected a stored outage only to a lower bound.
	OutageLowerBound bool `json:"-"`
}

// quantiles returns the distribution of a metric over the trials.
func (s *FaultSummary) quantiles(f metric.Field) *Quantiles {
	q, _ := f.Pointer(s).(*Quantiles)
	return q
}

// Safety holds the results of the checks after each run.
type Safety struct {
	Acked int64 `json:"acked"` // acknowledged writes
	// Checkable counts the acknowledged writes whose loss the final reads would detect. The others may have been
	// overwritten. With load.key_dist sequential, all writes are checkable.
	Checkable    int64  `json:"checkable"`
	Lost         int64  `json:"lost"`         // acknowledged writes that the final reads did not find
	CheckedOps   int64  `json:"checked_ops"`  // operations checked for linearizability
	Linearizable string `json:"linearizable"` // ok, violation, unknown
	// Logs says whether all nodes had the same log and state after each run: ok, violation or unknown. It is empty if
	// they were not compared.
	Logs string `json:"logs,omitempty"`
	// LogEntries counts the entries whose chain hashes were compared. Compacted entries are covered by the state hash.
	LogEntries int64 `json:"log_entries,omitempty"`
	// PipelineOrder says whether the pipelined commands of each connection took effect in the order sent: ok, violation
	// or unknown. It is empty unless a safety search tested a system that promises this order.
	PipelineOrder string `json:"pipeline_order,omitempty"`
	PipelinedOps  int64  `json:"pipelined_ops,omitempty"` // commands checked for that order
	// Witness is the evidence of the first lost write, or else of the first violation of linearizability, or else of the
	// order of a pipeline.
	Witness *Witness `json:"witness,omitempty"`
}

// FaultCoverage describes what a safety search tested with one kind of fault, over all runs.
type FaultCoverage struct {
	Fault        string `json:"fault"`        // overlapping faults are joined by "+"
	Injected     int64  `json:"injected"`     // times that it took effect
	Failovers    int64  `json:"failovers"`    // times that another node took over from its target
	Acknowledged int64  `json:"acknowledged"` // operations that were sent during the fault, and succeeded
	ToDeposed    int64  `json:"to_deposed"`   // operations that were sent to the target after a failover
	// Pipelined counts the commands that were sent during the fault, and checked for their order within a connection.
	Pipelined int64 `json:"pipelined,omitempty"`
}

// The outcomes of a safety check.
const (
	SafetyOK        = "ok"
	SafetyViolation = "violation"
	SafetyUnknown   = "unknown"
)

// Violated reports whether any check found a violation.
func (s Safety) Violated() bool {
	return s.Lost > 0 || s.Linearizable == SafetyViolation || s.Logs == SafetyViolation ||
		s.PipelineOrder == SafetyViolation
}

// Trial is a row of trials.csv: one injected fault. A timestamp that was not observed is -1.
type Trial struct {
	Arm     string `csv:"arm"`
	Kind    string `csv:"kind"`
	Trial   int    `csv:"trial"`    // 1-based, per arm and kind
	Node    uint64 `csv:"node"`     // the target node; the leader if all nodes were affected; 0 if none
	PhaseUs int64  `csv:"phase_us"` // the random delay before the fault
	// CommandUs is when the benchmark started to inject the fault.
	CommandUs int64 `csv:"command_us"`
	// InjectUs is when the fault took effect, for example when a killed leader stopped answering. It equals CommandUs for
	// graceful faults (leader-shutdown, leader-transfer, rolling-restart).
	InjectUs  int64 `csv:"inject_us"`
	LastAckUs int64 `csv:"last_ack_us"` // the last acknowledged write before the outage
	// DetectUs is when the first election timeout fired, a disk stall was detected, or a leadership transfer started.
	DetectUs int64 `csv:"detect_us"`
	ElectUs  int64 `csv:"elect_us"`  // when the trial's final leader was elected
	CommitUs int64 `csv:"commit_us"` // when that leader committed its no-op entry
	// FirstAckUs is the time of the first acknowledged write after CommitUs. If the leader did not change, it is the
	// time of the write that ended the outage. If the load has no writes, it and LastAckUs refer to reads.
	FirstAckUs int64 `csv:"first_ack_us"`
	// RecoverUs is when latency was back to normal: the backlog had drained, and the p99 of the next 100 ms was near
	// that of the steady phase.
	RecoverUs int64 `csv:"recovered_us"`
	HealUs    int64 `csv:"heal_us"` // when the benchmark started to undo the fault
	// CaughtUpUs is when polling showed that all nodes had applied the committed entries.
	CaughtUpUs     int64   `csv:"caught_up_us"`
	EndUs          int64   `csv:"end_us"`        // the end of the trial
	Rounds         int     `csv:"rounds"`        // elections started
	Terms          int     `csv:"terms"`         // how much the term increased
	OutageMs       float64 `csv:"outage_ms"`     // see FaultSummary
	LeaderlessMs   float64 `csv:"leaderless_ms"` // -1 if not observed
	LatencyDebtOpS float64 `csv:"latency_debt_op_s"`
	OK             int64   `csv:"ok"`
	Failed         int64   `csv:"failed"`
	Unknown        int64   `csv:"unknown"`
	Shed           int64   `csv:"shed"`
	// FirstWriteUs is the first acknowledgement of a write at or after FirstAckUs.
	FirstWriteUs int64 `csv:"first_write_us,absent=-1"`
	// Note records the random choices of the trial, such as the seed and fault mix of chaos.
	Note string `csv:"note,absent="`
	// ClockBoundUs is the maximum error of the timestamps from other hosts, relative to the load generator's clock. It
	// is 0 on a single machine.
	ClockBoundUs int64 `csv:"clock_bound_us,absent=0"`
	// NoFailoverMs is how long the benchmark waited for a failover before it timed out and healed the fault. It is 0 if
	// there was no timeout. If it is set, OutageMs includes that wait and the restart, and does not measure a failover.
	NoFailoverMs float64 `csv:"no_failover_ms,absent=0"`
	// ReadOutageMs is the longest interval between successful reads. It is 0 unless the load has reads and writes, and
	// -1 in results from releases in which a read could end an outage.
	ReadOutageMs float64 `csv:"read_outage_ms,absent=-1"`
}

// TimelineBin is a row of timeline.csv: one time interval of an arm. Offered counts the operations scheduled in the
// bin, and the outcome columns count those that completed in it. Latencies are response times of the operations that
// succeeded in the bin, or -1 if none did. Empty bins also have rows.
type TimelineBin struct {
	Arm      string `csv:"arm"`
	StartUs  int64  `csv:"start_us"`
	WidthUs  int64  `csv:"width_us"`
	Phase    string `csv:"phase"` // warmup, steady, leader-kill, noop, ...
	Offered  int64  `csv:"offered"`
	OK       int64  `csv:"ok"`
	Failed   int64  `csv:"failed"`
	Unknown  int64  `csv:"unknown"`
	Shed     int64  `csv:"shed"`
	InFlight int64  `csv:"in_flight"`
	P50Us    int64  `csv:"p50_us"`
	P99Us    int64  `csv:"p99_us"` // -1 if fewer than 368 operations completed
	MaxUs    int64  `csv:"max_us"`
}

// OpRow is a row of ops.csv.gz: one operation. Rows are ordered by IntendedUs. All operations from 1 s before a fault
// to the end of its trial are stored. At other times, one in SampledOneIn operations is stored.
type OpRow struct {
	Arm          string `csv:"arm"`
	Kind         string `csv:"kind"` // get, set
	IntendedUs   int64  `csv:"intended_us"`
	SentUs       int64  `csv:"sent_us"` // time of the first attempt; -1 if never sent
	DoneUs       int64  `csv:"done_us"` // -1 if it never completed
	Outcome      string `csv:"outcome"` // ok, failed, unknown, shed
	Attempts     int    `csv:"attempts"`
	Redirects    int    `csv:"redirects"`
	SampledOneIn int    `csv:"sampled_one_in"`
}

// Event is a line of events.jsonl: a state change of a node, or an action of the benchmark.
type Event struct {
	Arm    string `json:"arm"`
	TimeUs int64  `json:"t_us"`
	Node   uint64 `json:"node"` // the node ID; 0 for the benchmark itself
	Kind   string `json:"kind"` // EventLeader, EventKill, EventPhase, ...
	Term   uint64 `json:"term,omitempty"`
	Leader uint64 `json:"leader,omitempty"`
	Index  uint64 `json:"index,omitempty"`
	Peer   uint64 `json:"peer,omitempty"`
	Note   string `json:"note,omitempty"`
}
