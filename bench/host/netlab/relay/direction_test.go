package relay

import (
	"math"
	"slices"
	"testing"
	"time"
)

// outcome is the result of scheduling one packet on a link.
type outcome struct {
	arrivalTime time.Duration
	delivered   bool
}

// newDirection returns one direction of an emulated link, from host 1 to host 2.
func newDirection(link Link, seed uint64) *direction {
	d := &direction{way: Way{From: 1, To: 2}}
	d.change(Plan{All: link, Seed: seed}, newChannels(seed))
	return d
}

// changeLink gives a direction another link, and keeps the state of its channel.
func changeLink(d *direction, link Link, seed uint64) {
	all := newChannels(seed)
	all.byID[channelID{pairChannel, d.way}] = d.own
	d.change(Plan{All: link, Seed: seed}, all)
}

// send schedules n packets of 1500 bytes, with the given gap between consecutive packets.
func send(d *direction, n int, gap time.Duration) []outcome {
	outcomes := make([]outcome, n)
	for i := range outcomes {
		outcomes[i].arrivalTime, _, outcomes[i].delivered = d.schedule(time.Duration(i)*gap, 1500)
	}
	return outcomes
}

// checkNear fails the test unless got is within five standard errors of want.
func checkNear(t *testing.T, quantity string, got, want, standardError float64) {
	t.Helper()
	if math.Abs(got-want) > 5*standardError || math.IsNaN(got) {
		t.Errorf("%s: got %g, want %g ± %g", quantity, got, want, 5*standardError)
	}
}

func TestLossRateAndBurstLength(t *testing.T) {
	const n = 400_000
	for _, c := range []struct{ loss, burst, meanBurst float64 }{
		{0.01, 0, 1 / 0.99}, {0.3, 1, 1 / 0.7}, {0.3, 1.2, 1 / 0.7}, {0.01, 5, 5}, {0.2, 20, 20}, {0.6, 4, 4},
	} {
		var lostPackets, bursts float64
		previousDelivered := true
		for _, packetOutcome := range send(newDirection(Link{Loss: c.loss, Burst: c.burst}, 7), n, 1) {
			if !packetOutcome.delivered {
				lostPackets++
				if previousDelivered {
					bursts++
				}
			}
			previousDelivered = packetOutcome.delivered
		}
		// This is the lag-1 autocorrelation of the two-state Markov chain. It increases the standard error of the mean.
		correlation := 1 - 1/c.meanBurst - c.loss/(1-c.loss)/c.meanBurst
		standardErr := math.Sqrt(c.loss * (1 - c.loss) * (1 + correlation) / (1 - correlation) / n)
		checkNear(t, "loss rate", lostPackets/n, c.loss, standardErr)
		checkNear(t, "mean burst length", lostPackets/bursts, c.meanBurst, math.Sqrt(c.meanBurst*(c.meanBurst-1)/bursts))
	}

	for loss, want := range map[float64]int{0: 10, 1: 0} {
		got := 0
		for _, packetOutcome := range send(newDirection(Link{Loss: loss, Burst: 3}, 7), 10, 1) {
			if packetOutcome.delivered {
				got++
			}
		}
		if got != want {
			t.Errorf("loss rate %v: %d of 10 packets were delivered, want %d", loss, got, want)
		}
	}
}

func TestRateAndQueueLimitThroughput(t *testing.T) {
	const rate, queue = 1_500_000, 15_000 // one packet per millisecond, and a queue of ten packets
	d := newDirection(Link{Delay: time.Second, Rate: rate, Queue: queue}, 1)
	var arrivalTimes []time.Duration
	for i, packetOutcome := range send(d, 10_000, time.Millisecond/2) { // twice the link's rate
		if packetOutcome.delivered {
			arrivalTimes = append(arrivalTimes, packetOutcome.arrivalTime)
			queueDelay := packetOutcome.arrivalTime - time.Second - time.Duration(i)*time.Millisecond/2
			if queueDelay < time.Millisecond || queueDelay > 11*time.Millisecond {
				t.Fatalf("packet %d: queueing and transmission took %v, want 1 to 11 ms", i, queueDelay)
			}
		}
	}

	for i, arrivalTime := range arrivalTimes {
		if want := time.Second + time.Duration(i+1)*time.Millisecond; arrivalTime != want {
			t.Fatalf("packet %d arrives at %v, want %v", i, arrivalTime, want)
		}
	}
	if got := d.traffic.Queue.Packets; got != int64(10_000-len(arrivalTimes)) || len(arrivalTimes) < 5000 ||
		len(arrivalTimes) > 5011 {
		t.Errorf("%d packets were delivered and %d were dropped by the queue, want about 5000 each", len(arrivalTimes), got)
	}
}

func TestJitterKeepsOrderMeanAndSpreadAtAnyRate(t *testing.T) {
	const delay, jitter, span = 10 * time.Millisecond, 4 * time.Millisecond, 100 * time.Second
	for _, gap := range []time.Duration{jitter / 20, jitter, 10 * jitter} {
		var sum, squares float64
		var previous time.Duration
		outcomes := send(newDirection(Link{Delay: delay, Jitter: jitter}, 3), int(span/gap), gap)
		for i, o := range outcomes {
			offset := o.arrivalTime - time.Duration(i)*gap - delay
			if offset.Abs() > jitter || o.arrivalTime < previous {
				t.Fatalf("gap %v: packet %d deviates by %v, and arrives at %v after one at %v", gap, i, offset,
					o.arrivalTime, previous)
			}
			previous = o.arrivalTime
			sum += float64(offset) / float64(jitter)
			squares += math.Pow(float64(offset)/float64(jitter), 2)
		}

		n := float64(len(outcomes))
		independent := float64(span / max(gap, 8*jitter))
		checkNear(t, "mean offset", sum/n, 0, math.Sqrt(1.0/3/independent))
		checkNear(t, "variance", squares/n, 1.0/3, math.Sqrt(4.0/45/independent))
	}
}

func TestReorderedPacketsTakeADetourAndKeepTheMean(t *testing.T) {
	const n, share, us = 50_000, 0.1, time.Microsecond
	var overtaken float64
	var sum time.Duration
	outcomes := send(newDirection(Link{Delay: time.Millisecond, Reorder: share}, 5), n+100, us)
	for i, o := range outcomes[:n] {
		delay := o.arrivalTime - time.Duration(i)*us
		if delay != 990*us && delay != 1090*us {
			t.Fatalf("packet %d: got a delay of %v, want 990 or 1090 µs", i, delay)
		}
		sum += delay
		if slices.ContainsFunc(outcomes[i:i+100], func(later outcome) bool { return later.arrivalTime < o.arrivalTime }) {
			overtaken++
		}
	}

	standardError := math.Sqrt(share * (1 - share) / n)
	checkNear(t, "overtaken fraction", overtaken/n, share, standardError)
	checkNear(t, "mean delay", float64(sum)/n, float64(time.Millisecond), float64(100*us)*standardError)
}

func TestHostsOnALineSeeTheSameDelay(t *testing.T) {
	plan := Plan{
		All:   Link{Delay: time.Second, Jitter: time.Second},
		Lines: []Line{{From: []int{1}, To: []int{2, 3}}},
	}
	all := newChannels(0)
	arrivals := func(to int) []outcome {
		d := &direction{way: Way{From: 1, To: to}}
		d.change(plan, all)
		return send(d, 100, time.Second)
	}

	if same, other := slices.Equal(arrivals(2), arrivals(3)), slices.Equal(arrivals(2), arrivals(4)); !same || other {
		t.Errorf("got equal delays = %t on the line and %t off it, want true and false", same, other)
	}
}

func TestSeedDeterminesOutcomePerPacketAndDirection(t *testing.T) {
	link := Link{Delay: time.Millisecond, Jitter: time.Millisecond, Loss: 0.5, Burst: 3, Reorder: 0.1}
	want := send(newDirection(link, 9), 1000, time.Second)
	if got := send(newDirection(link, 9), 1000, time.Second); !slices.Equal(got, want) {
		t.Error("the same seed gave different results")
	}
	if got := send(newDirection(link, 10), 1000, time.Second); slices.Equal(got, want) {
		t.Error("different seeds gave the same results")
	}

	// Whether the nth packet is lost does not depend on the earlier packets, even if a partition dropped them.
	healedDirection := newDirection(link, 9)
	healedDirection.cut = true
	send(healedDirection, 500, time.Second)
	healedDirection.cut = false
	lossyLink := Link{Loss: 0.5}
	changeLink(healedDirection, lossyLink, 9)
	referenceOutcomes := send(newDirection(lossyLink, 9), 1000, time.Second)[500:]
	for i, packetOutcome := range send(healedDirection, 500, time.Second) {
		if packetOutcome.delivered != referenceOutcomes[i].delivered {
			t.Fatalf("packet %d is lost in one run and not in the other", 500+i)
		}
	}

	// Two directions with the same seed are independent.
	const n = 100_000
	forward := newDirection(lossyLink, 9)
	reverse := &direction{way: Way{From: 2, To: 1}}
	reverse.change(Plan{All: lossyLink, Seed: 9}, newChannels(9))
	reverseOutcomes := send(reverse, n, 1)
	lostInBoth := 0.0
	for i, packetOutcome := range send(forward, n, 1) {
		if !packetOutcome.delivered && !reverseOutcomes[i].delivered {
			lostInBoth++
		}
	}
	checkNear(t, "fraction lost in both directions", lostInBoth/n, 0.25, math.Sqrt(0.25*0.75/n))
}

// After a slow link is changed, new packets do not wait behind its old queue.
func TestChangingLinkResetsQueue(t *testing.T) {
	d := newDirection(Link{Delay: time.Second, Rate: RateMin}, 1)
	send(d, 40, 0)
	changeLink(d, Link{Delay: time.Millisecond}, 1)
	if arrivalTime, _, ok := d.schedule(0, 1500); !ok || arrivalTime != time.Millisecond {
		t.Errorf("after the link changed: got arrival time %v and delivered = %v, want 1ms and true", arrivalTime, ok)
	}
	slowLink := Link{Rate: 1_500_000}.WithDefaults()
	changeLink(d, slowLink, 1)
	send(d, 3, 0)
	changeLink(d, slowLink, 1) // setting the same link parameters again keeps the queue
	if arrivalTime, _, ok := d.schedule(0, 1500); !ok || arrivalTime != 4*time.Millisecond {
		t.Errorf("after setting the same link again: got arrival time %v and delivered = %v, want 4ms and true", arrivalTime,
			ok)
	}
}
