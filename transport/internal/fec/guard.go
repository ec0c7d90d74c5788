package fec

import (
	"slices"
	"time"
)

const (
	// The threshold for queueing delay is an eighth of the round-trip time within these bounds, much as in RFC 9406.
	queueThresholdMin, queueThresholdMax = 5 * time.Millisecond, 16 * time.Millisecond
	// A sample holds the one-way delays of samplePackets packets. Its median is the current delay. Its maximum is a
	// candidate for the base delay: with jitter or reordering, the minimum is a delay that a busy path never reaches.
	samplePackets = 8
	// A queue means congestion once it has lasted for queueTime and queueSamples. A paused host causes a shorter one.
	queueTime    = 100 * time.Millisecond
	queueSamples = 4
	// The base delay is the minimum over the last one to two baseLifetimes, so it follows clock drift and new routes.
	baseLifetime = 15 * time.Second

	// A loss rate above lossMax means congestion, even without delay: a policer or a small buffer builds no queue. The
	// rate is a moving average over lossPackets packets. At most lossBurstMax consecutive losses count, so that an outage
	// does not disable repairs afterwards.
	lossMax      = 0.08
	lossPackets  = 1024
	lossBurstMax = 8

	// A queue drops packets when it is full, so its losses follow packets whose delay is above the mean. At most half of
	// the random losses do. A share above overflowMax, averaged over overflowGaps gaps, therefore means congestion, even
	// if the queue is too short for the threshold. The mean is over meanPackets packets.
	overflowMax  = 0.75
	overflowGaps = 32
	meanPackets  = 256
)

// guard detects congestion in one direction. Its delays include the offset between the two clocks, and wrap around, so
// only their differences have a meaning.
type guard struct {
	queueMax time.Duration

	sample    [samplePackets]uint16
	packets   int       // in sample
	base      [2]uint16 // of the current and the previous period
	baseUntil time.Duration
	queued    int // consecutive samples above the threshold, up to queueSamples
	queuedAt  time.Duration
	queue     bool

	loss  float64
	burst int

	last          uint16  // the delay of the previous packet
	aboveMean     float64 // by how many stamp units that delay exceeds the mean
	overflow      float64 // the share of gaps that followed a delay above the mean
	overflowUntil time.Duration
}

func (g *guard) congested() bool { return g.queue || g.loss > lossMax || g.overflow > overflowMax }

// gap records that packets are missing after the previous one.
func (g *guard) gap(now time.Duration) {
	if g.aboveMean > 1 {
		g.overflow += (1 - g.overflow) / overflowGaps
		g.overflowUntil = now + baseLifetime
	} else {
		g.overflow -= g.overflow / overflowGaps
	}
}

// arrived records the one-way delay of a packet.
func (g *guard) arrived(stamp uint16, now time.Duration) {
	delay := stampOf(now) - stamp
	if g.baseUntil > 0 {
		g.aboveMean = (g.aboveMean + float64(int16(delay-g.last))) * (1 - 1.0/meanPackets)
	}
	if now >= g.overflowUntil {
		g.overflow = 0
	}

	g.last, g.sample[g.packets] = delay, delay
	g.packets++
	if g.packets < samplePackets {
		return
	}

	g.packets = 0
	if g.queueingDelay(now) <= g.queueMax {
		g.queued = 0
		g.queue = false
		return
	}
	if g.queued == 0 {
		g.queuedAt = now
	}

	g.queued = min(g.queued+1, queueSamples)
	g.queue = g.queued == queueSamples && now-g.queuedAt >= queueTime
}

// queueingDelay updates the base delay, and returns by how much the sample exceeds it.
func (g *guard) queueingDelay(now time.Duration) time.Duration {
	slices.SortFunc(g.sample[:], func(a, b uint16) int { return int(int16(a - b)) })
	median := g.sample[samplePackets/2]
	maximum := g.sample[samplePackets-1]
	if g.baseUntil == 0 {
		g.base[0] = maximum
	}
	if now >= g.baseUntil {
		g.base = [2]uint16{maximum, g.base[0]}
		g.baseUntil = now + baseLifetime
	}
	if int16(maximum-g.base[0]) < 0 {
		g.base[0] = maximum
	}
	return time.Duration(max(int16(median-g.base[0]), int16(median-g.base[1]))) * stampUnit
}

// count records whether the network lost the next packet.
func (g *guard) count(lost bool) {
	if !lost {
		g.burst = 0
		g.loss -= g.loss / lossPackets
	} else if g.burst < lossBurstMax {
		g.burst++
		g.loss += (1 - g.loss) / lossPackets
	}
}

// retract records that a packet which was counted as lost has arrived.
func (g *guard) retract() { g.loss = max(0, g.loss-1.0/lossPackets) }
