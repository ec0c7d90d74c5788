package server

import (
	"fmt"

	"github.com/raftmark/raftmark/server/resp"
)

// Replies about the node and the cluster are built from strings, integers and these types, which can nest. Key-value
// replies use appendReply instead, which does not allocate.
type (
	array     []any
	unordered []any  // a set
	dict      []any  // alternating keys and values
	word      string // a simple string
	failure   string // an error
)

// replyValue answers the current request with a value of at most a few KiB.
func replyValue(c *resp.Conn, v any) {
	reply := appendValue(nil, v, c.Protocol())
	replyWithin(c, len(reply), func() []byte { return reply })
}

// replyValueWithin is like replyValue, for a value whose size depends on the request. bound is the maximum size of the
// encoded value.
func replyValueWithin(c *resp.Conn, bound int, value func() any) {
	replyWithin(c, bound, func() []byte { return appendValue(nil, value(), c.Protocol()) })
}

// appendValue appends the encoding of a value; nil is null.
func appendValue(dst []byte, v any, p resp.Protocol) []byte {
	var elements []any
	switch v := v.(type) {
	case nil:
		return resp.AppendNull(dst, p)
	case int:
		return resp.AppendInt(dst, int64(v))
	case word:
		return resp.AppendSimple(dst, string(v))
	case failure:
		return resp.AppendError(dst, string(v))
	case array:
		dst = resp.AppendArray(dst, len(v))
		elements = v
	case unordered:
		dst = resp.AppendSet(dst, len(v), p)
		elements = v
	case dict:
		dst = resp.AppendMap(dst, len(v)/2, p)
		elements = v
	default:
		return resp.AppendBulkString(dst, fmt.Sprint(v))
	}

	for _, e := range elements {
		dst = appendValue(dst, e, p)
	}
	return dst
}
