package loadgen

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// shuffledTrace has several blocks of entries with arbitrary fields, which it also returns in the order of scheduling.
func shuffledTrace(store Store) (*Trace, []Entry) {
	random := rand.New(rand.NewPCG(1, 2))
	entries := make([]Entry, 10_000)
	for i := range entries {
		at := time.Duration(i/2) * time.Millisecond
		entries[i] = Entry{
			Seq:        uint64(i),
			Intended:   at,
			Dispatched: at + 1,
			Sent:       -1,
			Done:       at + time.Duration(1<<random.IntN(30)),
			Deadline:   Forever - time.Duration(i%3),
			Key:        random.Uint64(),
			Value:      random.Int64() - 2,
			Old:        ValueNone,
			Node:       uint64(i % 5),
			Attempts:   uint16(i * 7),
			Redirects:  uint16(i),
			Kind:       OpKind(i % 4),
			Outcome:    Outcome(i / 4 % 4),
			Origin:     uint8(i % OriginsMax),
			Swapped:    i%7 == 0,
			flags:      uint8(i),
		}
	}

	trace := NewStoredTrace(1, store)
	for _, e := range slices.SortedFunc(slices.Values(entries), func(a, b Entry) int { return int(a.Done - b.Done) }) {
		trace.add(&e)
	}
	return trace, entries
}

func TestTraceYieldsAnyWindowInOrderOfScheduling(t *testing.T) {
	trace, entries := shuffledTrace(nil)
	for _, w := range [][2]time.Duration{{0, Forever}, {time.Second, 3 * time.Second}, {time.Second, time.Second}} {
		var got []Entry
		for e := range trace.Between(w[0], w[1]) {
			got = append(got, *e)
		}
		want := slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return e.Done < w[0] || e.Intended >= w[1] })
		if !slices.Equal(got, want) {
			t.Errorf("window %v: got %d entries that differ from the %d recorded", w, len(got), len(want))
		}
	}
	for i, part := range trace.Split(3, func(key uint64) int { return int(key % 3) }) {
		want := slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return int(e.Key%3) != i })
		if !slices.Equal(part.Entries(), want) {
			t.Errorf("part %d differs from the %d entries of its keys", i, len(want))
		}
	}
}

type unreadableStore struct{}

func (unreadableStore) Put([]byte) func() []byte { return func() []byte { return nil } }

func TestUnreadableBlockCountsAsDropped(t *testing.T) {
	trace, _ := shuffledTrace(unreadableStore{})
	if part := trace.Split(1, func(uint64) int { return 0 })[0]; trace.Dropped() == 0 || part.Dropped() == 0 {
		t.Errorf("got %d dropped, and %d in the part, want more than 0", trace.Dropped(), part.Dropped())
	}
}

func BenchmarkTraceRecord(b *testing.B) {
	op := &Op{Kind: Set, Key: []byte(Workload{}.Key(7))}
	trace := NewTrace(1, 1<<62)
	for b.Loop() {
		op.Seq = op.Seq + 1
		op.Intended = op.Intended + 100_000
		op.Dispatched = op.Intended + 30_000
		op.Sent = op.Intended + 40_000
		op.Done = op.Intended + 900_000
		trace.Record(op)
	}
}
