package etcdclient

import (
	"context"

	"github.com/raftmark/raftmark/loadgen"
)

// Conn is a connection to one server, for callers that choose the server for each request.
type Conn struct{ server *server }

// Dial starts connecting to addr and returns immediately. It uses only the per-server options.
func Dial(addr string, o Options) (*Conn, error) {
	s, err := newServer(addr, o.WithDefaults())
	if err != nil {
		return nil, err
	}
	return &Conn{s}, nil
}

// Do makes one attempt at a GET or a SET. After an error, unapplied is true if the operation definitely had no effect.
func (c *Conn) Do(ctx context.Context, op *loadgen.Op) (unapplied bool, err error) {
	var a attempt
	_, err = (&call{op: op, key: string(op.Key)}).ask(withAttempt(ctx, &a), c.server.client())
	said := classify(err, a.sent.Load() > 0)
	return said == notApplied || said == refused, err
}

// Status returns the ID of the leader known to the server, or 0, and the server's own ID.
func (c *Conn) Status(ctx context.Context) (leader, own uint64, err error) {
	answer, err := c.server.status(ctx)
	return answer.GetLeader(), answer.GetHeader().GetMemberId(), err
}

// Close closes the connection.
func (c *Conn) Close() error { return c.server.close() }
