package kv

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/allocation"
)

// replyLimiter is a state machine that can limit the memory that it uses for replies.
type replyLimiter interface {
	ReadWithin(command []byte, limit int) ([]byte, int, error)
	LimitReplies(available func() int)
}

func TestReadWithinReturnsOnlySizeOfOversizedReply(t *testing.T) {
	largeKey := []byte("big")
	smallKey := []byte("small")
	missingKey := []byte("none")
	for _, kind := range stateMachineKinds {
		m := newPopulatedStateMachine(t, kind, rand.New(rand.NewPCG(1, 1)), 0)
		mustApply(t, m, AppendSet(nil, largeKey, make([]byte, 512<<10), 0), AppendSet(nil, smallKey, []byte("v"), 0))
		limiter := m.(replyLimiter)
		for _, c := range [][]byte{AppendGet(nil, largeKey),
			AppendMGet(nil, smallKey, largeKey, missingKey, smallKey, largeKey)} {
			want, _ := m.Read(c)
			allocation.AtMost(t, 128<<10, func() {
				if reply, size, err := limiter.ReadWithin(c, 1000); reply != nil || size != len(want) || err != nil {
					t.Errorf("%s: ReadWithin = reply of %d bytes, size %d, error %v; want no reply and size %d", kind, len(reply),
						size, err, len(want))
				}
			})
			if reply, _, _ := limiter.ReadWithin(c, len(want)-1); reply != nil {
				t.Errorf("%s: ReadWithin returned a reply that exceeds the limit", kind)
			}
			if reply, _, err := limiter.ReadWithin(c, len(want)); err != nil || !bytes.Equal(reply, want) {
				t.Errorf("%s: ReadWithin at the exact limit = %d bytes, %v, want the same reply as Read", kind, len(reply), err)
			}
		}

		limiter.LimitReplies(func() int { return 4 << 20 })
		mget := AppendMGet(nil, smallKey, largeKey, missingKey, largeKey, smallKey, largeKey)
		want, _ := m.Read(mget)
		for i, got := range mustApply(t, m, AppendGet(nil, smallKey), mget, mget, mget, AppendGet(nil, smallKey))[1:4] {
			if fits := i < 2; bytes.Equal(AppendReply(nil, got), want) != fits || (got.Text == ReplyOmitted) == fits {
				t.Errorf("%s: MGET %d: got %v %q, want full replies to MGETs 0 and 1, and ReplyOmitted for MGET 2", kind, i,
					got.Kind, got.Text)
			}
		}

		reply, _, _ := limiter.ReadWithin(AppendMGet(nil, slices.Repeat([][]byte{largeKey}, 40)...), 1000)
		if got, err := DecodeReply(reply); err != nil || !isError(got, "ERR") {
			t.Errorf("%s: MGET with a reply above ReplyBytesMax: got reply kind %v (decode error %v), want an error reply",
				kind, got.Kind, err)
		}
	}
}

// The limit on reply memory is local to a node, so the limit must not affect the replicated state. The replicated state
// includes the cached replies of client sessions.
func TestLimitRepliesOmitsRepliesWithoutChangingState(t *testing.T) {
	k := []byte("k")
	value := bytes.Repeat([]byte("v"), 10_000)
	for _, kind := range stateMachineKinds {
		unlimited := newPopulatedStateMachine(t, kind, rand.New(rand.NewPCG(1, 1)), 0)
		limited := newPopulatedStateMachine(t, kind, rand.New(rand.NewPCG(1, 1)), 0)
		limited.(replyLimiter).LimitReplies(func() int { return 25_000 })
		mustApply(t, limited, AppendOpenSession(nil), AppendSet(nil, k, value, 0))
		session := uint64(mustApply(t, unlimited, AppendOpenSession(nil), AppendSet(nil, k, value, 0))[0].Int)
		setNX := AppendSet(nil, k, value, FlagNX|FlagGet)
		steps := []struct {
			command []byte
			omitted bool
		}{
			{AppendMGet(nil, k, k), false},
			{AppendMGet(nil, k), true},
			{AppendGet(nil, k), true},
			{AppendSession(nil, session, 1, 0, AppendGet(nil, k)), true},
			{setNX, true},
			{AppendSession(nil, session, 2, 0, setNX), true},
			{AppendSession(nil, session, 2, 0, setNX), true},
			{AppendSet(nil, k, []byte("small"), FlagGet), false},
			{AppendGet(nil, k), false},
		}

		var commands [][]byte
		for _, step := range steps {
			commands = append(commands, step.command)
		}

		got := mustApply(t, limited, commands...)
		want := mustApply(t, unlimited, commands...)
		for i, step := range steps {
			if step.omitted {
				want[i] = Reply{Kind: ReplyError, Text: ReplyOmitted}
			}
			if !bytes.Equal(AppendReply(nil, got[i]), AppendReply(nil, want[i])) {
				t.Errorf("%s: command %d: got reply kind %v (text %q), want reply kind %v", kind, i, got[i].Kind, got[i].Text,
					want[i].Kind)
			}
		}

		_, limitedHash, _ := limited.Hash()
		if _, unlimitedHash, _ := unlimited.Hash(); limitedHash != unlimitedHash {
			t.Errorf("%s: the reply limit changed the state hash", kind)
		}
		if retryReply := mustApply(t, limited, AppendSession(nil, session, 2, 0, setNX))[0]; !bytes.Equal(retryReply.Bulk,
			value) {
			t.Errorf("%s: retry of a command whose reply was omitted: got %v %q, want the full cached reply", kind,
				retryReply.Kind, retryReply.Text)
		}
	}
}
