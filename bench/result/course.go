package result

import "strings"

// Course is one run of an operational scenario: a fixed sequence of steps under load. Timestamps use the arm's clock;
// -1 means never.
type Course struct {
	Kind     string    `json:"kind"` // members, snapshot-catch-up, restart-time
	Run      int       `json:"run"`
	FromUs   int64     `json:"from_us"`  // start of the steady phase that precedes the steps
	ToUs     int64     `json:"to_us"`    // end of the control segment that follows the steps
	Segments []Segment `json:"segments"` // in chronological order
	Steps    []Step    `json:"steps"`    // in chronological order
	Marks    []Mark    `json:"marks"`    // in chronological order
	// Members lists each cluster membership with the time at which it took effect.
	Members []Mark `json:"members,omitempty"`
	// Leaderless lists the intervals without a leader that could commit: from the old leader's exit or leadership
	// transfer to the new leader's first commit.
	Leaderless []Gap     `json:"leaderless"`
	CatchUp    *CatchUp  `json:"catch_up,omitempty"` // set for kind snapshot-catch-up
	Restarts   []Restart `json:"restarts,omitempty"` // set for kind restart-time
}

// Segment is a time interval of an operational scenario. Response times cover all operations scheduled in the interval,
// including unsuccessful ones.
type Segment struct {
	Name         string    `json:"name"`    // before, during, down, return, after
	Control      bool      `json:"control"` // no step was in progress
	FromUs       int64     `json:"from_us"`
	ToUs         int64     `json:"to_us"`
	OfferedPerS  float64   `json:"offered_per_s"`
	AchievedPerS float64   `json:"achieved_per_s"`
	ResponseUs   Quantiles `json:"response_us"`
	// ReadResponseUs and WriteResponseUs are as in Steady.
	ReadResponseUs  Quantiles `json:"read_response_us,omitzero"`
	WriteResponseUs Quantiles `json:"write_response_us,omitzero"`
	// GapMs is the longest outage that overlaps the segment.
	GapMs   float64 `json:"gap_ms"`
	OK      int64   `json:"ok"`
	Failed  int64   `json:"failed"`
	Unknown int64   `json:"unknown"`
	Shed    int64   `json:"shed"`
}

// Step is one action of an operational scenario. The measurements cover the time from FromUs to EndUs.
type Step struct {
	Kind           string    `json:"kind"` // add, catch-up, promote, replace, stop, backlog, return
	Name           string    `json:"name"`
	Nodes          []uint64  `json:"nodes"`
	FromUs         int64     `json:"from_us"` // when the action started
	DoneUs         int64     `json:"done_us"` // when the action completed
	EndUs          int64     `json:"end_us"`  // when the next step or segment started
	ResponseUs     Quantiles `json:"response_us"`
	OutageMs       float64   `json:"outage_ms"`     // the longest time without an acknowledged write
	LeaderlessMs   float64   `json:"leaderless_ms"` // the total time without a leader
	LatencyDebtOpS float64   `json:"latency_debt_op_s"`
	NotOK          int64     `json:"not_ok"` // failed, unknown and shed
	// ReadResponseUs and WriteResponseUs are as in Steady.
	ReadResponseUs  Quantiles `json:"read_response_us,omitzero"`
	WriteResponseUs Quantiles `json:"write_response_us,omitzero"`
	// OutageIdleMs is as in Trial.
	OutageIdleMs float64 `json:"outage_idle_ms,omitempty"`
}

// Mark is a labeled point in time.
type Mark struct {
	AtUs int64  `json:"at_us"`
	Kind string `json:"kind"`
	Text string `json:"text"`
}

// IsJoint reports whether a membership is a joint configuration. Nodes record a membership, and results store it, only
// in the notation of raft.Configuration.String, which is therefore a part of both formats.
func IsJoint(members string) bool { return strings.Contains(members, "→") }

// Gap is a time interval.
type Gap struct {
	FromUs int64 `json:"from_us"`
	ToUs   int64 `json:"to_us"`
}

// CatchUp describes how a follower that was down caught up with the cluster.
type CatchUp struct {
	Node           uint64  `json:"node"`
	Behind         int64   `json:"behind_entries"`   // entries committed during the downtime
	AppliedAtStop  uint64  `json:"applied_at_stop"`  // the follower's applied index when killed
	CommitAtReturn uint64  `json:"commit_at_return"` // the leader's commit index at the restart
	LogFirst       uint64  `json:"log_first"`        // the leader's compacted index at the restart
	BacklogPerS    float64 `json:"backlog_per_s"`    // closed-loop writes per second during the downtime
	BacklogS       float64 `json:"backlog_s"`
	StartUs        int64   `json:"start_us"`     // when the follower's process started
	AnswersUs      int64   `json:"answers_us"`   // when the follower first responded
	InstalledUs    int64   `json:"installed_us"` // when the snapshot was installed
	CaughtUpUs     int64   `json:"caught_up_us"` // when a poll showed CommitAtReturn as applied
	SnapshotBytes  int64   `json:"snapshot_bytes"`
	SnapshotIndex  uint64  `json:"snapshot_index"`
	Snapshots      int     `json:"snapshots"` // number of snapshots installed
}

// Restart is one restart of a killed follower.
type Restart struct {
	Node       uint64 `json:"node"`
	Entries    int64  `json:"log_entries"`  // the follower's log length when killed
	StartUs    int64  `json:"start_us"`     // when the follower's process started
	AnswersUs  int64  `json:"answers_us"`   // when the follower first responded
	CaughtUpUs int64  `json:"caught_up_us"` // when a poll showed that the follower had caught up
}
