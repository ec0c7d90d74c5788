package diagnosis

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// Journal is a node's telemetry journal, with the offset from the node's clock to the load generator's.
type Journal struct {
	telemetry.Journal
	// Adding Offset to a timestamp converts it to the load generator's clock, with an error of at most ClockError.
	Offset, ClockError time.Duration
}

// mark is a timestamped journal record (telemetry.Mark), converted to the load generator's clock.
type mark struct {
	term, index uint64
	at, until   Micros
}

type seriesKey struct {
	node uint64
	kind telemetry.Kind
	peer uint64
}

// timeline merges the journals of all processes.
type timeline struct {
	series     map[seriesKey][]mark // marks of commit stages are strictly ordered by term and index
	measured   map[uint64][]telemetry.Kind
	voters     []uint64
	gaps       []Span // intervals in which a leader's journal is incomplete
	clockError Micros
	read       map[uint64]Micros // per node: when its journal was last read
}

// newTimeline merges journals. Each node's journals must be in chronological order.
func newTimeline(journals []Journal) *timeline {
	t := &timeline{series: map[seriesKey][]mark{}, measured: map[uint64][]telemetry.Kind{}}
	t.read = map[uint64]Micros{}
	newest := map[seriesKey]time.Duration{}
	read := map[uint64]time.Duration{}
	var end Micros
	var proposed bool
	counts := map[seriesKey]int{} // growing the series would double the peak memory of a benchmark
	for _, j := range journals {
		for _, s := range j.Series {
			counts[seriesKey{j.Node, s.Kind, s.Peer}] += len(s.Marks)
		}
	}

	for key, n := range counts {
		t.series[key] = make([]mark, 0, n)
	}
	for _, j := range journals {
		t.measured[j.Node], t.clockError = j.Measured, max(t.clockError, micros(j.ClockError))
		for _, s := range j.Series {
			key, stage := seriesKey{j.Node, s.Kind, s.Peer}, s.Kind.IsStage()
			marks := t.series[key]
			known := newest[key]
			for _, m := range s.Marks {
				newest[key] = max(newest[key], m.Until)
				next := mark{m.Term, m.Index, micros(m.At + j.Offset), micros(m.Until + j.Offset)}
				if n := len(marks); (stage && (n == 0 || marks[n-1].before(m.Term, m.Index))) || (!stage && m.Until > known) {
					marks = append(marks, next)
				}
			}

			t.series[key] = marks
			if s.Kind == telemetry.Proposed && len(s.Marks) > 0 {
				t.voters = j.Voters
				proposed = true
				if j.From > read[j.Node] {
					t.gaps = append(t.gaps, Span{From: micros(read[j.Node] + j.Offset), To: micros(j.From + j.Offset)})
				}
			}
		}

		read[j.Node], t.read[j.Node] = j.Now, micros(j.Now+j.Offset)
		if j.Node != 0 {
			end = max(end, micros(j.Now+j.Offset))
		}
	}

	for i := len(journals) - 1; i >= 0 && !proposed && len(t.voters) == 0; i-- {
		t.voters = journals[i].Voters
	}
	if len(t.voters) > 0 {
		t.gaps = append(t.gaps, Span{From: end, To: math.MaxInt64})
	}
	return t
}

func (m mark) before(term, index uint64) bool {
	return m.term < term || (m.term == term && m.index < index)
}

func (t *timeline) nodes() []uint64 { return slices.Sorted(maps.Keys(t.measured)) }

func (t *timeline) of(node uint64, kind telemetry.Kind, peer uint64) []mark {
	return t.series[seriesKey{node, kind, peer}]
}

// covering returns the mark whose batch contains the given entry, or the zero mark.
func covering(marks []mark, term, index uint64) mark {
	i := sort.Search(len(marks), func(i int) bool { return !marks[i].before(term, index) })
	if i == len(marks) || marks[i].term != term {
		return mark{}
	}
	return marks[i]
}

// endingAfter returns the marks that end after the given time.
func endingAfter(marks []mark, at Micros) []mark {
	return marks[sort.Search(len(marks), func(i int) bool { return marks[i].until > at }):]
}

// work returns the timing of the log write or apply call that handled an entry. The queueing delay starts at the time
// given by ready.
func work(marks []mark, term, index uint64, ready Micros) Work {
	own := covering(marks, term, index)
	w := Work{From: own.at, To: own.until}
	for _, m := range endingAfter(marks, ready) {
		if m.at >= own.at {
			break
		}
		w.Queued += m.until - max(m.at, ready)
	}
	return w
}

// longestCommit returns the longest commit that lies between from and to, or nil. Clients do not learn the index of
// their entry, so a request is matched by time.
func (t *timeline) longestCommit(from, to Micros) *Commit {
	const resolution = 100 // in µs; proposals this close together share a mark
	var best mark
	var leader uint64
	longest := Micros(-1)
	from = from - resolution - t.clockError
	to += t.clockError

	for _, node := range t.nodes() {
		applied := t.of(node, telemetry.Applied, 0)
		for _, p := range endingAfter(t.of(node, telemetry.Proposed, 0), from) {
			end := covering(applied, p.term, p.index).until
			if p.until > to || end > to {
				break
			}
			if p.at >= from && end != 0 && end-p.at > longest {
				best = p
				leader = node
				longest = end - p.at
			}
		}
	}

	if longest < 0 {
		return nil
	}
	return t.commit(leader, best)
}

// lastCommit returns the last commit that ended between from and to, or nil. A write that timed out contains no whole
// commit, but it waited in the same queue as this one.
func (t *timeline) lastCommit(from, to Micros) (last *Commit) {
	for _, node := range t.nodes() {
		applied := within(t.of(node, telemetry.Applied, 0), from, to)
		proposed := t.of(node, telemetry.Proposed, 0)
		if len(applied) == 0 {
			continue
		}
		end := applied[len(applied)-1]
		n := sort.Search(len(proposed), func(i int) bool { return end.before(proposed[i].term, proposed[i].index) })
		if n > 0 && proposed[n-1].term == end.term && (last == nil || last.Term < end.term) {
			last = t.commit(node, proposed[n-1])
		}
	}
	return last
}

// commit traces the last entry in the batch of proposals p.
func (t *timeline) commit(leader uint64, p mark) *Commit {
	c := &Commit{
		Leader:    leader,
		Term:      p.term,
		Index:     p.index,
		Proposed:  p.at,
		Batched:   p.until,
		Adaptive:  covering(t.of(leader, telemetry.Held, leader), p.term, p.index).until == p.until,
		Held:      covering(t.of(leader, telemetry.Held, 0), p.term, p.index).until == p.until,
		Write:     work(t.of(leader, telemetry.Wrote, 0), p.term, p.index, p.until),
		Committed: covering(t.of(leader, telemetry.Committed, 0), p.term, p.index).at,
	}

	applied := t.of(leader, telemetry.Applied, 0)
	if done := len(applied) - len(endingAfter(applied, p.at)); done > 0 && applied[done-1].index < p.index {
		c.Pending = p.index - applied[done-1].index - 1
	}

	for _, node := range t.voters {
		if path := t.path(leader, node, p.term, p.index); path != nil {
			t.addWindowWait(c, path)
			c.Paths = append(c.Paths, *path)
		}
	}

	slices.SortStableFunc(c.Paths, func(a, b Path) int { return cmp.Compare(a.Acked, b.Acked) })
	c.Apply.From = covering(applied, p.term, p.index).at
	needed := len(t.voters) / 2
	written := c.Write.To
	if !c.syncedFirst() { // the followers formed a majority without the leader
		needed++
		written = 0
	}

	ready := max(written, c.Committed)
	switch {
	case len(t.voters) == 1:
		c.Quorum = leader
	case needed > 0 && needed <= len(c.Paths) && c.Paths[needed-1].Acked <= c.Committed:
		c.Quorum = c.Paths[needed-1].Node
		ready = max(written, c.Paths[needed-1].Acked)
	}

	c.Apply = work(applied, p.term, p.index, ready)
	return c
}

// path returns the replication of an entry to a follower, or nil if the follower did not acknowledge it.
func (t *timeline) path(leader, node, term, index uint64) *Path {
	sent := covering(t.of(leader, telemetry.Sent, node), term, index)
	acked := covering(t.of(leader, telemetry.Acked, node), term, index)
	if sent.until == 0 || acked.at < sent.until {
		return nil
	}

	p := &Path{Node: node, Released: sent.at, Sent: sent.until, Acked: acked.at}
	received := covering(t.of(node, telemetry.Received, 0), term, index).at
	write := work(t.of(node, telemetry.Wrote, 0), term, index, received)

	// The follower's timestamps must lie within the round trip. If they do not, shift them by up to twice the clock error,
	// or omit them.
	shift := max(0, p.Sent-received) + min(0, p.Acked-write.To)
	if received != 0 && write.From >= received && write.To-received <= p.Acked-p.Sent &&
		max(shift, -shift) <= 2*t.clockError+2 {
		p.Received = received + shift
		p.Write = Work{Queued: write.Queued, From: write.From + shift, To: write.To + shift}
	}
	return p
}

// addWindowWait records why an entry waited, if it was not sent immediately.
func (t *timeline) addWindowWait(c *Commit, p *Path) {
	if p.Released <= c.Batched {
		return
	}
	sent := t.of(c.Leader, telemetry.Sent, p.Node)
	acked := t.of(c.Leader, telemetry.Acked, p.Node)
	if later := endingAfter(sent, c.Batched); len(later) > 0 && later[0].at < p.Released {
		p.Passed = max(c.Batched, later[0].at)
	}
	if before := len(acked) - len(endingAfter(acked, c.Batched)); before > 0 && acked[before-1].term == c.Term {
		p.Blocker = t.path(c.Leader, p.Node, c.Term, acked[before-1].index+1)
	}
}

// elections returns the leaderless intervals. Each lasts from the last time that a follower received entries in one
// term to the first commit in a later term. A crash can lose the winner's journal; the interval then ends when a
// follower first received entries of that term, and names no node.
func (t *timeline) elections() (spans []Span) {
	starts := map[uint64]Span{} // by term
	for _, node := range t.nodes() {
		for _, m := range t.of(node, telemetry.Committed, 0) {
			if starts[m.term].Node == 0 {
				starts[m.term] = Span{Kind: Leaderless, Node: node, To: m.at}
			}
		}
		for _, m := range t.of(node, telemetry.Received, 0) {
			if s, known := starts[m.term]; !known || (s.Node == 0 && m.at < s.To) {
				starts[m.term] = Span{Kind: Leaderless, To: m.at}
			}
		}
	}

	next := Micros(math.MaxInt64)
	for _, term := range slices.Backward(slices.Sorted(maps.Keys(starts))) {
		s := starts[term]
		if s.To > next { // a follower is catching up on earlier terms
			continue
		}
		next = s.To

		for _, node := range t.nodes() {
			received := t.of(node, telemetry.Received, 0)
			// Ignore entries received after the first commit: a deposed leader that resumes may still send old entries.
			n := sort.Search(len(received), func(i int) bool { return received[i].term >= term || received[i].at > s.To })
			if n > 0 {
				s.From = max(s.From, received[n-1].at)
			}
		}

		if s.From != 0 {
			spans = append(spans, s)
		}
	}

	return spans
}
