package diagnosis

import (
	"cmp"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/internal/telemetry"
)

// Micros is a duration, or a timestamp on the load generator's monotonic clock, in microseconds. A zero timestamp means
// that the event was not observed.
type Micros int64

func micros(d time.Duration) Micros { return Micros(d.Microseconds()) }

// String formats the value as a duration with three significant digits.
func (m Micros) String() string {
	switch v := float64(m); {
	case v < 999.5:
		return fmt.Sprintf("%.0f µs", v)
	case v < 999_500:
		return fmt.Sprintf("%.3g ms", v/1e3)
	case v < 999_500_000:
		return fmt.Sprintf("%.3g s", v/1e6)
	default:
		return fmt.Sprintf("%.0f s", v/1e6)
	}
}

// Recording holds the measurements of one interval under load. Its size does not depend on the length of the interval.
type Recording struct {
	Arm  string `json:"arm"`
	Run  int    `json:"run"`
	From Micros `json:"from_us"`
	To   Micros `json:"to_us"`
	// Loaded is the time under load, if the cluster took turns with others during the interval.
	Loaded Micros `json:"loaded_us,omitempty"`
	// Limit is set if a saturation search found that the rate was not sustained.
	Limit bool `json:"limit,omitempty"`
	// Clients is set if the requests were timed by a client. Otherwise a request is a commit at the leader.
	Clients bool `json:"clients,omitempty"`
	// Remote is set if the processes did not all share one host.
	Remote bool `json:"remote,omitempty"`
	// Sampled is set if the commits come from the sampled stage timings of an earlier release, which has no telemetry.
	// Such samples miss most slow commits.
	Sampled bool `json:"sampled,omitempty"`
	// Offered counts the operations scheduled in the interval. Completed counts the operations that succeeded in it.
	Offered   int `json:"offered"`
	Completed int `json:"completed"`
	Reads     int `json:"reads,omitempty"` // offered operations that were reads
	// Requests is the number of requests from which the samples were drawn. Skipped counts the requests whose telemetry
	// was lost. Only writes count as requests, unless there are no writes.
	Requests int `json:"requests"`
	Skipped  int `json:"skipped,omitempty"`
	// Body samples the fastest 99% of the requests, and Tail the slowest 1%. Both are evenly spaced by rank, fastest
	// first. Slowest holds the slowest requests, slowest first, including their replication paths to all followers.
	Body    []Request `json:"body"`
	Tail    []Request `json:"tail"`
	Slowest []Request `json:"slowest"`
	Nodes   []Node    `json:"nodes"`
	Spans   []Span    `json:"spans"` // spans that overlap a sampled request or a pause, sorted by start time
	// Metrics is set for a system whose system file maps its Prometheus metrics.
	Metrics *scraped.Cluster `json:"metrics,omitempty"`
	// ReadBody and ReadTail sample the reads of a load that also has writes.
	ReadBody []Request `json:"read_body,omitempty"`
	ReadTail []Request `json:"read_tail,omitempty"`
	Links    []Link    `json:"links,omitempty"`
	// Members describes the cluster at the end of the interval. It is empty if the membership is unknown.
	Members []Member `json:"members,omitempty"`
	// NoLeader is set if the cluster had no working leader at the end of the interval.
	NoLeader bool `json:"no_leader,omitempty"`
}

// length returns the time under load, to which rates refer.
func (r *Recording) length() Micros { return max(1, cmp.Or(r.Loaded, r.To-r.From)) }

// Member is the state of one member of the cluster.
type Member struct {
	ID        uint64 `json:"id"`
	Learner   bool   `json:"learner,omitempty"`
	Down      bool   `json:"down,omitempty"`
	Restarted bool   `json:"restarted,omitempty"` // its process started during the interval
	Problem   string `json:"problem,omitempty"`   // why the member counts as down, or is not ready
}

// Link describes the replication from a leader to one follower.
type Link struct {
	Leader uint64 `json:"leader"`
	Node   uint64 `json:"node"`
	// Offered is the size of the commands that the leader appended, and Delivered of those that the follower received.
	// Sizes are in bytes, and 0 for nodes of earlier releases.
	Offered   int64     `json:"offered"`
	Delivered int64     `json:"delivered"`
	Messages  []Message `json:"messages"` // evenly spaced, oldest first
	// Congested is the time in which packet loss kept the leader's congestion window too small for the entries to send.
	Congested Micros `json:"congested_us,omitempty"`
}

// Message is one AppendEntries on a [Link].
type Message struct {
	Queue int64  `json:"queue"`   // bytes in transit when it was sent, including its own
	Out   Micros `json:"out_us"`  // from the leader to the follower
	Back  Micros `json:"back_us"` // the acknowledgement, from the follower to the leader
}

// ReadBatch traces a batch of linearizable reads through the node that served it.
type ReadBatch struct {
	Node      uint64 `json:"node"`
	Arrived   Micros `json:"arrived_us"`
	Confirmed Micros `json:"confirmed_us"`
	Served    Micros `json:"served_us"`
}

// Request is one operation of a client.
type Request struct {
	Intended Micros     `json:"intended_us"`
	Sent     Micros     `json:"sent_us"`
	Done     Micros     `json:"done_us"`
	Retried  bool       `json:"retried,omitempty"`
	Commit   *Commit    `json:"commit,omitempty"` // the longest commit between Sent and Done, or else the last
	Read     *ReadBatch `json:"read,omitempty"`   // for a read: the longest batch of reads that was served in that time
	// Dispatched is when the load generator passed the request to its client, which may have to wait for the server.
	Dispatched Micros `json:"dispatched_us,omitempty"`
}

func (r *Request) latency() Micros { return max(0, r.Done-r.Intended) }

// Commit traces one log entry from its proposal until it is applied.
type Commit struct {
	Leader   uint64 `json:"leader"`
	Term     uint64 `json:"term"`
	Index    uint64 `json:"index"`
	Proposed Micros `json:"proposed_us"`
	Batched  Micros `json:"batched_us"`
	Held     bool   `json:"held,omitempty"`     // delayed by the limit on uncommitted entries
	Adaptive bool   `json:"adaptive,omitempty"` // that limit was the admission window, which follows the bottleneck
	Pending  uint64 `json:"pending,omitempty"`  // number of unapplied earlier entries at proposal time
	Write    Work   `json:"write"`              // the leader's log write
	// Quorum is the follower whose acknowledgement completed the majority. The leader counts toward that majority only if
	// its log write finished before it applied the entry. Quorum is the leader in a single-node cluster, and 0 if unknown.
	Quorum    uint64 `json:"quorum"`
	Paths     []Path `json:"paths,omitempty"`
	Committed Micros `json:"committed_us"`
	Apply     Work   `json:"apply"`
}

// syncedFirst reports whether the leader's own write was complete when it applied the entry.
func (c *Commit) syncedFirst() bool { return c.Write.To != 0 && c.Write.To <= c.Apply.From }

// Work holds the timing of a log write or a state machine call.
type Work struct {
	// Queued is how long the entry waited for the goroutine to finish earlier work.
	Queued Micros `json:"queued_us,omitempty"`
	From   Micros `json:"from_us"`
	To     Micros `json:"to_us"`
}

// Path traces the replication of an entry to one follower.
type Path struct {
	Node uint64 `json:"node"`
	// Passed is when the leader first sent this follower a message into which the entry did not fit.
	Passed   Micros `json:"passed_us,omitempty"`
	Released Micros `json:"released_us"` // when the in-flight window allowed sending the entry
	Sent     Micros `json:"sent_us"`
	Received Micros `json:"received_us"`
	Write    Work   `json:"write"`
	Acked    Micros `json:"acked_us"`
	// Blocker is the oldest message that was in flight when the entry had to wait for the window.
	Blocker *Path `json:"blocker,omitempty"`
}

func (c *Commit) quorumPath() *Path {
	for i := range c.Paths {
		if c.Paths[i].Node == c.Quorum {
			return &c.Paths[i]
		}
	}
	return nil
}

// Node describes one process. Node 0 is the load generator.
type Node struct {
	ID       uint64           `json:"id"`
	Measured []telemetry.Kind `json:"measured"`
	// Totals has the sum of each series over the interval: microseconds, bytes, or a count of retransmissions.
	Totals map[telemetry.Kind]int64 `json:"totals"`
	// Counts has the number of marks in each total.
	Counts map[telemetry.Kind]int64 `json:"counts,omitempty"`
	// Fsync is the median duration of a log write.
	Fsync Micros `json:"fsync_us,omitempty"`
}

// Span kinds that this package defines in addition to those of package telemetry.
const (
	// Leaderless is the interval from the old leader's last observed activity to the new leader's first commit.
	Leaderless telemetry.Kind = "leaderless"
	// LeaderChanged is an interval during which the leader changed or the term increased.
	LeaderChanged telemetry.Kind = "leader-changed"
	// Silent is the interval around a telemetry.Pause in which the process recorded nothing.
	Silent telemetry.Kind = "silent"
)

// Span is an activity of a process, or the increase of one of its counters.
type Span struct {
	Kind   telemetry.Kind `json:"kind"`
	Node   uint64         `json:"node"`
	From   Micros         `json:"from_us"`
	To     Micros         `json:"to_us"`
	Amount int64          `json:"amount,omitempty"` // a counter's increase, in the unit of Node.Totals
}
