package relay

import (
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/internal/jitter"
)

// direction emulates the path from one host to another, and counts its packets. It is deterministic: it uses no clock
// or device, so its decisions depend only on the plan, and on the arrival times and sizes of the packets.
//
// Times are relative to the start of the relay process.
type direction struct {
	way     Way
	link    Link
	cut     bool
	traffic Traffic

	own        *channel
	route      []hop // a change replaces the slice, because packets in flight refer to it
	jitterSeed uint64
	detours    *rand.Rand
}

// hop is a channel on a route.
type hop struct {
	*channel
	delayed bool // the link's delay follows the channel
}

// change applies a new plan. Packets in flight keep their times, and do not delay packets on a changed channel.
func (d *direction) change(plan Plan, all channels) {
	id := channelID{pairChannel, d.way}
	d.link = plan.Between(d.way.From, d.way.To)
	if own := all.with(id, d.link.Channel); own != d.own {
		d.own = own
		d.detours = id.random(plan.Seed, reorderStream)
	}

	d.route = nil
	limit := func(host int, way Way) {
		if rate := plan.HostRates[host]; rate > 0 {
			d.route = append(d.route, hop{channel: all.with(channelID{hostChannel, way}, Channel{Rate: rate})})
		}
	}

	limit(d.way.From, Way{From: d.way.From})
	d.route = append(d.route, hop{channel: d.own})
	if i := plan.lineBetween(d.way.From, d.way.To); i >= 0 {
		id = channelID{lineChannel, Way{From: i}}
		d.route = append(d.route, hop{channel: all.with(id, plan.Lines[i].Channel)})
	}
	d.route[len(d.route)-1].delayed = true
	limit(d.way.To, Way{To: d.way.To})

	d.jitterSeed = id.random(plan.Seed, jitterStream).Uint64()
}

// schedule sends a new packet on its route; see advance.
func (d *direction) schedule(now time.Duration, size int) (due time.Duration, ahead []hop, ok bool) {
	if d.cut {
		d.own.rng.Float64() // the nth packet gets the same random number with and without a cut
		d.traffic.Cut.add(size)
		return 0, nil, false
	}
	return d.advance(d.route, now, size)
}

// advance moves a packet over the hops that it reaches now. It returns the remaining hops, and the time at which the
// packet reaches them or its receiver. The caller must advance it again at that time, because a shared queue has to see
// packets in the order of their arrival. If ok is false, the packet was dropped and counted by cause.
func (d *direction) advance(hops []hop, now time.Duration, size int) (due time.Duration, ahead []hop, ok bool) {
	for due = now; due == now && len(hops) > 0; hops = hops[1:] {
		if due, ok = hops[0].admit(now, size, &d.traffic); !ok {
			return 0, nil, false
		}
		if hops[0].delayed {
			due += d.delayAt(due)
		}
	}
	return due, hops, true
}

// delayAt returns the delay of a packet that has left its queues at the given time.
func (d *direction) delayAt(left time.Duration) time.Duration {
	delay := d.link.Delay + jitter.Offset(d.jitterSeed, left, d.link.Jitter)
	if d.link.Reorder == 0 {
		return delay
	}

	detour := float64(delay) * DetourShare
	delay -= time.Duration(d.link.Reorder * detour) // the detours' part of the mean
	if d.detours.Float64() < d.link.Reorder {
		delay += time.Duration(detour)
	}
	return delay
}
