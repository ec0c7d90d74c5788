package diagnosis

import (
	"math"
	"slices"
	"sort"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// item is a category to which latency is attributed: a cause, the affected node, and a description of the delay.
type item struct {
	code Code
	node uint64
	how  string
}

// charge is time in microseconds that is attributed to an item.
type charge struct {
	item
	us float64
}

// backlogMin is the minimum number of pending entries that counts as a backlog at the leader. During a backlog,
// requests also queue in their connections, which are served in order and limit the number of outstanding requests.
const backlogMin = 128

// accountant attributes the latency of a recording's requests to causes.
type accountant struct {
	placed
	spans  map[spanKey][]Span // sorted by start time
	reach  map[spanKey]Micros // longest time from a span's start until its effects end
	floors map[floorKey]Micros
	// roundTrip is the median time from sending entries to their acknowledgement.
	roundTrip Micros
	// suspects are the background activities that overlap slow requests much more often than they overlap faster ones.
	suspects []telemetry.Kind
	// scarce is set if the CPUs were contended throughout the interval.
	scarce      bool
	retransmits map[uint64]int64 // per node, without the spurious ones
	limit       map[uint64]Code  // per follower: Bandwidth or CongestionWindow, if either limits the link to it
}

type spanKey struct {
	kind telemetry.Kind
	node uint64
}

type floorKey struct {
	stage      stage
	node, peer uint64
}

// anyNode is a wildcard that matches all nodes in a spanKey or floorKey.
const anyNode = ^uint64(0)

func newAccountant(r placed) *accountant {
	a := &accountant{
		placed:      r,
		spans:       map[spanKey][]Span{},
		reach:       map[spanKey]Micros{},
		scarce:      r.shortOfCPU(),
		retransmits: map[uint64]int64{},
		limit:       map[uint64]Code{},
	}

	for _, s := range r.Spans {
		if s.Kind != telemetry.Retransmits {
			a.add(s)
		}
	}

	for _, n := range r.Nodes {
		a.retransmits[n.ID] = n.Totals[telemetry.Retransmits]
		if n.ID != 0 {
			a.classifySilences(n)
		}
	}

	for _, s := range r.Spans {
		if s.Kind == telemetry.Retransmits && a.spurious(s) {
			a.retransmits[s.Node] -= s.Amount
		} else if s.Kind == telemetry.Retransmits {
			a.add(s)
		}
	}

	for _, l := range r.Links {
		if a.congested(l) {
			a.limit[l.Node] = CongestionWindow
		} else if a.saturated(l) {
			a.limit[l.Node] = Bandwidth
		}
	}

	a.findFloors()
	for _, kind := range []telemetry.Kind{telemetry.Snapshot, telemetry.Compaction} {
		if a.enriched(kind, anyNode) || a.pervasive(kind) {
			a.suspects = append(a.suspects, kind)
		}
	}
	return a
}

// add indexes a span.
func (a *accountant) add(s Span) {
	for _, key := range []spanKey{{s.Kind, s.Node}, {s.Kind, anyNode}} {
		spans := a.spans[key]
		i := sort.Search(len(spans), func(i int) bool { return spans[i].From > s.From })
		a.spans[key], a.reach[key] = slices.Insert(spans, i, s), max(a.reach[key], s.reach()-s.From)
	}
}

// middle returns the requests from the 40th to the 60th percentile.
func middle(body []Request) []Request {
	return body[len(body)*2/5 : (len(body)*3+4)/5]
}

// findFloors estimates the minimum duration of each stage, per node or link, as its 10th percentile.
func (a *accountant) findFloors() {
	const samplesMin = 5
	lengths := map[floorKey][]Micros{}
	var roundTrips []Micros
	for i := range a.Body {
		segments := criticalPath(&a.Body[i])
		if m := a.Body[i].Commit; m != nil && m.quorumPath() != nil {
			p := m.quorumPath()
			roundTrips = append(roundTrips, p.Acked-p.Sent)
			if p.Acked <= m.Write.To && m.syncedFirst() { // off the critical path, but still a valid sample
				c := cursor{at: p.Sent, end: p.Acked}
				c.roundTrip(m.Leader, p)
				segments = append(segments, c.segments...)
			}
		}

		for _, s := range segments {
			for _, key := range []floorKey{{s.stage, s.node, s.peer}, {s.stage, anyNode, anyNode}} {
				lengths[key] = append(lengths[key], s.length())
			}
		}
	}

	slices.Sort(roundTrips)
	if len(roundTrips) > 0 {
		a.roundTrip = roundTrips[len(roundTrips)/2]
	}

	a.floors = map[floorKey]Micros{}
	for key, all := range lengths {
		slices.Sort(all)
		if len(all) >= samplesMin {
			a.floors[key] = all[len(all)/10]
		}
	}
}

func (a *accountant) floor(s segment) Micros {
	switch s.stage {
	case writeQueue:
		s.stage = write
	case write, transit, confirm, apply, toLeader, toClient:
	default:
		return 0
	}
	floor, ok := a.floors[floorKey{s.stage, s.node, s.peer}]
	if !ok {
		floor = a.floors[floorKey{s.stage, anyNode, anyNode}]
	}
	return min(floor, s.length())
}

// covered returns the fraction of an interval that is covered by spans of the given kind, and the node with the largest
// contribution. A span that records a counter is weighted by the counter's increase.
func (a *accountant) covered(kind telemetry.Kind, node uint64, from, to Micros) (fraction float64, by uint64) {
	key := spanKey{kind, node}
	spans := a.spans[key]
	spans = spans[sort.Search(len(spans), func(i int) bool { return spans[i].From+a.reach[key] > from }):]
	largest := 0.0
	for i := 0; i < len(spans) && spans[i].From < to; i++ {
		s := &spans[i]
		part := float64(max(0, min(to, s.reach())-max(from, s.From))) / float64(max(1, to-from))
		switch rate := float64(s.Amount) / float64(max(1, s.To-s.From)); {
		case kind == telemetry.RunQueue: // P(at least one thread waits); rate is the mean number of waiting threads
			part *= 1 - math.Exp(-rate)
		case s.Amount > 0 && kind != telemetry.Retransmits:
			part *= min(1, rate)
		}
		fraction += part
		if part > largest {
			largest = part
			by = s.Node
		}
	}

	return min(1, fraction), by
}

// enriched reports whether spans of the given kind cover at least 25% of the slow requests' latency, and at least twice
// the fraction that they cover for median requests.
func (a *accountant) enriched(kind telemetry.Kind, node uint64) bool {
	slow := a.coverage(kind, node, a.Tail)
	return slow >= 0.25 && slow >= 2*a.coverage(kind, node, middle(a.Body))
}

// pervasive is like enriched for an activity that also overlaps median requests, such as paced compactions. It compares
// how many nodes were active during the slowest 1% and during the fastest fifth.
func (a *accountant) pervasive(kind telemetry.Kind) bool {
	var slow, fast float64
	for _, n := range a.Nodes {
		slow, fast = slow+a.coverage(kind, n.ID, a.Tail), fast+a.coverage(kind, n.ID, a.Body[:len(a.Body)/5])
	}
	return slow >= 1.25 && slow >= 2*fast
}

// coverage returns the mean fraction of the requests' latency that spans of the given kind cover.
func (a *accountant) coverage(kind telemetry.Kind, node uint64, requests []Request) (mean float64) {
	for _, q := range requests {
		fraction, _ := a.covered(kind, node, q.Intended, q.Done)
		mean += fraction / float64(len(requests))
	}
	return mean
}

func (a *accountant) measures(node uint64, kind telemetry.Kind) bool {
	return slices.ContainsFunc(a.Nodes, func(n Node) bool { return n.ID == node && slices.Contains(n.Measured, kind) })
}

// account divides the latency of a request among causes.
func (a *accountant) account(r *Request) (charges []charge) {
	segments := criticalPath(r)
	lineShare := a.clientLineShare(r, segments)
	for i, s := range segments {
		b := bill{accountant: a, segment: s, left: float64(s.length())}
		if s.stage == toLeader || s.stage == toClient {
			b.onLine = lineShare * b.left
		}
		b.chargeElection(r)
		switch m := r.Commit; {
		case s.stage == windowWait:
			b.chargeQueue(a.blocker(m), item{Window, s.peer, s.stage.String()})
		case s.stage == messageWait:
			b.chargeQueue(a.blocker(m), item{Batching, s.peer, s.stage.String()})
		case s.stage == held && m.Adaptive: // no setting would shorten this wait
			b.chargeLike(a.chargeAll(segments[i+1:]))
		case s.stage == held:
			b.chargeQueue(a.chargeAll(segments[i+1:]), item{Window, s.node, s.stage.String()})
		case r.backpressured(s.stage):
			// The request queued in its connection. The backlog drains at the commit rate, so attribute the wait to the same
			// causes as the commit latency.
			rest := *r
			rest.Intended = m.Proposed
			rest.Sent = m.Proposed
			rest.Done = m.Apply.To
			commit := *m
			commit.Pending = 0
			rest.Commit = &commit
			rest.Dispatched = 0
			rest.Read = nil
			b.chargeStops()
			b.chargeClientPause()
			b.chargeLike(a.account(&rest))
		default:
			b.chargeStage()
		}

		charges = append(charges, b.charges...)
	}

	return charges
}

// backpressured reports whether a request spent a stage behind the leader's backlog. In recordings of earlier releases,
// the send lag includes the wait for the connection.
func (r *Request) backpressured(s stage) bool {
	return r.Commit != nil && r.Commit.Pending >= backlogMin &&
		(s == toLeader || s == toClient || s == clientQueue || (s == sendLag && r.Dispatched == 0))
}

// blocker returns the latency breakdown of the in-flight round trip that blocked a commit's entry. If that round trip
// was not traced, it uses the entry's own round trip instead.
func (a *accountant) blocker(m *Commit) []charge {
	p := m.quorumPath()
	if p.Blocker != nil {
		p = p.Blocker
	}
	c := cursor{at: p.Sent, end: p.Acked}
	c.roundTrip(m.Leader, p)
	return a.chargeAll(c.segments)
}

func (a *accountant) chargeAll(segments []segment) (charges []charge) {
	for _, s := range segments {
		if s.stage != windowWait && s.stage != messageWait && s.stage != toClient {
			b := bill{accountant: a, segment: s, left: float64(s.length())}
			b.chargeStage()
			charges = append(charges, b.charges...)
		}
	}
	return charges
}
