package product

import (
	"context"
	"errors"
)

// ErrBehind is wrapped by the error of [Cluster.State] for a follower that responds, but has not caught up.
var ErrBehind = errors.New("the follower has not caught up")

// Refused marks the error of a request that definitely had no effect, because the node is not the leader or does not
// accept writes now. The client retries the request, possibly at another node.
func Refused(err error) error { return &failure{err: err, refused: true} }

// Permanent is like [Refused] for an error that a retry would repeat at any node, such as a request that is too large.
// The client fails the operation immediately.
func Permanent(err error) error { return &failure{err: err, refused: true, permanent: true} }

// Gone marks the error of a request whose connection closed. If sent is true, the node may have received it.
func Gone(err error, sent bool) error { return &failure{err: err, refused: !sent, gone: true} }

// IsRefused reports whether a request definitely had no effect.
func IsRefused(err error) bool {
	var f *failure
	return errors.As(err, &f) && f.refused
}

// IsPermanent reports whether err was marked by [Permanent].
func IsPermanent(err error) bool {
	var f *failure
	return errors.As(err, &f) && f.permanent
}

// IsGone reports whether the connection of a request has closed.
func IsGone(err error) bool {
	var f *failure
	return errors.As(err, &f) && f.gone
}

type failure struct {
	err                      error
	refused, gone, permanent bool
}

func (f *failure) Error() string { return f.err.Error() }
func (f *failure) Unwrap() error { return f.err }

// Fatal marks an error as unrecoverable, such as the exit of a client process. A fatal error stops a run immediately.
func Fatal(err error) error { return fatal{err} }

// IsFatal reports whether err was marked by [Fatal].
func IsFatal(err error) bool { return errors.As(err, new(fatal)) }

type fatal struct{ error }

func (f fatal) Unwrap() error { return f.error }

// ExchangeError describes a failed request and its reply. Both are truncated and contain no credentials.
type ExchangeError struct {
	Request string
	Reply   string // "" if there was none
	Err     error  `json:"-"`
}

// Error implements error. It omits the request, so that the same failure has the same message for every key.
func (e *ExchangeError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *ExchangeError) Unwrap() error { return e.Err }

// Observable is a [Conn] that can report the request and reply of successful operations, to help debug wrong results.
type Observable interface {
	// Observe makes the connection call see with the request and the reply of each successful operation, as in an
	// [ExchangeError]. It must be called before the first operation.
	Observe(see func(request, reply string))
}

// LeaderQuerier is a [Cluster] that can report the raw request and reply of its leader query.
type LeaderQuerier interface {
	// LeaderQuery asks a node whether it is the leader, and returns the request and the reply, as in an [ExchangeError].
	LeaderQuery(ctx context.Context, n Node) (request, reply string)
}
