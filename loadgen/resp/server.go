package resp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

// answerBytesMax bounds the reply to a status query.
const answerBytesMax = 64 << 10

var errSentinel = errors.New("it is a Redis Sentinel: want the servers that it watches")

var errNotConnected = errors.New("not connected")

// Server is a client for status queries to one server. It does not share connections with the load. Its methods are
// safe for concurrent use, and run one at a time.
type Server struct {
	addr string
	opts Options
	gate firstcontact.Gate

	replyBytesMax int

	mu   sync.Mutex
	sock net.Conn // nil if not connected
}

// NewServer returns a Server for addr without connecting. It uses the credentials from opts, and opts.DialTimeout as
// the timeout for both connecting and each reply.
func NewServer(addr string, opts Options) *Server {
	return &Server{addr: addr, opts: opts.WithDefaults(), replyBytesMax: answerBytesMax}
}

// Role is a server's replication role.
type Role struct {
	// Leads reports that the server is the master and accepts writes.
	Leads bool
	// Follows reports that the server is a replica connected to its master.
	Follows bool
}

// Role queries the server's role. A [ReplyError] means that the server is running but refused the query.
func (s *Server) Role(ctx context.Context) (Role, error) {
	reply, err := s.ask(ctx, true, appendCommand(nil, "ROLE", 0))
	if err != nil {
		return Role{}, err
	}

	var parts []string
	reply.ForEach(func(part redcon.RESP) bool {
		parts = append(parts, string(part.Data))
		return true
	})

	switch {
	case len(parts) > 0 && parts[0] == "master":
		return Role{Leads: true}, nil
	case len(parts) > 3 && parts[0] == "slave":
		return Role{Follows: parts[3] == "connected"}, nil
	case len(parts) > 0 && parts[0] == "sentinel":
		return Role{}, errSentinel
	default:
		return Role{}, fmt.Errorf("%w to ROLE: %.40q", ErrProtocol, reply.Data)
	}
}

// Alive reports whether the server still responds on the existing connection. It does not reconnect, so it returns
// false after a server restart.
func (s *Server) Alive(ctx context.Context) bool {
	_, err := s.ask(ctx, false, appendCommand(nil, "PING", 0))
	var said ReplyError
	return err == nil || errors.As(err, &said)
}

// Info returns the text of one section of INFO.
func (s *Server) Info(ctx context.Context, section string) (string, error) {
	reply, err := s.ask(ctx, true, redcon.AppendBulkString(appendCommand(nil, "INFO", 1), section))
	return string(reply.Data), err
}

// Program returns the server's name and version, as in "redis 7.2.4", or "" if they are unknown.
func (s *Server) Program(ctx context.Context) string {
	text, err := s.Info(ctx, "server")
	if err != nil {
		return ""
	}
	facts := map[string]string{}
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		facts[key] = value
	}
	name := cmp.Or(facts["server_name"], "redis") // Redis-compatible servers report redis_version too
	return strings.TrimSpace(name + " " + facts[name+"_version"])
}

// ask sends one request. If connect is set, it replaces a missing or broken connection.
func (s *Server) ask(ctx context.Context, connect bool, request []byte) (reply redcon.RESP, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.sock != nil {
		reply, err = s.askOnce(ctx, request)
		if s.sock != nil {
			return reply, err
		}
	}
	if !connect {
		return reply, errors.Join(errNotConnected, err)
	}

	s.sock, err = s.opts.dial(ctx, &s.gate, s.addr, s.opts.DialTimeout)
	if err != nil {
		return reply, err
	}
	if err := s.opts.login(s.sock, s.opts.DialTimeout); err != nil {
		s.drop()
		return reply, err
	}
	return s.askOnce(ctx, request)
}

// askOnce sends the request on the current connection, and drops the connection if it breaks.
func (s *Server) askOnce(ctx context.Context, request []byte) (redcon.RESP, error) {
	sock := s.sock
	unwatch := context.AfterFunc(ctx, func() { _ = sock.Close() })
	defer unwatch()
	reply, err := ask(sock, request, s.replyBytesMax, s.opts.DialTimeout)
	if err != nil {
		s.drop()
	} else if reply.Type == redcon.Error {
		err = ReplyError(reply.Data)
	}
	return reply, err
}

func (s *Server) drop() {
	_ = s.sock.Close() // the connection is being discarded
	s.sock = nil
}

// Close closes the connection.
func (s *Server) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sock != nil {
		s.drop()
	}
}
