package result

// SteadyRun is the steady phase of one run. Runs are the unit in comparisons of arms.
type SteadyRun struct {
	Run          int       `json:"run"`
	OfferedPerS  float64   `json:"offered_per_s"`
	AchievedPerS float64   `json:"achieved_per_s"`
	ResponseUs   Quantiles `json:"response_us"`
	Inflated     string    `json:"inflated,omitempty"` // see Steady
}

// Course is one run of an operational scenario: a fixed sequence of steps under load. Timestamps use the arm's clock;
// -1 means never.
type Course struct {
	Kind     string    `json:"kind"` // members, snapshot-catch-up, restart-time
	Run      int       `json:"run"`
	FromUs   int64     `json:"from_us"`  // the start of the steady phase before the first step
	ToUs     int64     `json:"to_us"`    // the end of the control segment after the last step
	Segments []Segment `json:"segments"` // in chronological order
	Steps    []Step    `json:"steps"`    // in chronological order
	Marks    []Mark    `json:"marks"`    // in chronological order
	// Members lists each cluster membership with the time at which it took effect.
	Members []Mark `json:"members,omitempty"`
	// Leaderless lists the intervals without a leader that could commit: from the old leader's exit or leadership
	// transfer to the new leader's first commit.
	Leaderless []Gap     `json:"leaderless"`
	CatchUp    *CatchUp  `json:"catch_up,omitempty"` // with kind snapshot-catch-up
	Restarts   []Restart `json:"restarts,omitempty"` // with kind restart-time
}

// Segment is a part of an operational scenario. Response times cover all operations scheduled in it, whatever their
// outcome.
type Segment struct {
	Name         string    `json:"name"`    // before, during, down, return, after
	Control      bool      `json:"control"` // no step was in progress
	FromUs       int64     `json:"from_us"`
	ToUs         int64     `json:"to_us"`
	OfferedPerS  float64   `json:"offered_per_s"`
	AchievedPerS float64   `json:"achieved_per_s"`
	ResponseUs   Quantiles `json:"response_us"`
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
	FromUs         int64     `json:"from_us"` // the start of the action
	DoneUs         int64     `json:"done_us"` // its completion
	EndUs          int64     `json:"end_us"`  // the start of the next step or segment
	ResponseUs     Quantiles `json:"response_us"`
	OutageMs       float64   `json:"outage_ms"`     // the longest time without an acknowledgement
	LeaderlessMs   float64   `json:"leaderless_ms"` // the total time without a leader
	LatencyDebtOpS float64   `json:"latency_debt_op_s"`
	NotOK          int64     `json:"not_ok"` // failed, unknown and shed
}

// Mark is a labeled point in time.
type Mark struct {
	AtUs int64  `json:"at_us"`
	Kind string `json:"kind"`
	Text string `json:"text"`
}

// Gap is a time interval.
type Gap struct {
	FromUs int64 `json:"from_us"`
	ToUs   int64 `json:"to_us"`
}

// CatchUp describes how a follower that was down caught up with the cluster.
type CatchUp struct {
	Node           uint64  `json:"node"`
	Behind         int64   `json:"behind_entries"`   // entries committed while it was down
	AppliedAtStop  uint64  `json:"applied_at_stop"`  // its applied index when it was killed
	CommitAtReturn uint64  `json:"commit_at_return"` // the leader's commit index at its restart
	LogFirst       uint64  `json:"log_first"`        // the index after which the leader's log began then
	BacklogPerS    float64 `json:"backlog_per_s"`    // closed-loop writes per second while it was down
	BacklogS       float64 `json:"backlog_s"`
	StartUs        int64   `json:"start_us"`     // its process was started
	AnswersUs      int64   `json:"answers_us"`   // its ports answered
	InstalledUs    int64   `json:"installed_us"` // it had installed the snapshot
	CaughtUpUs     int64   `json:"caught_up_us"` // polling showed that it had applied CommitAtReturn
	SnapshotBytes  int64   `json:"snapshot_bytes"`
	SnapshotIndex  uint64  `json:"snapshot_index"`
	Snapshots      int     `json:"snapshots"` // the number installed
}

// Restart is one restart of a killed follower.
type Restart struct {
	Node       uint64 `json:"node"`
	Entries    int64  `json:"log_entries"`  // the length of its log when it was killed
	StartUs    int64  `json:"start_us"`     // its process was started
	AnswersUs  int64  `json:"answers_us"`   // its ports answered
	CaughtUpUs int64  `json:"caught_up_us"` // polling showed that it had caught up
}
