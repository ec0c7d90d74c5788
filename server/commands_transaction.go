package server

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/server/resp"
)

// Transactions are not supported. A client sees the same replies as for a Redis transaction with an invalid command:
// MULTI succeeds, each command is rejected, and EXEC aborts. No command in between is executed.
//
// Rejecting MULTI itself would desynchronize client and server. A client that waits for that reply sends no EXEC, and
// go-redis returns immediately, leaving the remaining replies unread on a pooled connection.

const (
	transactionRefusal = "ERR transactions are not supported: no command is executed until EXEC or DISCARD"
	transactionAborted = "EXECABORT Transaction discarded because of previous errors."
)

// servedInTransaction reports whether a command is allowed between MULTI and EXEC.
func servedInTransaction(name []byte) bool {
	return slices.Contains([]string{"EXEC", "DISCARD", "MULTI", "WATCH", "QUIT"}, strings.ToUpper(string(name)))
}

func (s *commands) multi(c *resp.Conn, _ [][]byte) {
	if c.InTransaction {
		c.ReplyError("ERR MULTI calls can not be nested")
		return
	}
	c.InTransaction = true
	c.Reply(resp.AppendOK(nil))
}

func (s *commands) exec(c *resp.Conn, _ [][]byte) {
	if !c.InTransaction {
		c.ReplyError("ERR EXEC without MULTI")
		return
	}
	c.InTransaction = false
	c.ReplyError(transactionAborted)
}

func (s *commands) discard(c *resp.Conn, _ [][]byte) {
	if !c.InTransaction {
		c.ReplyError("ERR DISCARD without MULTI")
		return
	}
	c.InTransaction = false
	c.Reply(resp.AppendOK(nil))
}

func (s *commands) watch(c *resp.Conn, _ [][]byte) {
	if c.InTransaction {
		c.ReplyError("ERR WATCH inside MULTI is not allowed")
		return
	}
	c.ReplyError("ERR transactions are not supported: instead of WATCH, use CAS key expected new")
}

// unwatch does nothing. Clients send UNWATCH when they return a connection to their pool.
func (s *commands) unwatch(c *resp.Conn, _ [][]byte) { c.Reply(resp.AppendOK(nil)) }
