package driver

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/protoset"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

var errClosed = errors.New("the client is closed")

// Options configure a client for one server address.
type Options struct {
	Address string      // host:port
	TLS     *tls.Config // nil disables TLS
	// User and Password are sent with AUTH (RESP) or Basic authentication (HTTP and gRPC). Without a user, HTTP
	// and gRPC send the password as a Bearer token.
	User, Password string
	// Conns is the maximum number of connections. The default is 8,192 for HTTP, 1 for gRPC and a growing pool
	// for RESP.
	Conns int
	// Metadata makes the gRPC client set [Reply.Header], which costs time.
	Metadata bool
	// Control, if not nil, is called with each socket before it connects.
	Control firstcontact.Control
	// Usage is shared by all clients of a cluster. Required.
	Usage *Usage
}

// authorization returns the value of the Authorization header, or "" if there are no credentials.
func (o Options) authorization() string {
	switch {
	case o.User != "":
		return "Basic " + base64.StdEncoding.EncodeToString([]byte(o.User+":"+o.Password))
	case o.Password != "":
		return "Bearer " + o.Password
	}
	return ""
}

// tlsConfig returns the configuration for a connection. The server's name defaults to the host of the address.
func (o Options) tlsConfig() *tls.Config {
	host, _, _ := net.SplitHostPort(o.Address) // the connection attempt has validated it
	config := o.TLS.Clone()
	config.ServerName = cmp.Or(config.ServerName, host)
	return config
}

// Request is one request. Each driver uses only its own fields.
type Request struct {
	Method, Path string            // used by the HTTP driver
	RPC          *protoset.Method  // used by the gRPC driver
	Header       map[string]string // used by the HTTP and gRPC drivers
	Body         string            // used by the HTTP and gRPC drivers
	Args         []string          // used by the RESP and Command drivers
	Type         string            // used by the Process driver
}

// String returns the request without its headers, which may contain credentials.
func (r Request) String() string {
	if r.RPC != nil {
		return strings.TrimSpace(r.Verb() + " " + r.Body)
	}
	if r.Method != "" {
		return strings.TrimSpace(r.Method + " " + r.Path + " " + r.Body)
	}
	if r.Type != "" {
		return `{"type":` + strconv.Quote(r.Type) + "}"
	}
	return strings.Join(r.Args, " ")
}

// Verb returns the HTTP or gRPC method, or the name of the command.
func (r Request) Verb() string {
	if len(r.Args) > 0 {
		return r.Args[0]
	}
	if r.RPC != nil {
		return r.RPC.Path[1:]
	}
	return r.Method
}

// Reply is the reply to a request.
type Reply struct {
	// Failed is set for an HTTP status other than 2xx, a gRPC status other than OK, an error reply, or a non-zero
	// exit code.
	Failed bool
	// Status is the HTTP or gRPC status, the exit code, or the error code of a client process.
	Status int
	Header http.Header
	Body   string
	// Error is the text of an error reply, or the standard error of a command that failed.
	Error string
	// Null is set for a RESP null reply.
	Null bool
	// Items are the elements of a RESP array: strings, nil and arrays.
	Items []any
}

// WithStatus adds the [Reply.Status] that caused an error, so that loadgen does not group it with other statuses.
func WithStatus(err error, status int) error { return statusError{err, status} }

type statusError struct {
	error
	status int
}

func (e statusError) StatusCode() int { return e.status }
func (e statusError) Unwrap() error   { return e.error }

// Sender sends requests.
type Sender interface {
	Send(ctx context.Context, r Request) (Reply, error)
}

// Pipeliner is the [Sender] of a RESP client.
type Pipeliner interface {
	// Pipeline writes all requests at once. It returns the replies that arrived, and an error for the other requests.
	Pipeline(ctx context.Context, requests []Request) ([]Reply, error)
}

// Client manages the connections to one port of a node. It is safe for concurrent use.
type Client interface {
	// With passes a Sender to the callback use. For RESP, all requests through that Sender share one connection.
	// If they belong to an operation of the load, op is that operation, and With sets its Conns and Depth.
	With(ctx context.Context, op *loadgen.Op, use func(Sender) error) error
	// Close closes all connections. Requests in flight fail.
	Close() error
}

// Starter is a [Client] that can run an operation without blocking a goroutine. The RESP and HTTP clients are.
type Starter interface {
	// Start sends the first request of op, and those that follow from it. For RESP, they share one connection.
	Start(op *loadgen.Op, first Request, conversation Conversation, call product.Call)
}

// Conversation chooses the requests of one operation.
type Conversation interface {
	// Next takes the result of a request. It returns the next request, or nil and the result of the operation.
	Next(Reply, error) (*Request, error)
}

// Text converts a value to text of the same length that needs no escaping in JSON, URLs or SQL strings. It preserves
// letters, digits and "-_.:", and therefore the ID at the start of a generated value. Other bytes become letters or
// digits.
func Text(value []byte) string {
	var text strings.Builder
	text.Grow(len(value))

	var chunk [256]byte
	for part := range slices.Chunk(value, len(chunk)) {
		for i, b := range part {
			chunk[i] = textOfByte[b]
		}
		text.Write(chunk[:len(part)])
	}
	return text.String()
}

// textOfByte saves Text a branch per byte, which random values would make unpredictable. Text runs on the generator's
// thread, and its time counts in the response time.
var textOfByte = func() (table [256]byte) {
	const alphabet = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	for b := range table {
		table[b] = alphabet[b%len(alphabet)]
	}
	for _, b := range []byte(alphabet + "-_.:") {
		table[b] = b
	}
	return table
}()
