package diagnosis

import (
	"math"
	"slices"
	"sort"

	"github.com/raftmark/raftmark/internal/node/telemetry"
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
	*Recording
	spans  map[spanKey][]Span // sorted by start time
	reach  map[spanKey]Micros // longest time from a span's start until its effects end
	floors map[floorKey]Micros
	// roundTrip is the median time from sending entries to their acknowledgement.
	roundTrip Micros
	// suspects are the background activities that overlap slow requests much more often than they overlap median requests.
	suspects []telemetry.Kind
	// scarce is set if the CPUs were contended throughout the interval.
	scarce bool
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

func newAccountant(r *Recording) *accountant {
	a := &accountant{Recording: r, spans: map[spanKey][]Span{}, reach: map[spanKey]Micros{}}
	for _, s := range r.Spans {
		for _, key := range []spanKey{{s.Kind, s.Node}, {s.Kind, anyNode}} {
			a.spans[key], a.reach[key] = append(a.spans[key], s), max(a.reach[key], s.reach()-s.From)
		}
	}
	a.findFloors()
	a.scarce = r.shortOfCPU()
	for _, kind := range []telemetry.Kind{telemetry.Snapshot, telemetry.Compaction} {
		if a.enriched(kind, anyNode) {
			a.suspects = append(a.suspects, kind)
		}
	}
	return a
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
	if slices.Sort(roundTrips); len(roundTrips) > 0 {
		a.roundTrip = roundTrips[len(roundTrips)/2]
	}
	a.floors = map[floorKey]Micros{}
	for key, all := range lengths {
		if slices.Sort(all); len(all) >= samplesMin {
			a.floors[key] = all[len(all)/10]
		}
	}
}

func (a *accountant) floor(s segment) Micros {
	switch s.stage {
	case writeQueue:
		s.stage = write
	case write, transit, apply, toLeader, toClient:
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
		if fraction += part; part > largest {
			largest, by = part, s.Node
		}
	}
	return min(1, fraction), by
}

// enriched reports whether spans of the given kind cover at least 25% of the slow requests' latency, and at least twice
// the fraction that they cover for median requests.
func (a *accountant) enriched(kind telemetry.Kind, node uint64) bool {
	covers := func(requests []Request) (mean float64) {
		for i := range requests {
			fraction, _ := a.covered(kind, node, requests[i].Intended, requests[i].Done)
			mean += fraction / float64(len(requests))
		}
		return mean
	}
	slow := covers(a.Tail)
	return slow >= 0.25 && slow >= 2*covers(middle(a.Body))
}

func (a *accountant) measures(node uint64, kind telemetry.Kind) bool {
	return slices.ContainsFunc(a.Nodes, func(n Node) bool { return n.ID == node && slices.Contains(n.Measured, kind) })
}

// account divides the latency of a request among causes.
func (a *accountant) account(r *Request) (charges []charge) {
	segments := criticalPath(r)
	for i, s := range segments {
		b := bill{accountant: a, segment: s, left: float64(s.length())}
		b.chargeElection(r)
		switch m := r.Commit; {
		case s.stage == windowWait:
			b.chargeQueue(a.blocker(m), item{Window, s.peer, s.stage.String()})
		case s.stage == messageWait:
			b.chargeQueue(a.blocker(m), item{Batching, s.peer, s.stage.String()})
		case s.stage == held:
			b.chargeQueue(a.chargeAll(segments[i+1:]), item{Window, s.node, s.stage.String()})
		case (s.stage == toLeader || s.stage == toClient) && m.Pending >= backlogMin:
			// The request queued in its connection. The backlog drains at the commit rate, so attribute the wait to the same
			// causes as the commit latency.
			rest := *r
			rest.Intended, rest.Sent, rest.Done = m.Proposed, m.Proposed, m.Apply.To
			commit := *m
			commit.Pending, rest.Commit = 0, &commit
			b.chargeClientPause()
			b.chargeLike(a.account(&rest))
		default:
			b.chargeStage()
		}
		charges = append(charges, b.charges...)
	}
	return charges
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

// bill splits the duration of one segment (a stage of a request) among causes.
type bill struct {
	*accountant
	segment
	left    float64
	charges []charge
}

func (b *bill) charge(to item, us float64) {
	if us = min(us, b.left); us > 0 {
		b.charges, b.left = append(b.charges, charge{to, us}), b.left-us
	}
}

// chargeBlocked attributes the time during which an activity of the given kind blocked the stage to the given cause.
func (b *bill) chargeBlocked(kind telemetry.Kind, node uint64, code Code, how string) {
	fraction, by := b.covered(kind, node, b.from, b.to)
	b.charge(item{code, by, how}, fraction*float64(b.length()))
}

// chargeShare attributes a fraction of the remaining time to the given cause. The fraction is the part of the segment
// that spans of the given kind cover. If the segment involves two nodes, the larger fraction is used.
func (b *bill) chargeShare(kind telemetry.Kind, code Code, how string) {
	fraction, by := b.covered(kind, b.node, b.from, b.to)
	if other, peer := b.covered(kind, b.peer, b.from, b.to); other > fraction {
		fraction, by = other, peer
	}
	if by == 0 && kind == telemetry.GC {
		code, how = Client, how+" in the load generator"
	}
	b.charge(item{code, by, how}, fraction*b.left)
}

// chargeClientPause attributes pauses of the load generator to the client. It excludes time in which the load generator
// waited for a CPU or the nodes were also paused.
func (b *bill) chargeClientPause() {
	paused, _ := b.covered(telemetry.Pause, 0, b.from, b.to)
	explained := b.runQueueShare(0)
	for _, n := range b.Nodes {
		if fraction, _ := b.covered(telemetry.Pause, n.ID, b.from, b.to); n.ID != 0 {
			explained = max(explained, fraction)
		}
	}
	b.charge(item{Client, 0, "the load generator was paused"}, (paused-explained)*b.left)
}

// findLeaderMax is how long after an election a client may still be looking for the leader.
const findLeaderMax Micros = 1_000_000

func (b *bill) chargeElection(r *Request) {
	if b.stage == sendLag {
		return
	}
	// A rejected client needs time to find the new leader, even after the election.
	if r.Retried && (b.stage == toLeader || b.stage == untraced) {
		for _, kind := range []telemetry.Kind{Leaderless, LeaderChanged} {
			if fraction, by := b.covered(kind, anyNode, b.from-findLeaderMax, b.to); fraction > 0 {
				b.charge(item{Election, by, "finding the new leader"}, b.left)
			}
		}
	}
	b.chargeBlocked(Leaderless, anyNode, Election, "without a leader")
}

// chargeQueue attributes the time spent waiting on a flow-control limit. The part that corresponds to a normal round
// trip goes to the limit itself. The rest goes to the causes that delayed the requests ahead in the queue.
func (b *bill) chargeQueue(ahead []charge, limit item) {
	usual := func(c charge) bool { return c.code != LinkLoss } // packet loss never counts as normal
	total := 0.0
	for _, c := range ahead {
		if usual(c) {
			total += c.us
		}
	}
	moved := min(total, float64(b.roundTrip))
	for i, c := range ahead {
		if usual(c) {
			ahead[i].us *= 1 - moved/total
		}
	}
	b.chargeLike(append(ahead, charge{limit, moved}))
}

// chargeLike splits the remaining time among the items of others, in the same proportions.
func (b *bill) chargeLike(others []charge) {
	total, left := 0.0, b.left
	for _, c := range others {
		total += c.us
	}
	if total <= 0 {
		b.charge(item{Unknown, 0, b.stage.String()}, b.left)
		return
	}
	for _, c := range others {
		b.charge(c.item, left*c.us/total)
	}
}

// chargeStage attributes a stage's minimum duration to the resource that the stage uses. It attributes the excess to
// concurrent disturbances, the most specific first, and any remainder to the resource again.
func (b *bill) chargeStage() {
	own := b.resource()
	b.charge(own, float64(b.floor(b.segment)))
	switch b.stage {
	case untraced:
		b.charge(own, b.left)
		return
	case handoff:
		b.chargeBlocked(telemetry.Truncation, b.node, Snapshot, "blocked by the truncation of the log")
		b.chargeBlocked(telemetry.View, b.node, Snapshot, "blocked by a snapshot of the state machine")
	case write, writeQueue, apply, applyQueue:
		b.chargeBlocked(telemetry.WriteStall, b.node, Compaction, "in a write stall of the storage engine")
	case transit:
		if fraction, _ := b.covered(telemetry.Retransmits, b.node, b.from, b.to); fraction > 0 {
			b.charge(item{LinkLoss, own.node, "between the nodes during retransmissions"}, b.left)
		} else if !b.measures(b.node, telemetry.Retransmits) {
			own = item{Unknown, 0, "between the nodes, from jitter or loss"}
		}
	case toLeader, toClient:
		own = item{Unknown, 0, b.stage.String()}
	default:
	}
	for _, kind := range b.suspects {
		code := map[telemetry.Kind]Code{telemetry.Snapshot: Snapshot, telemetry.Compaction: Compaction}[kind]
		fraction, by := b.covered(kind, anyNode, b.from, b.to)
		b.charge(item{code, by, "slowed down during a " + string(kind)}, fraction*b.left)
	}
	b.chargeShare(telemetry.GC, GC, "garbage collection")
	b.chargeShare(telemetry.Throttled, CPU, "throttled by the CPU quota")
	if b.stage == sendLag || b.stage == toLeader || b.stage == toClient {
		b.chargeClientPause()
	}
	b.chargeRunQueue()
	b.chargeShare(telemetry.Steal, CPU, "CPU steal")
	b.chargeShare(telemetry.Pause, CPU, "process paused")
	b.charge(own, b.left)
}

// resource returns the item to which a stage's duration is attributed if there are no disturbances.
func (b *bill) resource() item {
	it := item{Unknown, 0, b.stage.String()}
	switch b.stage {
	case sendLag, toLeader, toClient:
		it.code = Client
	case handoff:
		it.code, it.node = CPU, b.node
	case transit:
		it.code, it.node = LinkDelay, b.follower()
	case write, writeQueue:
		it.code, it.node = Disk, b.node
	case apply, applyQueue:
		it.code, it.node = Apply, b.node
	default:
	}
	return it
}

// follower returns the ID of the follower in a transit segment.
func (s segment) follower() uint64 {
	if s.reply {
		return s.node
	}
	return s.peer
}
