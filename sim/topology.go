package sim

import (
	"math/rand/v2"
	"time"
)

// cutSome cuts links in one direction: a single link, all links to a server, or all links from a server.
func (w *world) cutSome(rng *rand.Rand) {
	w.cov.Cuts++
	a := w.victim(rng)
	lasts := w.lasts(rng, 50*time.Millisecond, 10*time.Second)
	switch rng.IntN(3) {
	case 0:
		w.block([]*node{a}, []*node{w.anyNode(rng)}, lasts)
	case 1:
		w.block([]*node{a}, w.nodes, lasts)
	default:
		w.block(w.nodes, []*node{a}, lasts)
	}
}

// partition divides the network in one of five shapes.
func (w *world) partition(rng *rand.Rand) {
	w.cov.Partitions++
	if l := w.leader(); l != nil && rng.IntN(3) == 0 {
		w.overtake(rng, l)
		return
	}

	lasts := w.lasts(rng, 50*time.Millisecond, 15*time.Second)
	shuffled := append([]*node(nil), w.nodes...)
	rng.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	at := rng.IntN(len(shuffled))
	left := shuffled[:at]
	right := shuffled[at:]
	switch shape := rng.IntN(5); shape {
	case 0: // two parts
		w.blockBoth(left, right, lasts)
	case 1: // two parts, and one server that reaches both
		w.blockBoth(left, right[1:], lasts)
	case 2, 3: // a ring or a chain: each server reaches only its neighbors
		for i, a := range shuffled {
			for k := i + 2; k < len(shuffled); k++ {
				if ring := shape == 2 && i == 0 && k == len(shuffled)-1; !ring {
					w.blockBoth([]*node{a}, shuffled[k:k+1], lasts)
				}
			}
		}
	default: // one isolated server, often the leader
		w.blockBoth([]*node{w.victim(rng)}, w.nodes, lasts)
	}

	w.Tracef("network partitioned for %v", lasts)
	w.Events.Note(0, "network partitioned")
}

// overtake lets the other servers elect a new leader without the current leader noticing. It delays the replies to the
// leader's last heartbeats, and then isolates the leader. Until its next quorum check, the old leader still receives
// client requests and the delayed replies. Any read that those replies confirm is stale.
func (w *world) overtake(rng *rand.Rand, l *node) {
	timeout := time.Duration(w.config.ElectionTicksMin) * w.plan.tick
	round := time.Duration(w.config.HeartbeatTicks+1) * w.plan.tick
	late := min(w.now+round+between(rng, timeout, 5*timeout/2), w.plan.duration)
	for _, n := range w.nodes {
		if n != l {
			w.net.link(n.ID, l.ID).clogged = late
		}
	}
	w.after(round, func() {
		if !w.healed {
			w.blockBoth([]*node{l}, w.nodes, min(between(rng, 2*timeout, 8*timeout), w.plan.duration-w.now))
		}
	})
	w.Tracef("leader %d is to be overtaken", l.ID)
}

func (w *world) blockBoth(a, b []*node, lasts time.Duration) {
	w.block(a, b, lasts)
	w.block(b, a, lasts)
}

// flap repeatedly takes a link down and up.
func (w *world) flap(rng *rand.Rand) {
	w.cov.Flaps++
	a, b := []*node{w.victim(rng)}, []*node{w.anyNode(rng)}
	period := between(rng, 50*time.Millisecond, 2*time.Second)
	times := 2 + rng.IntN(8)
	var down func()
	down = func() {
		times--
		if times < 0 || w.healed {
			return
		}
		w.blockBoth(a, b, period/2)
		w.after(period, down)
	}
	down()
}
