package raft_test

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/rafttest"
)

// newSoleLeader returns a sole voter that has just committed the no-op of term 1.
func newSoleLeader(t *testing.T, cfg raft.Config) *testNode {
	t.Helper()
	cfg.ID = 1
	cfg.Voters = []raft.NodeID{1}
	node := newTestNode(t, cfg, raft.Boot{})
	for node.core.Role() != raft.Leader {
		node.core.Tick()
		node.handleReady()
	}
	if got, want := node.core.CommitIndex(), raft.Index(1); got != want {
		t.Fatalf("got commit index %d, want %d", got, want)
	}
	return node
}

// commands returns n entries with size bytes of data each.
func commands(n, size int) []raft.Entry {
	entries := make([]raft.Entry, n)
	for i := range entries {
		entries[i].Data = make([]byte, size)
	}
	return entries
}

func TestProposeAcceptsPrefixUpToCap(t *testing.T) {
	for _, c := range []struct {
		name                        string
		cfg                         raft.Config
		proposalCount, wantAccepted int
		wantAcceptedNext            int // entries accepted by a second Propose call, with no commit in between
	}{
		{"entry cap", raft.Config{UncommittedEntriesMax: 5}, 7, 5, 0},
		{"entry cap, reached in the second call", raft.Config{UncommittedEntriesMax: 5}, 3, 3, 2},
		{"byte cap", raft.Config{UncommittedBytesMax: 3 * (10 + raft.EntryOverheadBytes)}, 7, 3, 0},
		{"one entry larger than the cap", raft.Config{UncommittedBytesMax: 1}, 7, 1, 0},
		{"no cap reached", raft.Config{}, 7, 7, 7},
	} {
		node := newSoleLeader(t, c.cfg)
		entries := commands(c.proposalCount, 10)
		entries[0].Data[0] = 'a'
		if got := node.core.Propose(entries); got != c.wantAccepted {
			t.Errorf("%s: accepted %d of %d entries, want %d", c.name, got, c.proposalCount, c.wantAccepted)
		}
		if got := node.core.Propose(commands(7, 10)); got != c.wantAcceptedNext {
			t.Errorf("%s: the second call accepted %d of 7 entries, want %d", c.name, got, c.wantAcceptedNext)
		}

		node.handleReady()
		want := raft.Index(1 + c.wantAccepted + c.wantAcceptedNext)
		if got := node.core.CommitIndex(); got != want {
			t.Errorf("%s: got commit index %d, want %d", c.name, got, want)
		}
		if len(node.log) < 2 || node.log[1].Data[0] != 'a' || node.log[1].Kind != raft.EntryCommand || node.log[1].Term != 1 {
			t.Errorf("%s: got log %v, want the first proposal at index 2", c.name, node.log)
		}
		if got := node.core.Propose(commands(1, 10)); got != 1 {
			t.Errorf("%s: after all entries were committed, accepted %d proposals, want 1", c.name, got)
		}
	}
}

func TestFollowerRejectsProposals(t *testing.T) {
	node := newTestNode(t, raft.Config{}, raft.Boot{})
	if got := node.core.Propose(commands(3, 1)); got != 0 || node.core.LastIndex() != 0 {
		t.Errorf("a follower accepted %d proposals and its log ends at %d, want 0 and 0", got, node.core.LastIndex())
	}
}

func TestTailIsBounded(t *testing.T) {
	for _, cfg := range []raft.Config{{TailEntriesMax: 8}, {TailBytesMax: 8 * (10 + raft.EntryOverheadBytes)}} {
		node := newSoleLeader(t, cfg)
		for range 100 {
			node.core.Propose(commands(7, 10))
			node.handleReady()
			if s := node.core.Status(); s.TailEntries > 8 {
				t.Fatalf("%d committed entries (%d bytes) in memory, want at most 8", s.TailEntries, s.TailBytes)
			}
		}
		if got, want := node.applied, raft.Index(701); got != want {
			t.Errorf("got applied index %d, want %d", got, want)
		}
	}
}

// A leader with a larger cap on uncommitted entries than its follower must not be able to fill the follower's memory.
func TestFollowerCapsUncommittedEntries(t *testing.T) {
	node := newTestNode(t, raft.Config{UncommittedEntriesMax: 4}, raft.Boot{})
	entries := []raft.Entry{{Term: 1, Kind: raft.EntryNoop}}
	for range 9 {
		entries = append(entries, raft.Entry{Term: 1, Kind: raft.EntryCommand})
	}
	m := raft.Message{Kind: raft.MsgAppend, From: 2, To: 1, Term: 1, Span: raft.Span{Entries: entries}}
	if err := node.core.Step(m); err != nil {
		t.Fatal(err)
	}
	node.handleReady()
	if got, want := node.core.LastIndex(), raft.Index(4); got != want {
		t.Errorf("got %d uncommitted entries on the follower, want %d", got, want)
	}
	if sent := node.takeSent(); len(sent) != 1 || sent[0].Reject || sent[0].Match != 4 {
		t.Errorf("got replies %+v, want one acknowledgement with match index 4", sent)
	}
}

// Lowering the cap on uncommitted entries must not block commitment. The follower exceeds the cap to accept entries of
// earlier terms, and also the current term's no-op, which commits those entries (Raft paper §5.4.2).
func TestLoweredCapAdmitsEntriesOfEarlierTerms(t *testing.T) {
	node := newTestNode(t, raft.Config{UncommittedEntriesMax: 4, UncommittedBytesMax: 100}, raft.Boot{})
	prev := raft.EntryID{}
	for range 40 {
		span := raft.Span{Prev: prev, Entries: entriesOf(slices.Repeat([]raft.Term{1}, 10)...)}
		node.recv(t, raft.Message{Kind: raft.MsgAppend, From: 2, Term: 2, Span: span})
		prev = span.Last()
	}
	noop := raft.Span{Prev: prev, Entries: []raft.Entry{{Term: 2, Kind: raft.EntryNoop}}}
	node.recv(t, raft.Message{Kind: raft.MsgAppend, From: 2, Term: 2, Span: noop})
	if got := node.core.LastIndex(); got != 401 {
		t.Errorf("got last index %d, want 401", got)
	}
}

// A leader with a stalled disk and a full write queue still steps down when it hears from a newer leader.
func TestLeaderWithFullWriteQueueStepsDown(t *testing.T) {
	const limit = 300 // pending writes
	node := newTestNode(t, raft.Config{ElectionTicksMin: electionTicks, UncommittedEntriesMax: limit}, raft.Boot{})
	node.becomeLeader(t, 3)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: node.core.Term(), Match: 1})
	for range limit {
		node.core.Propose(entriesOf(1))
		node.core.Ready(&raft.Ready{}) // one write per entry, and none completes
	}

	term := node.core.Term()
	lastOfLongerLog := raft.EntryID{Term: term, Index: 999}
	for _, c := range []struct {
		m    raft.Message
		want raft.Role
	}{
		{raft.Message{Kind: raft.MsgPreVote, From: 2, To: 1, Term: term + 1, Last: lastOfLongerLog}, raft.Leader},
		{raft.Message{Kind: raft.MsgVote, From: 2, To: 1, Term: term + 1, Last: lastOfLongerLog}, raft.Leader},
		{raft.Message{Kind: raft.MsgHeartbeat, From: 2, To: 1, Term: term + 1}, raft.Follower},
	} {
		if err := node.core.Step(c.m); err != nil {
			t.Fatal(err)
		}
		if got := node.core.Role(); got != c.want || node.core.Term() != term {
			t.Errorf("after %v: got role %v in term %d, want role %v in term %d", c.m.Kind, got, node.core.Term(), c.want, term)
		}
	}
}

// A follower that truncates its log appends at least one entry, even if that exceeds its cap on uncommitted entries.
// Otherwise the log on disk would be longer than the log in memory.
func TestTruncationIsAlwaysWritten(t *testing.T) {
	entries := []raft.Entry{{Term: 1, Kind: raft.EntryCommand}, {Term: 1, Kind: raft.EntryCommand}}
	boot := raft.Boot{
		Log:  raft.LogState{HardState: raft.HardState{Term: 1}, Last: raft.EntryID{Term: 1, Index: 2}},
		Tail: raft.Span{Entries: entries},
	}
	node := newTestNode(t, raft.Config{UncommittedEntriesMax: 1}, boot)
	node.log = slices.Clone(entries)
	m := raft.Message{
		Kind: raft.MsgAppend,
		From: 2,
		To:   1,
		Term: 2,
		Span: raft.Span{
			Prev:    raft.EntryID{Term: 1, Index: 1},
			Entries: entriesOf(2, 2),
		},
	}
	if err := node.core.Step(m); err != nil {
		t.Fatal(err)
	}

	node.handleReady()
	if got, want := node.terms(), "[1 2]"; got != want || node.core.LastIndex() != 2 {
		t.Errorf("got terms %s on disk and last index %d in memory, want terms %s and last index 2", got,
			node.core.LastIndex(),
			want)
	}
}

// Entries that are truncated before a Ready has returned them are never written. Entries that a Ready has returned are
// not modified.
func TestTruncatedPendingEntriesAreNotWritten(t *testing.T) {
	node := newTestNode(t, raft.Config{}, raft.Boot{})
	deliver := func(term raft.Term, prev raft.EntryID, terms ...raft.Term) {
		t.Helper()
		m := raft.Message{Kind: raft.MsgAppend, From: 2, To: 1, Term: term}
		m.Span = raft.Span{Prev: prev, Entries: entriesOf(terms...)}
		if err := node.core.Step(m); err != nil {
			t.Fatal(err)
		}
	}

	deliver(1, raft.EntryID{}, 1, 1, 1)
	deliver(1, raft.EntryID{Term: 1, Index: 3}, 1, 1)
	deliver(2, raft.EntryID{Term: 1, Index: 2}, 2)
	var r raft.Ready
	node.core.Ready(&r)
	var got []string
	for _, s := range r.Append {
		got = append(got, fmt.Sprintf("%d entries after %v", len(s.Entries), s.Prev))
	}
	if want := "[2 entries after 0.0 1 entries after 1.2]"; fmt.Sprint(got) != want {
		t.Errorf("got pending appends %v, want %s", got, want)
	}
}

// A deposed leader that overwrites its log must not modify the entries that it has sent, because the transport may
// still refer to them.
func TestSentEntriesNeverChange(t *testing.T) {
	node := newServer(t, 3)
	node.becomeLeader(t, 3)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 1})
	for range 3 {
		node.core.Propose(commands(1, 1)) // one at a time, so that the log's array has spare capacity
		node.handleReady()
	}

	sent := node.takeSent()
	node.recv(t, raft.Message{
		Kind: raft.MsgAppend,
		From: 3,
		Term: 2,
		Span: raft.Span{
			Prev:    raft.EntryID{Term: 1, Index: 1},
			Entries: entriesOf(2, 2, 2),
		},
	})
	if got, want := node.terms(), "[1 2 2 2]"; got != want {
		t.Fatalf("got log %s, want %s", got, want)
	}

	for _, m := range sent {
		for _, e := range m.Span.Entries {
			if e.Term != 1 {
				t.Fatalf("a message of term 1 now carries an entry of term %d", e.Term)
			}
		}
	}

	if len(sent) != 3 {
		t.Errorf("got %d messages, want 3 messages, all to the follower that replied", len(sent))
	}
}

// A candidate counts its own vote only when that vote is durable. The completion of an earlier write is not enough.
func TestOwnVoteCountsWhenDurable(t *testing.T) {
	cfg := raft.Config{ID: 1, Voters: []raft.NodeID{1, 2}, ElectionTicksMin: 5, NoPreVote: true}
	core, err := raft.New(cfg, raft.Boot{})
	if err != nil {
		t.Fatal(err)
	}

	var r raft.Ready
	if err := core.Step(raft.Message{Kind: raft.MsgHeartbeat, From: 2, To: 1, Term: 1}); err != nil {
		t.Fatal(err)
	}

	core.Ready(&r)
	for core.Term() < 2 {
		core.Tick()
	}

	core.Ready(&r)
	core.Synced(1)
	if err := core.Step(raft.Message{Kind: raft.MsgVoteReply, From: 2, To: 1, Term: 2}); err != nil {
		t.Fatal(err)
	}
	if got := core.Role(); got != raft.Candidate {
		t.Errorf("only the write of term 1 is durable: got role %v in term 2, want candidate", got)
	}

	core.Synced(2)
	if got := core.Role(); got != raft.Leader {
		t.Errorf("the vote in term 2 is durable: got role %v, want leader", got)
	}
}

// A candidate whose disk is slower than the election timeout waits for its vote to be durable. If it restarted the
// election instead, it would never win.
func TestCandidateWaitsForSlowVoteWrite(t *testing.T) {
	node := newTestNode(t, raft.Config{Voters: []raft.NodeID{1}, ElectionTicksMin: 5}, raft.Boot{})
	var r raft.Ready
	for range 100 {
		node.core.Tick()
		node.core.Ready(&r)
	}
	if got := node.core.Term(); got != 1 {
		t.Errorf("got term %d while the vote of term 1 is being written, want 1", got)
	}
	node.core.Synced(1)
	if got := node.core.Role(); got != raft.Leader {
		t.Errorf("got %v with a durable vote, want a leader", got)
	}
}

func TestMaximumLimitsDoNotOverflow(t *testing.T) {
	const limit = math.MaxInt
	cfg := raft.Config{
		ElectionTicksMin:      10,
		ElectionTicksMax:      20,
		MessageEntriesMax:     raft.MessageEntriesLimit,
		MessageBytesMax:       limit,
		InflightMessagesMax:   limit,
		InflightBytesMax:      limit,
		UncommittedEntriesMax: limit,
		UncommittedBytesMax:   limit,
		TailEntriesMax:        limit,
		TailBytesMax:          limit,
		ApplyBytesMax:         limit,
	}

	c, err := rafttest.New(rafttest.Options{Config: cfg})
	if err != nil {
		t.Fatal(err)
	}

	c.Timeout(1)
	c.Settle()
	for range 3 {
		c.Propose(1, "a", "b")
		c.Settle()
	}
	if got, want := c.Committed(), raft.Index(7); got != want {
		t.Errorf("got commit index %d, want %d", got, want)
	}
	if got, want := c.Node(1).Core().Status().TailEntries, 7; got != want {
		t.Errorf("got %d entries in memory, want %d", got, want)
	}
	if err := c.Err(); err != nil {
		t.Error(err)
	}
}

func TestConfigValidationReportsEachError(t *testing.T) {
	validConfig := raft.Config{ID: 1, Voters: []raft.NodeID{1, 2, 3}}
	if err := validConfig.WithDefaults().Validate(); err != nil {
		t.Fatalf("the defaults are invalid: %v", err)
	}

	for _, c := range []struct {
		name   string
		change func(*raft.Config)
		want   []string
	}{
		{"no ID", func(c *raft.Config) { c.ID = 0 }, []string{"ID: 0", "not one of the servers"}},
		{"ID is not a member", func(c *raft.Config) { c.ID = 9 }, []string{"ID: 9 is not one of the servers 1 2 3"}},
		{"not a voter", func(c *raft.Config) { c.Voters = []raft.NodeID{2, 3} },
			[]string{"ID: 1 is not one of the servers 2 3"}},
		{"negative lease", func(c *raft.Config) { c.LeaseNanos = -1 }, []string{"LeaseNanos: -1; want at least 0"}},
		{"lease without check quorum", func(c *raft.Config) {
			c.LeaseNanos = 5
			c.NoCheckQuorum = true
		},
			[]string{"LeaseNanos: 5 with NoCheckQuorum"}},
		{"voter 0", func(c *raft.Config) { c.Voters = []raft.NodeID{1, 0} }, []string{"Members: 0 is not a valid server ID"}},
		{"duplicate voter", func(c *raft.Config) { c.Voters = []raft.NodeID{1, 2, 2} },
			[]string{"Members: 2 is listed twice"}},
		{"election timeout of 1 tick", func(c *raft.Config) { c.ElectionTicksMin = 1 },
			[]string{"ElectionTicksMin: 1; want at least 2"}},
		{"maximum election timeout below the minimum", func(c *raft.Config) {
			c.ElectionTicksMin = 9
			c.ElectionTicksMax = 8
		},
			[]string{"ElectionTicksMax: 8 is below ElectionTicksMin 9"}},
		{"heartbeat interval equals the election timeout",
			func(c *raft.Config) {
				c.ElectionTicksMin = 9
				c.HeartbeatTicks = 9
			},
			[]string{"HeartbeatTicks: 9; want below ElectionTicksMin 9"}},
		{"negative heartbeat interval", func(c *raft.Config) { c.HeartbeatTicks = -1 },
			[]string{"HeartbeatTicks: -1; want at least 1"}},
		{"negative limits", func(c *raft.Config) {
			c.MessageEntriesMax = -1
			c.MessageBytesMax = -2
			c.InflightMessagesMax = -3
			c.InflightBytesMax = -4
			c.UncommittedEntriesMax = -5
			c.UncommittedBytesMax = -6
			c.TailEntriesMax = -7
			c.TailBytesMax = -8
			c.ApplyBytesMax = -9
		}, []string{"MessageEntriesMax: -1", "MessageBytesMax: -2", "InflightMessagesMax: -3", "InflightBytesMax: -4",
			"UncommittedEntriesMax: -5", "UncommittedBytesMax: -6", "TailEntriesMax: -7", "TailBytesMax: -8",
			"ApplyBytesMax: -9"}},
	} {
		cfg := validConfig
		c.change(&cfg)
		_, err := raft.New(cfg, raft.Boot{})
		if err == nil {
			t.Errorf("%s: got no error", c.name)
			continue
		}
		for _, want := range c.want {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got error %q, want it to contain %q", c.name, err, want)
			}
		}
	}
}

func TestWithDefaultsDoesNotModifyReceiver(t *testing.T) {
	voters := []raft.NodeID{3, 1, 2}
	cfg := raft.Config{ID: 1, Voters: voters}
	withDefaults := cfg.WithDefaults()
	if cfg.ElectionTicksMin != 0 || !slices.Equal(voters, []raft.NodeID{3, 1, 2}) {
		t.Errorf("WithDefaults changed its receiver to %+v", cfg)
	}
	if got, want := fmt.Sprint(withDefaults.WithDefaults()), fmt.Sprint(withDefaults); got != want {
		t.Errorf("WithDefaults twice: got %s, want %s", got, want)
	}
}

func TestNewRejectsInconsistentBootState(t *testing.T) {
	entries := []raft.Entry{{Term: 1, Kind: raft.EntryNoop}, {Term: 2, Kind: raft.EntryNoop}}
	validBoot := raft.Boot{
		Log: raft.LogState{
			HardState: raft.HardState{Term: 3, Vote: 2, Commit: 1},
			Last:      raft.EntryID{Term: 2, Index: 2},
		},
		Tail:    raft.Span{Prev: raft.EntryID{Term: 1, Index: 1}, Entries: entries[1:]},
		Applied: 1,
	}

	cfg := raft.Config{ID: 1, Voters: []raft.NodeID{1, 2, 3}}
	if _, err := raft.New(cfg, validBoot); err != nil {
		t.Fatal(err)
	}

	for name, change := range map[string]func(*raft.Boot){
		"applied index beyond the log": func(b *raft.Boot) { b.Applied = 3 },
		"commit index beyond the log":  func(b *raft.Boot) { b.Log.HardState.Commit = 3 },
		"term below last log term":     func(b *raft.Boot) { b.Log.HardState.Term = 1 },
		"tail too long":                func(b *raft.Boot) { b.Tail = raft.Span{Entries: entries} },
		"tail ends before the log":     func(b *raft.Boot) { b.Tail.Entries = nil },
		"tail differs from the log":    func(b *raft.Boot) { b.Tail.Entries = entries[:1] },
	} {
		boot := validBoot
		change(&boot)
		if _, err := raft.New(cfg, boot); err == nil {
			t.Errorf("%s: got no error", name)
		}
	}
}

// If entries cannot be read from disk, the leader fetches them again at a later heartbeat.
func TestLeaderRetriesFailedFetch(t *testing.T) {
	c, err := rafttest.New(rafttest.Options{Config: raft.Config{TailEntriesMax: 1}})
	if err != nil {
		t.Fatal(err)
	}

	c.Timeout(1)
	c.Settle()
	c.Crash(3, 0, 0)
	for range 5 {
		c.Propose(1, "x")
		c.Settle()
	}

	c.Restart(3)
	failedFetches := 0
	for range 100 {
		if c.Node(1).Fetches() > 0 && failedFetches < 3 {
			failedFetches++
			c.Fetch(1, errors.New("injected disk error"))
		}
		for range c.Packets() {
			c.Deliver(0)
		}
		if failedFetches == 3 {
			c.Settle()
		}
		c.Tick(1)
	}

	if failedFetches != 3 || c.Node(3).Durable() != c.Node(1).Durable() {
		t.Errorf("after %d failed fetches, the last durable entry of node 3 is %v, want %v", failedFetches,
			c.Node(3).Durable(),
			c.Node(1).Durable())
	}
	if err := c.Err(); err != nil {
		t.Error(err)
	}
}
