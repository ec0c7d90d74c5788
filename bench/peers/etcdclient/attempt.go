package etcdclient

import (
	"context"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/stats"

	"github.com/raftmark/raftmark/internal/clock"
)

// attempt records the gRPC requests of one client call.
type attempt struct {
	sentAt atomic.Int64 // when the first request was passed to a connection; -1 if none
	sent   atomic.Int64 // number of requests sent; more than 1 if gRPC retried
}

type attemptKey struct{}

// withAttempt returns a context whose requests are recorded in a.
func withAttempt(ctx context.Context, a *attempt) context.Context {
	a.sentAt.Store(-1)
	return context.WithValue(ctx, attemptKey{}, a)
}

// sendTimes records when requests are sent. It implements stats.Handler.
type sendTimes struct{ clock clock.Clock }

// HandleRPC records the time at which a request's header is sent, which precedes any payload.
func (s sendTimes) HandleRPC(ctx context.Context, event stats.RPCStats) {
	if _, is := event.(*stats.OutHeader); !is {
		return
	}
	if a, ok := ctx.Value(attemptKey{}).(*attempt); ok {
		a.sentAt.CompareAndSwap(-1, int64(s.clock.Now()))
		a.sent.Add(1)
	}
}

// TagRPC implements stats.Handler.
func (sendTimes) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context { return ctx }

// TagConn implements stats.Handler.
func (sendTimes) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }

// HandleConn implements stats.Handler.
func (sendTimes) HandleConn(context.Context, stats.ConnStats) {}

// first returns when the first request was passed to a connection, or -1.
func (a *attempt) first() time.Duration { return time.Duration(a.sentAt.Load()) }
