package sim

import (
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// fault is the action that a fault class performs at random times. Operator actions count as faults here. Loss,
// duplication, delays and torn writes have no such action: they are drawn per message or per crash.
type fault struct {
	class Class
	do    func(*world, *rand.Rand)
}

func faults() []fault {
	return []fault{
		{Replay, func(w *world, rng *rand.Rand) {
			for range 1 + rng.IntN(10) {
				w.replay()
			}
		}},
		{Reset, func(w *world, rng *rand.Rand) { w.reset(w.anyNode(rng), w.anyNode(rng)) }},
		{Clog, (*world).clog},
		{Cut, (*world).cutSome},
		{Partition, (*world).partition},
		{Flap, (*world).flap},
		{Crash, (*world).crashOne},
		{CrashAll, (*world).crashAll},
		{Stall, (*world).stall},
		{DiskError, func(w *world, rng *rand.Rand) { w.anyNode(rng).disk.failing = true }},
		{Wipe, (*world).wipe},
		{Freeze, (*world).freeze},
		{Drift, (*world).drift},
		{Corruption, (*world).corruptLog},
		{Hint, func(w *world, rng *rand.Rand) { w.disconnect(w.anyNode(rng), w.anyNode(rng)) }},
		{Settings, (*world).restartSome},
		{Members, (*world).change},
		{Transfer, (*world).transfer},
		{Name, (*world).name},
	}
}

// startFaults schedules the faults of each enabled class at random times, until the fault phase ends.
func (w *world) startFaults() {
	for _, t := range faults() {
		if w.plan.classes&t.class != 0 {
			w.nextFault(t)
		}
	}
}

func (w *world) nextFault(t fault) {
	rng := w.faultRands[t.class]
	w.after(expDuration(rng, w.plan.every[t.class]), func() {
		if w.healed {
			return
		}
		t.do(w, rng)
		w.nextFault(t)
	})
}

// lasts draws the duration of a fault, capped at the end of the fault phase.
func (w *world) lasts(rng *rand.Rand, low, high time.Duration) time.Duration {
	d := between(rng, low, high)
	if rng.IntN(10) > 0 {
		d = min(d, low+expDuration(rng, (high-low)/40))
	}
	return max(0, min(d, w.plan.duration-w.now))
}

func (w *world) anyNode(rng *rand.Rand) *node { return w.nodes[rng.IntN(len(w.nodes))] }

// leader returns the leader of the newest term, or nil.
func (w *world) leader() *node {
	if l := w.Leader(); l != nil {
		return w.node(l.ID)
	}
	return nil
}

// victim picks a random server, biased toward the leader.
func (w *world) victim(rng *rand.Rand) *node {
	n := w.anyNode(rng)
	if l := w.leader(); l != nil && rng.IntN(2) == 0 {
		return l
	}
	return n
}

func (w *world) crashOne(rng *rand.Rand) { w.crashNow(w.victim(rng), rng) }

func (w *world) crashNow(n *node, rng *rand.Rand) {
	kept := rng.IntN(len(n.Disk.Writes) + 1)
	w.crash(n, kept, w.on(Torn) && rng.IntN(2) == 0)
	wait := between(rng, time.Millisecond, 500*time.Millisecond)
	if rng.IntN(5) == 0 {
		wait *= 20
	}
	w.after(wait, func() { w.start(n) })
}

func (w *world) crashAll(rng *rand.Rand) {
	w.cov.CrashesAll++
	for _, n := range w.nodes {
		w.crashNow(n, rng)
	}
}

func (w *world) stall(rng *rand.Rand) {
	w.cov.Stalls++
	n := w.victim(rng)
	n.disk.stalled = w.now + w.lasts(rng, 10*time.Millisecond, 5*time.Second)
}

func (w *world) freeze(rng *rand.Rand) {
	w.cov.Freezes++
	n := w.victim(rng)
	w.pause(n, w.lasts(rng, 10*time.Millisecond, 60*time.Second))
}

// pause pauses a server, like SIGSTOP or a VM pause. Its clock keeps running.
func (w *world) pause(n *node, lasts time.Duration) {
	began := n.monotonic(w.now)
	n.frozen = w.now + lasts
	w.Tracef("%d  paused until %v", n.ID, n.frozen)
	w.Events.Note(n.ID, "paused")

	w.after(lasts, func() {
		if n.frozen != w.now || !n.Leads() {
			return
		}

		timeout := n.Config.ElectionTicksMin
		if n.Config.AdaptiveTimeout {
			timeout = min(timeout, 4*n.Config.HeartbeatTicks)
		}
		long := n.monotonic(w.now)-began >= time.Duration(timeout)*w.plan.tick
		if l := w.leader(); long && l != n && l.Core.TermCommitted() {
			w.cov.ReplacedWhilePaused++
			n.replacedIn = n.Core.Term()
		}
	})
}

func (w *world) drift(rng *rand.Rand) {
	w.cov.Drifts++
	n := w.anyNode(rng)
	n.setRate(w.now, w.drawRate(rng))
}

// drawRate draws a clock speed. With leases, the drift stays within driftMax.
func (w *world) drawRate(rng *rand.Rand) float64 {
	if w.plan.core.LeaseNanos > 0 {
		return 1 - driftMax + 2*driftMax*rng.Float64()
	}
	return pick(rng, 0.5, 1, 2, 0.5+1.5*rng.Float64())
}

// driftMax is the maximum relative clock drift that leases tolerate.
const driftMax = 0.1

func (w *world) clog(rng *rand.Rand) {
	w.cov.Clogs++
	a := w.anyNode(rng)
	for _, b := range w.nodes {
		if a != b && rng.IntN(2) == 0 {
			w.net.link(a.ID, b.ID).clogged = w.now + w.lasts(rng, 10*time.Millisecond, 5*time.Second)
		}
	}
}

// wipe destroys a disk permanently, but only if the other servers keep a quorum for every committed entry.
func (w *world) wipe(rng *rand.Rand) {
	n := w.anyNode(rng)
	if !w.canLose(n) {
		return
	}
	w.cov.Wipes++
	w.Tracef("%d  loses its disk", n.ID)
	w.crash(n, 0, false)
	n.gone = true
	n.Disk.Lost = true
}

// corruptLog crashes a server and truncates its log, but only if the other servers keep a quorum. It never truncates
// below the applied index, or the server could not start. Term and vote survive, because they are stored twice.
func (w *world) corruptLog(rng *rand.Rand) {
	n := w.victim(rng)
	if !n.Up() || !w.canLose(n) {
		return
	}

	w.crashNow(n, rng)
	least, last := max(n.Disk.Log.First.Index, n.Applied), n.Disk.Log.Last()
	if n.Store.Received != nil {
		return // the snapshot will replace the log
	}
	if least >= last.Index {
		return
	}

	end := least + raft.Index(rng.Int64N(int64(last.Index-least)))
	w.cov.Corruptions++
	w.Tracef("%d  finds its log cut from %v to %d", n.ID, last, end)
	n.Disk.LoseEnd(end)
}
