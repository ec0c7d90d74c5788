package resp

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/transport/handshake"
)

// Handler serves requests. The package comment lists its requirements.
type Handler interface {
	// Serve handles one request. args has at least one element, the command name. Calls for one connection are sequential,
	// and calls for different connections are concurrent.
	Serve(c *Conn, args [][]byte)
}

// Server serves one listener. Create it with [NewServer].
type Server struct {
	listener net.Listener
	handler  Handler
	o        Options
	all      *budget // memory for the unanswered requests of all connections
	unread   *unreadBudget
	turns    turnstile
	built    atomic.Int64 // see builtReplies

	handshakes *handshake.Limiter

	mu     sync.Mutex
	conns  map[*Conn]struct{}
	closed bool
	wg     sync.WaitGroup // two goroutines per connection
	lastID uint64

	refused  atomic.Int64
	accepted atomic.Int64
}

// NewServer returns a server that takes ownership of l.
func NewServer(l net.Listener, h Handler, o Options) (*Server, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}
	return &Server{
		listener:   l,
		handler:    h,
		o:          o,
		all:        newBudget(o.InflightBytesAllMax),
		unread:     &unreadBudget{max: o.UnreadBytesAllMax},
		turns:      newTurnstile(),
		conns:      map[*Conn]struct{}{},
		handshakes: handshake.NewLimiter(),
	}, nil
}

// Addr returns the listener's address.
func (s *Server) Addr() net.Addr { return s.listener.Addr() }

// Connections returns the number of open connections, and the totals accepted and rejected at ConnectionsMax.
func (s *Server) Connections() (open int, accepted, refused int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.conns), s.accepted.Load(), s.refused.Load()
}

// InflightBytes returns the size of all unanswered requests; see Options.InflightBytesAllMax.
func (s *Server) InflightBytes() int64 { return s.all.used.Load() }

// unreadBytes returns the size of all unread replies; see Options.UnreadBytesMax.
func (s *Server) unreadBytes() int64 { return int64(s.unread.usedBytes()) }

// Serve accepts connections until Shutdown or Close; it returns ErrClosed then, or the listener's error.
func (s *Server) Serve() error {
	for {
		nc, err := s.listener.Accept()
		if err != nil {
			if s.isClosed() {
				return ErrClosed
			}
			if retryAccept(err) {
				time.Sleep(acceptRetryDelay)
				continue
			}
			return err
		}
		s.start(nc)
	}
}

// acceptRetryDelay is the pause after a temporary accept error, such as descriptor exhaustion.
const acceptRetryDelay = 10 * time.Millisecond

// retryAccept reports whether err is temporary, such as descriptor exhaustion or an aborted connection.
func retryAccept(err error) bool {
	var ne net.Error
	return !errors.Is(err, net.ErrClosed) && errors.As(err, &ne)
}

func (s *Server) start(nc net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.closed {
		_ = nc.Close()
		return
	}

	if len(s.conns) >= s.o.ConnectionsMax {
		s.refused.Add(1)
		_ = nc.SetWriteDeadline(time.Now().Add(time.Millisecond))
		_, _ = nc.Write(AppendError(nil, "ERR max number of clients reached"))
		_ = nc.Close()
		return
	}

	if s.o.TLS != nil {
		nc = newTLSConn(s.handshakes.Limit(nc), s.o.TLS)
	}

	s.accepted.Add(1)
	s.lastID++
	c := newConn(s.lastID, nc, s)
	c.startLoginTimer()
	s.conns[c] = struct{}{}
	s.wg.Add(2)
	go func() {
		defer s.wg.Done()
		c.read()
	}()
	go func() {
		defer s.wg.Done()
		c.write()
		c.stopLoginTimer()
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.conns, c)
	}()
}

func (s *Server) isClosed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

// Lull blocks until the server has been idle for d, or ctx is done. Call it before Shutdown, to give redirected clients
// time to disconnect. Otherwise a client that has just sent a request would not learn its outcome.
func (s *Server) Lull(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		left := d - time.Since(s.lastServed())
		if left <= 0 {
			return
		}
		timer.Reset(left)
	}
}

func (s *Server) lastServed() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	var last time.Time
	for c := range s.conns {
		if served := c.lastServed(); served.After(last) {
			last = served
		}
	}
	return last
}

// Expire answers the pending calls that are older than age as if they had timed out. If the Replier of such a call is
// blocked, Expire closes the connection instead. Call it periodically while Repliers may block.
func (s *Server) Expire(age time.Duration) {
	s.mu.Lock()
	conns := slices.Collect(maps.Keys(s.conns))
	s.mu.Unlock()
	for _, c := range conns {
		c.expire(age)
	}
}

// Shutdown stops accepting and reading, answers the calls in flight, and closes the connections. If ctx is done first,
// it closes them immediately and returns ctx's error.
func (s *Server) Shutdown(ctx context.Context) error {
	for _, c := range s.closeListener() {
		c.shutDown()
	}
	done := make(chan struct{})
	go func() {
		s.wg.Wait()
		close(done)
	}()

	select {
	case <-done:
		return nil
	case <-ctx.Done():
		s.Close()
		<-done
		return ctx.Err()
	}
}

// Close stops the server immediately: calls in flight get no reply. It returns when all its goroutines have exited.
func (s *Server) Close() {
	for _, c := range s.closeListener() {
		c.abort()
	}
	s.wg.Wait()
}

// closeListener stops accepting and returns the open connections.
func (s *Server) closeListener() []*Conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	_ = s.listener.Close()
	return slices.Collect(maps.Keys(s.conns))
}
