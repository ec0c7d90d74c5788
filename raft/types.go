package raft

import "fmt"

// NodeID identifies a server permanently. It is never reused, not even after the server loses its disk. Zero is not a
// valid ID.
type NodeID uint64

// None is the zero NodeID: no known leader, or no vote cast.
const None NodeID = 0

// Term is a logical clock (§5.1). Zero is the term before the first election.
type Term uint64

// Index is a position in the log. The first entry has index 1; zero is the position before it.
type Index uint64

// EntryID identifies an entry. By Log Matching (§5.3), two logs that contain the same EntryID are identical up to it.
// The zero EntryID is the end of an empty log.
type EntryID struct {
	Term  Term
	Index Index
}

// String returns the form "term.index", as used in scripts and logs.
func (id EntryID) String() string { return fmt.Sprintf("%d.%d", id.Term, id.Index) }

// UpToDate reports whether a log that ends in id is at least as up-to-date as one that ends in other (§5.4.1):
// the later last term wins; with equal terms the longer log does.
func (id EntryID) UpToDate(other EntryID) bool {
	if id.Term != other.Term {
		return id.Term > other.Term
	}
	return id.Index >= other.Index
}

// EntryKind is the type of an entry. Its values are part of the wire and disk formats.
type EntryKind uint8

const (
	// EntryCommand carries a command for the replicated state machine.
	EntryCommand EntryKind = 1
	// EntryNoop is the blank entry that a leader appends at the start of its term (§8).
	EntryNoop EntryKind = 2
	// EntryConfig carries a cluster configuration (§6).
	EntryConfig EntryKind = 3
)

// String returns the kind's name.
func (k EntryKind) String() string {
	switch k {
	case EntryCommand:
		return "command"
	case EntryNoop:
		return "noop"
	case EntryConfig:
		return "config"
	default:
		return fmt.Sprintf("EntryKind(%d)", uint8(k))
	}
}

// Entry is one log entry. Its index follows from its position in a [Span]. Data is immutable and may be shared.
type Entry struct {
	Term Term
	Kind EntryKind
	Data []byte
}

// Span is a run of consecutive entries, together with the ID of the entry that precedes them. It covers the range
// (Prev.Index, Last().Index]. The slice is immutable and may be shared.
type Span struct {
	Prev    EntryID
	Entries []Entry
	// Encoded, if not nil, caches AppendEntries(nil, Entries) for the log write and all messages. It is immutable. Code
	// that changes Entries must clear it.
	Encoded []byte
}

// LastIndex returns the index of the span's last entry, or Prev.Index when it has none.
func (s Span) LastIndex() Index { return s.Prev.Index + Index(len(s.Entries)) }

// Last returns the EntryID of the span's last entry, or Prev when it has none.
func (s Span) Last() EntryID {
	if len(s.Entries) == 0 {
		return s.Prev
	}
	return EntryID{Term: s.Entries[len(s.Entries)-1].Term, Index: s.LastIndex()}
}

// After returns the part of the span in (index, LastIndex()]. It requires Prev.Index <= index <= LastIndex(). The
// result shares the receiver's entries, and keeps Encoded only if no entry was removed.
func (s Span) After(index Index) Span {
	n := int(index - s.Prev.Index)
	if n == 0 {
		return s
	}
	return Span{Prev: EntryID{Term: s.Entries[n-1].Term, Index: index}, Entries: s.Entries[n:]}
}

// HardState is the state that a server must persist before it responds to RPCs (Figure 2, "persistent state"). It also
// holds the commit index, as an optimization for restarts. The stored commit index never exceeds the last stored entry.
type HardState struct {
	Term   Term
	Vote   NodeID
	Commit Index
	// Recover, if not zero, means that this server lost the end of its log, which was once durable up to this entry. The
	// server neither votes nor campaigns until it has caught up with a leader.
	Recover EntryID
}

// Size returns the entry's size for all byte limits: its data plus EntryOverheadBytes.
func (e Entry) Size() int { return len(e.Data) + EntryOverheadBytes }

// EntryOverheadBytes is the fixed overhead that byte limits charge per entry.
const EntryOverheadBytes = 32

// LogState is what stable storage holds when a server starts.
type LogState struct {
	HardState HardState
	// First is the last compacted entry, or zero. The log starts after it.
	First EntryID
	// Configuration is the configuration as of First, from the entry at ConfigurationIndex. If First is zero, it is the
	// cluster's initial configuration, or zero on a server that joined later.
	Configuration      Configuration
	ConfigurationIndex Index
	// Last is the last entry stored, or First when there is none. Invariant: First.Index <= Last.Index.
	Last EntryID
}

// Changes reports whether compacting up to a snapshot would change the log: either the snapshot is beyond First, or it
// has a zero Last and stores the initial configuration for the first time.
func (s LogState) Changes(upto Snapshot) bool {
	begins := upto.Last == EntryID{} && s.First == EntryID{} && s.Configuration.IsZero() && !upto.Configuration.IsZero()
	return begins || upto.Last.Index > s.First.Index
}

// Snapshot is the metadata of a state machine snapshot (§7, Figure 13). Last is the last included entry.
type Snapshot struct {
	Last EntryID
	// Configuration is the configuration as of Last, from the entry at ConfigurationIndex. Index 0 means the cluster's
	// initial configuration.
	Configuration      Configuration
	ConfigurationIndex Index
}

// Chunk is one part of a snapshot in transfer (Figure 13). Its data is immutable.
type Chunk struct {
	Snapshot Snapshot
	Offset   uint64 // position of Data in the stream
	Data     []byte
	Done     bool // this is the last chunk
}

// ChunkOverheadBytes is the fixed overhead that byte limits charge per chunk.
const ChunkOverheadBytes = 64
