package resp

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
)

// Defaults of [Options].
const (
	DefaultConnectionsMax      = 1024
	DefaultInflightRequestsMax = 1024
	DefaultInflightBytesMax    = 16 << 20
	DefaultInflightBytesAllMax = 64 << 20
	DefaultUnreadBytesMax      = 64 << 20
	DefaultUnreadBytesAllMax   = 256 << 20
	DefaultRequestBytesMax     = 4 << 20
	DefaultArgsMax             = 1024
	// DefaultRequestTimeout is less than the clients wait that wait least, and then send a request again by themselves:
	// Jedis 2 s, go-redis 3 or 5 s.
	DefaultRequestTimeout = 1500 * time.Millisecond
	DefaultWriteTimeout   = 10 * time.Second
)

const (
	// LineBytesMax bounds one line: a length header, or a request typed by hand (inline).
	LineBytesMax = 16 << 10
	// RequestBytesSkipMax bounds what is read and thrown away to keep the connection after a request that is too
	// large. Redis takes as much.
	RequestBytesSkipMax = 512 << 20
	// argsSkipMax bounds the arguments of such a request.
	argsSkipMax = 1 << 20
	// writeNowMax is how long replies are offered to the socket before they are kept for the client to take later.
	writeNowMax = 100 * time.Millisecond
	// lingerMax is how long a client may take to end a stream that this side has ended.
	lingerMax = 10 * time.Second
	// writeBatchBytes is how much is rendered before it is handed to the socket.
	writeBatchBytes = 64 << 10
	// bufferKeepBytes is the largest buffer that a connection keeps between requests.
	bufferKeepBytes = 64 << 10
)

// Options configure a [Server]. Zero is the default.
type Options struct {
	// ConnectionsMax bounds the connections served at once; one more is told so and closed. Default 1024. Raising it
	// raises memory: about 40 KiB each, and up to RequestBytesMax for a request that is being read.
	ConnectionsMax int
	// InflightRequestsMax bounds the unanswered requests of a connection; at the bound the connection is not read.
	// Default 1024.
	InflightRequestsMax int
	// InflightBytesMax bounds the bytes that the unanswered requests of a connection announced in Begin, and with
	// them the replies that wait; at the bound the connection is not read. Reads count with room for a reply as large
	// as those before. One request may exceed it. Default 16 MiB.
	InflightBytesMax int
	// InflightBytesAllMax bounds the same for all connections together; at the bound none of them is read until others
	// were answered, but for a small request on a connection with nothing under way, and for replies that are there.
	// Default 64 MiB, at least InflightBytesMax. Raised: more memory; lower: clients with large requests
	// wait for each other, and are refused after RequestTimeout.
	InflightBytesAllMax int
	// UnreadBytesMax bounds the replies of a connection that its client has not read, so that a pipeline of any length can
	// be written before the first reply is read. At the bound the connection is not served on; see WriteTimeout. Default
	// 64 MiB, at least 64 KiB.
	UnreadBytesMax int
	// UnreadBytesAllMax bounds the same for all connections together. Default 256 MiB, at least UnreadBytesMax.
	UnreadBytesAllMax int
	// RequestBytesMax bounds the arguments of one request together, in bytes. Default 4 MiB.
	RequestBytesMax int
	// ArgsMax bounds the number of arguments of a request, its name included. Default 1024.
	ArgsMax int
	// RequestTimeout is the longest that a request waits for its completion. Default 1.5 s.
	RequestTimeout time.Duration
	// TimeoutReply is the error sent then, without its leading '-'. Default "UNKNOWN outcome not known: timed out".
	TimeoutReply string
	// WriteTimeout is the longest that a client may take for 64 KiB of replies while a limit on unread replies is reached,
	// and the longest that it may leave a reply unread while other connections are short of the memory that it holds. It
	// then gets an error that names the limit, and is closed. Default 10 s.
	WriteTimeout time.Duration
	// Logger takes events of connections at Debug; nil discards.
	Logger *slog.Logger
}

// WithDefaults returns a copy with zero fields replaced by their defaults.
func (o Options) WithDefaults() Options {
	o.ConnectionsMax = cmp.Or(o.ConnectionsMax, DefaultConnectionsMax)
	o.InflightRequestsMax = cmp.Or(o.InflightRequestsMax, DefaultInflightRequestsMax)
	o.InflightBytesMax = cmp.Or(o.InflightBytesMax, DefaultInflightBytesMax)
	o.InflightBytesAllMax = cmp.Or(o.InflightBytesAllMax, max(DefaultInflightBytesAllMax, o.InflightBytesMax))
	o.UnreadBytesMax = cmp.Or(o.UnreadBytesMax, DefaultUnreadBytesMax)
	o.UnreadBytesAllMax = cmp.Or(o.UnreadBytesAllMax, max(DefaultUnreadBytesAllMax, o.UnreadBytesMax))
	o.RequestBytesMax = cmp.Or(o.RequestBytesMax, DefaultRequestBytesMax)
	o.ArgsMax = cmp.Or(o.ArgsMax, DefaultArgsMax)
	o.RequestTimeout = cmp.Or(o.RequestTimeout, DefaultRequestTimeout)
	o.TimeoutReply = cmp.Or(o.TimeoutReply, "UNKNOWN outcome not known: timed out")
	o.WriteTimeout = cmp.Or(o.WriteTimeout, DefaultWriteTimeout)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	return o
}

// Validate returns every fault of options whose defaults are filled in.
func (o Options) Validate() error {
	var f valid.Faults
	for _, limit := range []struct {
		name         string
		value, least int
		as           string // of the bound
	}{
		{"ConnectionsMax", o.ConnectionsMax, 1, ""}, {"InflightRequestsMax", o.InflightRequestsMax, 1, ""},
		{"InflightBytesMax", o.InflightBytesMax, 1, ""}, {"ArgsMax", o.ArgsMax, 1, ""},
		{"InflightBytesAllMax", o.InflightBytesAllMax, o.InflightBytesMax, "InflightBytesMax = "},
		{"UnreadBytesMax", o.UnreadBytesMax, writeBatchBytes, ""},
		{"UnreadBytesAllMax", o.UnreadBytesAllMax, o.UnreadBytesMax, "UnreadBytesMax = "},
	} {
		f.Check(limit.value >= limit.least, "%s: %d, want at least %s%d", limit.name, limit.value, limit.as, limit.least)
	}
	f.Between("RequestBytesMax", o.RequestBytesMax, 1, RequestBytesSkipMax)
	f.Check(o.RequestTimeout >= 0, "RequestTimeout: %v, want above 0", o.RequestTimeout)
	f.Check(o.WriteTimeout >= 0, "WriteTimeout: %v, want above 0", o.WriteTimeout)
	return f.Err()
}
