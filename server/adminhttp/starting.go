package adminhttp

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/internal/access"
)

type startupKey struct{}

// WithStartup returns a context whose requests treat nodes that do not answer as starting, until limit has passed.
func WithStartup(ctx context.Context, limit time.Duration) context.Context {
	return context.WithValue(ctx, startupKey{}, time.Now().Add(limit))
}

// Starting reports whether a request may have failed with err because the node is still starting, and the limit of
// [WithStartup] has not passed. Repeating the request is safe only if it changes nothing, or if [NotSent] is true.
func Starting(ctx context.Context, err error) bool {
	if until, _ := ctx.Value(startupKey{}).(time.Time); !time.Now().Before(until) {
		return false
	}
	if status, ok := errors.AsType[*StatusError](err); ok {
		return status.Code == http.StatusServiceUnavailable
	}
	return errors.As(err, new(TransportError)) && !errors.Is(err, errNotAdminPort) && !clientRefused(err)
}

// NotSent reports whether a request failed before it had a connection, so that it cannot have taken effect.
func NotSent(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return (ok && failed.Op == "dial") || errors.Is(err, syscall.ECONNREFUSED) || clientRefused(err)
}

// clientRefused reports whether the client has refused the port: it has no TLS, or a certificate that the client does
// not trust, or the token would reach it in plaintext.
func clientRefused(err error) bool {
	return errors.As(err, new(*tls.CertificateVerificationError)) || errors.Is(err, http.ErrSchemeMismatch) ||
		errors.Is(err, access.ErrPlaintext)
}
