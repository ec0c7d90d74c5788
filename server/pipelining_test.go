package server

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
)

func TestPipelineIsReadOnlyAsFarAsTheAdmissionWindow(t *testing.T) {
	const writes, valueBytes, pings = 32, 256 << 10, 100
	const wantRead = 4 // three writes fit in the initial window of 1 MiB, and the fourth waits
	value := fmt.Sprintf("$%d\r\n%s\r\n", valueBytes, strings.Repeat("x", valueBytes))

	for name, test := range map[string]struct{ request, reply string }{
		"batched": {"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n" + value, "+OK"},
		"single":  {"*5\r\n$3\r\nSET\r\n$1\r\nk\r\n" + value + "$2\r\nXX\r\n$3\r\nGET\r\n", "$-1"},
	} {
		t.Run(name, func(t *testing.T) {
			n := startSingle(t, func(c *Config) {
				withFaults(c)
				c.Client.RequestTimeout = 10 * time.Minute
			})
			c := dial(t, n.ClientAddr())
			c.sendLines("SET first 1")
			c.expect("+OK")
			before := n.commands.served.Load()

			const stall = `{"rules":[{"op":"sync","path":"log/","action":"stall"}]}`
			if status, text := adminCall(t, n, http.MethodPost, "/faults/disk", stall); status != http.StatusOK {
				t.Fatalf("POST = %d, %s", status, text)
			}

			go func() { _, _ = io.WriteString(c, strings.Repeat(test.request, writes)) }() // expect reports a failure
			poll.Until(t, "the window is full", func() bool { return n.commands.served.Load()-before >= wantRead })

			other := dial(t, n.ClientAddr())
			for range pings {
				other.sendLines("PING")
				other.expect("+PONG")
			}
			if got := n.commands.served.Load() - before - pings; got != wantRead {
				t.Errorf("the node has read %d writes, want %d", got, wantRead)
			}

			if status, text := adminCall(t, n, http.MethodDelete, "/faults/disk", ""); status != http.StatusOK {
				t.Fatalf("DELETE = %d, %s", status, text)
			}
			for range writes {
				c.expect(test.reply)
			}
		})
	}
}
