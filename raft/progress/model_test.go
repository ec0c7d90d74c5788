package progress

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// model simulates a leader, one follower, and a network with random faults. It tracks only indexes: the range (prev,
// last] that each message carries, and the end of the follower's log.
type model struct {
	t                 *testing.T
	seed              uint64
	rng               *rand.Rand
	p                 Progress
	last              uint64 // last index of the leader's log
	followerLast      uint64 // last index that the follower has
	fastestMatch      uint64 // match index of the fastest follower
	adaptive          bool
	entriesPerMessage uint64 // maximum entries per message
	bytesPerEntry     int    // bytes per entry

	requests []request
	replies  []reply

	bytesMax        int
	messagesMax     int
	fullWindowCount int // how often the window was full
}

type request struct{ prev, last uint64 }

type reply struct {
	match, hint uint64
	reject      bool
	heartbeat   bool
}

func newModel(t *testing.T, seed uint64) *model {
	t.Helper()
	rng := rand.New(rand.NewPCG(seed, 51))
	m := &model{
		t:                 t,
		seed:              seed,
		rng:               rng,
		last:              rng.Uint64N(30),
		entriesPerMessage: 1 + rng.Uint64N(4),
		bytesPerEntry: 1 +
			rng.IntN(20),
		messagesMax: []int{1, 2, 3, 8, 64, math.MaxInt}[rng.IntN(6)],
		bytesMax:    1 + rng.IntN(200),
		adaptive:    rng.IntN(2) == 0,
	}

	m.followerLast = rng.Uint64N(m.last + 1)
	m.p = New(m.last, m.messagesMax, m.bytesMax)
	if m.adaptive {
		m.p.Window.MakeAdaptive()
	}
	return m
}

// send sends as many requests as flow control allows.
func (m *model) send() {
	if m.p.Ask {
		m.requests = append(m.requests, request{m.p.Next - 1, m.p.Next - 1})
		m.p.Sent(m.p.Next-1, 0)
	}
	for m.p.CanSend() && (m.p.Next <= m.last || m.p.State == Probe) {
		r := request{prev: m.p.Next - 1, last: min(m.last, m.p.Next-1+m.entriesPerMessage)}
		m.requests = append(m.requests, r)
		m.p.Sent(r.last, int(r.last-r.prev)*m.bytesPerEntry)
		m.checkBounds()
	}
	if m.p.State == Replicate && m.p.Window.Full() {
		m.fullWindowCount++
	}
}

// checkBounds checks the invariants that must hold after each message.
func (m *model) checkBounds() {
	m.t.Helper()
	w := &m.p.Window
	switch {
	case w.Len() > w.Limit() && !m.adaptive, w.Limit() < 1, w.Limit() > m.messagesMax:
		m.t.Fatalf("seed %d: got %d messages in flight, current limit %d and maximum limit %d", m.seed, w.Len(), w.Limit(),
			m.messagesMax)
	case w.Len() > m.messagesMax:
		m.t.Fatalf("seed %d: %d messages in flight, want at most %d", m.seed, w.Len(), m.messagesMax)
	case w.Len() > 1 && w.Bytes() >= m.bytesMax+int(m.entriesPerMessage)*m.bytesPerEntry:
		m.t.Fatalf("seed %d: %d bytes in flight, want at most %d plus one message", m.seed, w.Bytes(), m.bytesMax)
	case m.p.Match > m.followerLast:
		m.t.Fatalf("seed %d: match index %d exceeds the follower's last index %d", m.seed, m.p.Match, m.followerLast)
	case m.p.Next > m.last+1 || m.p.Next <= m.p.Match:
		m.t.Fatalf("seed %d: next index %d is out of range for match index %d and last index %d", m.seed, m.p.Next,
			m.p.Match, m.last)
	}
}

func (m *model) receive(r request) {
	if r.prev > m.followerLast {
		m.replies = append(m.replies, reply{match: r.prev, hint: m.followerLast, reject: true})
		return
	}
	m.followerLast = max(m.followerLast, r.last)
	m.replies = append(m.replies, reply{match: r.last})
}

func (m *model) handleReply(response reply) {
	switch {
	case response.heartbeat:
		m.p.Heard()
	case response.reject:
		m.p.Rejected(response.match, response.hint)
	default:
		if m.p.Accepted(response.match) && m.adaptive {
			m.fastestMatch = max(m.fastestMatch, m.p.Match)
			m.p.Adapt(m.fastestMatch)
		}
	}
	m.checkBounds()
}

// randomStep appends entries, adds a heartbeat reply, or delivers, drops, duplicates or reorders one message.
func (m *model) randomStep() {
	switch m.rng.IntN(8) {
	case 0:
		m.last += m.rng.Uint64N(4)
		m.fastestMatch = max(m.fastestMatch, m.last-m.rng.Uint64N(min(m.last, 3)+1))
	case 1:
		m.replies = append(m.replies, reply{heartbeat: true})
	case 2, 3, 4:
		if i, n := m.pickMessage(len(m.requests)); n > 0 {
			r := m.requests[i]
			if m.shouldDequeue() {
				m.requests = slices.Delete(m.requests, i, i+1)
			}
			if m.rng.IntN(5) > 0 {
				m.receive(r)
			}
		}
	default:
		if i, n := m.pickMessage(len(m.replies)); n > 0 {
			response := m.replies[i]
			if m.shouldDequeue() {
				m.replies = slices.Delete(m.replies, i, i+1)
			}
			if m.rng.IntN(5) > 0 {
				m.handleReply(response)
			}
		}
	}
	m.send()
}

// pickMessage picks one of n queued messages, usually the oldest. It returns the index and n.
func (m *model) pickMessage(n int) (i, total int) {
	if n == 0 || m.rng.IntN(3) > 0 {
		return 0, n
	}
	return m.rng.IntN(n), n
}

// shouldDequeue decides at random whether a message leaves the queue. A message that stays can be delivered again.
func (m *model) shouldDequeue() bool { return m.rng.IntN(6) > 0 }

// TestFlowControlSurvivesNetworkFaults drops, duplicates and reorders messages in both directions. Fixed and adaptive
// windows must stay within their bounds, and the match index must never exceed the follower's log. After the faults
// stop, the follower must catch up within a few heartbeats.
func TestFlowControlSurvivesNetworkFaults(t *testing.T) {
	fullWindowCount := 0
	for seed := range uint64(3000) {
		m := newModel(t, seed)
		for range 300 {
			m.randomStep()
		}
		if m.rng.IntN(2) == 0 { // drop all messages in flight
			m.requests = nil
			m.replies = nil
		}

		for range 6 {
			m.replies = append(m.replies, reply{heartbeat: true})
			for len(m.requests)+len(m.replies) > 0 {
				for len(m.requests) > 0 {
					r := m.requests[0]
					m.requests = m.requests[1:]
					m.receive(r)
				}
				if len(m.replies) > 0 {
					response := m.replies[0]
					m.replies = m.replies[1:]
					m.handleReply(response)
				}
				m.send()
			}
		}

		if m.p.Match != m.last || m.followerLast != m.last || !m.p.Window.Empty() {
			t.Fatalf("seed %d: replication is stuck at match index %d; the follower has %d of %d entries: %+v",
				seed, m.p.Match, m.followerLast, m.last, m.p)
		}
		fullWindowCount += m.fullWindowCount
	}

	if fullWindowCount < 1000 {
		t.Errorf("too little coverage: windows were full only %d times", fullWindowCount)
	}
}

// An adaptive window doubles while the follower lags, shrinks by one message whenever the follower keeps up, and drops
// to the minimum after a rejection. It never exceeds the maximum.
func TestAdaptiveWindowGrowsAndShrinks(t *testing.T) {
	p := New(0, 32, 1<<20)
	p.Window.MakeAdaptive()
	if got := p.Window.Limit(); got != 4 {
		t.Errorf("initial limit: got %d messages, want 4", got)
	}

	p.Accepted(0)
	for _, want := range []int{8, 16, 32, 32} {
		p.Adapt(9)
		if got := p.Window.Limit(); got != want {
			t.Errorf("lagging follower: got a limit of %d messages, want %d", got, want)
		}
	}

	for want := 31; want >= 4; want-- {
		p.Adapt(0)
		if got := p.Window.Limit(); got != want {
			t.Errorf("caught-up follower: got a limit of %d messages, want %d", got, want)
		}
	}

	p.Adapt(0)
	p.Adapt(9)
	p.Sent(1, 1)
	p.Sent(2, 1)
	p.Rejected(1, 0)
	if p.Window.Limit() != 4 {
		t.Errorf("after a rejection: got a limit of %d messages, want 4", p.Window.Limit())
	}

	fixedProgress := New(0, 32, 1<<20)
	fixedProgress.Accepted(0)
	for _, fastestMatch := range []uint64{9, 0} {
		fixedProgress.Adapt(fastestMatch)
		if fixedProgress.Window.Limit() != 32 {
			t.Errorf("a fixed window changed its limit to %d messages, want 32", fixedProgress.Window.Limit())
		}
	}

	for _, limit := range []int{1, 3, 4, 5, math.MaxInt - 1, math.MaxInt} {
		w := NewWindow(limit, 1)
		w.MakeAdaptive()
		for range 100 {
			w.Widen()
			if w.Limit() < 1 || w.Limit() > limit || w.Full() {
				t.Fatalf("a window with a maximum of %d messages was widened to %d messages", limit, w.Limit())
			}
		}
		if w.Limit() != limit {
			t.Errorf("after repeated widening: got a limit of %d messages, want %d", w.Limit(), limit)
		}
	}
}

// A window that shrinks below the number of messages in flight stays full until enough of them are acknowledged.
func TestNarrowedWindowStaysFullUntilDrained(t *testing.T) {
	w := NewWindow(16, 1<<20)
	w.MakeAdaptive()
	w.Widen()
	w.Widen()
	for last := uint64(1); last <= 16; last++ {
		w.Add(last, 1)
	}
	w.Narrow()
	for upto := uint64(1); upto <= 16; upto++ {
		w.FreeUpto(upto)
		if got, want := w.Full(), 16-int(upto) >= 4; got != want {
			t.Errorf("%d messages in flight with a limit of %d: got Full() = %v, want true only at or above the limit", w.Len(),
				w.Limit(), got)
		}
	}
}

// In state Snapshot, no entries are sent. An acknowledgement does not end the state: the leader decides when
// replication from the log can resume.
func TestSnapshotStateSendsNothing(t *testing.T) {
	p := newReplicating(5, 9)
	p.Sent(12, 1)
	p.BecomeSnapshot()
	if p.CanSend() || p.State != Snapshot || !p.Window.Empty() || p.Next != 6 {
		t.Errorf("got %+v, want nothing in flight and nothing to send", p)
	}
	p.Heard()
	if p.Ask || p.Rejected(8, 3) || p.State != Snapshot {
		t.Errorf("got %+v, want state Snapshot with no empty AppendEntries requested", p)
	}
	if !p.Accepted(20) || p.State != Snapshot || p.Match != 20 || p.Next != 21 {
		t.Errorf("got %+v, want state Snapshot, match index 20 and next index 21", p)
	}
	p.FallBack()
	if p.State != Probe || p.Next != 21 || !p.CanSend() {
		t.Errorf("got %+v, want a probe after index 20", p)
	}
}

// The leader has no match index for a follower that has not replied in this term. If the leader probed from the start
// of the log, every follower that returns after an outage would get a snapshot.
func TestProbeIsRetriedAtSameIndex(t *testing.T) {
	p := New(100, 1, 1)
	p.Sent(100, 0)
	p.FallBack()
	if p.Next != 101 || !p.CanSend() {
		t.Errorf("got %+v, want the same probe again", p)
	}
}

func TestRecentlyActiveCoversPreviousCheckInterval(t *testing.T) {
	p := New(0, 1, 1)
	if p.RecentlyActive() || p.CheckActive() {
		t.Error("before any reply: got an active follower, want an inactive one")
	}
	p.Heard()
	if !p.RecentlyActive() || !p.CheckActive() || !p.RecentlyActive() {
		t.Error("after a reply: got inactive, want active before, during and after CheckActive")
	}
	if p.CheckActive() || p.RecentlyActive() {
		t.Error("after a whole check interval without a reply: got an active follower, want an inactive one")
	}
}
