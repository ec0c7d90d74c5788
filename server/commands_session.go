package server

import (
	"fmt"
	"strconv"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/server/resp"
)

// sessionArgs is the number of arguments before the inner command: SESSION DO id seq ack.
const sessionArgs = 5

// sessionOpen serves SESSION OPEN.
func (s *commands) sessionOpen(c *resp.Conn, _ [][]byte) {
	s.propose(c, request{data: kv.AppendOpenSession(nil)})
}

// sessionDo serves SESSION DO id seq ack command ..., which executes the command at most once despite retries.
func (s *commands) sessionDo(c *resp.Conn, args [][]byte) {
	numbers, args := args[2:sessionArgs], args[sessionArgs:]
	var id, seq, ack uint64
	for i, n := range []struct {
		name  string
		value *uint64
	}{{"id", &id}, {"seq", &seq}, {"ack", &ack}} {
		var err error
		if *n.value, err = strconv.ParseUint(string(numbers[i]), 10, 64); err != nil {
			c.ReplyError(fmt.Sprintf("ERR SESSION DO: %s '%s' is not a number", n.name, printable(numbers[i])))
			return
		}
	}

	if id == 0 || ack > seq {
		c.ReplyError(fmt.Sprintf("ERR SESSION DO: id %d, seq %d, ack %d: want id > 0 and ack <= seq", id, seq, ack))
		return
	}

	row, refusal := s.find(args)
	if refusal == "" && row.encode == nil {
		refusal = fmt.Sprintf("ERR SESSION DO: '%s' is not a key-value command", printable(args[0]))
	}
	if refusal != "" {
		c.ReplyError(refusal)
		return
	}

	r := s.encode(row, args)
	if r.refusal != "" {
		c.ReplyError(r.refusal)
		return
	}

	r.data = kv.AppendSession(commandBuffer(r.data), id, seq, ack, r.data)
	r.session = true
	r.values = true // a retry gets the cached reply, which may be large
	s.propose(c, r)
}
