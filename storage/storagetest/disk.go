package storagetest

import "github.com/raftmark/raftmark/raft"

// Log is the interface under test. It mirrors replica.Log, which storage must not import.
type Log interface {
	Load() (raft.LogState, error)
	Append(hs *raft.HardState, spans []raft.Span) (wait func() error, err error)
	Read(after, upto raft.Index, bytesMax int) (raft.Span, error)
	Compact(upto raft.Snapshot) error
	Close() error
}

// Disk is the storage on which a log is opened.
type Disk struct {
	// Open opens the log from the disk's current contents. At most one log is open at a time. Required.
	Open func() (Log, error)
	// Crash returns the disk as it would be after a power loss now. All durable data survives. Each implementation-defined
	// unit of unsynced data survives with the given probability in percent, and seed seeds the random choices. The
	// original disk is not used afterwards, except to close its log. Crash is nil if the disk cannot crash.
	Crash func(percent int, seed uint64) Disk
	// Fail makes every later write and sync fail with an error that wraps err. It is nil if the disk cannot fail.
	Fail func(err error)
}
