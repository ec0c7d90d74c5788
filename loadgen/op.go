package loadgen

import "time"

// OpKind is the type of an operation.
type OpKind uint8

// The kinds.
const (
	Get  OpKind = iota
	Set         // set the key to Value
	Incr        // increment the counter and return the result
	CAS         // set the key to Value if it currently holds Old
)

// String returns the kind's name in the record files.
func (k OpKind) String() string {
	return [...]string{Get: "get", Set: "set", Incr: "incr", CAS: "cas"}[k]
}

// Writes reports whether an operation of this kind can change data.
func (k OpKind) Writes() bool { return k != Get }

// Outcome is the result of an operation.
type Outcome uint8

// The outcomes. A timeout is Unknown, and so is a connection that broke while a reply was pending.
const (
	OK      Outcome = iota // acknowledged
	Failed                 // definitely not applied
	Unknown                // may have been applied, or may be later
	Shed                   // never sent: the in-flight cap was reached
)

// String returns the outcome's name in the record files.
func (o Outcome) String() string {
	return [...]string{OK: "ok", Failed: "failed", Unknown: "unknown", Shed: "shed"}[o]
}

// Op is one logical operation and its result. Timestamps are nanoseconds on the run's clock, and -1 means never. The
// generator owns an Op until Submit, the target until it calls done, and the recorder after that.
type Op struct {
	Seq   uint64 // the operation's number in the run, from 0
	Kind  OpKind
	Key   []byte
	Value []byte // written (Set, CAS), or read (Get; nil when the key does not exist)
	Old   []byte // expected (CAS)

	Number  int64 // what Incr returned
	Swapped bool  // whether CAS found Old, and wrote Value

	Intended   time.Duration // scheduled start
	Dispatched time.Duration // handed to the target; -1 when it was shed
	Sent       time.Duration // first attempt passed to a socket; -1 if there was none
	Done       time.Duration // outcome known
	Deadline   time.Duration // when the target gives up: Unknown if it may have been applied, otherwise Failed

	Closed    bool // belongs to a closed loop, so it was due when its client became free
	Outcome   Outcome
	Attempts  int // attempts that were sent
	Redirects int // attempts answered with MOVED
	Err       error
}

// settle fills in the timestamps that the target left unset. Done defaults to now. Sent defaults to Dispatched, if the
// operation may have been applied.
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
	// Outcome, Attempts and Redirects. It may set Sent and Done from a [Clock]; otherwise they are the times of Submit
	// and done. It retries attempts that were definitely not applied until op.Deadline. An attempt that may have been
	// applied is never retried, and its outcome is Unknown.
	Submit(op *Op, done func(*Op))
	// Close completes all operations in flight as Failed or Unknown, and releases all resources.
	Close() error
}
