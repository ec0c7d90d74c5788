package resp

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/invariant"
)

// Call is a request whose answer is not there yet. The zero Call is ready for [Conn.Begin], once.
type Call struct {
	// ReadOnly says that the request cannot change what another request reads; see [Call.Latest]. Set it before Begin.
	ReadOnly bool

	conn     *Conn
	replier  Replier
	protocol Protocol
	started  time.Time // when its connection had room for it
	bytes    int       // guarded by conn.mu, as are reserved, taken and state
	reserved int       // of bytes, for the reply to a read
	taken    int       // of the budget of all connections
	built    int       // in builtReplies
	number   uint64    // Conn.begun after it began
	read     bool
	late     bool
	reads    Footprint // of a late call
	state    callState
}

type callState uint8

const (
	callPending callState = iota
	callComplete
	callExpired // answered with the timeout reply, or its connection is gone
)

// Complete says that the call's Replier can be asked, and that its reply holds that many bytes until it is
// sent. It never blocks, and may be called from any goroutine.
func (call *Call) Complete(replyBytes int) {
	c := call.conn
	c.mu.Lock()
	defer c.mu.Unlock()
	if call.state != callPending {
		invariant.Check(call.state == callExpired, "a call was completed twice")
		return
	}
	call.state = callComplete
	c.learn(call, replyBytes)
	call.bytes += replyBytes - call.reserved
	c.inflight += replyBytes - call.reserved
	c.retake(call)
	if call.read && replyBytes > countedReplyBytes {
		call.built = replyBytes
		c.built.add(replyBytes)
	}
	if call.reserved > replyBytes {
		c.room.Signal()
	}
	if len(c.queue) > 0 && c.queue[0] == call {
		c.wakeWriter()
	}
}

// Conn is one client's connection.
type Conn struct {
	id      uint64
	net     net.Conn
	o       Options
	handler Handler
	all     *budget // of all connections
	unread  *unread

	// ClientName is what CLIENT SETNAME gave, ReadOnly what READONLY and READWRITE said, and InTransaction whether MULTI
	// came and neither EXEC nor DISCARD yet; only the handler touches them.
	ClientName    string
	ReadOnly      bool
	InTransaction bool
	protocol      Protocol // only the reader's goroutine touches it; a call takes a copy

	// Only the writer's goroutine touches these.
	lateGuess  int       // expected size of a late reply that cannot be measured
	refusedAt  time.Time // when a read last gave up waiting for memory
	repeatedAt uint64    // begun when a read was last repeated

	mu        sync.Mutex
	room      sync.Cond // the queue became shorter, or the connection is closing
	queue     []*Call   // unanswered, oldest first
	inflight  int       // bytes announced by the calls in the queue and in the writer's hands
	taken     int       // what these took of all
	readGuess int       // bytes that the reply to a read may hold
	readSeen  bool      // the guess is one
	late      lateCalls // not rendered yet
	built     builtReplies
	begun     uint64    // calls of Begin and BeginRead that returned true
	lastWrite uint64    // number of the last of these that is not ReadOnly
	served    time.Time // when the last call began, or was answered
	draining  bool      // no more calls will come; the writer ends after the last
	broken    bool      // the socket is gone; nothing will be answered
	left      bool      // all was answered, and only the client's end of the stream is waited for
	shut      bool      // not even that

	ctx context.Context // ends when draining or broken
	end context.CancelFunc

	rendering     atomic.Pointer[Call] // the read whose Replier the writer is calling
	seenRendering atomic.Pointer[Call] // rendering at the last call of expire

	wake      chan struct{} // capacity 1: the head may be complete, or draining or broken changed
	waited    atomic.Bool   // a call came that has only a part of its time left
	readEnded chan struct{} // closed when the reader's goroutine ends
}

func newConn(id uint64, nc net.Conn, s *Server) *Conn {
	c := &Conn{
		id: id, net: nc, o: s.o, handler: s.handler, all: s.all, protocol: RESP2, wake: make(chan struct{}, 1),
		readEnded: make(chan struct{}), readGuess: s.o.InflightBytesMax / firstReadsMax,
		built: builtReplies{all: &s.built},
	}
	c.unread = newUnread(c, s.unread)
	c.ctx, c.end = context.WithCancel(context.Background())
	c.room.L = &c.mu
	c.late.rendered.L = &c.mu
	return c
}

// ID returns the connection's number, unique for the server's life.
func (c *Conn) ID() uint64 { return c.id }

// RemoteAddr returns the client's address.
func (c *Conn) RemoteAddr() string { return c.net.RemoteAddr().String() }

// Protocol returns the protocol that replies are in from now on; only the handler calls it.
func (c *Conn) Protocol() Protocol { return c.protocol }

// SetProtocol changes the protocol of this and all later replies; only the handler calls it.
func (c *Conn) SetProtocol(p Protocol) { c.protocol = p }

// Reply answers the request that is being served with one encoded reply, which the connection keeps.
func (c *Conn) Reply(reply []byte) {
	c.begin(&Call{state: callComplete}, encoded(reply), len(reply))
}

// ReplyError answers the request that is being served with an error.
func (c *Conn) ReplyError(text string) { c.Reply(AppendError(nil, text)) }

// ReplyAndClose is Reply as the last reply of this connection.
func (c *Conn) ReplyAndClose(reply []byte) {
	c.Reply(reply)
	c.drain()
}

// Begin takes the place of the request that is being served in the order of replies; r is asked after
// call.Complete. bytes is what the request holds in memory until then. It blocks while the connection is at
// its limits. It returns false when the request must not be served: nobody will read the reply any more, or all
// connections together had no room for RequestTimeout, which the client is told.
func (c *Conn) Begin(call *Call, r Replier, bytes int) bool {
	invariant.Check(call.conn == nil, "a call was begun twice")
	return c.begin(call, r, bytes)
}

// BeginRead is Begin for a request whose reply may be far larger than itself: it takes room for a reply as
// large as those that the connection read lately, until Complete says what the reply holds.
func (c *Conn) BeginRead(call *Call, r Replier, bytes int) bool {
	invariant.Check(call.conn == nil, "a call was begun twice")
	call.read = true
	return c.begin(call, r, bytes)
}

func (c *Conn) begin(call *Call, r Replier, bytes int) bool {
	call.conn, call.replier, call.protocol = c, r, c.protocol
	c.mu.Lock()
	defer c.mu.Unlock()
	begun := c.takeRoom(call, bytes)
	if c.broken || c.draining {
		return false
	}
	if !begun {
		call.refuse(noRoom + c.o.RequestTimeout.String() + notExecuted)
	}
	if call.state == callPending && !call.late {
		c.begun++
		if !call.ReadOnly {
			c.lastWrite = c.begun
		}
	}
	call.number = c.begun
	c.queue = append(c.queue, call)
	c.served = call.started
	c.late.add(call)
	c.inflight += call.bytes
	if len(c.queue) == 1 {
		c.wakeWriter()
	}
	return begun
}

// refuse answers a call that has not begun with an error.
func (call *Call) refuse(text string) {
	reply := AppendError(nil, text)
	call.state, call.late, call.replier, call.bytes = callComplete, false, encoded(reply), len(reply)
}

// takeRoom waits until the connection, and all of them together, have room for the call, and takes it. False says that
// nobody will read the reply, or that there was no room in time. c.mu is held, but for the waiting.
func (c *Conn) takeRoom(call *Call, bytes int) bool {
	call.bytes = bytes + c.reserve(call)
	for !c.broken && !c.draining && c.full(call.bytes) {
		c.room.Wait()
		call.bytes = bytes + c.reserve(call) // replies have come meanwhile
	}
	if c.broken || c.draining {
		return false
	}
	call.started = time.Now() // a client that reads slowly has waited for itself
	if call.state == callComplete || len(c.queue) == 0 && call.bytes <= freeBytes {
		return true
	}
	taken, ok := c.all.tryTake(call.bytes)
	// A replier that bounds its reply does not depend on the guess, so slow readers need not keep it waiting. While they
	// hold the budget, the connection's small requests are served one at a time.
	if _, bounded := call.replier.(BoundedReplier); bounded && bytes <= freeBytes {
		for !ok && len(c.queue) > 0 && !c.draining {
			c.room.Wait()
			call.started, call.bytes = time.Now(), bytes+c.reserve(call)
			taken, ok = c.all.tryTake(call.bytes)
		}
		if !ok {
			return !c.broken && !c.draining
		}
	}
	if !ok {
		c.mu.Unlock()
		ctx, cancel := context.WithTimeout(c.ctx, c.o.RequestTimeout)
		taken, ok = c.all.take(ctx, call.bytes)
		cancel()
		c.mu.Lock()
		c.waited.Store(true)
	}
	if !ok || c.broken || c.draining {
		c.all.give(taken)
		return false
	}
	call.taken = taken
	c.taken += taken
	return true
}

// retake makes what the call took of the budget what it holds, or as much of that as there is: its reply exists
// already.
func (c *Conn) retake(call *Call) {
	if more := call.bytes - call.taken; more > 0 {
		taken, _ := c.all.tryTake(more)
		call.taken += taken
		c.taken += taken
		return
	}
	c.all.give(call.taken - call.bytes)
	c.taken -= call.taken - call.bytes
	call.taken = call.bytes
}

const (
	// freeBytes is the largest request that a connection with nothing under way may make beside the budget of all:
	// others who hold that cannot keep everybody out.
	freeBytes = 16 << 10
	// firstReadsMax bounds the reads under way on a connection that has no answer to one yet.
	firstReadsMax = 16
	// readGuessDecay is how slowly large replies are forgotten: by this part of the guess with each smaller
	// one.
	readGuessDecay = 64
)

// reserve returns the room that the call takes for its reply.
func (c *Conn) reserve(call *Call) int {
	call.reserved = 0
	if call.read {
		call.reserved = c.readGuess
	}
	return call.reserved
}

// learn guesses how much the next replies to reads hold: as much as the largest, of late a little less.
func (c *Conn) learn(call *Call, replyBytes int) {
	switch {
	case !call.read || replyBytes == 0: // or refused
	case !c.readSeen:
		c.readGuess, c.readSeen = replyBytes, true
	default:
		c.readGuess = max(replyBytes, c.readGuess-(c.readGuess+readGuessDecay-1)/readGuessDecay)
	}
}

// full reports whether one more call of that many bytes has to wait. A connection with nothing under way is
// never full.
func (c *Conn) full(bytes int) bool {
	return c.inflight > 0 && c.inflight+bytes > c.o.InflightBytesMax ||
		len(c.queue) >= c.o.InflightRequestsMax
}

// encoded is a reply that is there already.
type encoded []byte

// AppendReply implements Replier.
func (e encoded) AppendReply(dst []byte, _ Protocol) []byte { return append(dst, e...) }

func (c *Conn) wakeWriter() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// linger bounds the time for which the client is read once all is answered. c.mu is held.
func (c *Conn) linger() {
	if c.left && !c.shut {
		_ = c.net.SetReadDeadline(time.Now().Add(lingerMax))
	}
}

// shutDown stops reading and answers what is under way.
func (c *Conn) shutDown() {
	c.mu.Lock()
	c.shut = true
	_ = c.net.SetReadDeadline(time.Now())
	c.mu.Unlock()
	c.drain()
}

// lastServed returns until when the client waited for an answer: it is about to ask again then.
func (c *Conn) lastServed() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.queue) > 0 {
		return time.Now()
	}
	return c.served
}

func (c *Conn) ended() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.draining || c.broken
}

// drain says that no more calls will come.
func (c *Conn) drain() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.end()
	c.draining = true
	c.room.Broadcast()
	c.wakeWriter()
}

// breakOff ends the connection now; calls under way are forgotten.
func (c *Conn) breakOff() {
	c.unread.end()
	c.mu.Lock()
	c.end()
	c.broken = true
	for _, call := range c.queue {
		if call.state == callPending {
			call.state = callExpired
		}
	}
	c.all.give(c.taken)
	c.built.add(-c.built.held)
	c.queue, c.inflight, c.taken = nil, 0, 0
	c.room.Broadcast()
	c.late.rendered.Broadcast()
	c.wakeWriter()
	c.mu.Unlock()
	_ = c.net.Close()
}
