package etcdclient

import (
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// verdict classifies the result of an attempt.
type verdict uint8

const (
	served     verdict = iota // succeeded
	conflicted                // conflicted with a concurrent write; retry immediately
	notApplied                // not applied; retry at another server after a backoff
	unknown                   // may have been applied
	refused                   // not applied; do not retry
)

// classify returns the verdict for an error. sent reports whether any part of the request reached a connection.
func classify(err error, sent bool) verdict {
	switch {
	case err == nil:
		return served
	case errors.Is(err, ErrCounter):
		return refused
	case !sent, errors.Is(err, rpctypes.ErrTooManyRequests), errors.Is(err, rpctypes.ErrNoLeader):
		return notApplied
	case errors.Is(err, rpctypes.ErrNoSpace):
		return refused
	}
	switch codeOf(err) { // these codes come from checks before the proposal, or from a state machine rejection
	case codes.InvalidArgument, codes.PermissionDenied, codes.Unauthenticated, codes.FailedPrecondition, codes.NotFound,
		codes.OutOfRange, codes.Unimplemented:
		return refused
	default:
		return unknown
	}
}

func codeOf(err error) codes.Code {
	var own rpctypes.EtcdError
	if errors.As(err, &own) {
		return own.Code()
	}
	return status.Code(err)
}
