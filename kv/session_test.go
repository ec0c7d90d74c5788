package kv

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
)

func isError(r Reply, errPrefix string) bool {
	return r.Kind == ReplyError && strings.HasPrefix(r.Text, errPrefix+" ")
}

// describeReply returns a truncated description of r for failure messages.
func describeReply(r Reply) string {
	return fmt.Sprintf("%v %d %.40q %.40q %d", r.Kind, r.Int, r.Bulk, r.Text, len(r.Array))
}

// TestSessionAppliesEachCommandOnce checks duplicate detection within one session (Ongaro's Raft thesis, §6.3).
func TestSessionAppliesEachCommandOnce(t *testing.T) {
	n := []byte("n")
	k := []byte("k")
	incr := AppendIncr(nil, n)
	largeSet := AppendSet(nil, k, make([]byte, SessionReplyBytesMax), FlagGet)

	for _, kind := range stateMachineKinds {
		m := newStateMachine(t, kind)
		got := mustApply(t, m, nil, AppendOpenSession(nil))
		if !reflect.DeepEqual(got[1], intReply(2)) {
			t.Fatalf("%s: OpenSession at index 2 = %+v, want session ID 2", kind, got[1])
		}

		steps := []struct {
			command   []byte
			want      Reply
			errPrefix string
		}{
			{command: AppendSession(nil, 2, 1, 1, incr), want: intReply(1)},
			{command: AppendSession(nil, 2, 1, 1, incr), want: intReply(1)},
			{command: AppendSession(nil, 2, 3, 1, incr), want: intReply(2)},
			{command: AppendSession(nil, 2, 2, 1, incr), want: intReply(3)},
			{command: AppendSession(nil, 2, 3, 1, incr), want: intReply(2)},
			{command: AppendSession(nil, 2, 1, 0, incr), want: intReply(1)},
			{command: AppendSession(nil, 2, 4, 3, AppendGet(nil, n)), want: bulkReply("3")},
			{command: AppendSession(nil, 2, 2, 2, incr), errPrefix: SessionStale},
			{command: AppendSession(nil, 2, 3, 1, incr), want: intReply(2)},
			{command: AppendSession(nil, 1, 9, 1, incr), errPrefix: SessionExpired},
			{command: AppendSession(nil, 2, 5, 3, AppendIncr(nil, k)), want: intReply(1)},
			{command: AppendSession(nil, 2, 6, 3, largeSet), want: bulkReply("1")},
			{
				command: AppendSession(nil, 2, 7, 3, AppendSet(nil, k, []byte("small"), FlagGet)),
				want:    bulkReply(string(make([]byte, SessionReplyBytesMax))),
			},
			{command: AppendSession(nil, 2, 7, 3, largeSet), errPrefix: SessionReplyLost},
			{command: AppendSession(nil, 2, 6, 3, largeSet), want: bulkReply("1")},
			{command: AppendGet(nil, k), want: bulkReply("small")},
			{
				command: AppendSession(nil, 2, 8, 3, AppendIncr(nil, k)),
				want:    errorReply("ERR value is not an integer or out of range"),
			},
			{command: AppendSet(nil, k, []byte("5"), 0), want: okReply},
			{
				command: AppendSession(nil, 2, 8, 3, AppendIncr(nil, k)),
				want:    errorReply("ERR value is not an integer or out of range"),
			},
			{
				command: AppendSession(nil, 2, 9, 3, []byte("rubbish")),
				want:    errorReply("ERR malformed command: version 114, want 1"),
			},
			{command: AppendGet(nil, n), want: bulkReply("3")},
		}

		for i, s := range steps {
			got := mustApply(t, m, s.command)[0]
			if (s.errPrefix != "" && !isError(got, s.errPrefix)) || (s.errPrefix == "" && !reflect.DeepEqual(got, s.want)) {
				t.Errorf("%s: step %d: got reply %s, want reply %s or, if set, an error with the prefix [%s]", kind, i,
					describeReply(got), describeReply(s.want), s.errPrefix)
			}
		}
	}
}

// A session caches at most SessionRepliesMax replies. The state machine rejects further commands of that session until
// the client acknowledges some replies.
func TestFullSessionRejectsCommandsUntilAcknowledged(t *testing.T) {
	m := NewMem()
	mustApply(t, m, AppendOpenSession(nil))
	incr := AppendIncr(nil, []byte("n"))
	for seq := range uint64(SessionRepliesMax) {
		mustApply(t, m, AppendSession(nil, 1, seq, 0, incr))
	}
	got := mustApply(t, m, AppendSession(nil, 1, SessionRepliesMax, 0, incr),
		AppendSession(nil, 1, SessionRepliesMax, 1, incr), AppendSession(nil, 1, SessionRepliesMax, 0, incr))
	if !isError(got[0], SessionFull) {
		t.Errorf("command above the limit = %+v, want %s", got[0], SessionFull)
	}
	for _, r := range got[1:] {
		if !reflect.DeepEqual(r, intReply(SessionRepliesMax+1)) {
			t.Errorf("after an acknowledgement: got %+v, want the integer %d", r, SessionRepliesMax+1)
		}
	}
}

// Once the cached replies of all sessions reach SessionsBytesMax, a command still executes, but its reply is not
// cached.
func TestTotalSizeOfCachedRepliesIsBounded(t *testing.T) {
	m := NewMem()
	mustApply(t, m, AppendOpenSession(nil))
	m.execute.sessions.bytes = SessionsBytesMax - 1
	command := AppendSession(nil, 1, 1, 0, AppendIncr(nil, []byte("n")))
	got := mustApply(t, m, command, command, AppendGet(nil, []byte("n")))
	if got[0].Int != 1 || !isError(got[1], SessionReplyLost) || string(got[2].Bulk) != "1" {
		t.Errorf("got the replies %+v, want 1 for INCR, SessionReplyLost for its retry, and 1 for GET", got)
	}
}

// A GET that reuses the sequence number of a SET receives the cached reply of that SET. A later GET in the same Apply
// call must not mistake that cached reply for the value of the key.
func TestCachedReplyIsNotMistakenForValue(t *testing.T) {
	k := []byte("k")
	oldValue := make([]byte, 2*sharedBytesMin)
	for _, kind := range stateMachineKinds {
		got := mustApply(t, newStateMachine(t, kind), AppendOpenSession(nil), AppendSet(nil, k, oldValue, 0),
			AppendSession(nil, 1, 1, 0, AppendSet(nil, k, []byte("new"), FlagGet)),
			AppendSession(nil, 1, 1, 0, AppendGet(nil, k)), AppendGet(nil, k))
		if len(got[3].Bulk) != len(oldValue) || string(got[4].Bulk) != "new" {
			t.Errorf("%s: the two GETs returned %s and %s, want the cached reply of the SET and then the new value", kind,
				describeReply(got[3]), describeReply(got[4]))
		}
	}
}

// Opening more than SessionsMax sessions evicts the least recently active sessions and deletes their stored records.
func TestLeastRecentlyActiveSessionIsEvicted(t *testing.T) {
	for _, kind := range stateMachineKinds {
		m := newStateMachine(t, kind)
		commands := make([][]byte, SessionsMax)
		for i := range commands {
			commands[i] = AppendOpenSession(nil)
		}

		mustApply(t, m, commands...)
		set := AppendSet(nil, []byte("k"), nil, 0)
		got := mustApply(t, m, AppendSession(nil, 2, 1, 1, set), AppendSession(nil, 1, 1, 1, set),
			AppendOpenSession(nil), AppendOpenSession(nil),
			AppendSession(nil, 3, 1, 1, set), AppendSession(nil, 4, 1, 1, set), AppendSession(nil, 1, 1, 1, set))
		for i, want := range []bool{false, false, false, false, true, true, false} {
			if isError(got[i], SessionExpired) != want {
				t.Errorf("%s: command %d: got reply %+v, want a SessionExpired error: %v", kind, i, got[i], want)
			}
		}

		sessionRecords := 0
		dump := m.(recordLister).records
		if _, err := dump(func(key, _ []byte) error {
			if key[0] != prefixData {
				sessionRecords++
			}
			return nil
		}); err != nil || sessionRecords != SessionsMax+2 {
			t.Errorf("%s: got %d session records (error %v), want %d", kind, sessionRecords, err, SessionsMax+2)
		}
	}
}

// sessionModel is a minimal reference implementation of sessions.
type sessionModel struct {
	data     *Mem // executes the commands after their session header is removed
	index    uint64
	sessions []*modelSession
}

type modelSession struct {
	id, lastActiveIndex, ack uint64
	replies                  map[uint64]Reply
}

// apply returns the expected reply to command or, for a session error, the expected error prefix.
func (m *sessionModel) apply(t *testing.T, command []byte) (want Reply, errPrefix string) {
	m.index++
	var c Command
	if len(command) == 0 || c.Decode(command) != nil || (c.Session == 0 && c.Op != OpOpenSession) {
		return mustApply(t, m.data, command)[0], ""
	}
	if c.Op == OpOpenSession {
		if len(m.sessions) == SessionsMax {
			oldest := slices.MinFunc(m.sessions, func(a, b *modelSession) int {
				return int(a.lastActiveIndex) - int(b.lastActiveIndex)
			})
			m.sessions = slices.DeleteFunc(m.sessions, func(s *modelSession) bool { return s == oldest })
		}
		m.sessions = append(m.sessions, &modelSession{id: m.index, lastActiveIndex: m.index, replies: map[uint64]Reply{}})
		return intReply(int64(m.index)), ""
	}

	position := slices.IndexFunc(m.sessions, func(s *modelSession) bool { return s.id == c.Session })
	if position < 0 {
		return Reply{}, SessionExpired
	}

	s := m.sessions[position]
	s.lastActiveIndex = m.index
	s.ack = max(s.ack, c.Ack)
	for seq := range s.replies {
		if seq < s.ack {
			delete(s.replies, seq)
		}
	}
	if c.Seq < s.ack {
		return Reply{}, SessionStale
	}
	if r, found := s.replies[c.Seq]; found {
		return r, ""
	}

	isRead := c.Op == OpGet || c.Op == OpMGet || c.Op == OpExists
	if !isRead && len(s.replies) == SessionRepliesMax {
		return Reply{}, SessionFull
	}

	c.Session = 0
	r := mustApply(t, m.data, appendCommand(nil, c))[0]
	if !isRead {
		s.replies[c.Seq] = r
	}
	return r, ""
}

// sessionClient generates the commands of one session, including retries and out-of-order commands.
type sessionClient struct {
	id, nextSeq, ack uint64
	commands         map[uint64][]byte
}

// nextCommand returns a random session command: a new one, a retry, or one that skips sequence numbers.
func (c *sessionClient) nextCommand(rng *rand.Rand) []byte {
	seq := c.nextSeq
	switch rng.IntN(4) {
	case 0: // retry
		if c.nextSeq > 0 {
			seq = c.nextSeq - 1 - min(rng.Uint64N(6), c.nextSeq-1)
		}
	case 1: // out of order
		seq += rng.Uint64N(3)
	}

	c.nextSeq = max(c.nextSeq, seq+1)
	if c.commands[seq] == nil {
		for c.commands[seq] == nil {
			c.commands[seq] = randomCommand(rng)
		}
	}
	if rng.IntN(3) == 0 {
		c.ack = max(c.ack, min(seq, c.nextSeq-min(c.nextSeq, 4)))
	}
	return AppendSession(nil, c.id, seq, min(c.ack, seq), c.commands[seq])
}

// checkExactlyOnce applies random session commands to a Pebble state machine and an in-memory state machine,
// interleaved with crashes and restores. Each snapshot stream passes through transform before being restored. The
// returned error describes the first difference from sessionModel.
func checkExactlyOnce(t *testing.T, rng *rand.Rand, rounds int, transform func([]byte) []byte) error {
	fs := vfs.NewCrashableMem()
	onDisk := openTestPebble(t, fs)
	inMemory := NewMem()
	model := &sessionModel{data: NewMem()}
	clients := []*sessionClient{}
	var log [][]byte

	for round := range rounds {
		var commands [][]byte
		for range 1 + rng.IntN(12) {
			switch n := rng.IntN(12); {
			case n == 0:
				clients = append(clients, &sessionClient{id: uint64(len(log) + len(commands) + 1), commands: map[uint64][]byte{}})
				commands = append(commands, AppendOpenSession(nil))
			case n > 2 && len(clients) > 0:
				commands = append(commands, clients[rng.IntN(len(clients))].nextCommand(rng))
			default:
				commands = append(commands, randomCommand(rng))
			}
		}

		log = append(log, commands...)
		pebbleReplies := mustApply(t, onDisk, commands...)
		memReplies := []Reply{}
		for _, c := range commands {
			memReplies = append(memReplies, mustApply(t, inMemory, c)...)
		}

		for i, c := range commands {
			want, errPrefix := model.apply(t, c)
			for _, r := range []Reply{pebbleReplies[i], memReplies[i]} {
				if (errPrefix != "" && !isError(r, errPrefix)) || (errPrefix == "" && !reflect.DeepEqual(r, want)) {
					return fmt.Errorf("round %d: command %x: got reply %s, want reply %s or, if set, an error with the prefix [%s]",
						round, c, describeReply(r), describeReply(want), errPrefix)
				}
			}
		}

		switch rng.IntN(12) {
		case 0: // Restore the in-memory state machine from Pebble.
			inMemory = NewMem()
			mustApply(t, inMemory, log[:rng.IntN(len(log))]...)
			if err := inMemory.Restore(raft.Index(len(log)), bytes.NewReader(transform(streamOf(t, onDisk)))); err != nil {
				return err
			}
		case 1: // Restore a lagging Pebble state machine from the in-memory one.
			fs = vfs.NewCrashableMem()
			onDisk = openTestPebble(t, fs)
			mustApply(t, onDisk, log[:rng.IntN(len(log))]...)
			if err := onDisk.Restore(raft.Index(len(log)), bytes.NewReader(transform(streamOf(t, inMemory)))); err != nil {
				return err
			}
		case 2:
			persist(t, onDisk)
		case 3:
			fs = fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: rng.IntN(101), RNG: rng})
			_ = onDisk.Close()
			onDisk = openTestPebble(t, fs)
			applied, err := onDisk.Applied()
			if err != nil {
				return err
			}
			if remainingLog := log[applied:]; len(remainingLog) > 0 {
				if err := onDisk.Apply(spanOf(applied, remainingLog...), nil); err != nil { // without results, as on a follower
					return err
				}
			}
		}

		if err := compareHashes(onDisk, inMemory); err != nil {
			return fmt.Errorf("round %d: %w", round, err)
		}
	}
	return compareHashes(onDisk, inMemory)
}

func compareHashes(a, b stateMachine) error {
	indexA, hashA, errA := a.Hash()
	indexB, hashB, errB := b.Hash()
	if err := errors.Join(errA, errB); err != nil {
		return err
	}
	if indexA != indexB || hashA != hashB {
		return fmt.Errorf("states differ: %T has hash %v at index %d, but %T has hash %v at index %d", a, hashA, indexA, b,
			hashB, indexB)
	}
	return nil
}

// TestExactlyOnce checks that a retried command is applied once, even across restores and crashes (invariant I16 in
// docs/contributing/testing.md).
func TestExactlyOnce(t *testing.T) {
	for seed := range race.Pick[uint64](4, 1) {
		err := checkExactlyOnce(t, rand.New(rand.NewPCG(seed, 33)), 250, func(stream []byte) []byte { return stream })
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

// checkExactlyOnce must detect a deliberately injected bug: snapshots that omit the sessions.
func TestExactlyOnceDetectsLostSessionTable(t *testing.T) {
	for seed := range uint64(4) {
		err := checkExactlyOnce(t, rand.New(rand.NewPCG(seed, 33)), 250, func(stream []byte) []byte {
			return filterStream(t, stream, func(key []byte) bool { return key[0] == prefixData })
		})
		if err == nil {
			t.Errorf("seed %d: checkExactlyOnce passed although the snapshots omit the sessions, want an error", seed)
		}
	}
}

// Followers apply session commands without producing results, and in different batches than the leader. They must still
// reach the leader's state.
func TestFollowerSessionsMatchLeader(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	leader := NewMem()
	followers := []stateMachine{NewMem(), openTestPebble(t, vfs.NewMem())}
	c := &sessionClient{id: 1, commands: map[uint64][]byte{}}
	mustApply(t, leader, AppendOpenSession(nil))
	log := [][]byte{AppendOpenSession(nil)}
	for range 1500 {
		log = append(log, c.nextCommand(rng))
		mustApply(t, leader, log[len(log)-1])
	}

	for _, m := range followers {
		for offset := 0; offset < len(log); {
			n := 1 + rng.IntN(min(40, len(log)-offset))
			if err := m.Apply(spanOf(raft.Index(offset), log[offset:offset+n]...), nil); err != nil {
				t.Fatal(err)
			}
			offset += n
		}
		requireSameHash(t, leader, m)
	}
}

// recordLister is a state machine that lists its data and session records.
type recordLister interface {
	records(func(key, value []byte) error) (raft.Index, error)
}
