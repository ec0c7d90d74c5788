package diagnosis

import (
	"fmt"
	"time"

	"github.com/raftmark/raftmark/internal/node/telemetry"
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
	Spans   []Span    `json:"spans"` // spans that overlap a sampled request, sorted by start time
}

// Request is one operation of a client.
type Request struct {
	Intended Micros  `json:"intended_us"`
	Sent     Micros  `json:"sent_us"`
	Done     Micros  `json:"done_us"`
	Retried  bool    `json:"retried,omitempty"`
	Commit   *Commit `json:"commit,omitempty"` // the longest commit between Sent and Done
}

func (r *Request) latency() Micros { return max(0, r.Done-r.Intended) }

// Commit traces one log entry from its proposal until it is applied.
type Commit struct {
	Leader   uint64 `json:"leader"`
	Term     uint64 `json:"term"`
	Index    uint64 `json:"index"`
	Proposed Micros `json:"proposed_us"`
	Batched  Micros `json:"batched_us"`
	Held     bool   `json:"held,omitempty"`    // delayed by the limit on uncommitted entries
	Pending  uint64 `json:"pending,omitempty"` // number of unapplied earlier entries at proposal time
	Write    Work   `json:"write"`             // the leader's log write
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
	// Totals has the sum of each series over the interval: microseconds, or a count of retransmissions.
	Totals map[telemetry.Kind]int64 `json:"totals"`
}

// Span kinds that this package defines in addition to those of package telemetry.
const (
	// Leaderless is the interval from the old leader's last observed activity to the new leader's first commit.
	Leaderless telemetry.Kind = "leaderless"
	// LeaderChanged is an interval during which the leader changed or the term increased.
	LeaderChanged telemetry.Kind = "leader-changed"
)

// Span is an activity of a process, or the increase of one of its counters.
type Span struct {
	Kind   telemetry.Kind `json:"kind"`
	Node   uint64         `json:"node"`
	From   Micros         `json:"from_us"`
	To     Micros         `json:"to_us"`
	Amount int64          `json:"amount,omitempty"` // a counter's increase, in the unit of Node.Totals
}
