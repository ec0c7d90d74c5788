package loadgen

import (
	"errors"
	"syscall"
	"time"
)

// OpKind is the type of an operation.
type OpKind uint8

// Operation kinds.
const (
	Get  OpKind = iota
	Set         // set the key to Value
	Incr        // increment the counter and return the result
	CAS         // set the key to Value if it currently holds Old
)

// String returns the kind's name as it appears in result files.
func (k OpKind) String() string {
	return [...]string{Get: "get", Set: "set", Incr: "incr", CAS: "cas"}[k]
}

// Writes reports whether an operation of this kind can change data.
func (k OpKind) Writes() bool { return k != Get }

// Outcome is the result of an operation.
type Outcome uint8

// Operation outcomes. The outcome is Unknown after a timeout, or if the connection broke while a reply was pending.
const (
	OK      Outcome = iota // acknowledged
	Failed                 // definitely not applied
	Unknown                // may have been applied, or may still be applied later
	Shed                   // never sent, because too many operations were in flight, or the server was overloaded
)

// String returns the outcome's name as it appears in result files.
func (o Outcome) String() string {
	return [...]string{OK: "ok", Failed: "failed", Unknown: "unknown", Shed: "shed"}[o]
}

// Op is one logical operation and its result. Timestamps are nanoseconds on the run's clock; -1 means that the event
// did not occur. The generator owns an Op until Submit, the target owns it until it calls done, and the recorder owns
// it after that. If a write is shed from the backlog, Value and Old have only their first [IDBytes] bytes.
type Op struct {
	Seq   uint64 // the operation's number in the run, from 0
	Kind  OpKind
	Key   []byte
	Value []byte // value to write (Set, CAS), or value read (Get; nil if the key does not exist)
	Old   []byte // value that a CAS expects

	Number  int64 // result of an Incr
	Swapped bool  // whether CAS found Old, and wrote Value

	Intended   time.Duration // scheduled start
	Dispatched time.Duration // time of Submit, at least Intended; a Recorder gets that of entering the backlog; else -1
	Sent       time.Duration // time of the first socket write; -1 if it was never sent
	Done       time.Duration // time at which the outcome became known
	Deadline   time.Duration // on expiry, Outcome is Unknown if the op may have been applied, else Failed

	Closed    bool  // whether the operation belongs to a closed loop
	Origin    uint8 // index of the target that a [Split] chose; otherwise 0
	Outcome   Outcome
	Attempts  int    // number of attempts sent
	Redirects int    // number of attempts answered with MOVED
	Node      uint64 // ID of the node that received the last attempt; 0 if the target does not know it
	Err       error

	// The target may describe how it sent the last attempt. Both numbers include that attempt.
	Conns int // connections to the server with requests in flight
	Depth int // requests in flight on the operation's connection

	size    int // the length of the value to write, even if Value is truncated
	limited bool
	ticket  ticket
	held    bool          // the operation has waited in the backlog
	heldAt  time.Duration // when it entered the backlog
}

// NoteLimit checks the error of an attempt. If this host ran out of file descriptors, local ports or memory, the
// operation counts in Stats.Limited, even if a retry succeeds.
func (o *Op) NoteLimit(err error) {
	switch errno, _ := errors.AsType[syscall.Errno](err); errno {
	case syscall.EMFILE, syscall.ENFILE, syscall.EADDRNOTAVAIL, syscall.ENOBUFS, syscall.ENOMEM:
		o.limited = true
	default:
	}
}

// settle fills in the timestamps that the target left unset. Done defaults to the current time. Sent defaults to
// Dispatched if the operation may have been applied.
func (o *Op) settle(clk Clock) {
	if o.Done < 0 {
		o.Done = clk.Now()
	}
	if o.Sent < 0 && (o.Outcome == OK || o.Outcome == Unknown) {
		o.Sent = o.Dispatched
	}
}

// Target executes operations. [TargetFunc] adapts a function.
type Target interface {
	// Submit starts op and returns immediately. The target calls done exactly once, from any goroutine, after setting
	// Outcome, Attempts and Redirects. It may set Sent and Done from a [Clock]; otherwise they default to the times of the
	// Submit and done calls. Until op.Deadline, the target retries attempts that were definitely not applied. An attempt
	// that may have been applied is never retried, and its outcome is Unknown.
	Submit(op *Op, done func(*Op))
	// Close completes all operations in flight as Failed or Unknown, and releases all resources.
	Close() error
}
