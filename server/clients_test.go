package server

import (
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

// TestClientLibraries replays the sessions in testdata/clients. Each file has the exact bytes that a client library
// sent to connect, write, read and pipeline, and the expected replies.
func TestClientLibraries(t *testing.T) {
	nodes := startCluster(t, 3, nil)
	leader, _ := leaderOf(nodes)
	addresses := map[string]string{}
	placeholders := []string{}
	for _, id := range sortedIDs(nodes) {
		role := "leader"
		if nodes[id] != leader {
			role = fmt.Sprintf("follower%d", strings.Count(strings.Join(placeholders, " "), "<id of follower"))
		}
		addresses[role] = nodes[id].ClientAddr()
		host, port, _ := strings.Cut(addresses[role], ":")
		placeholders = append(placeholders, host+":"+port, "<"+role+">", host+" "+port, "<"+role+">", "port "+port,
			"port <of "+role+">",
			redisID(id), "<id of "+role+">")
	}

	datadriven.Walk(t, "testdata/clients", func(t *testing.T, path string) {
		queryInline(t, dial(t, addresses["leader"]), "DEL k n {a}n key:__rand_int__ counter:__rand_int__")
		connections := map[string]*conn{}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var name, targetRole string
			d.ScanArgs(t, "connection", &name)
			d.ScanArgs(t, "to", &targetRole)
			if connections[name] == nil {
				connections[name] = dial(t, addresses[targetRole])
			}
			return connections[name].replay(d.Input, strings.NewReplacer(placeholders...))
		})
	})
}

// replay sends the requests (one quoted string per line) in one write, and returns a line for each reply. In the
// replies, addresses and node IDs are replaced with placeholders.
func (c *conn) replay(lines string, placeholders *strings.Replacer) string {
	c.t.Helper()
	var requests []string
	for line := range strings.Lines(lines) {
		request, err := strconv.Unquote(strings.TrimSpace(line))
		if err != nil {
			c.t.Fatalf("%s: %v", line, err)
		}
		requests = append(requests, request)
	}

	if _, err := io.WriteString(c, strings.Join(requests, "")); err != nil {
		c.t.Fatal(err)
	}
	var out strings.Builder
	for range requests {
		reply, err := readReply(c.r)
		if err != nil {
			c.t.Fatalf("after %q: %v", requests, err)
		}
		text, _, _ := strings.Cut(fmt.Sprint(reply), "process_id:") // the rest of INFO differs per node
		text = varyingValues.ReplaceAllString(placeholders.Replace(text), "$1 ...")
		fmt.Fprintf(&out, "%.600s\n", strings.NewReplacer("\r\n", "|", "\n", "|").Replace(text))
	}
	return out.String()
}

// varyingValues matches the values that differ between runs.
var varyingValues = regexp.MustCompile(`(\bid|replication-offset|_epoch:) ?\d+`)
