package result

// FollowersFile is the name of the file that holds the [FollowerStageRow] records.
const FollowersFile = "stages_followers.csv"

// StageRow is a row of stages.csv: one sampled proposal at the leader. Times are microseconds since it was proposed, or
// -1 if not observed.
type StageRow struct {
	Arm        string `csv:"arm"`
	Node       uint64 `csv:"node"`
	Index      uint64 `csv:"index"`
	BatchedUs  int64  `csv:"batched_us"`
	AppendedUs int64  `csv:"appended_us"`
	DurableUs  int64  `csv:"durable_us"` // when the leader's own fsync completed
	CommitUs   int64  `csv:"committed_us"`
	AppliedUs  int64  `csv:"applied_us"`
	AnsweredUs int64  `csv:"answered_us"`
	// Phase is "steady", "disturbed" for a steady phase on a busy host, or the kind of the fault that was active.
	Phase     string `csv:"phase,absent=steady"`
	Run       int    `csv:"run,absent=0"` // Run, Term and Index identify the entry
	Term      uint64 `csv:"term,absent=0"`
	WritingUs int64  `csv:"writing_us,absent=-1"` // the start of the leader's log write
	Batch     int    `csv:"batch,absent=0"`       // proposals that were appended together
	Written   int    `csv:"written,absent=0"`     // entries in the leader's log write
	// QuorumUs is when the leader knew that the entry was durable on a majority.
	QuorumUs int64  `csv:"quorum_us,absent=-1"`
	QuorumBy uint64 `csv:"quorum_by,absent=0"` // the node whose ack completed the quorum
}

// SteadyCommit reports whether the commit latency of a steady phase, over all of its time, includes the proposal.
func (r *StageRow) SteadyCommit() bool {
	return (r.Phase == "steady" || r.Phase == "disturbed") && r.AnsweredUs >= 0
}

// FollowerStageRow is a row of stages_followers.csv: one sampled proposal at one follower. Times are microseconds since
// it was proposed, or -1 if not observed.
type FollowerStageRow struct {
	Arm        string `csv:"arm"`
	Run        int    `csv:"run"`
	Term       uint64 `csv:"term"`
	Index      uint64 `csv:"index"`
	Node       uint64 `csv:"node"`
	SentUs     int64  `csv:"sent_us"`     // when the leader passed the entry to its transport
	ReceivedUs int64  `csv:"received_us"` // when the follower received the entry
	WritingUs  int64  `csv:"writing_us"`  // when the follower started its log write
	DurableUs  int64  `csv:"durable_us"`
	AckedUs    int64  `csv:"acked_us"`  // when the leader received the acknowledgement
	InFlight   int    `csv:"in_flight"` // messages in flight at send time, including this one
	Phase      string `csv:"phase"`
}

// The components of a proposal's latency at the leader. Those between append and commit are measured at the node whose
// acknowledgement completed the quorum.
const (
	PartQueue        = "queue"
	PartAppend       = "append"
	PartLeaderWait   = "leader_disk_wait"
	PartLeaderSync   = "leader_sync"
	PartSend         = "send"
	PartToFollower   = "to_follower"
	PartFollowerWait = "follower_disk_wait"
	PartFollowerSync = "follower_sync"
	PartAck          = "acknowledgement"
	PartNotDivided   = "not_divided"
	PartCommit       = "commit"
	PartOwnDisk      = "own_disk"
	PartApply        = "apply"
	PartAnswer       = "answer"
)

// StageParts returns the names of the parts in chronological order.
func StageParts() []string {
	return []string{
		PartQueue, PartAppend, PartLeaderWait, PartLeaderSync, PartSend, PartToFollower, PartFollowerWait, PartFollowerSync,
		PartAck, PartNotDivided, PartCommit, PartOwnDisk, PartApply, PartAnswer,
	}
}

// StageGroup splits the commit latency at the leader into stages, for the proposals within a range of percentiles. It
// uses means because, unlike quantiles, they are additive. If a group has too few samples, only N is set.
type StageGroup struct {
	Group   string      `json:"group"` // all, p49 to p51, ...
	N       int         `json:"n"`
	TotalUs float64     `json:"total_us"` // the mean latency, which is the sum of Parts
	Parts   []StagePart `json:"parts"`
	// ByLeader is the fraction of proposals for which the leader's own fsync completed the quorum.
	ByLeader float64 `json:"by_leader"`
	Batch    float64 `json:"batch"`   // mean proposals per append
	Written  float64 `json:"written"` // mean entries per log write of the leader
	// InFlight is the mean number of messages in flight to the follower that completed the quorum.
	InFlight float64 `json:"in_flight"`
}

// StagePart is one part of the commit latency; see [StageParts].
type StagePart struct {
	Name   string  `json:"name"`
	MeanUs float64 `json:"mean_us"`
}

// StageClock describes how well the timestamps of different nodes agree.
type StageClock struct {
	ErrorUs float64 `json:"error_us"` // the maximum offset between two nodes' clocks
	Steps   int     `json:"steps"`    // follower timestamps checked for causal order
	// Disordered counts the timestamps that precede their cause by more than the clock error. The affected follower's
	// timestamps are then excluded for that run and phase.
	Disordered int `json:"disordered"`
}

// LogWrites counts the synced log writes in the steady phases.
type LogWrites struct {
	Commits         int64   `json:"commits"`
	PerCommit       float64 `json:"per_commit"`        // writes per commit on all nodes
	PerCommitLeader float64 `json:"per_commit_leader"` // writes per commit on the leader
}
