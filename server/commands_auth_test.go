package server

import (
	"bytes"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
)

const (
	testPassword = "password-of-the-test"
	testToken    = "token-of-the-test"
)

func secretFile(t testing.TB, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "secret")
	replaceSecret(t, name, text)
	return name
}

func replaceSecret(t testing.TB, name, text string) {
	t.Helper()
	if err := atomicfile.Write(name, []byte(text+"\n"), atomicfile.Options{}); err != nil {
		t.Fatal(err)
	}
}

// settledLastIndex returns the end of the log, after the leader has committed its entry with the cluster ID.
func settledLastIndex(t testing.TB, node *Node) raft.Index {
	t.Helper()
	poll.Until(t, "the cluster has its ID", func() bool { return node.ClusterID() != 0 })
	return node.replica.Status().LastIndex
}

// The expected replies are those of Redis 7.0.15, with and without requirepass.
func TestLoginRepliesAreThoseOfRedis(t *testing.T) {
	const noAuth, wrong, noPassword = "-" + replyNoAuth, "-" + replyWrongPass, "-" + replyNoPassword
	const arity = "-ERR wrong number of arguments for 'auth' command"
	protected := startWithPassword(t, secretFile(t, testPassword)).ClientAddr()
	open := startInMemory(t)

	for _, row := range []struct{ requests, with, without string }{
		{"PING", noAuth, "+PONG"},
		{"AUTH", arity, arity},
		{"AUTH a b c", "-ERR syntax error", "-ERR syntax error"},
		{`AUTH ""|PING`, wrong + "|" + noAuth, noPassword + "|+PONG"},
		{"AUTH pw|AUTH bad|PING", "+OK|" + wrong + "|+PONG", noPassword + "|" + noPassword + "|+PONG"},
		{"AUTH default bad", wrong, "+OK"},
		{"AUTH default pw|PING", "+OK|+PONG", "+OK|+PONG"},
		{"AUTH other pw|PING", wrong + "|" + noAuth, wrong + "|+PONG"},
		{"HELLO 3", "-" + replyHelloNoAuth, "%7"},
		{"HELLO 3 AUTH default bad", wrong, "%7"},
		{"HELLO 3 AUTH default pw", "%7", "%7"},
		{"HELLO 3 AUTH other pw", wrong, wrong},
		{"QUIT", "+OK", "+OK"},
	} {
		for address, want := range map[string]string{protected: row.with, open: row.without} {
			c := dial(t, address)
			c.sendLines(strings.Split(strings.ReplaceAll(row.requests, " pw", " "+testPassword), "|")...)
			c.expect(strings.Split(want, "|")...)
		}
	}
}

// All commands form one pipeline, which ends with a login. That login must not apply to the earlier commands.
func TestEveryCommandNeedsThePassword(t *testing.T) {
	node := startWithPassword(t, secretFile(t, testPassword))
	lastIndex := settledLastIndex(t, node)

	var requests, want []string
	add := func(name string, row command) {
		reply := "-" + replyNoAuth
		if name == "exec" {
			reply = "-EXECABORT Transaction discarded because of: " + replyNoAuth
		}
		requests = append(requests, name+strings.Repeat(" 1", max(row.arity, -row.arity)-len(strings.Fields(name))))
		want = append(want, reply)
	}

	for _, row := range commandTable() {
		if (row.serve != nil || row.encode != nil) && !slices.Contains([]string{"auth", "hello", "quit"}, row.name) {
			add(row.name, row)
		}
		for _, part := range row.parts {
			add(row.name+" "+part.name, part)
		}
	}

	c := dial(t, node.ClientAddr())
	c.sendLines(append(requests, "AUTH "+testPassword, "GET 1", "CLIENT GETNAME")...)
	c.expect(append(want, "+OK", "$-1", "$-1")...)
	if got := node.replica.Status().LastIndex; got != lastIndex {
		t.Errorf("the log grew from index %d to %d", lastIndex, got)
	}
}

// FuzzBeforeLogin sends arbitrary bytes without the password. Only QUIT may succeed, and the log must not grow.
func FuzzBeforeLogin(f *testing.F) {
	for _, seed := range []string{
		"AUTH x\r\nSET k v\r\nGET k\r\n", "AUTH default \"\"\r\nINFO\r\nQUIT\r\n", "*11\r\n", "*1\r\n$16385\r\n",
		"HELLO 3 AUTH default x SETNAME y\r\nCLUSTER SLOTS\r\n", "MULTI\r\nDEL k\r\nEXEC\r\n", "POST / HTTP/1.1\r\n",
		"*2\r\n$4\r\nAUTH\r\n$0\r\n\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "SESSION DO 1 1 1 AUTH x\r\n",
		strings.Repeat("HELLO\r\n", 400),
	} {
		f.Add([]byte(seed))
	}

	node := startWithPassword(f, secretFile(f, testPassword))
	lastIndex := settledLastIndex(f, node)

	f.Fuzz(func(t *testing.T, requests []byte) {
		c := dialFuzz(t, node.ClientAddr())
		defer func() { _ = c.Close() }()
		go func() {
			_, _ = c.Write(requests) // the node may close the connection first
			_ = c.(*net.TCPConn).CloseWrite()
		}()

		replies, err := io.ReadAll(c)
		if (err != nil && !isReset(err)) || len(replies) > 128<<10 {
			t.Fatalf("got %d bytes and %v after %.200q", len(replies), err, requests)
		}
		if bytes.ContainsAny(requests, "qQ\\") { // QUIT, which an inline command may spell with escapes
			replies = bytes.TrimSuffix(replies, []byte("+OK\r\n"))
		}

		for line := range bytes.Lines(replies) {
			if line[0] != '-' {
				t.Fatalf("got %q after %.200q, want only errors", line, requests)
			}
		}
		if node.replica.Status().LastIndex != lastIndex {
			t.Fatalf("the log grew after %.200q", requests)
		}
	})
}
