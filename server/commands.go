package server

import (
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/server/resp"
)

// commands implements the Redis commands of the client port. Writes go through the log (commands_write.go,
// commands_data.go, commands_session.go), and reads go to the state machine (commands_read.go, commands_order.go).
// Other commands are answered immediately (commands_connection.go, commands_command.go, commands_cluster.go,
// commands_transaction.go, commands_auth.go). commands_table.go lists all commands.
type commands struct {
	node  *Node
	rows  []command
	table map[string]*command // indexes rows by name
	// limited is the state machine if it supports reply size limits. It is nil if all replies are small.
	limited limitedMachine

	served    atomic.Uint64
	redirects atomic.Uint64
	unknown   atomic.Uint64

	earlyPool sync.Pool // of *earlyReplies
}

// commandNameMax is the maximum length of a command name.
const commandNameMax = 32

func newCommands(n *Node) *commands {
	s := &commands{node: n, rows: commandTable(), table: map[string]*command{}}
	s.limited, _ = n.machine.(limitedMachine)
	for i := range s.rows {
		s.table[s.rows[i].name] = &s.rows[i]
	}
	return s
}

// Serve implements resp.Handler.
func (s *commands) Serve(c *resp.Conn, args [][]byte) {
	s.served.Add(1)
	if c.InTransaction && !servedInTransaction(args[0]) {
		c.ReplyError(transactionRefusal)
		return
	}
	switch row, refusal := s.find(args); {
	case refusal != "":
		c.ReplyError(refusal)
	case !c.LoggedIn() && row.needsLogin():
		refuseAnonymous(c, row)
	case row.encode != nil:
		s.serveKeys(c, row, args)
	default:
		row.serve(s, c, args)
	}
}

// find returns the table row of a command or subcommand. It returns an error text if the command is unknown or has the
// wrong number of arguments.
func (s *commands) find(args [][]byte) (*command, string) {
	var name [commandNameMax]byte
	row := s.table[string(lower(name[:0], args[0]))]
	if row == nil {
		return nil, fmt.Sprintf("ERR unknown command '%.64s'", printable(args[0]))
	}

	container := ""
	if len(row.parts) > 0 && len(args) > 1 {
		container = row.name + "|"
		row = row.part(lower(name[:0], args[1]))
		if row == nil {
			return nil, fmt.Sprintf("ERR unknown subcommand '%.64s' of %s", printable(args[1]), container[:len(container)-1])
		}
	}

	if !row.takes(len(args)) {
		return row, fmt.Sprintf("ERR wrong number of arguments for '%s%s' command", container, row.name)
	}
	return row, ""
}

// takes reports whether the command accepts n arguments, including its name.
func (k *command) takes(n int) bool {
	if k.arity > 0 {
		return n == k.arity
	}
	return n >= -k.arity && (k.argsMax == 0 || n <= k.argsMax)
}

// part returns the subcommand of that name, or nil.
func (k *command) part(name []byte) *command {
	for i := range k.parts {
		if k.parts[i].name == string(name) {
			return &k.parts[i]
		}
	}
	return nil
}

// lower appends name in lower case to dst. It appends nothing if name exceeds the capacity of dst.
func lower(dst, name []byte) []byte {
	if len(name) > cap(dst) {
		return dst
	}
	for _, b := range name {
		if 'A' <= b && b <= 'Z' {
			b += 'a' - 'A'
		}
		dst = append(dst, b)
	}
	return dst
}

// printable escapes and truncates b for an error message, which must not contain line breaks.
func printable(b []byte) string {
	quoted := fmt.Sprintf("%.64q", b)
	return quoted[1 : len(quoted)-1]
}
