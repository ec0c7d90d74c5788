package simworld

import (
	"encoding/binary"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// Log is a log with a prefix hash (sum) at every index. Two logs with the same hash at an index are identical up to it,
// including their compacted entries.
type Log struct {
	First    raft.EntryID // last compacted entry; the log starts after it
	firstSum uint64
	Entries  []raft.Entry
	sums     []uint64
	// Configurations holds the configuration as of First, followed by those in later entries. The last element is the
	// configuration in effect (§6).
	Configurations []raft.ConfigurationAt
}

// LastIndex returns the index of the last entry, or of First.
func (l *Log) LastIndex() raft.Index { return l.First.Index + raft.Index(len(l.Entries)) }

// Last returns the ID of the last entry, or First.
func (l *Log) Last() raft.EntryID { return l.ID(l.LastIndex()) }

// Reaches reports whether index is in [First, Last].
func (l *Log) Reaches(index raft.Index) bool { return index >= l.First.Index && index <= l.LastIndex() }

// ID returns the ID of the entry at index. It requires Reaches(index).
func (l *Log) ID(index raft.Index) raft.EntryID {
	if index == l.First.Index {
		return l.First
	}
	return raft.EntryID{Term: l.entry(index).Term, Index: index}
}

func (l *Log) entry(index raft.Index) *raft.Entry { return &l.Entries[index-l.First.Index-1] }

// holds reports whether id is in the log or equals First.
func (l *Log) holds(id raft.EntryID) bool { return l.Reaches(id.Index) && l.ID(id.Index) == id }

// sum returns the prefix hash up to index, and whether the log reaches index.
func (l *Log) sum(index raft.Index) (uint64, bool) {
	switch {
	case !l.Reaches(index):
		return 0, false
	case index == l.First.Index:
		return l.firstSum, true
	default:
		return l.sums[index-l.First.Index-1], true
	}
}

// has reports whether the log's prefix hash at index is sum. Compacted entries are committed, so they always match.
func (l *Log) has(index raft.Index, sum uint64) bool {
	own, reaches := l.sum(index)
	return index < l.First.Index || (reaches && own == sum)
}

// Store appends a span, after removing the entries above its Prev.
func (l *Log) Store(s raft.Span) error {
	if len(s.Entries) == 0 {
		return nil
	}
	if !l.holds(s.Prev) {
		return fmt.Errorf("span after %v stored in a log (%v, %v]", s.Prev, l.First, l.Last())
	}

	l.Truncate(s.Prev.Index)
	sum, _ := l.sum(s.Prev.Index)
	for i := range s.Entries {
		e := &s.Entries[i]
		sum = sumEntry(sum, e)
		l.Entries = append(l.Entries, *e)
		l.sums = append(l.sums, sum)
		if e.Kind == raft.EntryConfig {
			c, err := raft.DecodeConfiguration(e.Data)
			if err != nil {
				return fmt.Errorf("configuration at %d: %w", l.LastIndex(), err)
			}
			l.Configurations = append(l.Configurations, raft.ConfigurationAt{Index: l.LastIndex(), Configuration: c})
		}
	}

	return nil
}

// Truncate removes the entries above index. It requires Reaches(index).
func (l *Log) Truncate(index raft.Index) {
	n := index - l.First.Index
	l.Entries = l.Entries[:n]
	l.sums = l.sums[:n]
	for c := len(l.Configurations); c > 1 && l.Configurations[c-1].Index > index; c-- {
		l.Configurations = l.Configurations[:c-1]
	}
}

// begin makes the log start after a snapshot with the given prefix hash. If the log contains the snapshot's last entry,
// later entries stay. Otherwise the snapshot replaces the whole log.
func (l *Log) begin(s raft.Snapshot, sum uint64) {
	as := raft.ConfigurationAt{Index: s.ConfigurationIndex, Configuration: s.Configuration}
	switch has, there := l.sum(s.Last.Index); {
	case s.Last.Index <= l.First.Index:
	case there && has == sum:
		n := s.Last.Index - l.First.Index
		l.Entries, l.sums = append([]raft.Entry(nil), l.Entries[n:]...), append([]uint64(nil), l.sums[n:]...)
		l.First = s.Last
		l.firstSum = sum
		for len(l.Configurations) > 1 && l.Configurations[1].Index <= s.Last.Index {
			l.Configurations = l.Configurations[1:]
		}
		l.Configurations[0] = as
	default:
		*l = Log{First: s.Last, firstSum: sum, Configurations: []raft.ConfigurationAt{as}}
	}
}

// Configuration returns the latest configuration, which is the one in effect (§6).
func (l *Log) Configuration() raft.ConfigurationAt { return l.Configurations[len(l.Configurations)-1] }

// ConfigurationAt returns the configuration in effect at index.
func (l *Log) ConfigurationAt(index raft.Index) raft.ConfigurationAt {
	return asOf(l.Configurations, index)
}

// asOf returns the last configuration in a sorted list that is at or before index, or else the first.
func asOf(list []raft.ConfigurationAt, index raft.Index) raft.ConfigurationAt {
	i := len(list) - 1
	for i > 0 && list[i].Index > index {
		i--
	}
	return list[i]
}

// Span returns a copy of the entries (after, upto]. It requires Reaches(after) and Reaches(upto).
func (l *Log) Span(after, upto raft.Index) raft.Span {
	s := raft.Span{Prev: l.ID(after)}
	if upto > after {
		s.Entries = append(s.Entries, l.Entries[after-l.First.Index:upto-l.First.Index]...)
	}
	return s
}

// Read returns entries from (after, upto]: at least one, and as many as fit in bytesMax.
func (l *Log) Read(after, upto raft.Index, bytesMax int) (raft.Span, error) {
	switch {
	case after < l.First.Index:
		return raft.Span{}, fmt.Errorf("read (%d, %d] of a log that begins after %v: %w", after, upto, l.First,
			raft.ErrCompacted)
	case after >= upto || upto > l.LastIndex():
		return raft.Span{}, fmt.Errorf("read (%d, %d] of a log that ends at %v: %w", after, upto, l.Last(),
			raft.ErrOutOfRange)
	}

	bytes := 0
	end := after
	for end < upto {
		bytes += l.entry(end + 1).Size()
		if bytes > bytesMax && end > after {
			break
		}
		end++
	}
	return l.Span(after, end), nil
}

// clone returns a copy that shares nothing but the entries' data.
func (l *Log) clone() Log {
	c := *l
	c.Entries = append([]raft.Entry(nil), l.Entries...)
	c.sums = append([]uint64(nil), l.sums...)
	c.Configurations = append([]raft.ConfigurationAt(nil), l.Configurations...)
	return c
}

// sumEntry extends a hash with an entry.
func sumEntry(sum uint64, e *raft.Entry) uint64 {
	sum = Mix(sum, uint64(e.Term)<<8|uint64(e.Kind))
	data := e.Data
	for len(data) >= 8 {
		sum = Mix(sum, binary.LittleEndian.Uint64(data))
		data = data[8:]
	}
	rest := uint64(len(e.Data)) << 56
	for i, b := range data {
		rest |= uint64(b) << (8 * i)
	}
	return Mix(sum, rest)
}

// Mix mixes a value into a hash, using the MurmurHash3 finalizer.
func Mix(sum, value uint64) uint64 {
	sum ^= value * 0x9e3779b97f4a7c15
	sum ^= sum >> 33
	sum *= 0xff51afd7ed558ccd
	sum ^= sum >> 33
	return sum*0xc4ceb9fe1a85ec53 + 0x2545f4914f6cdd1d
}

// sumBytes returns a hash of b.
func sumBytes(b []byte) uint64 { return sumEntry(uint64(len(b)), &raft.Entry{Data: b}) }

// SumMessage returns a hash of a message's shared data, to detect modification in flight.
func SumMessage(m *raft.Message) uint64 {
	sum := Mix(uint64(m.Span.Prev.Term), uint64(m.Span.Prev.Index))
	for i := range m.Span.Entries {
		sum = sumEntry(sum, &m.Span.Entries[i])
	}
	if m.Chunk != nil {
		sum = Mix(Mix(sum, m.Chunk.Offset), sumBytes(m.Chunk.Data))
	}
	return sum
}
