package server

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/internal/slot"
	"github.com/raftmark/raftmark/kv"
)

// A read sees all acknowledged writes. Reads are appended to the log only in the mode ReadsLog.
func TestReadsAtTheLeader(t *testing.T) {
	for _, mode := range []string{ReadsIndex, ReadsLog, ReadsLease} {
		t.Run(mode, func(t *testing.T) {
			nodes := startCluster(t, 3, func(c *Config) { c.Reads = mode })
			leader, follower := leaderOf(nodes)
			c := dial(t, leader.ClientAddr())
			c.sendLines("SET k v")
			c.expect("+OK")
			poll.Until(t, "the cluster ID is in the log", func() bool {
				return leader.Status().ClusterID != 0
			})
			indexBefore := leader.Status().Raft.LastIndex
			for range 20 {
				c.sendLines("GET k", "MGET k none", "EXISTS k k")
				c.expect("$1", "v", "*2", "$1", "v", "$-1", ":2")
			}

			s := leader.Status()
			if logGrew := s.Raft.LastIndex > indexBefore; logGrew != (mode == ReadsLog) {
				t.Errorf("the last log index went from %d to %d, want it to grow only with ReadsLog", indexBefore, s.Raft.LastIndex)
			}
			if s.Reads != mode || s.Config.Lease > 0 != (mode == ReadsLease) {
				t.Errorf("/status: got reads %q, lease %v", s.Reads, s.Config.Lease)
			}

			c.sendLines("INFO raft")
			if text := c.bulk(); !strings.Contains(text, "reads:"+mode+"\r\n") ||
				!strings.Contains(text, fmt.Sprintf("lease_ms:%d\r\n", s.Config.Lease.Milliseconds())) {
				t.Errorf("INFO: got %q", text)
			}

			f := dial(t, follower.ClientAddr())
			f.sendLines("GET k")
			f.expect(fmt.Sprintf("-MOVED %d %s", slot.Of([]byte("k")), leader.ClientAddr()))
		})
	}
}

// bulk reads one bulk string.
func (c *conn) bulk() string {
	c.t.Helper()
	var length int
	if _, err := fmt.Fscanf(c.r, "$%d\r\n", &length); err != nil {
		c.t.Fatal(err)
	}
	text := make([]byte, length+2)
	for n := 0; n < len(text); {
		m, err := c.r.Read(text[n:])
		if err != nil {
			c.t.Fatal(err)
		}
		n += m
	}
	return string(text[:length])
}

// After READONLY, a follower serves reads, which see all writes that the leader has acknowledged.
func TestFollowerReads(t *testing.T) {
	nodes := startCluster(t, 3, nil)
	leader, follower := leaderOf(nodes)
	w := dial(t, leader.ClientAddr())
	r := dial(t, follower.ClientAddr())
	r.sendLines("READONLY")
	r.expect("+OK")
	for i := range 50 {
		value := fmt.Sprint(i)
		w.sendLines("SET k " + value)
		w.expect("+OK")
		r.sendLines("GET k")
		r.expect(fmt.Sprintf("$%d", len(value)), value)
	}

	movedReply := fmt.Sprintf("-MOVED %d %s", slot.Of([]byte("k")), leader.ClientAddr())
	r.sendLines("SET k x", "READWRITE", "GET k")
	r.expect(movedReply, "+OK", movedReply)
	if got := follower.Status().Metrics; got.Reads < 50 {
		t.Errorf("the follower counted %d reads, want at least 50", got.Reads)
	}
}

// A read in a pipeline sees the writes before it and none of those after it.
func TestPipelinedReadsKeepTheirOrder(t *testing.T) {
	nodes := startCluster(t, 3, nil)
	leader, _ := leaderOf(nodes)
	c := dial(t, leader.ClientAddr())
	const n = 200
	var lines, want []string
	for i := range n {
		value := fmt.Sprint(1000 + i)
		lines = append(lines, "SET a "+value, "GET a", "MGET a b", "SET b "+value, "GET b")
		previousReply := []string{"$4", fmt.Sprint(999 + i)}
		if i == 0 {
			previousReply = []string{"$-1"}
		}
		want = append(want, "+OK", "$4", value, "*2", "$4", value)
		want = append(append(want, previousReply...), "+OK", "$4", value)
		// A command with more than 64 keys is treated as conflicting with writes to any key.
		lines = append(lines, "SET c 1", "EXISTS"+strings.Repeat(" x", 64)+" c", "DEL c")
		want = append(want, "+OK", ":1", ":1")
	}

	sendResult := make(chan error, 1)
	go func() {
		_, err := io.WriteString(c, strings.Join(lines, "\r\n")+"\r\n")
		sendResult <- err
	}()
	c.expect(want...)
	if err := <-sendResult; err != nil {
		t.Error(err)
	}
}

func TestSessions(t *testing.T) {
	nodes := startCluster(t, 3, nil)
	leader, follower := leaderOf(nodes)
	c := dial(t, leader.ClientAddr())
	c.sendLines("SESSION OPEN")
	line, err := c.r.ReadString('\n')
	if err != nil || line[0] != ':' {
		t.Fatalf("SESSION OPEN: got %q, %v", line, err)
	}

	id := strings.TrimSpace(line[1:])
	checkSessionDo := func(args, want string) {
		t.Helper()
		c.sendLines("SESSION DO " + id + " " + args)
		c.expect(strings.Split(want, "|")...)
	}

	checkSessionDo("1 0 INCR n", ":1")
	checkSessionDo("1 0 INCR n", ":1") // a retry
	checkSessionDo("2 0 incr n", ":2")
	checkSessionDo("3 0 SET k v", "+OK")
	checkSessionDo("4 0 GET k", "$1|v")
	checkSessionDo("5 3 CAS k v w", ":1")
	checkSessionDo("2 2 INCR n", "-"+kv.SessionStale+" sequence 2 is below the acknowledged 3")
	checkSessionDo("6 7 INCR n", "-ERR SESSION DO: id "+id+", seq 6, ack 7: want id > 0 and ack <= seq")
	checkSessionDo("x 0 INCR n", "-ERR SESSION DO: seq 'x' is not a number")
	checkSessionDo("6 0 PING", "-ERR SESSION DO: 'PING' is not a key-value command")
	checkSessionDo("6 0 INCR", "-ERR wrong number of arguments for 'incr' command")
	c.sendLines("SESSION DO 4711 1 0 INCR n", "SESSION", "SESSION CLOSE 1", "GET n")
	c.expect("-"+kv.SessionExpired+" session 4711 is unknown or has ended",
		"-ERR wrong number of arguments for 'session' command",
		"-ERR unknown subcommand 'CLOSE' of session", "$1", "2")
	f := dial(t, follower.ClientAddr())
	f.sendLines("SESSION DO " + id + " 9 0 INCR n")
	f.expect(fmt.Sprintf("-MOVED %d %s", slot.Of([]byte("n")), leader.ClientAddr()))
}

// A read that no quorum confirms fails. It is never served from stale state.
func TestReadWithoutAQuorumFails(t *testing.T) {
	nodes := startCluster(t, 3, func(c *Config) { c.Client.RequestTimeout = 300 * time.Millisecond })
	leader, follower := leaderOf(nodes)
	c := dial(t, follower.ClientAddr())
	c.sendLines("READONLY")
	c.expect("+OK")
	for _, n := range nodes {
		if n != follower {
			_ = n.Abort()
		}
	}
	start := time.Now()
	c.sendLines("GET k")
	line, err := c.r.ReadString('\n')
	if err != nil || (!strings.HasPrefix(line, "-CLUSTERDOWN") && !strings.HasPrefix(line, "-TRYAGAIN")) {
		t.Errorf("got %q, %v after %v, want CLUSTERDOWN or TRYAGAIN", line, err, time.Since(start))
	}
	_ = leader
}
