package faults

import (
	"encoding/json"
	"errors"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
)

const ms = Duration(time.Millisecond)

func TestAddRejectsInvalidRulesAtomically(t *testing.T) {
	for want, c := range map[string]struct {
		level Level
		rule  Rule
	}{
		`direction: ""`:               {ConnectionLevel, Rule{Action: Cut}},
		`action: "break"`:             {ConnectionLevel, Rule{Direction: Out, Action: "break"}},
		`lane: "fast"`:                {ConnectionLevel, Rule{Direction: Out, Action: Cut, Lane: "fast"}},
		`cannot be matched by lane`:   {DatagramLevel, Rule{Direction: Out, Action: Cut, Lane: "append"}},
		`delay: 0s`:                   {ConnectionLevel, Rule{Direction: Out, Action: Delay}},
		`jitter: 2ms, want 0 to`:      {ConnectionLevel, Rule{Direction: Out, Action: Delay, Delay: ms, Jitter: 2 * ms}},
		`delay: 1ms, want none`:       {ConnectionLevel, Rule{Direction: Out, Action: Cut, Delay: ms}},
		`probability: 2,`:             {DatagramLevel, Rule{Direction: Out, Action: Drop, Probability: 2}},
		`less than 1 at connection`:   {ConnectionLevel, Rule{Direction: Out, Action: Drop, Probability: 1}},
		`retransmit: 1ms, want none`:  {DatagramLevel, Rule{Direction: Out, Action: Drop, Probability: .1, Retransmit: ms}},
		`bandwidth: 1, want 1024`:     {ConnectionLevel, Rule{Direction: Out, Action: Bandwidth, Bandwidth: 1}},
		`bandwidth: 1, want none`:     {ConnectionLevel, Rule{Direction: Out, Action: Cut, Bandwidth: 1}},
		`flap_min: 0s, flap_max: 1ms`: {ConnectionLevel, Rule{Direction: Out, Action: Cut, FlapMax: ms}},
		`flap_min: 1ms, flap_max: 1ms`: {ConnectionLevel, Rule{
			Direction: Out,
			Action:    Delay,
			Delay:     ms,
			FlapMin:   ms,
			FlapMax:   ms,
		}},
	} {
		l := New(c.level, 1)
		err := l.Add(Rule{Direction: Out, Action: Cut}, c.rule)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "rules[1].") {
			t.Errorf("%+v: got %v, want %q for the second rule", c.rule, err, want)
		}
		if l.Active() {
			t.Errorf("%+v: the valid rule in the same call was added", c.rule)
		}
	}

	l := newLinks(t)
	mustAdd(t, l, slices.Repeat([]Rule{{Direction: Out, Action: Cut}}, RulesMax)...)
	if err := l.Add(Rule{Direction: Out, Action: Cut}); err == nil {
		t.Error("Add accepted more than RulesMax rules")
	}

	_ = l.Close()
	if err := l.Add(Rule{Direction: Out, Action: Cut}); !errors.Is(err, ErrClosed) || l.Active() {
		t.Errorf("Add after Close: got %v, want ErrClosed and no active rule", err)
	}
}

func TestRuleJSONRoundTrip(t *testing.T) {
	want := Rule{
		Name:      "n",
		Peer:      2,
		Direction: In,
		Lane:      "append",
		Action:    Delay,
		Delay:     5 * ms,
		Jitter:    ms,
		Seed:      9,
	}

	text, err := json.Marshal(want)
	var got Rule
	if err == nil {
		err = json.Unmarshal(text, &got)
	}
	if err != nil || !reflect.DeepEqual(got, want) || !strings.Contains(string(text), `"delay":"5ms"`) {
		t.Errorf("got JSON %s, decoded rule %+v and error %v; want the original rule, with the delay encoded as 5ms", text,
			got, err)
	}

	err = json.Unmarshal([]byte(`{"delay":"soon"}`), &got)
	if err == nil || !strings.Contains(err.Error(), "example: 20ms") {
		t.Errorf("invalid duration: got %v, want an error with an example", err)
	}
}

// sendDatagrams sends n datagrams to a peer, and returns whether each passes and how long it is delayed.
func sendDatagrams(l *Links, peer raft.NodeID, n int) (passed []bool, delays []time.Duration) {
	for range n {
		holdTime, pass := l.Datagram(peer, true, 1200)
		passed, delays = append(passed, pass), append(delays, holdTime)
	}
	return passed, delays
}

func TestDatagramLossIsDeterminedBySeed(t *testing.T) {
	const n = 10_000
	dropRule := Rule{Direction: Out, Action: Drop, Probability: .01}
	first := New(DatagramLevel, 5)
	second := New(DatagramLevel, 5)
	otherSeed := New(DatagramLevel, 6)
	for _, l := range []*Links{first, second, otherSeed} {
		mustAdd(t, l, dropRule)
	}

	a, _ := sendDatagrams(first, 2, n)
	for range 100 { // must not affect the result: each link has its own random stream
		_, _ = second.Datagram(3, true, 1200)
		_, _ = second.Datagram(2, false, 1200)
	}

	b, _ := sendDatagrams(second, 2, n)
	c, _ := sendDatagrams(otherSeed, 2, n)
	if !slices.Equal(a, b) {
		t.Error("the same seed dropped different datagrams")
	}
	if slices.Equal(a, c) {
		t.Error("a different seed dropped the same datagrams")
	}

	lostCount := int64(0)
	for _, pass := range a {
		if !pass {
			lostCount++
		}
	}
	if lostCount < 60 || lostCount > 140 || lostCount != totalRuleHits(first) {
		t.Errorf("lost %d of %d datagrams with %d rule hits, want about 100 losses and one hit per loss", lostCount, n,
			totalRuleHits(first))
	}
}

func TestJitterKeepsOrderMeanAndSpreadAtAnyRate(t *testing.T) {
	const span = 100 * time.Second
	l := New(ConnectionLevel, 1)
	mustAdd(t, l, Rule{Direction: Out, Action: Delay, Delay: 10 * ms, Jitter: 4 * ms})
	rs := l.inForce.Load()
	at := link{2, Out, ""}
	begin := rs.list[0].added

	for _, gap := range []time.Duration{500 * time.Microsecond, 20 * time.Millisecond} {
		var sum, squares, n float64
		var previous time.Time
		for now := begin; now.Sub(begin) < span; now = now.Add(gap) {
			due := rs.schedule(at, 100, now).due
			if holdTime, _ := rs.scheduleDatagram(at, 100, now); due.Before(previous) || holdTime != due.Sub(now) {
				t.Fatalf("gap %v: a write takes %v and a datagram %v, and the write before it is due after %v", gap,
					due.Sub(now), holdTime, previous.Sub(now))
			}
			previous = due

			offsetMs := due.Sub(now).Seconds()*1000 - 10
			sum += offsetMs
			squares += offsetMs * offsetMs
			n++
		}

		if deviation := math.Sqrt(squares / n); math.Abs(sum/n) > 0.2 || math.Abs(deviation-4/math.Sqrt(3)) > 0.1 {
			t.Errorf("gap %v: got a mean of %.2f ms and a standard deviation of %.2f ms, want 10 and 2.31", gap,
				10+sum/n, deviation)
		}
	}
}

func TestDatagramsAreDelayedCutAndQueued(t *testing.T) {
	l := New(DatagramLevel, 1)
	if holdTime, pass := l.Datagram(2, true, 1200); holdTime != 0 || !pass {
		t.Errorf("without rules: got a delay of %v or a drop, want neither", holdTime)
	}

	mustAdd(t, l, Rule{Name: "delay", Direction: Out, Action: Delay, Delay: 5 * ms, Jitter: 2 * ms})
	var delays []time.Duration
	for i := range time.Duration(1000) { // the delay varies over time
		holdTime, _ := l.inForce.Load().scheduleDatagram(link{2, Out, ""}, 1200, time.Now().Add(i*time.Millisecond))
		delays = append(delays, holdTime)
	}
	low := slices.Min(delays)
	high := slices.Max(delays)
	if low < 3*time.Millisecond || high > 7*time.Millisecond || high-low < 3*time.Millisecond {
		t.Errorf("got delays from %v to %v, want about 3 to 7 ms", low, high)
	}
	if holdTime, _ := l.Datagram(2, false, 1200); holdTime != 0 {
		t.Errorf("inbound datagram: got a delay of %v from an outbound rule, want 0", holdTime)
	}

	mustAdd(t, l, Rule{Name: "cut", Peer: 2, Direction: Both, Action: Cut})
	for _, c := range []struct {
		peer     raft.NodeID
		outgoing bool
		want     bool
	}{{2, true, false}, {2, false, false}, {3, true, true}, {raft.None, true, true}} {
		if _, pass := l.Datagram(c.peer, c.outgoing, 1200); pass != c.want {
			t.Errorf("%+v: got pass = %v", c, pass)
		}
	}

	l.Clear("")
	mustAdd(t, l, Rule{Direction: Out, Action: Bandwidth, Bandwidth: 1 << 20})
	passed, delays := sendDatagrams(l, 2, 1000) // a burst of 1.2 MB, of which about 100 kB fit into the queue
	acceptedCount := slices.Index(passed, false)
	if acceptedCount < 80 || acceptedCount > 150 || delays[acceptedCount-1] > QueueDelayMax {
		t.Errorf("%d datagrams fit into the queue, want 80 to 150; the delay limit is %v, the last datagram has delay %v",
			acceptedCount, QueueDelayMax, delays[acceptedCount-1])
	}
}

// At connection level, packet loss is modeled as a delay. A lost packet is delivered one round trip after the next
// packet arrives, or at its retransmission timeout if that is earlier. The field again marks a packet that is lost
// twice.
func TestLostPacketIsRetransmittedAtConnectionLevel(t *testing.T) {
	now := time.Now()
	chunkDueAfter := func(after time.Duration, lost, again bool) chunk {
		return chunk{
			due:       now.Add(after),
			lost:      lost,
			again:     again,
			roundTrip: 10 * time.Millisecond,
			data:      []byte{1},
		}
	}

	h := &half{}
	h.push(chunkDueAfter(200*time.Millisecond, true, false))
	h.push(chunkDueAfter(210*time.Millisecond, true, false))
	h.push(chunkDueAfter(600*time.Millisecond, true, true))
	if due := h.chunks[0].due; !due.Equal(now.Add(200 * time.Millisecond)) {
		t.Errorf("the first chunk is due after %v, want 200ms: a later lost packet must not trigger its retransmission",
			due.Sub(now))
	}

	h.push(chunkDueAfter(50*time.Millisecond, false, false))
	for i, want := range []time.Duration{60, 60, 600, 50} {
		if due := h.chunks[i].due; !due.Equal(now.Add(want * time.Millisecond)) {
			t.Errorf("chunk %d is due after %v, want %d ms", i, due.Sub(now), want)
		}
	}

	l := newLinks(t, Rule{Direction: Out, Action: Drop, Probability: .25})
	delayedCount := 0
	n := 2000
	for range n {
		p := l.inForce.Load().schedule(link{peer: 2, direction: Out}, 100, now)
		if p.lost {
			delayedCount++
		}
		if p.lost != p.due.After(now) || (p.again && p.due.Sub(now) < 600*time.Millisecond) {
			t.Fatalf("got delivery %+v, want a delay only if the packet is lost, and at least 600 ms if it is lost twice", p)
		}
	}

	if delayedCount < n/5 || delayedCount > n*3/10 || totalRuleHits(l) != int64(delayedCount) {
		t.Errorf("%d of %d packets were delayed with %d rule hits, want about a quarter and one hit per delayed packet",
			delayedCount, n, totalRuleHits(l))
	}
}

func TestFlappingCutAlternates(t *testing.T) {
	const shortest, longest = 2 * time.Millisecond, 20 * time.Millisecond

	// periodsOf returns how long the link stays in each of its first states. The bubble's clock makes them exact.
	periodsOf := func(seed uint64) (periods []time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			l := newLinks(t, Rule{Direction: Both, Action: Cut, FlapMin: 2 * ms, FlapMax: 20 * ms, Seed: seed})
			for i := range 8 {
				ruleSet := l.inForce.Load()
				if got, want := ruleSet.cut(link{peer: 2, direction: Out}), i%2 == 0; got != want {
					t.Errorf("period %d: got cut = %v, want %v", i, got, want)
				}
				begin := time.Now()
				<-ruleSet.changed
				periods = append(periods, time.Since(begin))
				synctest.Wait()
			}
			if l.Rules()[0].Hits != 0 {
				t.Error("the rule has hits although no packet was sent")
			}
		})
		return periods
	}

	first := periodsOf(3)
	if slices.Min(first) < shortest || slices.Max(first) > longest {
		t.Errorf("got the periods %v, want each between %v and %v", first, shortest, longest)
	}
	if again := periodsOf(3); !slices.Equal(first, again) {
		t.Errorf("the same seed gave the periods %v and %v", first, again)
	}
	if other := periodsOf(4); slices.Equal(first, other) {
		t.Errorf("two seeds both gave the periods %v", first)
	}
}
