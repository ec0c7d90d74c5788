package fec

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/race"
)

const busy = 500 * time.Microsecond // interval of 2,000 packets per second

func TestRandomLossIsRepairedInOrder(t *testing.T) {
	for name, c := range map[string]struct {
		loss, burst float64
		interval    time.Duration
		packets     int
	}{
		"1%":           {0.01, 1, busy, 5000},
		"5%":           {0.05, 1, busy, 5000},
		"3% in bursts": {0.03, 4, busy, 10000},
		"light load":   {0.03, 3, 5 * time.Millisecond, 2000},
		"heartbeats":   {0.03, 2, 50 * time.Millisecond, 500},
	} {
		p := newPath(t, 1)
		p.encoder.next = math.MaxUint32 - 300 // the numbers wrap around
		p.send(1, 0, c.interval)
		p.fate = p.lossy(c.loss, c.burst)
		p.send(c.packets, 0, c.interval)
		missing := p.missing()
		repaired := p.counters.Repaired.Load()
		if missing != 0 || repaired == 0 || p.counters.Unrepaired.Load() != 0 || !slices.IsSorted(p.delivered) {
			t.Errorf("%s: %d packets are missing and %d repaired, in order: %v; want all packets in order",
				name, missing, repaired, slices.IsSorted(p.delivered))
		}
	}
}

// path.deliver checks the property. The decoder must also deliver every packet that arrived, and count the others.
func TestEveryRepairedPacketEqualsTheOriginal(t *testing.T) {
	race.SkipSequential(t)
	var repaired uint64
	for seed := range uint64(40) {
		p := newPath(t, seed)
		lossy := p.lossy(0.2*p.rng.Float64(), 1+20*p.rng.Float64()*p.rng.Float64())
		reorder := p.rng.Float64() * float64(seed%2)
		spread := 1 + p.rng.Int64N(int64(150*time.Millisecond))
		lost := 0
		p.fate = func(size int) (time.Duration, bool) {
			delay, ok := lossy(size)
			if p.rng.Float64() < reorder {
				delay = time.Duration(p.rng.Int64N(spread))
			}
			if !ok {
				lost++
			}
			return delay, ok
		}

		p.send(1000, 0, time.Duration(1+p.rng.Int64N(int64(2*time.Millisecond))))
		p.fate = p.lossy(0, 1)
		p.send(1, 0, 0)
		missing := p.missing()
		unrepaired := int(p.counters.Unrepaired.Load())
		if missing > lost || (reorder == 0 && missing != unrepaired) {
			t.Errorf("seed %d: %d packets are missing, of %d lost datagrams; counted %d", seed, missing, lost, unrepaired)
		}
		repaired += p.counters.Repaired.Load()
	}

	if repaired < 1000 {
		t.Errorf("repaired %d packets, want at least 1000", repaired)
	}
}

func TestOverheadUnderLoad(t *testing.T) {
	p := newPath(t, 1)
	wire := 0
	p.fate = func(size int) (time.Duration, bool) { wire += size; return oneWay, true }
	p.send(2000, 1100, busy)
	if overhead := int(p.counters.OverheadBytes.Load()); overhead != wire-2000*1100 || overhead > 2000*1100*27/100 {
		t.Errorf("sent %d bytes for 2,200,000 and counted %d as overhead, want the difference and at most 27%%", wire,
			overhead)
	}
}

func TestCongestionIsNotHidden(t *testing.T) {
	for name, c := range map[string]struct {
		queue time.Duration
		loss  float64
	}{"queue": {10 * time.Millisecond, 0.01}, "high loss": {0, 0.15}} {
		p := newPath(t, 1)
		p.send(100, 100, busy)
		lossy := p.lossy(c.loss, 1)
		p.fate = func(size int) (time.Duration, bool) { delay, ok := lossy(size); return delay + c.queue, ok }
		p.send(1500, 100, busy)
		repaired := p.counters.Repaired.Load()
		repairs := p.counters.RepairPackets.Load()
		p.send(1000, 100, busy)
		if p.counters.Repaired.Load() != repaired || p.counters.RepairPackets.Load() != repairs ||
			p.counters.Congested.Load() == 0 {
			t.Errorf("%s: repairs continue, want every loss passed on", name)
		}
		if _, holding := p.decoder.Due(); holding {
			t.Errorf("%s: the decoder holds packets", name)
		}

		p.fate = p.lossy(0.01, 1)
		p.send(2000, 100, busy)
		if p.counters.Repaired.Load() == repaired {
			t.Errorf("%s: repairs did not resume after the congestion", name)
		}
	}
}

// The queue fills to 3 ms every 50 packets, which is below the threshold for its delay, and then drops one.
func TestOverflowOfAShortQueueIsNotHidden(t *testing.T) {
	p := newPath(t, 1)
	p.fate = func(int) (time.Duration, bool) {
		n := len(p.sent) % 50
		return oneWay + time.Duration(n)*60*time.Microsecond, n != 49
	}
	p.send(3000, 100, busy)
	repaired := p.counters.Repaired.Load()
	p.send(1000, 100, busy)
	if p.counters.Repaired.Load() != repaired || p.counters.Congested.Load() == 0 {
		t.Error("repairs continue, want every loss passed on")
	}
	p.fate = p.lossy(0.01, 1)
	p.send(3000, 100, busy)
	if p.counters.Repaired.Load() == repaired {
		t.Error("repairs did not resume after the congestion")
	}
}

func TestNoiseIsNotCongestion(t *testing.T) {
	var last time.Duration
	for name, delay := range map[string]func(p *path) time.Duration{
		"jitter": func(p *path) time.Duration {
			last = max(last, p.now+oneWay+time.Duration(p.rng.Int64N(int64(10*time.Millisecond))))
			return last - p.now
		},
		"reordering":   func(p *path) time.Duration { return oneWay * time.Duration(min(1, p.rng.IntN(50))) },
		"delay spikes": func(p *path) time.Duration { return oneWay * time.Duration(1+p.rng.IntN(4)/3) },
		"paused receiver": func(p *path) time.Duration {
			return max(oneWay, 300*time.Millisecond-p.now%time.Second)
		},
	} {
		p := newPath(t, 1)
		p.now = 400 * time.Millisecond
		p.fate = func(int) (time.Duration, bool) { return delay(p), p.rng.IntN(100) > 0 }
		p.send(30, 100, 50*time.Millisecond)
		p.send(4000, 100, busy)
		if missing := p.missing(); missing != 0 {
			t.Errorf("%s: %d packets are missing, want none", name, missing)
		}
	}
}

func TestBaseDelayFollowsANewRoute(t *testing.T) {
	g := guard{queueMax: queueThresholdMin}
	now := time.Duration(0)
	run := func(d, delay time.Duration) bool {
		for until := now + d; now < until; now += 5 * time.Millisecond {
			g.arrived(stampOf(now), now+delay)
		}
		return g.congested()
	}
	got := []bool{run(time.Second, oneWay), run(time.Second, 2*oneWay), run(2*baseLifetime, 2*oneWay)}
	if want := []bool{false, true, false}; !slices.Equal(got, want) {
		t.Errorf("congested before, just after and long after the change: %v, want %v", got, want)
	}
}

func TestDatagramsFitThePath(t *testing.T) {
	for _, mtu := range []int{datagramBytesMin, 1232, 1400} {
		p := newPath(t, 1)
		p.fate = func(size int) (time.Duration, bool) { return oneWay, size <= mtu }
		p.send(100, 50, busy)
		p.send(100, datagramBytesMin, busy)
		p.send(1, mtu-Overhead+1, busy) // a probe that leaves no room for the header
		p.send(1, mtu-Overhead, 3*oneWay)
		before := p.counters.SourcePackets.Load()
		p.send(100, mtu-Overhead, busy)
		want := min(1, mtu-datagramBytesMin) // packets of the minimum size need no probe
		if missing := p.missing(); missing != want || p.counters.Unrepaired.Load() != 0 {
			t.Errorf("MTU %d: %d packets are missing, want %d and no gap", mtu, missing, want)
		}
		if got := p.counters.SourcePackets.Load() - before; got != 100 {
			t.Errorf("MTU %d: protected %d of the largest packets that fit, want 100", mtu, got)
		}
	}
}

func TestPathMTUIsLearnedAgain(t *testing.T) {
	for name, reconnect := range map[string]func(*path){
		"new sender":    func(p *path) { p.encoder, p.echo = New(3, 2*oneWay, &p.counters) },
		"new receiver":  func(p *path) { p.reply, p.decoder = New(4, 2*oneWay, &Counters{}) },
		"ForgetPathMTU": func(p *path) { p.reply.ForgetPathMTU() },
	} {
		p := newPath(t, 1)
		p.send(100, 1400, oneWay)
		p.wait(time.Second)
		p.fate = func(size int) (time.Duration, bool) { return oneWay, size <= datagramBytesMin }
		reconnect(p)
		p.send(10, 50, oneWay)
		p.send(100, datagramBytesMin, busy)
		if missing := p.missing(); missing > 0 {
			t.Errorf("%s: %d packets did not fit the smaller path", name, missing)
		}
	}
}

func TestDecoderSurvivesOutageAndRestart(t *testing.T) {
	p := newPath(t, 1)
	p.send(100, 100, busy)
	p.fate = func(int) (time.Duration, bool) { return 0, false }
	p.send(1000, 100, busy)
	p.fate = p.lossy(0, 1)
	p.send(200, 100, busy)
	p.fate = p.lossy(0.02, 1)
	p.send(500, 100, busy)
	p.wait(time.Second)
	p.encoder, p.echo = New(3, 2*oneWay, &p.counters)
	p.send(500, 100, busy)
	if missing := p.missing(); missing != 1000 || p.counters.Unrepaired.Load() != 1000 {
		t.Errorf("%d packets are missing and %d counted, want the 1000 of the outage", missing, p.counters.Unrepaired.Load())
	}
}

func TestVeryLateDatagramsDoNotResetTheDecoder(t *testing.T) {
	p := newPath(t, 1)
	p.send(100, 100, busy)
	sent := 0
	p.fate = func(int) (time.Duration, bool) {
		sent++
		if sent <= 10 {
			return 2 * slots * busy, true
		}
		return 2 * oneWay, true // a queue, which a reset guard would take for the base delay
	}
	p.send(3*slots, 100, busy)
	if missing, lost := p.missing(), p.counters.Unrepaired.Load(); missing != 0 || lost > 10 {
		t.Errorf("%d packets are missing and %d counted as lost, want none and at most the 10 late ones", missing, lost)
	}
	if !p.decoder.guard.congested() {
		t.Error("the decoder no longer reports the queue")
	}
}

func TestRepairsResumeAfterAWrongNumber(t *testing.T) {
	p := newPath(t, 1)
	p.send(100, 100, 2*busy)
	wrong := header{kind: kindSource, epoch: p.encoder.epoch, number: 1 << 30}
	p.emit(append(wrong.append(nil), p.sent[0]...))
	p.send(2*slots, 100, busy)
	p.fate = p.lossy(0.02, 1)
	p.send(500, 100, busy)
	if missing := p.missing(); missing != 0 {
		t.Errorf("%d packets are missing, want none", missing)
	}
}

// A restarted node meets an encoder that has already sent packets to the previous process.
func TestNewDecoderDoesNotWaitForEarlierPackets(t *testing.T) {
	p := newPath(t, 1)
	p.send(100, 100, busy)
	p.wait(oneWay + repairDelay) // only repair datagrams are still in flight
	p.reply, p.decoder = New(3, 2*oneWay, &p.counters)
	if missing, lost := p.missing(), p.counters.Unrepaired.Load(); missing != 0 || lost != 0 || !p.decoder.started {
		t.Errorf("%d packets are missing and %d counted as lost, want none", missing, lost)
	}
}

// After a pause, the packets of a burst that overtake the others arrive in a row.
func TestEarlyPacketsDoNotLowerTheBaseDelay(t *testing.T) {
	p := newPath(t, 1)
	sent := 0
	p.send(100, 100, busy)
	p.wait(time.Second)
	p.fate = func(int) (time.Duration, bool) { sent++; return oneWay * time.Duration(min(1, sent%7)), true }
	p.send(180, 100, 0)
	p.fate = p.lossy(0.01, 1)
	p.send(1000, 100, busy)
	if missing := p.missing(); missing != 0 || p.decoder.guard.congested() {
		t.Errorf("%d packets are missing, congested: %v; want neither", missing, p.decoder.guard.congested())
	}
}

// FuzzDecoder reads the input as datagrams, each preceded by its length and the milliseconds since the previous one.
func FuzzDecoder(f *testing.F) {
	for _, first := range []uint32{0, math.MaxUint32 - 5} {
		encoder, _ := New(1, 0, &Counters{})
		encoder.next = first
		encoder.feedback.padded.Store(paddedMax)
		var seed []byte
		for i := range 24 {
			encoder.Send(make([]byte, 1+i), 0, func(datagram []byte) {
				if i%5 != 1 {
					seed = append(append(seed, byte(len(datagram)), 1), datagram...)
				}
			})
		}
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, input []byte) {
		_, d := New(1, 0, &Counters{})
		deliver := func(packet, _ []byte) {
			if len(packet) > PacketBytesMax {
				t.Fatalf("delivered %d bytes", len(packet))
			}
		}

		var now time.Duration
		for len(input) >= 2 {
			size := min(int(input[0]), len(input)-2)
			now += time.Duration(input[1]) * time.Millisecond
			deliver(Unwrap(input[2:2+size]), nil)
			d.Receive(input[2:2+size], nil, now, deliver)
			input = input[2+size:]
			if d.end-d.next > heldMax || len(d.equations) > equationsMax {
				t.Fatalf("the decoder holds %d packets and %d equations", d.end-d.next, len(d.equations))
			}
		}

		d.Tick(now+holdMax, deliver)
		if _, holding := d.Due(); holding || len(d.equations) > 0 {
			t.Fatalf("the decoder holds %d packets and %d equations after the hold time", d.end-d.next, len(d.equations))
		}
	})
}

// BenchmarkPacket encodes and decodes packets with a full window and 1% loss.
func BenchmarkPacket(b *testing.B) {
	encoder, decoder := New(1, 2*oneWay, &Counters{})
	packet := make([]byte, 1100)
	now := time.Duration(0)
	sent := 0
	emit := func(datagram []byte) {
		sent++
		if sent%101 != 0 {
			decoder.Receive(datagram, nil, now, func(_, _ []byte) {})
		}
	}
	for b.Loop() {
		now += busy
		encoder.Send(packet, now, emit)
	}
}
