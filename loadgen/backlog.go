package loadgen

import "time"

// backlogPoll is the maximum time between two attempts to send the backlog.
const backlogPoll = time.Millisecond

// heldWrite is a write in the backlog, where it waits for the throttle. It counts as in flight, so Options.InflightMax
// limits the backlog. Its value is built only if it is sent, because most writes of an overload are shed.
type heldWrite struct {
	seq      uint64
	intended time.Duration
	heldAt   time.Duration
}

// submitOrHold starts the next operation, unless it is a write that has to wait.
func (p *pacer) submitOrHold(due time.Duration) {
	g := p.g
	seq := g.count()
	if !g.throttle.engaged.Load() && len(p.backlog) == 0 {
		p.submit(g.newOp(g.source, seq, due))
		return
	}

	now := g.clock.Now()
	if !g.source.kind(seq).Writes() || (len(p.backlog) == 0 && g.throttle.allows(now)) {
		p.submit(g.newOp(g.source, seq, due))
		return
	}

	p.backlog = append(p.backlog, heldWrite{seq: seq, intended: due, heldAt: max(now, due)})
	g.throttle.backlogged.Store(true)
}

// submit adds op to the batch, and counts it in the throttle if it is a write.
func (p *pacer) submit(op *Op) {
	if op.Kind.Writes() {
		op.ticket = p.g.throttle.begin(op)
	}
	p.batch.add(op, p.g.done)
}

// advanceBacklog sends or sheds the oldest write of the backlog, and reports whether it did. A write that has waited
// for half of its timeout is shed. Under lasting overload, each write would otherwise be sent just before its deadline.
func (p *pacer) advanceBacklog() bool {
	if len(p.backlog) == 0 {
		return false
	}

	g := p.g
	oldest := p.backlog[0]
	p.now = g.clock.Now()
	expired := p.now-oldest.intended >= g.opts.Timeout/2 || g.abandoned.Load()
	if !expired && !g.throttle.allows(p.now) {
		return false
	}

	p.backlog = p.backlog[1:]
	g.throttle.backlogged.Store(len(p.backlog) > 0)

	op := g.emptyOp(oldest.seq, oldest.intended)
	op.held = true
	op.heldAt = oldest.heldAt
	if expired {
		p.batch.flush() // a pacer that only sheds neither fills its batch nor sleeps
		g.source.fillUpTo(op, IDBytes)
		op.Err = errBacklog
		g.shed(op, p.now)
	} else {
		g.source.fill(op)
		p.submit(op)
	}
	return true
}

// emptyBacklog returns when all writes of the backlog are sent or shed, or when giveUp is closed.
func (p *pacer) emptyBacklog(giveUp <-chan struct{}) {
	defer p.batch.flush()
	for len(p.backlog) > 0 {
		if p.advanceBacklog() {
			continue
		}

		p.batch.flush()
		select {
		case <-giveUp:
			return
		default:
			p.sleepUntil(p.now + backlogPoll)
		}
	}
}
