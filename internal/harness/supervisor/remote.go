package supervisor

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/child"
)

// Serve starts a supervisor process on this host, and relays the requests of a remote [Node] to it. When conn closes,
// Serve kills the node's processes, and returns after they have exited.
func Serve(conn io.ReadWriter) (err error) {
	answers := json.NewEncoder(conn)
	w, startErr := startWorker()
	if startErr == nil {
		defer func() { err = errors.Join(err, w.Close()) }()
	}

	for requests := json.NewDecoder(conn); ; {
		var r request
		if requests.Decode(&r) != nil { // a disconnect is the normal end
			return nil
		}

		var a answer
		if err = startErr; err == nil {
			err = w.Tell(context.Background(), requestTimeout, r, &a)
		}
		if err != nil {
			a.Error = err.Error()
		}
		if err := answers.Encode(a); err != nil {
			return err
		}
	}
}

// remote is a connection to [Serve]. It has no timeout, because the agent's keepalives detect a lost host.
type remote struct {
	mu      sync.Mutex // held from sending a request until its answer is read
	conn    io.ReadWriteCloser
	answers *json.Decoder
	closed  bool
}

// Tell implements worker.
func (r *remote) Tell(_ context.Context, _ time.Duration, request, answer any) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.closed {
		return child.ErrClosed
	}
	if err := json.NewEncoder(r.conn).Encode(request); err != nil {
		return err
	}
	return r.answers.Decode(answer)
}

// Close implements worker.
func (r *remote) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.closed {
		return nil
	}
	r.closed = true
	return r.conn.Close()
}
