package saturation

import (
	"testing"

	"github.com/raftmark/raftmark/loadgen"
)

// instantTarget is a target that completes every operation immediately.
type instantTarget struct{ loadgen.Target }

func (instantTarget) Submit(op *loadgen.Op, done func(*loadgen.Op)) { done(op) }

// An attempt is one measurement at one rate, and each attempt writes keys with its own prefix. Reads are spread evenly
// over the keys written by the current attempt and by all earlier attempts.
func TestReadsCoverTheKeysOfAllAttempts(t *testing.T) {
	target := wholeState{Target: instantTarget{}}
	for _, prefix := range []string{"a", "b"} {
		attempt := newAttempt(func(e *loadgen.Entry) {
			e.Kind = loadgen.Set
			e.Key = e.Seq
		})
		for e := range attempt.ops.All() {
			attempt.noteReadable(e)
		}
		attempt.workload.KeyPrefix, target.earlier = prefix, append(target.earlier, attempt)
	}

	readsByPrefix := map[byte]int{}
	// Sequence numbers average 4000, the operation count of each earlier attempt.
	for seq := uint64(2400); seq < 5600; seq++ {
		for _, kind := range []loadgen.OpKind{loadgen.Get, loadgen.Set} {
			originalKey := loadgen.Workload{KeyPrefix: "c"}.Key(seq)
			target.Submit(&loadgen.Op{Seq: seq, Kind: kind, Key: []byte(originalKey)}, func(op *loadgen.Op) {
				if key, _ := loadgen.KeyNumber(op.Key); kind == loadgen.Get && !sampled(key) && !sampled(seq) {
					readsByPrefix[op.Key[0]]++
				} else if string(op.Key) != originalKey {
					t.Fatalf("%v of key %s was redirected to key %s, want the key unchanged", kind, originalKey, op.Key)
				}
			})
		}
	}

	for _, prefix := range []byte("abc") {
		if n := readsByPrefix[prefix]; n < 900 || n > 1100 {
			t.Errorf("key prefix %c: got %d reads, want about 1000 (a third of all reads)", prefix, n)
		}
	}
}

func TestReadsAvoidTheKeysOfUnacknowledgedWrites(t *testing.T) {
	outcomes := []loadgen.Outcome{loadgen.OK, loadgen.Shed, loadgen.Failed, loadgen.Unknown, loadgen.OK}
	attempt := newAttempt(func(e *loadgen.Entry) {
		e.Kind = loadgen.Set
		e.Key = e.Seq
		e.Outcome = outcomes[e.Seq%5]
	})

	for e := range attempt.ops.All() {
		attempt.noteReadable(e)
	}

	target := wholeState{earlier: []*heldPoint{attempt}}
	redirected := 0
	for seq := range uint64(1000) {
		op := &loadgen.Op{Seq: seq, Kind: loadgen.Get}
		target.spread(op)
		if op.Key == nil {
			continue
		}

		redirected++
		if key, _ := loadgen.KeyNumber(op.Key); outcomes[key%5] != loadgen.OK {
			t.Fatalf("a read chose key %d, whose write was %v", key, outcomes[key%5])
		}
	}

	if redirected == 0 {
		t.Error("no read chose a key of the earlier attempt")
	}
}
