package observe

import (
	"fmt"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft/replica"
)

// Observations holds the records of a run, indexed for the assessment of one period; see [Records.Around].
type Observations struct {
	Ops      Ops             // of the whole run
	acks     []time.Duration // like Writes if the load has writes; otherwise the successful reads
	Writes   []time.Duration // sorted completion times of the successful writes
	reads    []time.Duration // like Writes, for reads; nil unless the load has reads and writes
	Events   []Event         // sorted by time
	baseline Baseline
}

// Reads returns the same observations, but with the successful reads as the acknowledgements. ok is false unless the
// load has reads and writes.
func (o Observations) Reads() (reads Observations, ok bool) {
	o.acks = o.reads
	o.Writes = nil
	return o, o.reads != nil
}

// SteadyP99 returns the p99 response time without a fault.
func (o Observations) SteadyP99() time.Duration { return o.baseline.P99 }

// Gap is a period without acknowledgements.
type Gap struct {
	From, To time.Duration
	Open     bool // no acknowledgement ended the gap, so To is a lower bound
}

// Closed extends a gap that is still open to the next acknowledgement, if there is one. The load continues after a
// trial, so an acknowledgement may arrive later.
func (o Observations) Closed(g Gap) Gap {
	if ack := o.FirstAck(g.To, loadgen.Forever); ack != Never {
		return Gap{From: g.From, To: ack}
	}
	return g
}

// Election scans the events in [from, to] until the first commit in a term greater than term. In the result, Detect is
// the time of the first campaign, disk stall or leadership transfer. Elect is the time at which the committing
// leader won its election. Rounds is the number of campaigns.
func (o Observations) Election(term uint64, from, to time.Duration) Election {
	e := Election{Detect: Never, Elect: Never, Commit: Never}
	victories := map[uint64]time.Duration{}
	first := sort.Search(len(o.Events), func(i int) bool { return o.Events[i].At >= from })
	for _, event := range o.Events[first:] {
		if event.At > to {
			break
		}

		switch event.Event.Kind {
		case replica.EventPreCampaign, replica.EventDiskStall, replica.EventTransfer:
			if e.Detect == Never {
				e.Detect = event.At
			}
		case replica.EventCampaign:
			e.Rounds++
			if e.Detect == Never {
				e.Detect = event.At
			}
		case replica.EventLeader:
			victories[uint64(event.Event.Term)] = event.At
		case replica.EventTermCommitted:
			won := uint64(event.Event.Term)
			if at, ok := victories[won]; ok && won > term {
				e.Elect = at
				e.Commit = event.At
				e.Term = won
				return e
			}
		default: // unrelated to elections
		}
	}

	return e
}

// ClockBound returns the maximum clock error of the node events in [from, to].
func (o Observations) ClockBound(from, to time.Duration) (bound time.Duration) {
	for i := range o.Events {
		if e := &o.Events[i]; e.At >= from && e.At <= to {
			bound = max(bound, e.ClockBound)
		}
	}
	return bound
}

// FirstAck returns the first acknowledgement in [t, to], or Never.
func (o Observations) FirstAck(t, to time.Duration) time.Duration { return FirstOf(o.acks, t, to) }

// LastAck returns the last acknowledgement before t, or Never.
func (o Observations) LastAck(t time.Duration) time.Duration {
	if i, _ := slices.BinarySearch(o.acks, t); i > 0 {
		return o.acks[i-1]
	}
	return Never
}

// Outage returns the longest gap between consecutive acknowledgements that overlaps [from, to]. The first gap starts at
// the last acknowledgement at or before from, or at from if there is none. Only acknowledgements count, not latencies
// or timeouts (see T12 in docs/contributing/testing.md). A gap that extends to the end of the range is open.
func (o Observations) Outage(from, to time.Duration) Gap {
	first := sort.Search(len(o.acks), func(i int) bool { return o.acks[i] > from })
	last := from
	if first > 0 {
		last = o.acks[first-1]
	}

	longest := Gap{From: last, To: last}
	for _, ack := range o.acks[first:] {
		if ack > to {
			break
		}
		if ack-last > longest.To-longest.From {
			longest = Gap{From: last, To: ack}
		}
		last = ack
	}

	if to-last > longest.To-longest.From {
		longest = Gap{From: last, To: to, Open: true}
	}
	return longest
}

// Recovery returns the earliest time, not before from, at which service is back to the steady state, or Never. At that
// time, the p99 of the operations scheduled in the next RecoveryWindow is within [Baseline.Limit], and no pending
// operation has waited longer than that limit. The result depends only on the recorded operations in [since, to], not
// on when the benchmark polled.
//
// Note: abandoned operations do not count as pending. They count in Tally, and in the p99 of their own window.
func (o Observations) Recovery(since, from, to time.Duration) time.Duration {
	limit := o.baseline.Limit()
	var due, responses []time.Duration
	var slow []hostwatch.Span // from the time at which an operation became slow
	for e := range o.Ops.Due(min(since, from), to) {
		if e.Intended >= since && e.Outcome == loadgen.OK && e.Done-e.Intended > limit {
			slow = append(slow, hostwatch.Span{From: e.Intended + limit, To: e.Done})
		}
		if e.Intended >= from {
			due, responses = append(due, e.Intended), append(responses, e.Response())
		}
	}

	for at := from; at+RecoveryWindow <= to; at += recoveryStep {
		if slices.ContainsFunc(slow, func(s hostwatch.Span) bool { return s.From < at && s.To > at }) {
			continue
		}
		first, _ := slices.BinarySearch(due, at)
		end, _ := slices.BinarySearch(due, at+RecoveryWindow)
		window := slices.Sorted(slices.Values(responses[first:end]))
		if len(window) > 0 && stats.Quantile(window, 0.99) <= limit {
			return at
		}
	}

	return Never
}

// Tally counts the operations that a trial affected, by outcome, and computes their latency debt. It includes the
// operations scheduled in [from, to), and those scheduled in [since, from) that were still in flight at from. After a
// kill, most of the in-flight operations have an unknown outcome.
//
// The latency debt, in operation-seconds, is the sum of max(0, response - baseline). An unsuccessful operation accrues
// debt until the next acknowledgement, when a retry could have succeeded. Fast errors thus never reduce the debt (see
// R5 in docs/contributing/rules.md).
//
// Note: from is when the fault was requested, not when it took effect. A dying process closes its connections before it
// exits, so counting from the exit would leave those operations out of every trial.
func (o Observations) Tally(since, from, to time.Duration) (byOutcome [loadgen.Shed + 1]int64, debt float64) {
	for e := range o.Ops.Due(since, to) {
		if e.Intended < from && e.Done < from {
			continue
		}
		byOutcome[e.Outcome]++
		end := e.Done
		if e.Outcome != loadgen.OK {
			end = o.FirstAck(max(e.Done, e.Intended), loadgen.Forever)
			if end == Never {
				end = max(e.Done, to)
			}
		}
		debt += max(0, end-e.Intended-o.baseline.medianFor(e)).Seconds()
	}

	return byOutcome, debt
}

// Turmoil summarizes the leader changes in a period [from, to] that may contain several elections. rounds is the number
// of campaigns. terms is the difference between the highest term with a commit and the initial term.
func (o Observations) Turmoil(term uint64, from, to time.Duration) (rounds, terms int) {
	for _, event := range o.Events {
		switch {
		case event.At < from || event.At > to:
		case event.Event.Kind == replica.EventCampaign:
			rounds++
		case event.Event.Kind == replica.EventTermCommitted && uint64(event.Event.Term) > term:
			terms = max(terms, int(uint64(event.Event.Term)-term))
		}
	}
	return rounds, terms
}

// FirstOf returns the first of the sorted timestamps that lies in [t, to], or Never.
func FirstOf(instants []time.Duration, t, to time.Duration) time.Duration {
	if i, _ := slices.BinarySearch(instants, t); i < len(instants) && instants[i] <= to {
		return instants[i]
	}
	return Never
}

// Never is the timestamp of an event that was not observed.
const Never = time.Duration(-1)

// Event is an event that a node recorded, on the host's clock.
type Event struct {
	At time.Duration
	// ClockBound is the error bound of At. It is positive for a node on another host.
	ClockBound time.Duration
	Node       uint64
	Event      replica.Event

	// Members is the configuration in a replica.EventConfig. Snapshot is the last included index in a snapshot event.
	Members  string
	Snapshot uint64
}

// Note describes the event's configuration or snapshot, if it has one.
func (e *Event) Note() string {
	switch {
	case e.Members != "":
		return "members " + e.Members
	case e.Snapshot > 0:
		return fmt.Sprintf("snapshot to %d", e.Snapshot)
	}
	return ""
}

// Election describes a leader change, as reported by the nodes (see R12 in docs/contributing/rules.md).
type Election struct {
	Detect, Elect, Commit time.Duration
	Rounds                int
	Term                  uint64 // the new leader's term; 0 without a new leader
}

// Milliseconds converts d to milliseconds, with microsecond resolution.
func Milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// RecoveryWindow is how long service must match the steady state to count as recovered. recoveryStep is the resolution
// of the recovery time.
const (
	RecoveryWindow = 100 * time.Millisecond
	recoveryStep   = 5 * time.Millisecond
)

// recentMax is the number of acknowledgements that Recent keeps. It must cover a trial's recovery window at any rate.
const recentMax = 1 << 18

// failedMax is the number of unsuccessful operations that Recent keeps.
const failedMax = 1 << 16

// Recent is a loadgen.Recorder that keeps the latest acknowledgements, so that the run loop can detect when a cluster
// serves again. Published results are computed afterwards from the full trace. It ignores a preload.
type Recent struct {
	mu   sync.Mutex
	ring [recentMax]acknowledgement
	n    int // total acknowledgements recorded

	failed  [failedMax]acknowledgement // the latest unsuccessful operations
	nFailed int

	writes bool // the load has writes

	ended, next   uint64        // the number of operations with any outcome, and their highest sequence number plus 1
	mark, pending uint64        // the operations below mark are selected, and pending of them have not completed
	drained       chan struct{} // closed once pending is 0
}

// Record implements loadgen.Recorder.
func (r *Recent) Record(op *loadgen.Op) {
	if op.Seq >= loadgen.PreloadSeq {
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	r.ended++
	r.next = max(r.next, op.Seq+1)
	if op.Seq < r.mark && r.pending > 0 {
		r.pending--
		if r.pending == 0 {
			close(r.drained)
		}
	}

	r.writes = r.writes || op.Kind.Writes()
	a := acknowledgement{done: op.Done, response: op.Done - op.Intended, write: op.Kind.Writes()}
	if op.Outcome != loadgen.OK {
		r.failed[r.nFailed%failedMax] = a
		r.nFailed++
		return
	}

	r.ring[r.n%recentMax] = a
	r.n++
}

// Window returns the number of acknowledgements at or after t, and the 99th percentile of their response times.
func (r *Recent) Window(t time.Duration) (n int, p99 time.Duration) {
	r.mu.Lock()
	var responses []time.Duration
	for i := r.n - 1; i >= max(0, r.n-recentMax); i-- {
		a := &r.ring[i%recentMax]
		if a.done < t-time.Second {
			break
		}
		if a.done >= t {
			responses = append(responses, a.response)
		}
	}
	r.mu.Unlock()

	if len(responses) == 0 {
		return 0, 0
	}

	slices.Sort(responses)
	return len(responses), responses[stats.Rank(len(responses), 0.99)-1]
}

// Mark selects the operations that are in flight although a later operation has completed, and the first n operations.
// The channel is closed once they have completed, unless Mark is called again before then.
func (r *Recent) Mark(n uint64) <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.mark = max(n, r.next)
	r.drained = make(chan struct{})
	r.pending = r.mark - min(r.mark, r.ended)
	if r.pending == 0 {
		close(r.drained)
	}
	return r.drained
}

// Drained reports whether the operations that Mark selected have completed, and no acknowledgement at or after t took
// longer than limit.
func (r *Recent) Drained(t, limit time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := r.n - 1; i >= max(0, r.n-recentMax) && r.ring[i%recentMax].done >= t-time.Second; i-- {
		if a := &r.ring[i%recentMax]; a.done >= t && a.response > limit {
			return false
		}
	}
	return r.pending == 0
}

// ServedSince reports whether a write was acknowledged at or after t. Reads count only if the load has no writes.
func (r *Recent) ServedSince(t time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := r.n - 1; i >= max(0, r.n-recentMax); i-- {
		a := &r.ring[i%recentMax]
		if a.done < t-time.Second { // completions are only roughly ordered
			return false
		}
		if r.endsOutage(a) && a.done >= t {
			return true
		}
	}
	return false
}

// endsOutage reports whether a belongs to the operations that end an outage. The caller holds r.mu.
func (r *Recent) endsOutage(a *acknowledgement) bool { return a.write || !r.writes }

type acknowledgement struct {
	done, response time.Duration
	write          bool
}

// WindowNote is a loadgen.Recorder that stores only the measurement window.
type WindowNote struct {
	mu       sync.Mutex
	from, to time.Duration
}

var _ loadgen.Windowed = (*WindowNote)(nil)

// Record implements loadgen.Recorder.
func (*WindowNote) Record(*loadgen.Op) {}

// SetWindow implements loadgen.Windowed.
func (w *WindowNote) SetWindow(from, to time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.from = from
	w.to = to
}

// Window returns the measurement window, or zeros before it is set.
func (w *WindowNote) Window() (from, to time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.from, w.to
}
