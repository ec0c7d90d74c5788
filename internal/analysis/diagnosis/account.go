package diagnosis

import (
	"math"
	"slices"
	"sort"

	"github.com/raftmark/raftmark/internal/node/telemetry"
)

// item identifies what time is attributed to: a cause, the node concerned, and how the cause took the time.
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

// backlogMin is the number of pending entries from which a leader has a backlog. Requests then also queue in their
// connections, which are served in order and have limits on unanswered requests.
const backlogMin = 128

// accountant attributes the time of a recording's requests to causes.
type accountant struct {
	*Recording
	spans  map[spanKey][]Span // by start
	reach  map[spanKey]Micros // the longest time from the start of a span to the end of its reach
	floors map[floorKey]Micros
	// roundTrip is the median time from sending entries to their acknowledgement.
	roundTrip Micros
	// suspects are the background activities that overlap the slow requests clearly more than the ordinary ones.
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

// anyNode stands for all nodes in a key.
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

// findFloors estimates how long each stage takes if nothing disturbs it: the 10th percentile, per node or link.
func (a *accountant) findFloors() {
	const samplesMin = 5
	lengths := map[floorKey][]Micros{}
	var roundTrips []Micros
	for i := range a.Body {
		segments := criticalPath(&a.Body[i])
		if m := a.Body[i].Commit; m != nil && m.quorumPath() != nil {
			p := m.quorumPath()
			roundTrips = append(roundTrips, p.Acked-p.Sent)
			if p.Acked <= m.Write.To && m.syncedFirst() { // not critical, but a sample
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

// covered returns the fraction of an interval that spans of a kind cover, and the node of the largest part. A counter
// covers its span in proportion to its amount.
func (a *accountant) covered(kind telemetry.Kind, node uint64, from, to Micros) (fraction float64, by uint64) {
	key := spanKey{kind, node}
	spans := a.spans[key]
	spans = spans[sort.Search(len(spans), func(i int) bool { return spans[i].From+a.reach[key] > from }):]
	largest := 0.0
	for i := 0; i < len(spans) && spans[i].From < to; i++ {
		s := &spans[i]
		part := float64(max(0, min(to, s.reach())-max(from, s.From))) / float64(max(1, to-from))
		switch rate := float64(s.Amount) / float64(max(1, s.To-s.From)); {
		case kind == telemetry.RunQueue: // rate threads wait on average; this is the chance that at least one does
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

// enriched reports whether a disturbance covers at least a quarter of the slow requests' time, and twice as much as of
// the ordinary ones.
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
			// The request waited in its connection, behind a backlog that drains at the pace of the commits.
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

// blocker returns the account of the round trip for which a commit's entry waited. If that was not traced, the entry's
// own round trip stands in for it.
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

// bill divides the time of one segment.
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

// chargeBlocked charges the time during which an activity blocked the stage.
func (b *bill) chargeBlocked(kind telemetry.Kind, node uint64, code Code, how string) {
	fraction, by := b.covered(kind, node, b.from, b.to)
	b.charge(item{code, by, how}, fraction*float64(b.length()))
}

// chargeShare charges the share of the remaining time for which a counter rose at either end of the segment.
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

// chargeClientPause charges the time for which the load generator was paused, unless it was waiting for a CPU or the
// nodes were paused too.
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

// chargeQueue charges a wait for a limit. The usual duration of the work ahead is charged to the limit. The rest is
// charged to the causes that delayed that work.
func (b *bill) chargeQueue(ahead []charge, limit item) {
	usual := func(c charge) bool { return c.code != LinkLoss } // even if most round trips lose a packet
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

// chargeLike divides the remaining time in the proportions of other charges.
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

// chargeStage charges the minimum time of a stage to the resource that the stage uses. It charges the excess to the
// disturbances measured at that time, the more specific ones first, and any remainder to the resource.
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

// resource returns the cause of a stage's time in the absence of disturbances.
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

// follower returns the end of a transit that is not the leader.
func (s segment) follower() uint64 {
	if s.reply {
		return s.node
	}
	return s.peer
}
