package wire

import (
	"math/rand/v2"
	"time"
)

// direction is what packets from one host to another go through, and what became of them. It has no clock and no
// device: the same link, seed, times and sizes give the same decisions.
type direction struct {
	way     Way
	link    Link
	cut     bool
	traffic Traffic

	seed   uint64
	rng    *rand.Rand
	losing bool // the packet before was lost by chance

	// Times are since the wire's start.
	free time.Duration // when Rate has sent all that waits for it
	last time.Duration // when the last packet that did not skip Delay is due
}

// change sets the link from now on. What is under way is not held up by it, nor does it hold up what follows.
func (d *direction) change(link Link, seed uint64) {
	if d.rng == nil || d.seed != seed {
		d.seed, d.rng = seed, rand.New(rand.NewPCG(seed, uint64(d.way.From)<<32|uint64(d.way.To)))
	}
	if d.link != link {
		d.link, d.losing, d.free, d.last = link, false, 0, 0
	}
}

// schedule says when a packet is due at the other end. Not ok: it is lost, and counted by its cause.
func (d *direction) schedule(now time.Duration, size int) (due time.Duration, ok bool) {
	// Each packet takes three draws, whatever becomes of it: so chance treats the nth one alike under any other setting.
	loss, reorder, jitter := d.rng.Float64(), d.rng.Float64(), d.rng.Float64()
	if d.cut {
		d.traffic.Cut.add(size)
		return 0, false
	}
	if d.losing = loss < d.lossNow(); d.losing {
		d.traffic.Chance.add(size)
		return 0, false
	}
	due = now
	if rate := float64(d.link.Rate); rate > 0 {
		begin := max(now, d.free)
		if ahead := (begin - now).Seconds() * rate; ahead > float64(d.link.Queue) {
			d.traffic.Queue.add(size)
			return 0, false
		}
		d.free = begin + time.Duration(float64(size)/rate*float64(time.Second))
		due = d.free
	}
	if reorder < d.link.Reorder {
		return due, true
	}
	due += d.link.Delay + time.Duration((2*jitter-1)*float64(d.link.Jitter))
	d.last = max(d.last, due)
	return d.last, true
}

// lossNow is the probability that the next packet is lost by chance. It is the model of Gilbert: a chain of two
// states, in one of which all is lost. Of each state's packets, the share that leaves it follows from how long a burst
// is and how much is lost in all. When bursts are as long as independent losses make them, both states lose the same
// share.
func (d *direction) lossNow() float64 {
	loss := d.link.Loss
	if loss == 0 || loss == 1 {
		return loss
	}
	leave := min(1/d.link.Burst, 1-loss)
	if d.losing {
		return 1 - leave
	}
	return leave * loss / (1 - loss)
}
