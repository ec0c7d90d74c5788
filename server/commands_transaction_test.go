package server

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
)

// encodeCommands encodes commands as RESP arrays, as client libraries do.
func encodeCommands(commands ...string) string {
	var b strings.Builder
	for _, command := range commands {
		args := strings.Fields(command)
		fmt.Fprintf(&b, "*%d\r\n", len(args))
		for _, arg := range args {
			fmt.Fprintf(&b, "$%d\r\n%s\r\n", len(arg), arg)
		}
	}
	return b.String()
}

// send writes text unmodified.
func (c *conn) send(text string) {
	c.t.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		c.t.Fatal(err)
	}
}

// Transactions are rejected without executing any of their commands, and the connection remains usable.
func TestTransactionsExecuteNothing(t *testing.T) {
	address := startInMemory(t)
	for _, c := range []struct {
		name     string
		commands []string
		want     []string
	}{
		{"sent in one write, as client libraries do", []string{"MULTI", "SET from 0", "SET to 100", "EXEC"},
			[]string{"+OK", "-" + transactionRefusal, "-" + transactionRefusal, "-" + transactionAborted}},
		{"ended by DISCARD", []string{"MULTI", "SET from 0", "DISCARD", "EXISTS from"},
			[]string{"+OK", "-" + transactionRefusal, "+OK", ":0"}},
		{"preceded by WATCH", []string{"WATCH from", "MULTI", "INCR from", "EXEC", "UNWATCH"}, []string{
			"-ERR transactions are not supported: instead of WATCH, use CAS key expected new",
			"+OK", "-" + transactionRefusal, "-" + transactionAborted, "+OK",
		}},
		{"in a session", []string{"MULTI", "SESSION OPEN", "SESSION DO 1 1 1 SET from 0", "exec"},
			[]string{"+OK", "-" + transactionRefusal, "-" + transactionRefusal, "-" + transactionAborted}},
		{"unknown and nested commands", []string{"multi", "NONSENSE", "MULTI", "WATCH from", "EXEC"}, []string{
			"+OK", "-" + transactionRefusal, "-ERR MULTI calls can not be nested", "-ERR WATCH inside MULTI is not allowed",
			"-" + transactionAborted,
		}},
		{"without MULTI", []string{"EXEC", "DISCARD"}, []string{"-ERR EXEC without MULTI", "-ERR DISCARD without MULTI"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			client := dial(t, address)
			client.send(encodeCommands(c.commands...) + encodeCommands("EXISTS from to", "SET after 1", "DEL after"))
			client.expect(append(c.want, ":0", "+OK", ":1")...)
		})
	}
}

func TestGoRedisTransactionIsAborted(t *testing.T) {
	client := redis.NewClient(&redis.Options{Addr: startInMemory(t), PoolSize: 1})
	defer func() { _ = client.Close() }()
	ctx := context.Background()
	for range 3 { // on the same connection
		_, err := client.TxPipelined(ctx, func(p redis.Pipeliner) error {
			p.Set(ctx, "from", 0, 0)
			p.Set(ctx, "to", 100, 0)
			return nil
		})
		if err == nil || !redis.IsExecAbortError(err) {
			t.Errorf("TxPipelined: got %v, want EXECABORT", err)
		}
		if n, err := client.Exists(ctx, "from", "to").Result(); n != 0 || err != nil {
			t.Errorf("after the aborted transaction: got %d existing keys, %v, want 0", n, err)
		}
	}
}

// A command with too many keys gets a single error, and later commands on the connection are served.
func TestHundredThousandKeysAreRefused(t *testing.T) {
	client := dial(t, startInMemory(t))
	keys := strings.Repeat(" key:1", 100_000)
	client.send(encodeCommands("SET key:1 v"))
	client.expect("+OK")
	for i, name := range []string{"DEL", "EXISTS", "MGET", "SESSION DO 1 1 1 DEL"} {
		client.send(encodeCommands(name+keys, "EXISTS key:1", "INCR count"))
		n := len(strings.Fields(name)) + 100_000
		client.expect(fmt.Sprintf("-ERR request too large: %d arguments, at most %d; this attempt was not executed", n,
			DefaultKeysMax+sessionArgs+8), ":1", fmt.Sprintf(":%d", i+1))
	}
}
