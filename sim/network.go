package sim

import (
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// lane is an independent message queue within a link, as in the real transport. A large message never delays another
// lane.
type lane uint8

const (
	laneControl lane = iota
	laneAppend
	laneSnapshot
	lanes
)

func laneOf(k raft.MessageKind) lane {
	switch k {
	case raft.MsgAppend, raft.MsgAppendReply:
		return laneAppend
	case raft.MsgSnapshot:
		return laneSnapshot
	default:
		return laneControl
	}
}

// packet is a message in flight.
type packet struct {
	message raft.Message
	sum     uint64   // checksum at send time
	from    peerInfo // the sender's handshake
	link    *link
	epoch   uint32 // the link's epoch at send time
	lane    lane
	id      int  // message ID in the chronicle.Recorder
	again   bool // a duplicate or a replay
}

// link is one direction between two servers.
type link struct {
	blocked int // number of active faults that block the link
	clogged time.Duration
	epoch   uint32 // connection number; messages from an earlier connection are lost
	queued  [lanes]int
	arrival [lanes]time.Duration // arrival time of each lane's last message, to preserve order
}

// network holds all links.
type network struct {
	rng      *rand.Rand
	links    [][]*link // indexed by sender and receiver
	recorded []packet  // old messages to replay
}

// recordedMax limits the messages kept for replay.
const recordedMax = 128

// grow adds the links for one more server.
func (n *network) grow() {
	for i := range n.links {
		n.links[i] = append(n.links[i], &link{})
	}
	row := make([]*link, len(n.links)+1)
	for i := range row {
		row[i] = &link{}
	}
	n.links = append(n.links, row)
}

func (n *network) link(from, to raft.NodeID) *link { return n.links[from-1][to-1] }

// send passes a server's message to the network.
func (w *world) send(from *simworld.Node, m *raft.Message) {
	n := w.node(from.ID)
	if w.Node(m.To) == nil {
		w.Check.Breach("messages to members", "server %d sends %v to %d", n.ID, m.Kind, m.To)
		return
	}
	w.cov.Messages++
	l := w.net.link(m.From, m.To)
	p := &packet{message: *m, sum: simworld.SumMessage(m), link: l, epoch: l.epoch, lane: laneOf(m.Kind)}
	p.from = peerInfo{incarnation: n.incarnation, leaseHonored: n.settings.leaseHonored}
	p.id = w.Events.Send(m)
	w.transmit(p)
	w.record(p)
}

// transmit schedules a packet's delivery, or drops it.
func (w *world) transmit(p *packet) {
	plan := &w.plan.network
	rng := w.net.rng
	l := p.link
	if l.blocked > 0 || l.queued[p.lane] >= plan.queueMax {
		w.cov.Dropped++
		w.Events.Lose(p.id)
		return
	}

	delay := plan.delayMin + expDuration(rng, plan.delayMean)
	if w.healed {
		delay = min(delay, 2*time.Millisecond)
	} else {
		delay = w.faultyDelay(p, delay)
		if delay < 0 {
			w.cov.Dropped++
			w.Events.Lose(p.id)
			return
		}
	}

	at := max(w.now+delay, l.clogged)
	if !plan.datagrams && !p.again {
		at = max(at, l.arrival[p.lane])
		l.arrival[p.lane] = at
	}

	l.queued[p.lane]++
	w.queue.Push(at, event{kind: eventDeliver, pack: p})
}

// faultyDelay applies random faults to a packet and returns its delay. A negative delay drops the packet.
func (w *world) faultyDelay(p *packet, delay time.Duration) time.Duration {
	plan := &w.plan.network
	rng := w.net.rng
	if w.on(Tail) && rng.IntN(200) == 0 {
		delay *= 50
	}
	if w.on(Loss) && rng.Float64() < plan.loss {
		if plan.datagrams {
			return -1
		}
		delay += between(rng, 5*time.Millisecond, 200*time.Millisecond) // retransmitted by the connection
	}
	if w.on(Duplicate) && !p.again && rng.Float64() < plan.duplicate {
		w.cov.Duplicates++
		again := *p
		again.again, again.id = true, w.Events.Copy(p.id)
		w.transmit(&again)
	}

	return delay
}

// record keeps a sample of messages for later replay.
func (w *world) record(p *packet) {
	rng := w.net.rng
	if !w.on(Replay) || rng.Float64() >= w.plan.network.replay {
		return
	}
	old := *p
	old.again = true
	if len(w.net.recorded) < recordedMax {
		w.net.recorded = append(w.net.recorded, old)
		return
	}
	w.net.recorded[rng.IntN(recordedMax)] = old
}

// replay resends an old message over the current connection.
func (w *world) replay() {
	if len(w.net.recorded) == 0 {
		return
	}
	p := w.net.recorded[w.net.rng.IntN(len(w.net.recorded))]
	p.epoch, p.id = p.link.epoch, w.Events.Copy(p.id)
	w.cov.Replays++
	w.transmit(&p)
}

// deliver delivers a message, unless its connection was reset or its receiver is down.
func (w *world) deliver(e *event) {
	p := e.pack
	m := &p.message
	n := w.node(m.To)
	if n.frozen > w.now {
		w.queue.Push(n.frozen, *e)
		return
	}

	p.link.queued[p.lane]--
	if p.epoch != p.link.epoch || n.Core == nil {
		w.cov.Dropped++
		w.Events.Lose(p.id)
		return
	}

	w.Events.Receive(p.id)
	w.handshake(n, p)
	w.clock(n)
	if !w.Receive(&n.Node, m, p.sum) {
		w.cov.Refused++
	}
	if m.From == n.Core.Leader() {
		n.silence = 0
	}
	w.turn(n)
}

// reset breaks the connection between two servers, which loses the messages in flight.
func (w *world) reset(a, b *node) {
	w.cov.Resets++
	for _, l := range []*link{w.net.link(a.ID, b.ID), w.net.link(b.ID, a.ID)} {
		l.epoch++
		l.arrival = [lanes]time.Duration{}
	}
	w.disconnect(a, b)
	w.disconnect(b, a)
}

// disconnectMean is the mean time until a server notices a broken connection.
const disconnectMean = 2 * time.Millisecond

// disconnect tells a server that its connection to a peer broke, if it is up and uses disconnect hints.
func (w *world) disconnect(n, from *node) {
	if n == from || !n.Up() || !n.settings.hints {
		return
	}

	incarnation := n.incarnation
	w.after(expDuration(w.serverRand, disconnectMean), func() {
		if !n.Up() || n.incarnation != incarnation {
			return
		}
		w.Tracef("%d  is disconnected from %d", n.ID, from.ID)
		w.cov.Hints++
		before := n.Core.Role()
		n.Core.Disconnected(from.ID)
		if before != raft.PreCandidate && n.Core.Role() == raft.PreCandidate {
			w.cov.HintsFollowed++
		}
		w.turn(n)
	})
}

// block drops all messages from one group of servers to another for the given duration.
func (w *world) block(from, to []*node, lasts time.Duration) {
	var links []*link
	for _, a := range from {
		for _, b := range to {
			if a != b {
				l := w.net.link(a.ID, b.ID)
				l.blocked++
				links = append(links, l)
			}
		}
	}

	w.after(lasts, func() {
		for _, l := range links {
			l.blocked--
		}
	})
}
