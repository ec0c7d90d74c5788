package server

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/server/resp"
)

func (c *conn) sendArray(args ...string) {
	c.t.Helper()
	request := resp.AppendArray(nil, len(args))
	for _, arg := range args {
		request = resp.AppendBulkString(request, arg)
	}
	c.send(string(request))
}

func (c *conn) expectBulk(want string) {
	c.t.Helper()
	if got := c.bulk(); got != want {
		c.t.Fatalf("got a bulk string of %d bytes (%.40q), want the expected string of %d bytes", len(got), got, len(want))
	}
}

// openSession opens a client session, and returns its ID.
func (c *conn) openSession() (id string) {
	c.t.Helper()
	c.sendLines("SESSION OPEN")
	line, err := c.r.ReadString('\n')
	if err != nil || line[0] != ':' {
		c.t.Fatalf("SESSION OPEN: got %q, %v, want a session ID", line, err)
	}
	return strings.TrimSpace(line[1:])
}

// A command with a large reply is served, even if that one reply exceeds all memory limits of the client port.
func TestRepliesAboveTheLimitsAreServed(t *testing.T) {
	value := strings.Repeat("v", 200_000)
	for _, mode := range []string{ReadsIndex, ReadsLog, ReadsLease} {
		t.Run(mode, func(t *testing.T) {
			leader, _ := leaderOf(startCluster(t, 3, func(c *Config) {
				c.Reads = mode
				c.Client.InflightBytesMax = 64 << 10
				c.Client.InflightBytesAllMax = 64 << 10
				c.Client.UnreadBytesMax = 64 << 10
				c.Client.UnreadBytesAllMax = 64 << 10
			}))

			c := dial(t, leader.ClientAddr())
			c.sendArray("SET", "k", value)
			c.expect("+OK")
			session := c.openSession()
			for _, line := range []string{"GET k", "SESSION DO " + session + " 1 0 GET k"} {
				c.sendLines(line)
				c.expectBulk(value)
			}

			c.sendLines("MGET k none k")
			c.expect("*3")
			c.expectBulk(value)
			c.expect("$-1")
			c.expectBulk(value)
			c.sendArray("ECHO", value)
			c.expectBulk(value)
			c.sendLines("SET k small GET")
			c.expectBulk(value)
		})
	}
}

// The state machine's Apply omits a reply for which there is no memory. The client must then get an error, and never a
// value that a later command of the pipeline wrote.
func TestOmittedReplyBecomesError(t *testing.T) {
	value := strings.Repeat("v", 10_000)
	leader, _ := leaderOf(startCluster(t, 3, func(c *Config) { c.Reads = ReadsLog }))
	c := dial(t, leader.ClientAddr())
	c.sendArray("SET", "k", value)
	c.expect("+OK")
	session := c.openSession()
	leader.commands.limited.LimitReplies(func() int { return 0 })

	c.sendLines("SET k other NX GET", "SESSION DO "+session+" 1 0 SET k other NX GET")
	c.expect("-"+kv.ReplyOmitted+notExecuted,
		"-UNKNOWN no memory for the reply: send it again with the same sequence number")

	// Block Apply until both the GET and the SET are proposed. Both have been proposed by the time the node starts to
	// process the second PING.
	served := leader.commands.served.Load()
	allStarted := make(chan struct{})
	leader.commands.limited.LimitReplies(func() int { <-allStarted; return 0 })
	c.sendLines("GET k", "SET k later", "PING", "PING")
	poll.Until(t, "the node has started all four commands",
		func() bool { return leader.commands.served.Load() == served+4 })
	close(allStarted)
	c.expect("-"+kv.ReplyOmitted+notExecuted, "+OK", "+PONG", "+PONG")
}

// hookedReadMachine is a state machine that calls beforeRead before each read that bypasses the log.
type hookedReadMachine struct {
	limitedMachine
	beforeRead func()
}

func (g hookedReadMachine) ReadWithin(command []byte, limit int) (reply []byte, size int, err error) {
	g.beforeRead()
	return g.limitedMachine.ReadWithin(command, limit)
}

// In a read-only pipeline, a read whose reply was omitted for lack of memory is executed again. The reads after it must
// not return older values.
func TestReadOnlyPipelineKeepsOrderWhenReadIsReexecuted(t *testing.T) {
	oldValue := strings.Repeat("o", 10_000)
	newValue := strings.Repeat("l", 10_000)
	leader, _ := leaderOf(startCluster(t, 3, func(c *Config) {
		c.Reads = ReadsLog
		c.Client.RequestTimeout = time.Minute
	}))
	readGate := make(chan struct{})
	release := sync.OnceFunc(func() { close(readGate) })
	defer release()

	leader.commands.limited = hookedReadMachine{leader.commands.limited, func() { <-readGate }}
	leader.commands.limited.LimitReplies(func() int { return 0 })
	c := dial(t, leader.ClientAddr())
	writer := dial(t, leader.ClientAddr())
	c.sendArray("SET", "k", oldValue)
	c.expect("+OK")
	session := c.openSession()

	served := leader.commands.served.Load()
	c.sendLines("GET k", "GET flag", "EXISTS flag",
		"SESSION DO "+session+" 1 0 GET k", "SESSION DO 999999 1 0 GET flag", "PING")
	poll.Until(t, "the reads are proposed", func() bool { return leader.commands.served.Load() == served+6 })
	writer.sendLines("SET flag set")
	writer.sendArray("SET", "k", newValue)
	writer.expect("+OK", "+OK")
	release()
	c.expectBulk(newValue)
	c.expectBulk("set")
	c.expect(":1")
	c.expectBulk(newValue)
	if line, err := c.r.ReadString('\n'); err != nil || line[0] != '-' {
		t.Errorf("read in an unknown session: got %q, %v, want an error reply", line, err)
	}
}

// The reply to SET ... GET cannot be omitted, so its size is reserved before the command is proposed.
func TestSetGetReservesMemoryForOldValue(t *testing.T) {
	value := strings.Repeat("v", 500_000)
	leader, _ := leaderOf(startCluster(t, 3, nil))
	c := dial(t, leader.ClientAddr())
	c.sendLines("SET k v GET") // makes the node estimate a small reply size for this connection
	c.expect("$-1")
	c.sendArray("SET", "k", value)
	c.expect("+OK")
	poll.Until(t, "nothing is in flight", func() bool { return leader.clients.InflightBytes() == 0 })
	reservedBytes := make(chan int64, 1)
	leader.commands.limited.LimitReplies(func() int {
		select {
		case reservedBytes <- leader.clients.InflightBytes():
		default:
		}
		return 0
	})

	c.sendLines("SET k v GET")
	c.expectBulk(value)
	if got := <-reservedBytes; got < int64(len(value)) {
		t.Errorf("%d bytes were reserved before Apply, want at least %d", got, len(value))
	}
}

func TestCommandDescriptionsFitSizeLimit(t *testing.T) {
	s := newCommands(&Node{})
	for _, row := range s.rows {
		name := [][]byte{[]byte(row.name)}
		for _, v := range []any{s.infoOf(name), s.docsOf(name)} {
			if size := len(appendValue(nil, v, resp.RESP2)); size > describedBytesMax {
				t.Errorf("description of %s: got %d bytes, want at most %d", row.name, size, describedBytesMax)
			}
		}
	}
}
