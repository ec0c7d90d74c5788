package result

import (
	"github.com/raftmark/raftmark/bench/result/metric"
)

// FaultSummary summarizes the trials of one fault kind.
type FaultSummary struct {
	Kind   string `json:"kind"` // for example, leader-kill
	Trials int    `json:"trials"`
	// OutageMs is the outage that clients saw: the longest interval between consecutive acknowledged writes that
	// belongs to the fault. Reads count only if the load has no writes.
	OutageMs Quantiles `json:"outage_ms"`
	// ReadOutageMs is the same interval between successful reads. It is omitted unless the load has reads and writes.
	ReadOutageMs Quantiles `json:"read_outage_ms,omitzero"`
	// OutageLowMs has the lower bounds of the outages, which omit the time between the operations that tested the
	// cluster. A statistic of OutageMs is only an upper bound if it exceeds this one by over 10 ms and 5%, or by
	// over 40 ms. It is omitted for the control.
	OutageLowMs Quantiles `json:"outage_low_ms,omitzero"`
	// ReadOutageLowMs has the lower bounds of ReadOutageMs.
	ReadOutageLowMs Quantiles `json:"read_outage_low_ms,omitzero"`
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
	// Undisturbed is set if the host disturbed some outages, and at least a quarter remain. A gate fails only on it.
	Undisturbed *UndisturbedTrials `json:"undisturbed,omitempty"`
	// OutageLowerBound is set by [Open] if it corrected a stored outage only to a lower bound.
	OutageLowerBound bool `json:"-"`
}

// UndisturbedTrials summarizes the trials of one fault kind in whose outage the host was not disturbed.
type UndisturbedTrials struct {
	// The fields are as in FaultSummary.
	OutageMs       Quantiles `json:"outage_ms"`
	ReadOutageMs   Quantiles `json:"read_outage_ms,omitzero"`
	LeaderlessMs   Quantiles `json:"leaderless_ms"`
	LatencyDebtOpS Quantiles `json:"latency_debt_op_s"`

	OutageLowMs     Quantiles `json:"outage_low_ms,omitzero"`
	ReadOutageLowMs Quantiles `json:"read_outage_low_ms,omitzero"`
}

// LowerBounds returns the lower bounds of the metric "outage" or "read_outage". They are empty for other metrics, and
// in results of earlier releases.
func (s *FaultSummary) LowerBounds(name string) Quantiles {
	switch name {
	case metric.Outage:
		return s.OutageLowMs
	case metric.ReadOutage:
		return s.ReadOutageLowMs
	}
	return Quantiles{}
}

// quantiles returns the distribution of a metric over the trials.
func (s *FaultSummary) quantiles(f metric.Field) *Quantiles {
	q, _ := f.Pointer(s).(*Quantiles)
	return q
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
	LastAckUs int64 `csv:"last_ack_us"` // the last acknowledged write before FirstAckUs
	// DetectUs is when the first follower campaigned, a disk stall was detected, or a leadership transfer started.
	DetectUs int64 `csv:"detect_us"`
	ElectUs  int64 `csv:"elect_us"`  // when the trial's final leader was elected
	CommitUs int64 `csv:"commit_us"` // when that leader committed its no-op entry
	// FirstAckUs is the time of the first acknowledged write after CommitUs. Without CommitUs, it is the time of the
	// write that ended the gap at the fault. If the load has no writes, it and LastAckUs refer to reads.
	FirstAckUs int64 `csv:"first_ack_us"`
	// RecoverUs is when latency was back to normal: the backlog had drained, and the p99 of the next 100 ms was near
	// that of the steady phase. If the fault degraded the service again, it is the end of the last such period.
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
	// DisturbedMs is the part of the outage in which other processes kept the host busy, or the host was paused.
	DisturbedMs float64 `csv:"disturbed_ms,absent=0"`
	// OutageIdleMs is how much shorter than OutageMs the true outage can be, because of the time between the operations
	// that tested the cluster. It is 0 in results of earlier releases.
	OutageIdleMs float64 `csv:"outage_idle_ms,absent=0"`
	// ReadOutageIdleMs is the same for ReadOutageMs.
	ReadOutageIdleMs float64 `csv:"read_outage_idle_ms,absent=0"`
	// NewLeader is the node that took over while the fault lasted. It is 0 if none did, and in older results.
	NewLeader uint64 `csv:"new_leader,absent=0"`
	Run       int    `csv:"run,absent=0"`
	UnixUs    int64  `csv:"unix_us,absent=-1"` // the wall-clock time of InjectUs
	// OutageEndUs is when the outage ended. It differs from FirstAckUs if another gap of the fault was longer.
	OutageEndUs int64 `csv:"outage_end_us,absent=-1"`
	// NormalMs is the time before RecoverUs in which the service was normal, which the recovery time omits. It is -1 in
	// results of releases that counted every gap of a trial as an outage.
	NormalMs float64 `csv:"normal_ms,absent=-1"`
	// StallMs is the longest gap that does not belong to the fault. It is 0 unless that gap exceeds OutageMs even without
	// its idle time.
	StallMs float64 `csv:"stall_ms,absent=0"`
}
