package raft

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// tailModel compares the in-memory log tail, which is stored in chunks, with a plain slice. It also records the spans
// (ranges of entries) that the tail has returned.
type tailModel struct {
	t             *testing.T
	rng           *rand.Rand
	tail          tail
	prev          EntryID
	entries       []Entry
	commit        Index
	term          Term
	returnedSpans []returnedSpan
}

type returnedSpan struct{ span, want Span }

func (m *tailModel) last() Index { return m.prev.Index + Index(len(m.entries)) }

func (m *tailModel) id(index Index) EntryID {
	if index == m.prev.Index {
		return m.prev
	}
	return EntryID{Term: m.entries[index-m.prev.Index-1].Term, Index: index}
}

// randomIndex returns a random index in [from, to].
func (m *tailModel) randomIndex(from, to Index) Index {
	return from + Index(m.rng.IntN(int(to-from)+1))
}

func (m *tailModel) append() {
	entries := make([]Entry, 1+m.rng.IntN([]int{3, 40, 1500}[m.rng.IntN(3)]))
	for i := range entries {
		entries[i] = Entry{Term: m.term, Data: make([]byte, 1+m.rng.IntN(600))}
	}
	m.tail.append(Span{Prev: m.tail.last(), Entries: entries})
	m.entries = slices.Concat(m.entries, entries)
}

// truncate drops uncommitted entries, often exactly at a chunk boundary.
func (m *tailModel) truncate() {
	m.term++
	newLast := m.randomIndex(m.commit, m.last())
	for _, c := range m.tail.chunks {
		if c.prev >= m.commit && m.rng.IntN(2) == 0 {
			newLast = c.prev
		}
	}
	m.tail.truncate(newLast)
	m.entries = slices.Clone(m.entries[:newLast-m.prev.Index])
}

func (m *tailModel) evict() {
	entriesMax := m.rng.IntN(2000)
	bytesMax := m.rng.IntN(600 << 10)
	uncommittedCount := int(m.last() - m.commit)
	uncommittedBytes := entriesSize(m.entries[m.commit-m.prev.Index:])
	m.tail.forget(m.commit, entriesMax, bytesMax, uncommittedCount, uncommittedBytes)
	bytes := entriesSize(m.entries)
	n := 0
	for m.prev.Index+Index(n) < m.commit && (len(m.entries)-n-uncommittedCount > entriesMax ||
		bytes-uncommittedBytes > bytesMax) {
		bytes -= m.entries[n].Size()
		n++
	}
	m.prev = m.id(m.prev.Index + Index(n))
	m.entries = m.entries[n:]
}

// read calls tail.message and tail.span for a random range. The message must contain as many entries as the limits
// allow.
func (m *tailModel) read() {
	after := m.randomIndex(m.prev.Index, m.last())
	upto := m.randomIndex(after, m.last())
	entriesMax := 1 + m.rng.IntN(3000)
	bytesMax := m.rng.IntN(1 << 20)
	n := 0
	bytes := 0
	for rest := m.entries[after-m.prev.Index : upto-m.prev.Index]; n < min(len(rest), entriesMax); n++ {
		if size := rest[n].Size(); n > 0 && bytes+size > bytesMax {
			break
		}
		bytes += rest[n].Size()
	}

	want := Span{Prev: m.id(after), Entries: m.entries[after-m.prev.Index:][:n]}
	message, size := m.tail.message(after, upto, entriesMax, bytesMax)
	if len(message.Entries) != n || size != bytes || cap(message.Entries) != n {
		m.t.Fatalf("message for range (%d, %d]: got %d entries and %d bytes, want %d entries and %d bytes",
			after, upto, len(message.Entries), size, n, bytes)
	}

	span, _ := m.tail.span(after, upto, entriesMax, bytesMax)
	if (len(span.Entries) == 0) != (n == 0) || len(span.Entries) > n {
		m.t.Fatalf("span for range (%d, %d]: got %d entries, want 1 to %d", after, upto, len(span.Entries), n)
	}
	m.returnedSpans = append(m.returnedSpans, returnedSpan{message, want}, returnedSpan{span, want})
}

func (m *tailModel) check() {
	t := &m.tail
	if t.prev != m.prev || t.length != len(m.entries) || t.bytes != entriesSize(m.entries) || t.last() != m.id(m.last()) {
		m.t.Fatalf("got range (%v, %v] with %d bytes, want range (%v, %v]", t.prev, t.last(), t.bytes, m.prev, m.id(m.last()))
	}
	for i := m.prev.Index; i <= m.last(); i += 1 + Index(m.rng.IntN(37)) {
		if !t.hasTerm(i) || t.id(i) != m.id(i) {
			m.t.Fatalf("entry %d is %v, want %v", i, t.id(i), m.id(i))
		}
	}
}

// The chunked tail behaves like a single slice, and the spans that it has returned never change.
func TestTailMatchesSliceModel(t *testing.T) {
	for seed := range uint64(40) {
		m := &tailModel{t: t, rng: rand.New(rand.NewPCG(seed, 1)), term: 1}
		if seed%2 == 0 { // start from a snapshot
			m.prev = EntryID{Term: 1, Index: Index(seed)}
			m.commit = m.prev.Index
			m.tail.prev = m.prev
		}

		steps := []func(){m.append, m.append, m.truncate, m.evict, m.read, m.read}
		for range 120 {
			steps[m.rng.IntN(len(steps))]()
			m.commit = m.randomIndex(m.commit, m.last())
			m.check()
		}

		for _, r := range m.returnedSpans {
			for i := range r.span.Entries {
				if got, want := r.span.Entries[i], r.want.Entries[i]; got.Term != want.Term || &got.Data[0] != &want.Data[0] {
					t.Fatalf("seed %d: entry %d of the span after %v has changed", seed, i, r.span.Prev)
				}
			}
		}
	}
}

// A leader that repeatedly overwrites entries must not be able to fill the follower's memory.
func TestTruncatedEntriesAreReleased(t *testing.T) {
	var logTail tail
	for term := Term(1); term <= 100; term++ {
		entries := make([]Entry, 1000)
		for i := range entries {
			entries[i] = Entry{Term: term, Data: make([]byte, 1000)}
		}
		logTail.append(Span{Prev: logTail.last(), Entries: entries})
		logTail.truncate(logTail.lastIndex() - 999)
	}
	retainedBytes := 0
	for _, c := range logTail.chunks {
		retainedBytes += c.bytes
	}
	if retainedBytes > 2*logTail.bytes {
		t.Errorf("the chunks retain %d KiB for %d KiB of live entries, want at most twice the live size", retainedBytes>>10,
			logTail.bytes>>10)
	}
}
