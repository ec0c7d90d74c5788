package relay

import (
	"math/rand/v2"
	"time"
)

// direction emulates the link from one host to another, and counts its packets. It is deterministic: it uses no clock
// or device, so its decisions depend only on the link settings, the seed, and the packets' arrival times and sizes.
type direction struct {
	way     Way
	link    Link
	cut     bool
	traffic Traffic

	seed   uint64
	rng    *rand.Rand
	losing bool // the previous packet was dropped by random loss

	// Times are relative to the start of the relay process.
	free time.Duration // when the rate limiter's queue becomes empty
	last time.Duration // delivery time of the last packet that was not reordered
}

// change applies new link settings. Packets in flight are unaffected, and do not delay packets on the changed link.
func (d *direction) change(link Link, seed uint64) {
	if d.rng == nil || d.seed != seed {
		d.seed, d.rng = seed, rand.New(rand.NewPCG(seed, uint64(d.way.From)<<32|uint64(d.way.To)))
	}
	if d.link != link {
		d.link = link
		d.losing = false
		d.free = 0
		d.last = 0
	}
}

// schedule returns a packet's delivery time. If ok is false, the packet was dropped and counted by cause.
func (d *direction) schedule(now time.Duration, size int) (due time.Duration, ok bool) {
	// Every packet consumes three random numbers, so the nth packet gets the same numbers under any link settings.
	loss := d.rng.Float64()
	reorder := d.rng.Float64()
	jitter := d.rng.Float64()
	if d.cut {
		d.traffic.Cut.add(size)
		return 0, false
	}

	d.losing = loss < d.lossNow()
	if d.losing {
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

// lossNow returns the probability of random loss for the next packet. It uses the Gilbert model: a Markov chain with
// two states, one of which drops every packet. The transition probabilities follow from the mean burst length and the
// loss rate. If losses are independent, the probability is the same in both states.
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
