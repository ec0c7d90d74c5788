package driver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/protoset"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

// grpcConn is one connection of the pool. If the server closes it, grpc-go reconnects for the next call.
type grpcConn struct {
	channel *grpc.ClientConn
	options Options
	wire    atomic.Pointer[grpcSocket] // the latest
	dialErr atomic.Pointer[error]      // of the latest attempt; grpc-go keeps only its text
	broken  atomic.Bool
}

// grpcSilenceMax is the time without any byte from the server after which an expired call closes its connection.
// After a partition, TCP's backoff would otherwise prolong the outage.
const grpcSilenceMax = 500 * time.Millisecond

// grpcSocket tracks how long the server has been silent.
type grpcSocket struct {
	*socket
	unanswered atomic.Pointer[time.Time] // the start of the first call since the last read, or nil
}

func (s *grpcSocket) Read(b []byte) (int, error) {
	n, err := s.socket.Read(b)
	s.unanswered.Store(nil)
	return n, err
}

func (s *grpcSocket) silent() bool {
	since := s.unanswered.Load()
	return since != nil && time.Since(*since) >= grpcSilenceMax
}

// newGRPCConn does not connect yet. deadline is that of the first call, and rank is as for [Options.dial].
func newGRPCConn(o Options, deadline time.Time, rank int) (c *grpcConn, err error) {
	c = &grpcConn{options: o}
	dial := func(ctx context.Context, _ string) (net.Conn, error) {
		sock, err := o.dial(ctx, firstcontact.HTTP2, rank)
		c.dialErr.Store(&err)
		if err != nil {
			return nil, err
		}

		wire := &grpcSocket{socket: sock}
		c.wire.Store(wire)
		return wire, nil
	}

	security := insecure.NewCredentials()
	if o.TLS != nil {
		security = credentials.NewTLS(o.TLS)
	}

	c.channel, err = grpc.NewClient("passthrough:///"+url.PathEscape(o.Address),
		grpc.WithContextDialer(dial),
		grpc.WithNoProxy(),
		grpc.WithTransportCredentials(security),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.DefaultConfig,
			MinConnectTimeout: max(time.Until(deadline), handshakeMin), // see handshakeContext
		}),
		grpc.WithDisableRetry(),
		grpc.WithStatsHandler(callWatch{}),
		grpc.WithPerRPCCredentials(callWatch{}),
		grpc.WithMaxHeaderListSize(headerBytesMax),
		grpc.WithDefaultCallOptions(
			grpc.ForceCodecV2(bytesCodec{}),
			grpc.MaxCallRecvMsgSize(replyBytesMax),
			grpc.MaxRetryRPCBufferSize(math.MaxInt), // callWatch would miss the refusal of a larger message
		),
	)
	return c, err
}

func (c *grpcConn) failed() bool {
	return c.broken.Load() || c.channel.GetState() == connectivity.TransientFailure
}

func (c *grpcConn) close() {
	if wire := c.wire.Load(); wire != nil {
		_ = wire.Close() // first, because grpc-go waits for a server that does not read
	}
	_ = c.channel.Close() // fails only if it is already closed
}

// call sends one message. It opens the stream separately, because Invoke does not report whether a failed call was
// sent.
func (c *grpcConn) call(ctx context.Context, method *protoset.Method, message []byte) (Reply, error) {
	events := new(callEvents)
	stream, err := c.channel.NewStream(context.WithValue(ctx, callWatch{}, events), &grpc.StreamDesc{}, method.Path)
	if err != nil {
		if events.unprocessed.Load() {
			return Reply{}, c.unsent(errUnprocessed)
		}
		return Reply{}, c.unsent(c.noteUnsent(ctx, err))
	}

	wire := c.wire.Load()
	wire.unanswered.CompareAndSwap(nil, new(time.Now()))

	var answer []byte
	err = stream.SendMsg(message)
	if err == nil {
		err = stream.RecvMsg(&answer)
	}

	switch {
	case err == nil:
		body, err := method.DecodeReply(answer)
		return Reply{Header: c.headerOf(stream), Body: body}, err
	case events.unprocessed.Load():
		return Reply{}, c.unsent(errUnprocessed)
	case await.Expired(ctx):
		err = cmp.Or(context.Cause(ctx), context.DeadlineExceeded)
		if wire.silent() {
			c.broken.Store(true)
		}
	case events.trailers.Load() && !wire.closed.Load():
		return failedReply(status.Convert(err), c.headerOf(stream)), nil
	default:
		// grpc-go made up this status, such as UNAVAILABLE for a broken connection. It must not meet "definite".
		err = errors.New(status.Convert(err).Message())
	}
	return Reply{}, fmt.Errorf("no valid gRPC reply from %s: %w", c.options.Address, err)
}

// unsent returns the error of a call that the server has definitely not executed.
func (c *grpcConn) unsent(cause error) error {
	return product.Refused(fmt.Errorf("send to %s: %w", c.options.Address, cause))
}

// noteUnsent returns why a stream could not be opened. It marks the connection as broken, unless the call expired.
func (c *grpcConn) noteUnsent(ctx context.Context, err error) error {
	if await.Expired(ctx) {
		return cmp.Or(context.Cause(ctx), context.DeadlineExceeded)
	}

	c.broken.Store(true)
	if dialErr := c.dialErr.Load(); dialErr != nil && *dialErr != nil {
		return *dialErr
	}
	return errors.New(status.Convert(err).Message())
}

// failedReply gives a server's error the body that a JSON gateway would send, so that one condition fits both.
func failedReply(s *status.Status, header http.Header) Reply {
	body, _ := json.Marshal(map[string]any{"code": int(s.Code()), "message": s.Message()}) // cannot fail for these types
	return Reply{
		Failed: true,
		Status: int(s.Code()),
		Header: header,
		Body:   string(body),
		Error:  cmp.Or(s.Message(), s.Code().String()),
	}
}

// headerOf returns the initial and the trailing metadata of a finished call, if the options ask for it.
func (c *grpcConn) headerOf(stream grpc.ClientStream) http.Header {
	if !c.options.Metadata {
		return nil
	}

	initial, _ := stream.Header() // the caller has the call's error
	header := http.Header{}
	for _, pairs := range []metadata.MD{initial, stream.Trailer()} {
		for name, values := range pairs {
			header[http.CanonicalHeaderKey(name)] = values
		}
	}
	return header
}

// bytesCodec passes on messages that are already encoded.
type bytesCodec struct{}

// Name is empty, so that the content type is application/grpc. Some servers match that exactly.
func (bytesCodec) Name() string { return "" }

func (bytesCodec) Marshal(message any) (mem.BufferSlice, error) {
	return mem.BufferSlice{mem.SliceBuffer(message.([]byte))}, nil
}

func (bytesCodec) Unmarshal(data mem.BufferSlice, message any) error {
	*message.(*[]byte) = data.Materialize()
	return nil
}
