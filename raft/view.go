package raft

// View is an immutable snapshot of a state machine as of one index. Its methods may be called from any goroutine, one
// at a time, concurrently with the state machine's methods.
type View interface {
	// Index returns the index of the last entry in the view.
	Index() Index
	// Persist makes the state up to Index durable in the state machine. After it returns nil, no crash reverts the state
	// machine below Index, so the log may be compacted up to Index.
	Persist() error
	// Written returns the bytes that the state machine wrote to disk for this view's last Persist, including background
	// writes since the previous Persist. The driver uses it as the cost of a compaction.
	Written() int
	// Stream calls the write function with successive pieces of the serialized state, from which any state machine of the
	// same kind can be restored. It returns the first error from that function. Each piece is valid only during the call.
	Stream(write func([]byte) error) error
	// Close releases the view.
	Close() error
}
