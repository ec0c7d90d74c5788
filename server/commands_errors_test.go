package server

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// retriedCodes lists the error codes on which client libraries retry automatically.
var retriedCodes = map[string]bool{
	"ASK":         true,
	"CLUSTERDOWN": true,
	"LOADING":     true,
	"MASTERDOWN":  true,
	"MOVED":       true,
	"NOREPLICAS":  true,
	"READONLY":    true,
	"TRYAGAIN":    true,
}

// A command with an unknown outcome must not get a retryable error. A command that was not executed must not be
// reported as unknown.
func TestErrorCodesAreSafeForClientRetries(t *testing.T) {
	n := &Node{config: Config{Node: 1, Peers: map[raft.NodeID]Peer{1: {}, 2: {Client: "h:1"}}}}
	n.members.Store(&members{configuration: n.config.initialMembers(), peers: n.config.Peers})
	s := newCommands(n)
	notExecutedErrors := []error{
		replica.ErrBusy, replica.ErrDiskFull, replica.ErrTooLarge, replica.ErrUnconfirmed, replica.ErrNotLeader{},
		replica.ErrNotLeader{Leader: 2}, raft.ErrClosed, raft.ErrTransferring,
	}
	for _, err := range notExecutedErrors {
		text := s.refusal(err, nil)
		code, _, _ := strings.Cut(text, " ")
		if code == "UNKNOWN" || (code != "MOVED" && !strings.HasSuffix(text, notExecuted)) {
			t.Errorf("%v: got %q, want a reply that reports the command as not executed", err, text)
		}
		unknownErr := fmt.Errorf("%w: %w", replica.ErrUnknown, err)
		text = s.refusal(unknownErr, nil)
		code, _, _ = strings.Cut(text, " ")
		if retriedCodes[code] || strings.Contains(text, notExecuted) {
			t.Errorf("%v: got %q, want a non-retryable reply, because the command may have been executed", unknownErr, text)
		}
	}

	expiredReply := (&op{commands: s}).Expired()
	if code, _, _ := strings.Cut(expiredReply, " "); code != "UNKNOWN" {
		t.Errorf("expired command: got %q, want UNKNOWN", expiredReply)
	}
}

// The manual has a row for each error code, which states whether the command was executed.
func TestErrorsAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../docs/how-to/connect-a-client.md")
	if err != nil {
		t.Fatal(err)
	}

	for code, wantCell := range map[string]string{
		"MOVED slot host:port": "no",
		"CLUSTERDOWN":          "no",
		"TRYAGAIN":             "no",
		"DISKFULL":             "no",
		"ERR":                  "no",
		"NOPROTO":              "no",
		"EXECABORT":            "nothing since `MULTI`",
		"UNKNOWN":              "possibly, now or later",
		kv.SessionFull:         "no",
		kv.SessionExpired:      "not this attempt; earlier ones are unknown",
		kv.SessionStale:        "not this attempt",
		kv.SessionReplyLost:    "once, earlier",
	} {
		_, row, found := strings.Cut(string(page), "\n| `"+code+"` | ")
		row, _, _ = strings.Cut(row, "\n")
		if cells := strings.Split(row, " | "); !found || len(cells) != 3 || cells[1] != wantCell {
			t.Errorf("%s: got the table row %q, want a row with %q in the column `executed`", code, row, wantCell)
		}
	}
}

// A leader that has lost its followers replies before go-redis times out, with an error that go-redis does not retry.
func TestUnknownOutcomeIsReportedBeforeClientRetries(t *testing.T) {
	need.FullSuite(t)
	nodes := startCluster(t, 3, func(c *Config) {
		c.Raft.NoCheckQuorum, c.Client.RequestTimeout = true, 0 // 0 selects the default timeout
	})
	leader, _ := leaderOf(nodes)
	client := redis.NewClient(&redis.Options{Addr: leader.ClientAddr(), PoolSize: 1})
	defer func() { _ = client.Close() }()

	ctx := context.Background()
	if err := client.Incr(ctx, "n").Err(); err != nil {
		t.Fatal(err)
	}

	for _, n := range nodes {
		if n != leader {
			if err := n.Abort(); err != nil {
				t.Error(err)
			}
		}
	}

	servedBefore := leader.commands.served.Load()
	begin := time.Now()
	err := client.Incr(ctx, "n").Err()
	if err == nil || !strings.HasPrefix(err.Error(), "UNKNOWN ") {
		t.Errorf("INCR without a majority: got %v, want UNKNOWN", err)
	}
	if sendCount := leader.commands.served.Load() - servedBefore; sendCount != 1 {
		t.Errorf("the command was sent %d times, want once", sendCount)
	}

	const jedisTimeout = 2 * time.Second // the shortest default timeout of the client libraries
	if timeout := leader.config.Client.RequestTimeout; timeout >= jedisTimeout || time.Since(begin) < timeout {
		t.Errorf("got the reply after %v, want it after the request timeout %v, which must be below %v", time.Since(begin),
			timeout, jedisTimeout)
	}

	noRetryClient := redis.NewClient(&redis.Options{Addr: leader.ClientAddr(), MaxRetries: -1})
	defer func() { _ = noRetryClient.Close() }()
	if err := noRetryClient.Get(ctx, "n").Err(); err == nil || strings.HasPrefix(err.Error(), "UNKNOWN ") {
		t.Errorf("GET without a majority: got %v, want a retryable error", err)
	}
}
