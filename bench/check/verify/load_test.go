package verify

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/loadgen"
)

// Every third write goes to key 0, which is too large. The other keys have two writes each.
func TestEachKeyIsInOneSmallPartOrSkipped(t *testing.T) {
	for _, dist := range []loadgen.KeyDist{loadgen.KeysUniform, loadgen.KeysSequential} {
		l := New(loadgen.Options{Workload: loadgen.Workload{KeyDist: dist}}, nil)
		l.partOps = 100
		l.KeyOpsMax = 500
		for seq := range uint64(3000) {
			key := (seq/3 + 1) * min(1, seq%3)
			l.Trace.Record(&loadgen.Op{
				Seq:      seq,
				Kind:     loadgen.Set,
				Key:      []byte(l.options.Workload.Key(key)),
				Intended: time.Duration(seq),
			})
		}

		var ops, keys int
		skipped, err := l.EachPart(func(part *check.History) error {
			ops, keys = ops+len(part.Ops), keys+len(part.WrittenKeys())
			if len(part.Ops) > 150 {
				t.Errorf("%s: got a part of %d operations, want at most 150", dist, len(part.Ops))
			}
			return nil
		})

		got := [...]int64{skipped.Keys, skipped.Ops, skipped.Acked}
		if want := [...]int64{1, 1000, 1000}; err != nil || got != want || ops != 2000 || keys != 1000 {
			t.Errorf("%s: got %d operations on %d keys, %+v and error %v, want 2000 on 1000 and %+v",
				dist, ops, keys, got, err, want)
		}
	}
}

type countingStore struct{ blocks int }

func (s *countingStore) Put(block []byte) func() []byte {
	s.blocks++
	return func() []byte { return block }
}

// The hash keeps the hot key with its neighbors in the first two passes.
func TestHotKeyIsCopiedAtMostTwice(t *testing.T) {
	store := &countingStore{}
	l := New(loadgen.Options{Workload: loadgen.Workload{KeyDist: loadgen.KeysLatest}}, store)
	l.partOps = 100
	l.KeyOpsMax = 500
	for seq := range uint64(20_000) {
		l.Trace.Record(&loadgen.Op{Seq: seq, Kind: loadgen.Set, Key: []byte(l.options.Workload.Key(min(seq, 50)))})
	}
	recorded := store.blocks
	skipped, err := l.EachPart(func(*check.History) error { return nil })
	if copied := store.blocks - recorded; err != nil || skipped.Keys != 1 || copied > 2*recorded {
		t.Errorf("got %d copies of %d blocks, %+v and error %v, want two each and one key", copied, recorded, skipped, err)
	}
}
