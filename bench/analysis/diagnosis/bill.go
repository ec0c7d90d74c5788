package diagnosis

import "github.com/raftmark/raftmark/internal/telemetry"

// bill splits the duration of one segment (a stage of a request) among causes.
type bill struct {
	*accountant
	segment
	left    float64
	onLine  float64 // the part that the emulated line to the clients explains
	charges []charge
}

func (b *bill) charge(to item, us float64) {
	us = min(us, b.left)
	if us > 0 {
		b.charges = append(b.charges, charge{to, us})
		b.left -= us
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
		fraction = other
		by = peer
	}
	if by == 0 && (kind == telemetry.GC ||
		(kind == telemetry.Throttled && len(b.spans[spanKey{kind, 0}]) == len(b.spans[spanKey{kind, anyNode}]))) {
		code = Client
		how += " in the load generator"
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
	if r.Retried && (b.stage == clientQueue || b.stage == toLeader || b.stage == untraced) {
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
	usual := func(c charge) bool {
		return c.code != LinkLoss && c.code != Bandwidth && c.code != CongestionWindow && c.code != Pause
	}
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
	total := 0.0
	left := b.left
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
	b.charge(own, float64(b.floor(b.segment))-b.onLine)
	b.chargeStops()
	b.charge(item{LinkDelay, 0, byClientDistance}, b.onLine)
	switch b.stage {
	case untraced:
		b.charge(own, b.left)
		return
	case handoff:
		b.chargeBlocked(telemetry.Truncation, b.node, Snapshot, "blocked by the truncation of the log")
		b.chargeBlocked(telemetry.View, b.node, Snapshot, "blocked by a snapshot of the state machine")
	case write, writeQueue, apply, applyQueue:
		b.chargeBlocked(telemetry.WriteStall, b.node, Compaction, "in a write stall of the storage engine")
	case transit, confirm:
		if own.code == Bandwidth || own.code == CongestionWindow {
			b.charge(own, b.left)
		} else if fraction, _ := b.covered(telemetry.Retransmits, b.node, b.from, b.to); fraction > 0 {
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
	b.chargeShare(telemetry.Throttled, CPU, byQuota)
	if b.stage == sendLag || b.stage == clientQueue || b.stage == toLeader || b.stage == toClient {
		b.chargeClientPause()
	}

	b.chargeRunQueue()
	b.chargeShare(telemetry.Steal, CPU, "CPU steal")
	b.chargeShare(telemetry.Pause, CPU, "scheduling delays")
	b.charge(own, b.left)
}

// resource returns the item to which a stage's duration is attributed if there are no disturbances.
func (b *bill) resource() item {
	it := item{Unknown, 0, b.stage.String()}
	switch b.stage {
	case sendLag, toLeader, toClient:
		it.code = Client
	case handoff:
		it.code = CPU
		it.node = b.node
	case transit:
		it.code, it.node = LinkDelay, b.follower()
		if limit := b.limit[it.node]; limit == Bandwidth {
			it.code = limit
			it.how = "queued on a saturated link"
		} else if limit == CongestionWindow && !b.reply {
			it.code = limit
			it.how = "queued behind the congestion window"
		}
	case confirm:
		it.code = LinkDelay
	case write, writeQueue:
		it.code = Disk
		it.node = b.node
	case apply, applyQueue:
		it.code = Apply
		it.node = b.node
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
