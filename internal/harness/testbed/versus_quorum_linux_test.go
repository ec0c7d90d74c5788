//go:build campaign

package testbed

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/harness/systemfile"
)

var peersExecutable = flag.String("peers", "", "the raftmark-peers executable, which has etcd's native client")

// TestVersusQuorum prints the table for "make bench-versus-quorum". It compares systems that acknowledge a write only
// after replicating it to a second node.
func TestVersusQuorum(t *testing.T) {
	own := must(must(systemfile.Load("raftmark"))(t).WithServer(longTimeouts(), *builds))(t)
	// Redis needs a second command after each write. Send raftmark a PING after each write, so that both systems use
	// the same driver and the same number of round trips and connections.
	const writeEntry = `write: {resp: "SET {{key}} {{value}}"`
	before, after, found := strings.Cut(string(own.Text()), writeEntry)
	path := filepath.Join(t.TempDir(), "ping.yaml")
	if err := os.WriteFile(path, []byte(before+writeEntry+", then: [{resp: PING}]"+after), 0o600); err != nil || !found {
		t.Fatalf("add PING to the write request: request found = %t, write error: %v", found, err)
	}
	systems := []*comparedSystem{
		{name: "raftmark", file: own, vars: longTimeouts(), slice: closedLoop(*builds, "--system", path, "--targets")},
		{
			name: "Redis, WAITAOF", file: must(systemfile.Load("redis"))(t), prepare: disableRewrites,
			slice: closedLoop(*builds, "--system", "redis", "--targets"),
		},
		{
			name: "Redis, WAIT", file: must(systemfile.Load("redis"))(t), prepare: disableRewrites,
			slice: closedLoop(*builds, "--system", "redis", "--set", "confirm=wait", "--targets"),
		},
		{
			name: "etcd", file: must(systemfile.Load("etcd"))(t), vars: longTimeouts(),
			slice: closedLoop(*peersExecutable, "--etcd"),
		},
	}
	if !redisHasWaitAOF(t) {
		t.Log("omitting Redis with WAITAOF, which needs version 7.2")
		systems = slices.Delete(systems, 1, 2)
	}
	compareInSlices(t, []string{"1 client", "64 clients"}, systems)
}

func redisHasWaitAOF(t *testing.T) bool {
	out := must(exec.CommandContext(t.Context(), "redis-server", "--version").Output())(t)
	var major, minor int
	must(fmt.Sscanf(string(out), "Redis server v=%d.%d", &major, &minor))(t)
	return major > 7 || major == 7 && minor >= 2
}

// closedLoop returns a slice of writes from the load command of a program. The last flag takes the leader's address.
func closedLoop(program string, flags ...string) func(*testing.T, string, int) (float64, float64, float64) {
	return func(t *testing.T, leader string, load int) (operations, seconds, p99Ms float64) {
		args := slices.Concat([]string{"load"}, flags, []string{leader, "-c", []string{"1", "64"}[load]},
			strings.Fields("-r max --keys 1000000 -w 100ms -d 700ms --json -q"))
		cmd := exec.CommandContext(t.Context(), program, args...)
		var summary struct {
			Stats struct {
				OK, Failed, Unknown float64
				DurationS           float64 `json:"duration_s"`
				ServiceUs           struct {
					P99 float64 `json:"p99"` // absent if the slice has too few operations
				} `json:"service_us"`
			} `json:"stats"`
		}
		var stderr strings.Builder
		cmd.Stderr = &stderr
		// The exit code is ignored: a short slice can be called unsteady, and one WAITAOF can outlast it.
		out, err := cmd.Output()
		stats := &summary.Stats
		if json.Unmarshal(out, &summary) != nil || stats.DurationS == 0 || stats.Failed+stats.Unknown > 0 {
			t.Fatalf("%s %v failed: %v: %s%s", program, args, err, &stderr, out)
		}
		return stats.OK, stats.DurationS, stats.ServiceUs.P99 / 1000
	}
}
