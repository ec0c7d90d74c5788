package raft_test

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// linkLoad is a steady load on a leader whose follower acknowledges each message after a fixed time.
type linkLoad struct {
	cfg       raft.Config
	every     int // steps between two proposals
	roundTrip int // in steps
}

const stepsPerTick = 15

// run returns the longest time, in steps, that an entry waited to be sent, and the most messages in flight. Both
// exclude the first round trip, in which the leader cannot know the link yet, and the recovery from it.
func (l linkLoad) run(t *testing.T) (waitMax, inflightMax int) {
	t.Helper()
	l.cfg.NoCheckQuorum = true
	node := newLeader(t, l.cfg, 2)
	type acknowledgement struct {
		at    int
		match raft.Index
	}
	var inflight []acknowledgement
	proposed := map[raft.Index]int{}

	for now := range 5*l.roundTrip + 4*stepsPerTick {
		for ; len(inflight) > 0 && inflight[0].at <= now; inflight = inflight[1:] {
			node.core.Step(raft.Message{Kind: raft.MsgAppendReply, From: 2, To: 1, Term: 1, Match: inflight[0].match})
		}
		if now%stepsPerTick == 0 {
			node.core.Tick()
		}
		if now%l.every == 0 {
			node.core.Propose(commands(1, 1))
			proposed[node.core.LastIndex()] = now
		}
		node.handleReady()
		for _, m := range appendsTo(node.takeSent(), 2) {
			inflight = append(inflight, acknowledgement{now + l.roundTrip, m.Span.LastIndex()})
			if at := proposed[m.Span.Prev.Index+1]; at >= 2*l.roundTrip {
				waitMax = max(waitMax, now-at)
				inflightMax = max(inflightMax, len(inflight))
			}
		}
	}
	return waitMax, inflightMax
}

// On a long link, an entry waits for a tick or a small part of the round trip, and the message limit still applies.
func TestWindowIsSpreadOverLongRoundTrip(t *testing.T) {
	for _, c := range []struct{ limit, roundTrip, waitTicks int }{
		{64, 10 * stepsPerTick, 1}, {64, 30 * stepsPerTick, 1}, {64, 30*stepsPerTick + 7, 1}, {64, 60 * stepsPerTick, 2},
		{16, 30 * stepsPerTick, 4},
	} {
		wait, inflight := linkLoad{raft.Config{InflightMessagesMax: c.limit}, 1, c.roundTrip}.run(t)
		if wait > c.waitTicks*stepsPerTick || inflight == 0 || inflight > c.limit {
			t.Errorf("%+v: an entry waited %d steps, with up to %d messages in flight; want at most %d steps and %d messages",
				c, wait, inflight, c.waitTicks*stepsPerTick, c.limit)
		}
	}
}

// Pacing delays nothing where it cannot help. The leader then uses as much of the window as the load needs.
func TestWindowIsNotPacedNeedlessly(t *testing.T) {
	for name, c := range map[string]struct {
		linkLoad
		wait, inflight int
	}{
		"round trip below a tick": {linkLoad{raft.Config{InflightMessagesMax: 16}, 1, stepsPerTick - 1}, 0, 14},
		"even load that fits":     {linkLoad{raft.Config{}, 8, 480}, 0, 60},
		"small window":            {linkLoad{raft.Config{InflightMessagesMax: 4}, 1, 150}, 146, 4},
	} {
		if wait, inflight := c.run(t); wait != c.wait || inflight != c.inflight {
			t.Errorf("%s: got a wait of %d steps and %d messages in flight, want %d and %d", name, wait, inflight, c.wait,
				c.inflight)
		}
	}
}

// A backlog of full messages takes the whole window at once, also on a long link.
func TestFullMessagesAreNotPaced(t *testing.T) {
	for _, cfg := range []raft.Config{{MessageEntriesMax: 1}, {MessageBytesMax: 1}} {
		cfg.NoCheckQuorum = true
		node := newLeader(t, cfg, 2)
		node.core.Propose(commands(1, 1))
		node.handleReady()
		for range 30 {
			node.core.Tick()
		}
		node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 2})
		node.core.Propose(commands(100, 1))
		node.handleReady()
		if got := len(appendsTo(node.takeSent(), 2)); got != 64 {
			t.Errorf("%+v: sent %d messages, want 64", cfg, got)
		}
	}
}

// The default window grows with the round trip, so an entry waits for at most a tick. A configured limit is exact.
func TestDefaultWindowStretchesOverLongRoundTrip(t *testing.T) {
	extra := raft.Config{ElectionTicksMin: 200}.WithDefaults().InflightMessagesExtra
	for _, ticks := range []int{10, 80, 160} {
		wait, inflight := linkLoad{raft.Config{InflightMessagesExtra: extra}, 1, ticks * stepsPerTick}.run(t)
		if want := max(64, 32+ticks+1); wait > stepsPerTick || inflight > want {
			t.Errorf("round trip of %d ticks: got a wait of %d steps and %d messages, want at most %d and %d", ticks, wait,
				inflight, stepsPerTick, want)
		}
	}
	for _, cfg := range []raft.Config{{}, {ElectionTicksMin: 200, InflightMessagesMax: 64}} {
		if got := cfg.WithDefaults().InflightMessagesExtra; got != 0 {
			t.Errorf("%+v: got %d extra messages, want 0", cfg, got)
		}
	}
}

// A shorter round trip ends the stretch, so a window that had space when a fetch began can be full when it completes.
func TestFetchedEntriesWaitIfTheWindowHasShrunk(t *testing.T) {
	const limit = 16
	node := newLeader(t, raft.Config{
		InflightMessagesMax: limit, InflightMessagesExtra: 100, MessageEntriesMax: 1, TailEntriesMax: 1,
		NoCheckQuorum: true,
	}, 3)
	for range 100 { // server 3 acknowledges nothing, so it needs entries from storage
		node.core.Propose(commands(1, 1))
		node.handleReady()
		node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: node.core.LastIndex()})
	}
	for range 50 {
		node.core.Tick()
	}

	var fetches []raft.Fetch
	takeFetches := func() {
		for r := (raft.Ready{}); node.core.Ready(&r); {
			fetches = append(fetches, r.Fetch...)
		}
	}
	acknowledge := func(match raft.Index) {
		reply := raft.Message{Kind: raft.MsgAppendReply, From: 3, To: 1, Term: 1, Match: match}
		if err := node.core.Step(reply); err != nil {
			t.Fatal(err)
		}
		takeFetches()
	}
	completeFetch := func() raft.Index {
		if len(fetches) != 1 {
			t.Fatalf("got the fetches %+v, want one", fetches)
		}
		f := fetches[0]
		fetches = nil
		entries := []raft.Entry{{Term: 1, Kind: raft.EntryCommand}}
		node.core.Fetched(f, raft.Span{Prev: raft.EntryID{Term: 1, Index: f.After}, Entries: entries}, nil)
		takeFetches()
		return f.After
	}

	acknowledge(2) // after 50 ticks
	first := completeFetch() + 1
	for range limit + 4 {
		completeFetch()
	}
	acknowledge(first) // at once
	after := completeFetch()
	if len(fetches) != 0 {
		t.Fatalf("got the fetches %+v with a full window, want none", fetches)
	}

	acknowledge(after)
	if again := completeFetch(); again != after {
		t.Errorf("got a fetch after entry %d, want the entries after %d again", again, after)
	}
}
