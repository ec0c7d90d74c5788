package clients

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/await"
)

const (
	redialEvery = 10 * time.Millisecond
	dialTimeout = 5 * time.Second
)

// Login is the account that a client uses.
type Login struct{ User, Password string }

// connection is a connection or a pool that a [link] replaces when it breaks.
type connection interface {
	// broken is closed when the connection has become unusable.
	broken() <-chan struct{}
	// close must not wait for the server, which may be paused.
	close()
}

// link keeps a connection to a node open. It reconnects in the background, so that a request to a node that is down
// fails at once, and a failover does not have to wait for a handshake with a node that has returned long before.
type link[C connection] struct {
	start func()
	tried chan struct{} // closed after the first attempt to connect

	mu   sync.Mutex
	conn C
	err  error // nil while conn is usable
}

// newLink returns a link that connects at its first use, and lasts until ctx is done.
func newLink[C connection](ctx context.Context, dial func(context.Context) (C, error)) *link[C] {
	l := &link[C]{tried: make(chan struct{})}
	l.start = sync.OnceFunc(func() { go l.run(ctx, dial) })
	return l
}

func (l *link[C]) run(ctx context.Context, dial func(context.Context) (C, error)) {
	markTried := sync.OnceFunc(func() { close(l.tried) })
	for {
		attempt, cancel := context.WithTimeout(ctx, dialTimeout)
		conn, err := dial(attempt)
		cancel()

		l.mu.Lock()
		l.conn = conn
		l.err = err
		l.mu.Unlock()
		markTried()

		if err == nil {
			select {
			case <-conn.broken():
			case <-ctx.Done():
			}
			conn.close()
		}
		if await.Pause(ctx, redialEvery) != nil {
			return
		}
	}
}

// get returns the connection. Its error is definite.
func (l *link[C]) get() (none C, err error) {
	l.start()
	<-l.tried

	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return none, unavailable(fmt.Errorf("connect: %w", l.err))
	}
	select {
	case <-l.conn.broken():
		return none, unavailable(errClosed)
	default:
		return l.conn, nil
	}
}

// breaker implements the method broken of a [connection].
type breaker struct {
	done       <-chan struct{}
	markBroken func()
}

func newBreaker() breaker {
	ctx, cancel := context.WithCancel(context.Background())
	return breaker{done: ctx.Done(), markBroken: cancel}
}

func (b breaker) broken() <-chan struct{} { return b.done }
