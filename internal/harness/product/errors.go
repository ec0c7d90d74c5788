package product

import (
	"context"
	"errors"
)

// Refused marks the error of a request that definitely had no effect, because the node is not the leader or does not
// accept writes now. The client retries the request, possibly at another node.
func Refused(err error) error { return &failure{err: err, refused: true} }

// Gone marks the error of a request whose connection closed. If sent is true, the node may have received it.
func Gone(err error, sent bool) error { return &failure{err: err, refused: !sent, gone: true} }

// IsRefused reports whether a request definitely had no effect.
func IsRefused(err error) bool {
	var f *failure
	return errors.As(err, &f) && f.refused
}

// IsGone reports whether the connection of a request has closed.
func IsGone(err error) bool {
	var f *failure
	return errors.As(err, &f) && f.gone
}

type failure struct {
	err           error
	refused, gone bool
}

func (f *failure) Error() string { return f.err.Error() }
func (f *failure) Unwrap() error { return f.err }

// Fatal marks an error that no retry can fix, and that stops a run immediately, such as the exit of a client process.
func Fatal(err error) error { return fatal{err} }

// IsFatal reports whether err stops a run immediately.
func IsFatal(err error) bool { return errors.As(err, new(fatal)) }

type fatal struct{ error }

func (f fatal) Unwrap() error { return f.error }

// ExchangeError is a failed request with its reply. Both are bounded and contain no credentials.
type ExchangeError struct {
	Request string
	Reply   string // "" if there was none
	Err     error
}

// Error implements error. It omits the request, so that equal failures of different keys have equal messages.
func (e *ExchangeError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *ExchangeError) Unwrap() error { return e.Err }

// Observable is a [Conn] that can show its successful operations, whose result may still be wrong.
type Observable interface {
	// Observe makes the connection call see with the request and the reply of each successful operation, as in an
	// [ExchangeError]. It must be called before the first operation.
	Observe(see func(request, reply string))
}

// LeaderQuerier is a [Cluster] that can show how it asks for the leader.
type LeaderQuerier interface {
	// LeaderQuery asks a node whether it leads, and returns the request and the reply, as in an [ExchangeError].
	LeaderQuery(ctx context.Context, n Node) (request, reply string)
}
