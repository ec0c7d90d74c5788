package result

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/finding"
)

// An operation is stalled if it takes at least StallMin, and StallMedians times the median of its run.
const (
	StallMin     = 50 * time.Millisecond
	StallMedians = 10
)

// Steady summarizes an open-loop phase. Response times cover all operations. An unsuccessful operation is recorded with
// its timeout or its last known age, whichever is longer. Service times cover successful operations only.
// Latencies omit the operations that were due while other processes kept the host busy; counts and rates do not.
type Steady struct {
	DurationS    float64   `json:"duration_s"`     // the total over all runs
	OfferedPerS  float64   `json:"offered_per_s"`  // operations scheduled per second
	AchievedPerS float64   `json:"achieved_per_s"` // operations acknowledged per second
	ResponseUs   Quantiles `json:"response_us"`    // from the intended start to the reply, or else the timeout
	ServiceUs    Quantiles `json:"service_us"`     // from the first send to the reply
	SendLagUs    Quantiles `json:"send_lag_us"`    // from the intended start to the dispatch
	OK           int64     `json:"ok"`             // acknowledged
	Failed       int64     `json:"failed"`         // known not to have taken effect
	Unknown      int64     `json:"unknown"`        // may or may not have taken effect
	Shed         int64     `json:"shed"`           // never sent, because of the in-flight limit
	// Held counts the writes that waited in the generator's backlog under overload, whether they were then sent or shed.
	Held int64 `json:"held,omitempty"`
	// ReadResponseUs and WriteResponseUs divide ResponseUs by operation. They are empty unless there were both. For an
	// earlier release, [Open] derives them from [Result.Intervals].
	ReadResponseUs  Quantiles `json:"read_response_us,omitzero"`
	WriteResponseUs Quantiles `json:"write_response_us,omitzero"`
	// Regions divides those response times by the region of the clients, if there are several.
	Regions []RegionLatencies `json:"regions,omitempty"`
	// CommittedPerS is the number of log entries that the cluster committed per second, including writes whose reply
	// came after the timeout. It is omitted for other systems and for interleaved slices.
	CommittedPerS float64 `json:"committed_per_s,omitempty"`
	// CommitUs is the commit latency of the traced writes: from the proposal to the reply, at the leader. It is empty if
	// none were traced, and in results of earlier releases.
	CommitUs Quantiles `json:"commit_us,omitzero"`
	// Inflated names the lowest quantile of ResponseUs that send lag, a late network lab or a saturated load host
	// significantly increased in any run, such as "p99". That quantile and the higher ones are upper bounds.
	Inflated string `json:"inflated,omitempty"`
	// LoadLimited is set if the load saturated its own host or network link in any run. All response times and service
	// times are then upper bounds.
	LoadLimited bool `json:"load_limited,omitempty"`
	// TailMeanUs is the mean response time of the slowest 1% of a run's operations, averaged over the runs.
	TailMeanUs float64 `json:"tail_mean_us,omitempty"`
	// SlowestOf100Us is the geometric mean of the highest response time among each 100 consecutive operations, averaged
	// over the runs. It is not a p99, and one stall barely changes it.
	SlowestOf100Us float64 `json:"slowest_of_100_us,omitempty"`
	// Stalls counts the periods in which an operation took at least 50 ms and ten times its run's median. It covers all of
	// DurationS.
	Stalls int `json:"stalls,omitempty"`
	// StallUs is the highest of those limits. It is absent in older results, which have no counts.
	StallUs float64 `json:"stall_us,omitempty"`
	// DisturbedS is the part of DurationS in which other processes kept the host busy, or the host was paused.
	DisturbedS float64 `json:"disturbed_s,omitempty"`
	// Disturbed is set if too little undisturbed time remained. The latencies then cover all of the time, and are upper
	// bounds.
	Disturbed bool `json:"disturbed,omitempty"`
	// UndisturbedErrors counts the operations that were due outside of DisturbedS. It is absent unless there were both
	// errors and disturbed time, and in results of earlier releases.
	UndisturbedErrors ErrorCounts `json:"undisturbed_errors,omitzero"`
	// Whole is set if the latencies above omit disturbed time. A gate passes only on it. For an earlier release, [Open]
	// derives upper bounds for its response times from [Result.Intervals].
	Whole *RunLatencies `json:"whole,omitempty"`
	// WithoutCPUWait has lower bounds of the latencies, had no process waited for a CPU. It covers all of the time. It is
	// set only in a network lab with a round trip above 2 ms, and not in results of earlier releases.
	WithoutCPUWait *RunLatencies `json:"without_cpu_wait,omitempty"`
	// PeakMemoryBytes and DiskBytes are the maxima over the nodes and runs; see NodeUsage.
	PeakMemoryBytes float64 `json:"peak_memory_bytes,omitempty"`
	DiskBytes       float64 `json:"disk_bytes,omitempty"`
}

// SteadyStep summarizes one step of the load schedule in one run. An operation belongs to the step in which it was
// scheduled to start.
type SteadyStep struct {
	Run          int       `json:"run"`
	Step         int       `json:"step"`       // 1-based
	RatePerS     float64   `json:"rate_per_s"` // the configured rate
	OfferedPerS  float64   `json:"offered_per_s"`
	AchievedPerS float64   `json:"achieved_per_s"` // acknowledgements per second during the step
	ResponseUs   Quantiles `json:"response_us"`
	NotOK        int64     `json:"not_ok"` // failed, unknown or shed
	// ReadResponseUs and WriteResponseUs are as in Steady.
	ReadResponseUs  Quantiles `json:"read_response_us,omitzero"`
	WriteResponseUs Quantiles `json:"write_response_us,omitzero"`
	// WithoutCPUWait is as in Steady.
	WithoutCPUWait *RunLatencies `json:"without_cpu_wait,omitempty"`
}

// SteadyRun summarizes the steady phase of one run. Comparisons between arms treat each run as one sample.
type SteadyRun struct {
	Run          int       `json:"run"`
	OfferedPerS  float64   `json:"offered_per_s"`
	AchievedPerS float64   `json:"achieved_per_s"`
	ResponseUs   Quantiles `json:"response_us"`
	CommitUs     Quantiles `json:"commit_us,omitzero"`     // see Steady
	Inflated     string    `json:"inflated,omitempty"`     // see Steady
	TailMeanUs   float64   `json:"tail_mean_us,omitempty"` // see Steady; omitted if the run is too short for a p99
	// ReadResponseUs and WriteResponseUs are as in Steady.
	ReadResponseUs  Quantiles `json:"read_response_us,omitzero"`
	WriteResponseUs Quantiles `json:"write_response_us,omitzero"`
	// Regions, SlowestOf100Us, Stalls and Disturbed are as in Steady.
	Regions        []RegionLatencies `json:"regions,omitempty"`
	SlowestOf100Us float64           `json:"slowest_of_100_us,omitempty"`
	Stalls         int               `json:"stalls,omitempty"`
	Disturbed      bool              `json:"disturbed,omitempty"`
	// Whole is set if the latencies above omit disturbed time. Ratios between the arms of a result use it.
	Whole *RunLatencies `json:"whole,omitempty"`
	// WithoutCPUWait is as in Steady.
	WithoutCPUWait *RunLatencies `json:"without_cpu_wait,omitempty"`
	// CommittedPerS is as in Steady.
	CommittedPerS float64 `json:"committed_per_s,omitempty"`
	// PeakMemoryBytes and DiskBytes are the maxima over the nodes; see NodeUsage.
	PeakMemoryBytes float64 `json:"peak_memory_bytes,omitempty"`
	DiskBytes       float64 `json:"disk_bytes,omitempty"`
}

// RunLatencies holds the latencies of all operations of a run or an arm, including those in disturbed time.
type RunLatencies struct {
	// The fields are as in SteadyRun.
	ResponseUs      Quantiles `json:"response_us"`
	ReadResponseUs  Quantiles `json:"read_response_us,omitzero"`
	WriteResponseUs Quantiles `json:"write_response_us,omitzero"`
	CommitUs        Quantiles `json:"commit_us,omitzero"`
	TailMeanUs      float64   `json:"tail_mean_us,omitempty"`
	SlowestOf100Us  float64   `json:"slowest_of_100_us,omitempty"`
	// Regions is as in Steady.
	Regions []RegionLatencies `json:"regions,omitempty"`
	// ServiceUs is as in Steady. It is omitted for a run.
	ServiceUs Quantiles `json:"service_us,omitzero"`
}

// QuotableRuns returns the steady runs from which absolute numbers come: those that are not Disturbed, or all if each
// one is.
func (a *Arm) QuotableRuns() []SteadyRun {
	return withoutDisturbed(a.SteadyRuns, func(r SteadyRun) bool { return r.Disturbed })
}

// withoutDisturbed returns the values that are not disturbed, or all of them if each one is.
func withoutDisturbed[T any](all []T, disturbed func(T) bool) []T {
	if kept := slices.DeleteFunc(slices.Clone(all), disturbed); len(kept) > 0 {
		return kept
	}
	return all
}

// QuotableClosedRuns returns the closed-loop runs that are not Disturbed, or all if those are less than a quarter.
func (a *Arm) QuotableClosedRuns() [][]ClosedPoint { return undisturbedClosed(a.ClosedRuns) }

func undisturbedClosed(runs [][]ClosedPoint) [][]ClosedPoint {
	if tooFewUndisturbed(runs) {
		return runs
	}
	return withoutDisturbed(runs, closedRunDisturbed)
}

func closedRunDisturbed(run []ClosedPoint) bool { return len(run) > 0 && run[0].Disturbed }

// tooFewUndisturbed reports whether some runs are undisturbed, but too few to represent all.
func tooFewUndisturbed(runs [][]ClosedPoint) bool {
	return float64(len(withoutDisturbed(runs, closedRunDisturbed))) < finding.UndisturbedMin*float64(len(runs))
}
