package resp

import (
	"strconv"

	"github.com/tidwall/redcon"
)

// Protocol is the version of the protocol that a connection speaks.
type Protocol int

// The protocols. A connection starts with RESP2 and changes with HELLO.
const (
	RESP2 Protocol = 2
	RESP3 Protocol = 3
)

// Replier builds the reply of a completed call.
type Replier interface {
	// AppendReply appends exactly one encoded reply to dst and returns the extended slice.
	AppendReply(dst []byte, p Protocol) []byte
}

// Expirer is a Replier with its own error for a call that times out. Other calls get Options.TimeoutReply.
type Expirer interface {
	// Expired returns the error to send, without its leading '-'. It must not block.
	Expired() string
}

// AppendOK appends the simple string OK.
func AppendOK(dst []byte) []byte { return redcon.AppendOK(dst) }

// AppendSimple appends a simple string. s must not contain a line break.
func AppendSimple(dst []byte, s string) []byte { return redcon.AppendString(dst, s) }

// AppendError appends an error; s starts with its code, as in "ERR no such thing".
func AppendError(dst []byte, s string) []byte { return redcon.AppendError(dst, s) }

// AppendInt appends an integer.
func AppendInt(dst []byte, n int64) []byte { return redcon.AppendInt(dst, n) }

// AppendBulk appends a bulk string.
func AppendBulk(dst, b []byte) []byte { return redcon.AppendBulk(dst, b) }

// AppendBulkString appends a bulk string.
func AppendBulkString(dst []byte, s string) []byte { return redcon.AppendBulkString(dst, s) }

// AppendArray appends the header of an array of n replies.
func AppendArray(dst []byte, n int) []byte { return redcon.AppendArray(dst, n) }

// AppendMap appends the header of a map of n pairs: an array of 2n in RESP2.
func AppendMap(dst []byte, n int, p Protocol) []byte {
	if p == RESP2 {
		return redcon.AppendArray(dst, 2*n)
	}
	dst = append(dst, '%')
	dst = strconv.AppendInt(dst, int64(n), 10)
	return append(dst, '\r', '\n')
}

// AppendSet appends the header of a set of n replies: an array in RESP2.
func AppendSet(dst []byte, n int, p Protocol) []byte {
	start := len(dst)
	dst = redcon.AppendArray(dst, n)
	if p != RESP2 {
		dst[start] = '~'
	}
	return dst
}

// AppendNull appends the null of the protocol.
func AppendNull(dst []byte, p Protocol) []byte {
	if p == RESP2 {
		return redcon.AppendNull(dst)
	}
	return append(dst, '_', '\r', '\n')
}
