package driver

import (
	"context"
	"errors"
	"sync/atomic"

	"google.golang.org/grpc/stats"
)

// errUnprocessed is the error of a call that was above the last stream of a GOAWAY frame, was reset with
// REFUSED_STREAM, or never left this process. RFC 9113, section 8.7, guarantees that the server has not processed it.
var errUnprocessed = errors.New("the server refused the HTTP/2 stream, or was closing the connection")

// callEvents holds the facts about one call that grpc-go's errors do not tell.
type callEvents struct {
	trailers    atomic.Bool // the server's status has arrived
	unprocessed atomic.Bool // see errUnprocessed
}

// callWatch is a [stats.Handler] that fills in the callEvents of a call, and is their key in its context.
//
// grpc-go reveals that a call was not processed only by starting a transparent retry, and does so only once per call.
// The refusal of that retry would look like a broken connection. callWatch therefore also acts as the call's
// credentials, and makes the retry fail before it is sent. The driver then starts a new call.
type callWatch struct{}

func (callWatch) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (callWatch) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (callWatch) HandleConn(context.Context, stats.ConnStats)                       {}
func (callWatch) RequireTransportSecurity() bool                                    { return false }

func (w callWatch) HandleRPC(ctx context.Context, event stats.RPCStats) {
	switch event := event.(type) {
	case *stats.Begin:
		if event.IsTransparentRetryAttempt {
			w.eventsOf(ctx).unprocessed.Store(true)
		}
	case *stats.InTrailer:
		w.eventsOf(ctx).trailers.Store(true)
	}
}

// GetRequestMetadata is called before each attempt opens its stream.
func (w callWatch) GetRequestMetadata(ctx context.Context, _ ...string) (metadata map[string]string, err error) {
	if w.eventsOf(ctx).unprocessed.Load() {
		err = errUnprocessed
	}
	return nil, err
}

func (w callWatch) eventsOf(ctx context.Context) *callEvents { return ctx.Value(w).(*callEvents) }
