package server

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/server/resp"
)

// defaultUser is the only user, as in Redis without ACLs.
const defaultUser = "default"

// Client libraries match these replies of Redis by their text.
const (
	replyNoAuth      = "NOAUTH Authentication required."
	replyWrongPass   = "WRONGPASS invalid username-password pair or user is disabled."
	replyHelloNoAuth = "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH " +
		"<user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time"
	replyNoPassword = "ERR AUTH <password> called without any password configured for the default user. " +
		"Are you sure your configuration is correct?"
)

// needsLogin reports whether the command is refused before a login.
func (k *command) needsLogin() bool { return !slices.Contains(strings.Fields(k.flags), "no_auth") }

// refuseAnonymous answers a command that needs a login.
func refuseAnonymous(c *resp.Conn, row *command) {
	if row.name == "exec" {
		c.ReplyError("EXECABORT Transaction discarded because of: " + replyNoAuth)
		return
	}
	c.ReplyError(replyNoAuth)
}

// auth serves AUTH [user] password.
func (s *commands) auth(c *resp.Conn, args [][]byte) {
	user := defaultUser
	switch {
	case len(args) > 3:
		c.ReplyError("ERR syntax error")
		return
	case len(args) == 3:
		user = string(args[1])
	case s.node.password == nil:
		c.ReplyError(replyNoPassword)
		return
	}

	if !s.acceptsLogin(user, args[len(args)-1]) {
		c.ReplyError(replyWrongPass)
		return
	}

	c.LogIn()
	c.Reply(resp.AppendOK(nil))
}

// acceptsLogin checks credentials. A node without a password accepts any password for the default user.
func (s *commands) acceptsLogin(user string, password []byte) bool {
	return user == defaultUser && (s.node.password == nil || s.node.password.Accepts(password))
}
