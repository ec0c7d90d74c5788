package server

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/server/resp"
)

// clientNameBytesMax bounds a connection's name, which stays in memory until the connection closes.
const clientNameBytesMax = 256

// named sets the connection's name, or replies with an error and returns false.
func named(c *resp.Conn, name []byte) bool {
	if len(name) > clientNameBytesMax {
		c.ReplyError(fmt.Sprintf("ERR client name too large: %d bytes, at most %d", len(name), clientNameBytesMax))
		return false
	}
	if bytes.ContainsFunc(name, func(r rune) bool { return r < '!' || r > '~' }) {
		c.ReplyError("ERR Client names cannot contain spaces, newlines or special characters.")
		return false
	}
	c.ClientName = string(name)
	return true
}

// redisVersion is the Redis version reported to clients, which use it for feature detection.
const redisVersion = "7.2.0"

// readOnly serves READONLY: this node serves the connection's later reads even as a follower. They stay linearizable.
func (s *commands) readOnly(c *resp.Conn, _ [][]byte) {
	c.ReadOnly = true
	c.Reply(resp.AppendOK(nil))
}

// readWrite serves READWRITE: reads go to the leader again.
func (s *commands) readWrite(c *resp.Conn, _ [][]byte) {
	c.ReadOnly = false
	c.Reply(resp.AppendOK(nil))
}

func (s *commands) ping(c *resp.Conn, args [][]byte) {
	if len(args) == 2 {
		replyBulk(c, args[1])
		return
	}
	c.Reply(resp.AppendSimple(nil, "PONG"))
}

func (s *commands) echo(c *resp.Conn, args [][]byte) { replyBulk(c, args[1]) }

func (s *commands) quit(c *resp.Conn, _ [][]byte) { c.ReplyAndClose(resp.AppendOK(nil)) }

func (s *commands) selectDB(c *resp.Conn, args [][]byte) {
	if string(args[1]) != "0" {
		c.ReplyError("ERR SELECT is not allowed in cluster mode")
		return
	}
	c.Reply(resp.AppendOK(nil))
}

// hello serves HELLO [protocol [AUTH default password] [SETNAME name]]. An error leaves the protocol and the name
// unchanged. As in Redis 7.0, a login remains valid even if a later option is wrong.
func (s *commands) hello(c *resp.Conn, args [][]byte) {
	protocol := c.Protocol()
	name := []byte(c.ClientName)
	if len(args) > 1 {
		version, err := strconv.Atoi(string(args[1]))
		if err != nil {
			c.ReplyError("ERR Protocol version is not an integer or out of range")
			return
		}
		protocol = resp.Protocol(version)
		if protocol != resp.RESP2 && protocol != resp.RESP3 {
			c.ReplyError("NOPROTO unsupported protocol version")
			return
		}
	}

	for i := 2; i < len(args); i++ {
		switch left := len(args) - i - 1; {
		case strings.EqualFold(string(args[i]), "SETNAME") && left >= 1:
			name = args[i+1]
			i++
		case strings.EqualFold(string(args[i]), "AUTH") && left >= 2:
			if !s.acceptsLogin(string(args[i+1]), args[i+2]) {
				c.ReplyError(replyWrongPass)
				return
			}
			c.LogIn()
			i += 2
		default:
			c.ReplyError(fmt.Sprintf("ERR Syntax error in HELLO option '%s'", printable(args[i])))
			return
		}
	}

	if !c.LoggedIn() {
		c.ReplyError(replyHelloNoAuth)
		return
	}
	if !named(c, name) {
		return
	}

	c.SetProtocol(protocol)
	replyValue(c, dict{
		"server", "raftmark", "version", redisVersion, "proto", int(protocol), "id", int(c.ID()), "mode", "cluster",
		"role", redisRole(s.node.replica.Status()), "modules", array{},
	})
}

func (s *commands) clientSetName(c *resp.Conn, args [][]byte) {
	if named(c, args[2]) {
		c.Reply(resp.AppendOK(nil))
	}
}

// clientGetName serves CLIENT GETNAME. It replies null if the connection has no name.
func (s *commands) clientGetName(c *resp.Conn, _ [][]byte) {
	if c.ClientName == "" {
		replyValue(c, nil)
		return
	}
	replyValue(c, c.ClientName)
}

// clientSetInfo serves CLIENT SETINFO LIB-NAME | LIB-VER text. The value is discarded, because no command returns it.
func (s *commands) clientSetInfo(c *resp.Conn, _ [][]byte) { c.Reply(resp.AppendOK(nil)) }

func (s *commands) clientID(c *resp.Conn, _ [][]byte) { replyValue(c, int(c.ID())) }

// configGet serves CONFIG GET name ... for the two settings that benchmark tools query: save and appendonly.
func (s *commands) configGet(c *resp.Conn, args [][]byte) {
	var pairs dict
	for _, name := range args[2:] {
		switch strings.ToLower(string(name)) {
		case "save":
			pairs = append(pairs, "save", "")
		case "appendonly":
			pairs = append(pairs, "appendonly", "yes")
		}
	}
	replyValue(c, pairs)
}
