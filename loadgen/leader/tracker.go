package leader

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// trackInterval is the polling interval while nothing is wrong. It determines how precisely deadlines are enforced.
const trackInterval = 10 * time.Millisecond

// Tracker sends operations to the leader of a cluster. Its methods are safe for concurrent use.
type Tracker struct {
	opts     Options
	requests sync.Pool
	kick     chan struct{} // capacity 1: wakes the goroutine
	stop     chan struct{}
	work     sync.WaitGroup

	leader    atomic.Pointer[Node]
	latest    atomic.Pointer[Node] // the leader, or the previous one during a search
	preferred atomic.Pointer[Node]
	confined  atomic.Bool           // only the preferred node may be the leader, if there is one
	writes    atomic.Bool           // probes are writes
	searchErr atomic.Pointer[error] // the latest refusal of a probe in the current search
	waitingN  atomic.Int64          // len(waiting), readable without mu

	firstLatency atomic.Int64 // of the first request that a node served; 0 until then
	busyUntil    atomic.Int64 // the latest deadline of an operation, up to trackInterval early

	mu           sync.Mutex // held during Driver.Send, so it is acquired before a driver's locks
	stopped      error      // the error of all further operations
	nodes        []*Node    // append-only
	waiting      []*Request // for a leader or a free connection, oldest first
	waitingBytes int64
	delayed      []*Request // for the end of their backoff
}

// New returns a tracker without nodes. The caller adds them, and then calls Start.
func New(opts Options) *Tracker {
	t := &Tracker{opts: opts.WithDefaults(), kick: make(chan struct{}, 1), stop: make(chan struct{})}
	t.requests.New = func() any { return new(Request) }
	t.writes.Store(opts.Writes)
	return t
}

// Add adds a node. It may be called at any time.
func (t *Tracker) Add(driver Driver) *Node {
	t.mu.Lock()
	defer t.mu.Unlock()

	n := &Node{Driver: driver, t: t, index: len(t.nodes)}
	t.nodes = append(t.nodes, n)
	return n
}

func (t *Tracker) known() []*Node {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.nodes
}

// Start starts the goroutine that searches for the leader and enforces deadlines.
func (t *Tracker) Start() { t.work.Go(t.track) }

// Leader returns the node that receives the load, or nil.
func (t *Tracker) Leader() *Node { return t.leader.Load() }

// HasFound reports whether any node has served a request.
func (t *Tracker) HasFound() bool { return t.firstLatency.Load() > 0 }

// Submit starts an operation, as [loadgen.Target] does.
func (t *Tracker) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	now := t.opts.Clock.Now()
	r := t.newRequest(op, done)
	if t.waitingN.Load() == 0 && t.trySend(r, now) {
		return
	}
	t.wait(r, now)
	t.Drain()
}

// SubmitTo is like Submit, but the first attempt goes to n, which need not be the leader.
func (t *Tracker) SubmitTo(n *Node, op *loadgen.Op, done func(*loadgen.Op)) {
	now := t.opts.Clock.Now()
	if r := t.newRequest(op, done); t.Err() != nil || !n.send(r, now) {
		t.wait(r, now)
		t.Drain()
	}
}

func (t *Tracker) newRequest(op *loadgen.Op, done func(*loadgen.Op)) *Request {
	if op.Kind.Writes() && !t.writes.Load() {
		t.writes.Store(true)
	}
	if op.Deadline-time.Duration(t.busyUntil.Load()) > trackInterval {
		t.busyUntil.Store(int64(op.Deadline))
	}
	op.Sent = -1

	r, _ := t.requests.Get().(*Request) // end has cleared it
	r.Op = op
	r.done = done
	return r
}

// trySend passes r to the leader's driver, or to that of the node to which r was redirected.
func (t *Tracker) trySend(r *Request, now time.Duration) bool {
	leader := t.leader.Load()
	if leader == nil {
		return false
	}

	if to := r.to; to != nil {
		r.to = nil
		if leader == r.refusingLeader && t.mayUse(to) && to.send(r, now) {
			return true
		}
	}
	return leader.send(r, now)
}

// track expires overdue requests, ends backoffs, and searches for the leader.
func (t *Tracker) track() {
	timer := time.NewTimer(0)
	defer timer.Stop()

	for {
		select {
		case <-t.stop:
			return
		case <-t.kick:
		case <-timer.C:
		}

		now := t.opts.Clock.Now()
		nodes := t.known()
		for _, n := range nodes {
			if queue, ok := n.Driver.(Queue); ok {
				queue.Expire(now)
			}
		}

		t.expireWaiting(now)
		delayed := t.releaseDelayed(now)
		searching := t.search(nodes, now)
		t.Drain()

		pace := trackInterval
		if delayed || searching {
			pace = probeInterval
		}
		timer.Reset(pace)
	}
}

// wake makes the goroutine run immediately.
func (t *Tracker) wake() {
	select {
	case t.kick <- struct{}{}:
	default:
	}
}

// Stop fails all waiting and later operations with err. Only the first call has an effect. The drivers still complete
// the requests that they own.
func (t *Tracker) Stop(err error) {
	t.mu.Lock()
	if t.stopped != nil {
		t.mu.Unlock()
		return
	}
	t.stopped = err
	close(t.stop)
	t.leader.Store(nil)

	waiting := append(t.waiting, t.delayed...)
	t.waiting = nil
	t.delayed = nil
	t.waitingN.Store(0)
	t.mu.Unlock()

	now := t.opts.Clock.Now()
	for _, r := range waiting {
		t.fail(r, err, now)
	}
}

// Err returns the argument of Stop, or nil.
func (t *Tracker) Err() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.stopped
}

// Close calls Stop with [ErrClosed], and waits for the tracker's goroutine.
func (t *Tracker) Close() {
	t.Stop(ErrClosed)
	t.work.Wait()
}
