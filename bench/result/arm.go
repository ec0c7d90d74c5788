package result

import "github.com/raftmark/raftmark/loadgen/connpool"

// Arm holds the measurements of one configuration.
type Arm struct {
	// Name lists the axes and their values, for example "transport=tcp,nodes=3".
	Name       string     `json:"name"`
	Durability Durability `json:"durability"` // fsync, none or mem
	// Config is the effective scenario. An arm with faults has raft.disconnect_hints: true if its nodes used the hints,
	// even by default.
	Config map[string]any `json:"config"`
	// Workload names the preset or the files of the load, such as "ycsb-b". Config has the effective values, which flags
	// and axes may have changed. It is absent if the load has no name, and in older results.
	Workload string `json:"workload,omitempty"`
	// FloorUs is the estimated minimum commit latency: the sum of the calibrated medians of the client's round trip, the
	// transport's round trip and one fsync. It is not a strict bound. It is null if a component was not calibrated.
	FloorUs *float64 `json:"floor_us"`
	// Steady summarizes the fault-free phases of all runs. It is null if the experiment has none.
	Steady *Steady `json:"steady"`
	// Closed has the results of a closed loop, as the median of each metric over the runs.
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
	// Connections has the connections in use at once (max), pipeline_depth_mean and pipeline_depth_max, over the n
	// operations of the steady phases, of all closed loops, or of the attempts that sustained the knee. It is absent
	// without a client port, for a client process, and in results of earlier releases.
	Connections connpool.Usage `json:"connections,omitzero"`
	// SteadySteps has each step of each run, if the load schedule has steps.
	SteadySteps []SteadyStep `json:"steady_steps,omitempty"`
	// SteadyRates pools the steps of each rate, for each run. Their step is the first with that rate.
	SteadyRates []SteadyStep `json:"steady_rates,omitempty"`
	Exchange    *Exchange    `json:"exchange,omitempty"` // transport benchmark results
	Usage       []NodeUsage  `json:"usage,omitempty"`    // one per run and node
	// NodeSettings has the settings that the raftmark nodes reported. It is empty in older results.
	NodeSettings []NodeSettings `json:"node_settings,omitempty"`
	// Topology is set if the scenario has regions, or links between individual nodes.
	Topology *Topology `json:"topology,omitempty"`
	// Leaders has one entry per run in which the leader is known.
	Leaders []RunLeader `json:"leaders,omitempty"`
	// Wire is the network cost per commit in the steady phases.
	Wire *WirePerCommit `json:"wire,omitempty"`
	// Network has one entry per run if the placement is netns.
	Network []Network `json:"network,omitempty"`
	Safety  Safety    `json:"safety"` // results of the safety checks
	// Reads counts the hits and misses. It is absent without measured reads, and in older results.
	Reads ReadCounts `json:"reads,omitzero"`
	// CAS counts the compare-and-sets by their effect. It is absent if none were measured, and in older results.
	CAS CASCounts `json:"cas,omitzero"`
	// Errors has the failed and unknown operations of all phases, grouped by their reply, most frequent first.
	Errors []ErrorGroup `json:"errors,omitempty"`
	// Validity has one sentence for each of the arm's findings. Warnings begin with "warning: " and notes with
	// "note: ". The wording may change, so programs should read Summary.Findings.
	Validity []string `json:"validity"`
}

// ReadCounts counts the successful reads in the measured, fault-free time of all runs.
type ReadCounts struct {
	Hits   int64 `json:"hits"`   // reads that found a value
	Misses int64 `json:"misses"` // reads of an absent key
	// AutomaticPreload is set if the keys were written before the warm-up, although load.preload is not set.
	AutomaticPreload bool `json:"automatic_preload,omitempty"`
}

// CASCounts counts the successful compare-and-sets in the measured, fault-free time of all runs.
type CASCounts struct {
	Swapped   int64 `json:"swapped"`   // wrote their value
	Unswapped int64 `json:"unswapped"` // found an unexpected value, and changed nothing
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
