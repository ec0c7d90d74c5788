package resp

import (
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// call is an operation in progress, or a probe.
type call = leader.Request

// The beginning of each request, up to its first argument. Formatting it per operation would lower the highest rate.
const (
	getHead  = "*2\r\n$3\r\nGET\r\n"
	setHead  = "*3\r\n$3\r\nSET\r\n"
	delHead  = "*2\r\n$3\r\nDEL\r\n"
	incrHead = "*2\r\n$4\r\nINCR\r\n"
	casHead  = "*4\r\n$3\r\nCAS\r\n"
)

// appendRequest encodes a call. A probe that writes is a DEL, which takes no space.
func appendRequest(b []byte, c *call) []byte {
	switch op := c.Op; {
	case op.Kind == loadgen.Set && c.Probe:
		return redcon.AppendBulk(append(b, delHead...), op.Key)
	case op.Kind == loadgen.Set:
		b = redcon.AppendBulk(append(b, setHead...), op.Key)
		return redcon.AppendBulk(b, op.Value)
	case op.Kind == loadgen.Incr:
		return redcon.AppendBulk(append(b, incrHead...), op.Key)
	case op.Kind == loadgen.CAS:
		b = redcon.AppendBulk(append(b, casHead...), op.Key)
		b = redcon.AppendBulk(b, op.Old)
		return redcon.AppendBulk(b, op.Value)
	default:
		return redcon.AppendBulk(append(b, getHead...), op.Key)
	}
}

func appendCommand(b []byte, name string, args int) []byte {
	return redcon.AppendBulkString(redcon.AppendArray(b, 1+args), name)
}

// answered reports the reply from n to the tracker.
func (n *node) answered(c *call, reply redcon.RESP, now time.Duration) {
	verdict := classify(reply)
	if verdict == served || (verdict == refused && c.Probe) { // the operations themselves will report the error
		keep(c.Op, reply)
		c.Served(now)
		return
	}

	err := ReplyError(reply.Data)
	switch verdict {
	case moved, readOnly:
		var to *leader.Node
		if verdict == moved {
			to = n.t.nodeAt(movedTo(reply.Data, n.addr))
		}
		n.tracked.SetDoubted(false)
		c.Op.Redirects++
		c.Redirected(to, err, now)
	case leaderless:
		n.tracked.SetDoubted(false)
		c.Redirected(nil, err, now)
	case loading:
		c.Redirected(nil, err, now)
	case tryAgain:
		c.Deferred(err, now)
	case unknown:
		c.Unanswered(err, now)
	default: // the verdict is refused or denied
		c.Failed(err, now)
	}
}

// keep stores the reply's result in the operation.
func keep(op *loadgen.Op, reply redcon.RESP) {
	switch op.Kind {
	case loadgen.Set:
	case loadgen.Incr:
		op.Number = -1 // remains -1 (invalid) if the reply is not an integer
		if reply.Type == redcon.Integer {
			op.Number = reply.Int()
		}
	case loadgen.CAS:
		op.Swapped = reply.Type == redcon.Integer && reply.Int() == 1
	case loadgen.Get:
		keepValue(op, reply)
	}
}

func keepValue(op *loadgen.Op, reply redcon.RESP) {
	if reply.Type == redcon.Bulk && reply.Data == nil {
		op.Value = nil
		return
	}
	if op.Value == nil {
		op.Value = make([]byte, 0, len(reply.Data))
	}
	op.Value = append(op.Value[:0], reply.Data...)
}
