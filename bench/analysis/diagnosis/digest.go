package diagnosis

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// Size limits of a Recording.
const (
	bodyMax    = 200
	tailMax    = 100
	slowestMax = 20
	spansMax   = 20_000
	// commitsMax limits the number of commits or operations from which the samples are drawn.
	commitsMax = 1 << 18
)

// Operation holds the client-side timing and outcome of an operation.
type Operation struct {
	Intended, Sent, Done time.Duration // Sent is 0 if it was never sent
	Dispatched           time.Duration // see Request.Dispatched
	Write, OK, Retried   bool
}

// Observation holds all raw measurements of an interval.
type Observation struct {
	From, To time.Duration
	Loaded   time.Duration // see Recording.Loaded
	// Operations may include operations outside the interval. If it is nil, the leader's commits are analyzed instead.
	Operations []Operation
	Journals   []Journal // in chronological order for each node
	// LeaderChanged is set if the leader or term changed during the interval. It is for systems without journals.
	LeaderChanged bool
}

// Digest summarizes an observation as a recording of bounded size.
func Digest(o Observation) Recording {
	if o.Operations == nil {
		return DigestStream(o, nil)
	}
	return DigestStream(o, slices.Values(o.Operations))
}

// DigestStream is like Digest, but takes any number of operations instead of o.Operations. It reads them twice.
func DigestStream(o Observation, operations iter.Seq[Operation]) Recording {
	t := newTimeline(o.Journals)
	r := Recording{From: micros(o.From), To: micros(o.To), Clients: operations != nil, Remote: t.clockError > 0}
	r.Loaded = micros(o.Loaded)
	var all, reads []Request
	lost := func(q Request) bool {
		return slices.ContainsFunc(t.gaps, func(g Span) bool { return q.Sent < g.To && q.Done > g.From })
	}
	if r.Clients {
		all, reads = r.requestsOf(operations, lost)
	} else {
		all, reads = r.commitsOf(t), r.readsOf(t)
	}

	trace := func(q *Request) {
		q.Commit = t.longestCommit(q.Sent, q.Done)
		if q.Commit == nil {
			q.Commit = t.lastCommit(q.Sent, q.Done)
		}
	}

	traceRead := func(q *Request) {
		q.Read = t.longestRead(q.Sent, q.Done)
		// A commit matters if reads go through the log, or if the read shares its connection with a backlog of writes.
		if c := t.longestCommit(q.Sent, q.Done); c != nil && (!t.servedReads() || c.Pending >= backlogMin) {
			q.Commit = c
		}
	}

	if r.Reads == r.Offered {
		all = reads
		trace = traceRead
	} else if t.servedReads() {
		var of Recording
		of.sample(slices.DeleteFunc(reads, lost), traceRead)
		r.ReadBody = of.Body
		r.ReadTail = of.Tail
	}

	total := len(all)
	all = slices.DeleteFunc(all, lost)
	r.Skipped = total - len(all)
	r.sample(all, trace)
	r.Links, r.Members = t.links(r.From, r.To), t.members(r.From, r.To)

	spans := t.elections()
	if o.LeaderChanged && len(spans) == 0 {
		spans = append(spans, Span{Kind: LeaderChanged, From: r.From, To: r.To})
	}

	for _, id := range t.nodes() {
		r.Nodes = append(r.Nodes, Node{
			ID:       id,
			Measured: t.measured[id],
			Totals:   map[telemetry.Kind]int64{},
			Counts:   map[telemetry.Kind]int64{},
			Fsync: medianOf(within(t.of(id, telemetry.Wrote, 0), r.From, r.To),
				func(m mark) Micros { return m.until - m.at }),
		})
		spans = append(spans, t.silences(id, r.From, r.To)...)
	}

	for key, marks := range t.series {
		spans = r.addSeries(spans, key, marks)
	}
	r.keepSpans(spans)
	return r
}

// requestsOf counts the operations, and returns the requests of those that were sent in the interval. If there are more
// than commitsMax writes or reads, it returns an evenly spaced sample of them, plus the slowest that are not lost.
func (r *Recording) requestsOf(operations iter.Seq[Operation], lost func(Request) bool) (writes, reads []Request) {
	for op := range operations {
		if done := micros(op.Done); op.OK && done >= r.From && done < r.To {
			r.Completed++
		}
		if due := micros(op.Intended); due >= r.From && due < r.To {
			r.Offered++
			if !op.Write {
				r.Reads++
			}
		}
	}

	ofWrites := thinned{oneIn: 1 + (r.Offered-r.Reads)/commitsMax}
	ofReads := thinned{oneIn: 1 + r.Reads/commitsMax}
	for op := range operations {
		q := Request{Intended: micros(op.Intended), Sent: micros(op.Sent), Done: micros(op.Done), Retried: op.Retried}
		switch q.Dispatched = micros(op.Dispatched); {
		case q.Intended < r.From || q.Intended >= r.To || q.Sent == 0:
		case op.Write:
			ofWrites.add(q, lost)
		default:
			ofReads.add(q, lost)
		}
	}

	return append(ofWrites.kept, ofWrites.slowest...), append(ofReads.kept, ofReads.slowest...)
}

// thinned keeps one request in oneIn, and the slowestMax slowest of the others.
type thinned struct {
	oneIn, passed int
	kept, slowest []Request // slowest is sorted, slowest first
}

func (t *thinned) add(q Request, lost func(Request) bool) {
	t.passed++
	if t.passed%t.oneIn == 0 {
		t.kept = append(t.kept, q)
		return
	}
	at := sort.Search(len(t.slowest), func(i int) bool { return t.slowest[i].latency() < q.latency() })
	if at < slowestMax && !lost(q) {
		t.slowest = slices.Insert(t.slowest[:min(len(t.slowest), slowestMax-1)], at, q)
	}
}

// readsOf returns a request for the first read of each batch that a node served.
func (r *Recording) readsOf(t *timeline) (reads []Request) {
	for _, node := range t.nodes() {
		for _, m := range within(t.of(node, telemetry.ReadServed, 0), r.From, r.To) {
			reads = append(reads, Request{Intended: m.at, Sent: m.at, Done: m.until})
			r.Reads += int(m.index)
		}
	}
	r.Offered += r.Reads
	r.Completed += r.Reads
	return reads
}

// commitsOf returns a request for each entry that a leader applied. If there are more than commitsMax, it returns an
// evenly spaced sample plus the slowest request.
func (r *Recording) commitsOf(t *timeline) (all []Request) {
	const batchMax = 1 << 10 // caps the entries counted for one record after a gap in the journal
	var batches []Request
	var sizes []int
	for _, node := range t.nodes() {
		var previous mark
		for _, p := range t.of(node, telemetry.Proposed, 0) {
			entries := 1
			if previous.term == p.term {
				entries = int(min(p.index-previous.index, batchMax))
			}

			previous = p
			end := covering(t.of(node, telemetry.Applied, 0), p.term, p.index).until
			if end >= r.From && end < r.To {
				r.Completed += entries
			}
			if p.at >= r.From && p.at < r.To {
				r.Offered += entries
				if end != 0 {
					batches, sizes = append(batches, Request{Intended: p.at, Sent: p.at, Done: end}), append(sizes, entries)
				}
			}
		}
	}

	oneIn := 1 + r.Offered/commitsMax
	passed := 0
	for i, q := range batches {
		for passed += sizes[i]; passed >= oneIn; passed -= oneIn {
			all = append(all, q)
		}
	}

	if oneIn > 1 && len(batches) > 0 {
		all = append(all, slices.MaxFunc(batches, func(a, b Request) int { return cmp.Compare(a.latency(), b.latency()) }))
	}
	return all
}

// sample fills in Body, Tail and Slowest. It calls complete on each sampled request to attach its commit.
func (r *Recording) sample(all []Request, complete func(*Request)) {
	slices.SortFunc(all, func(a, b Request) int {
		return cmp.Or(cmp.Compare(a.latency(), b.latency()), cmp.Compare(a.Intended, b.Intended))
	})
	r.Requests = len(all)
	spaced := func(from []Request, limit int) (kept []Request) {
		n := min(limit, len(from))
		for i := range n {
			q := from[(2*i+1)*len(from)/(2*n)]
			complete(&q)
			if q.Commit != nil {
				c := *q.Commit
				c.Paths = slices.DeleteFunc(slices.Clone(c.Paths), func(p Path) bool { return p.Node != c.Quorum })
				q.Commit = &c
			}
			kept = append(kept, q)
		}
		return kept
	}

	cut := len(all) - len(all)/100
	r.Body, r.Tail = spaced(all[:cut], bodyMax), spaced(all[cut:], tailMax)
	for i := len(all) - 1; i >= 0 && len(r.Slowest) < slowestMax; i-- {
		if q := all[i]; i == len(all)-1 || q != all[i+1] {
			complete(&q)
			r.Slowest = append(r.Slowest, q)
		}
	}
}

// addSeries adds a telemetry series to its node's totals. Unless the series records a commit stage, it also appends the
// series' intervals to spans.
func (r *Recording) addSeries(spans []Span, key seriesKey, marks []mark) []Span {
	stage := key.kind.PerBatch()
	sized := key.kind == telemetry.LargeWrite || key.kind == telemetry.LargeRead
	if key.kind == telemetry.Congested || (stage && key.kind != telemetry.Wrote && key.kind != telemetry.Applied) {
		return spans
	}

	node := r.Nodes[slices.IndexFunc(r.Nodes, func(n Node) bool { return n.ID == key.node })]
	for _, m := range marks {
		s := Span{Kind: key.kind, Node: key.node, From: m.at, To: m.until}
		total := int64(s.To - s.From)
		if !stage && m.index > 0 {
			s.Amount = int64(m.index)
			if key.kind != telemetry.Retransmits && !sized {
				s.Amount = (s.Amount + 999) / 1000
			}
			total = s.Amount
		}

		if key.kind == telemetry.GC { // a GC cycle is counted when it ends, and may predate the last sample
			s.From = min(s.From, s.To-Micros(s.Amount))
		}
		if s.To > r.From && s.To <= r.To {
			node.Totals[key.kind] += r.whileLoaded(key, total)
			node.Counts[key.kind]++
		}
		if !stage && !sized && key.kind != telemetry.HostBusy && key.kind != telemetry.IOPressure {
			spans = append(spans, s)
		}
	}

	return spans
}

// whileLoaded returns the part of a total that belongs to this cluster's turns. A node works only in those, whereas the
// host and the load generator work in the turns of all clusters.
func (r *Recording) whileLoaded(key seriesKey, total int64) int64 {
	shared := []telemetry.Kind{telemetry.HostBusy, telemetry.IOPressure, telemetry.Steal, telemetry.Throttled}
	if r.Loaded == 0 || (key.node != 0 && !slices.Contains(shared, key.kind)) {
		return total
	}
	return int64(float64(total) * float64(r.Loaded) / float64(max(1, r.To-r.From)))
}

// keepSpans stores the spans that can affect a sampled request. If there are more than spansMax, it drops the smallest.
func (r *Recording) keepSpans(spans []Span) {
	requests := slices.Concat(r.Body, r.Tail, r.Slowest, r.ReadBody, r.ReadTail)
	for _, s := range spans { // a node sees no requests while it is paused or has no leader
		if (s.Kind == Silent || s.Kind == Leaderless) && s.To > r.From && s.From < r.To {
			requests = append(requests, Request{Intended: s.From, Done: s.To})
		}
	}

	slices.SortFunc(requests, func(a, b Request) int { return cmp.Compare(a.Intended, b.Intended) })
	for i := 1; i < len(requests); i++ {
		requests[i].Done = max(requests[i].Done, requests[i-1].Done)
	}

	spans = slices.DeleteFunc(spans, func(s Span) bool {
		begun := sort.Search(len(requests), func(i int) bool { return requests[i].Intended > s.reach() })
		return begun == 0 || requests[begun-1].Done < s.From
	})
	byStart := func(a, b Span) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(a.To, b.To))
	}
	if len(spans) > spansMax {
		size := func(s Span) int64 {
			if s.Amount == 0 || s.Kind == telemetry.Retransmits {
				return int64(s.To - s.From)
			}
			return s.Amount
		}
		slices.SortFunc(spans, func(a, b Span) int { return cmp.Or(cmp.Compare(size(b), size(a)), byStart(a, b)) })
		spans = spans[:spansMax]
	}

	slices.SortFunc(spans, byStart)
	r.Spans = spans
}

// retransmitTimeout is the minimum retransmission timeout of Linux.
const retransmitTimeout Micros = 200_000

// reach returns the latest time at which a span can delay a request. The effects of a lost packet outlast its span,
// because it blocks later messages and reduces the congestion window.
func (s *Span) reach() Micros {
	if s.Kind == telemetry.Retransmits {
		return s.To + retransmitTimeout
	}
	return s.To
}
