package relay

import (
	"math/rand/v2"
	"time"
)

// channel emulates a [Channel]. Several directions can share it.
type channel struct {
	Channel
	rng    *rand.Rand
	losing bool          // the previous packet was dropped by random loss
	free   time.Duration // when the queue becomes empty, relative to the start of the relay process
}

// admit returns the time at which a packet has left the channel. If ok is false, the packet was dropped, and counted in
// traffic by its cause.
func (c *channel) admit(now time.Duration, size int, traffic *Traffic) (left time.Duration, ok bool) {
	c.losing = c.rng.Float64() < c.lossNow()
	if c.losing {
		traffic.Chance.add(size)
		return 0, false
	}
	if c.Rate == 0 {
		return now, true
	}

	rate := float64(c.Rate)
	begin := max(now, c.free)
	if ahead := (begin - now).Seconds() * rate; ahead > float64(c.Queue) {
		traffic.Queue.add(size)
		return 0, false
	}

	// A packet that took no time could pass an earlier one that still waits for its next hop.
	c.free = begin + max(time.Nanosecond, time.Duration(float64(size)/rate*float64(time.Second)))
	return c.free, true
}

// lossNow returns the probability of random loss for the next packet. It uses the Gilbert model: a Markov chain with
// two states, one of which drops every packet. The transition probabilities follow from the mean burst length and the
// loss rate. If losses are independent, the probability is the same in both states.
func (c *channel) lossNow() float64 {
	if c.Loss == 0 || c.Loss == 1 {
		return c.Loss
	}
	leave := min(1/c.Burst, 1-c.Loss)
	if c.losing {
		return 1 - leave
	}
	return leave * c.Loss / (1 - c.Loss)
}

// channelID identifies a channel across changes of the plan, and selects its random numbers.
type channelID struct {
	kind channelKind
	way  Way // for a line, From is its index in Plan.Lines
}

type channelKind uint8

const (
	pairChannel channelKind = iota
	lineChannel
	hostChannel
)

// The independent streams of random numbers that a channelID has.
const (
	lossStream uint64 = iota
	jitterStream
	reorderStream
)

func (id channelID) random(seed, stream uint64) *rand.Rand {
	return rand.New(rand.NewPCG(seed, stream<<56|uint64(id.kind)<<48|uint64(id.way.From)<<16|uint64(id.way.To)))
}

// channels holds the state of all channels that a plan with the same seed has had.
type channels struct {
	seed uint64
	byID map[channelID]*channel
}

func newChannels(seed uint64) channels { return channels{seed: seed, byID: map[channelID]*channel{}} }

// with returns a channel with the given settings. If they have changed, its old queue no longer delays new packets.
func (cs channels) with(id channelID, settings Channel) *channel {
	c := cs.byID[id]
	if c == nil {
		c = &channel{rng: id.random(cs.seed, lossStream)}
		cs.byID[id] = c
	}
	if settings = settings.WithDefaults(); c.Channel != settings {
		*c = channel{Channel: settings, rng: c.rng}
	}
	return c
}
