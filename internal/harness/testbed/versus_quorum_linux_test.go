//go:build campaign

package testbed

import (
	"encoding/json"
	"flag"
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
// after a second node has synced it.
func TestVersusQuorum(t *testing.T) {
	own := must(must(systemfile.Load("raftmark"))(t).WithServer(longTimeouts(), *builds))(t)
	// Redis needs a WAITAOF command after each write. Send raftmark a PING after each write, so that both systems use the
	// same driver and the same number of round trips and connections.
	const writeEntry = `write: {resp: "SET {{key}} {{value}}"`
	before, after, found := strings.Cut(string(own.Text()), writeEntry)
	path := filepath.Join(t.TempDir(), "ping.yaml")
	if err := os.WriteFile(path, []byte(before+writeEntry+", then: [{resp: PING}]"+after), 0o600); err != nil || !found {
		t.Fatalf("add PING to the write request: request found = %t, write error: %v", found, err)
	}
	compareInSlices(t, []string{"1 client", "64 clients"}, []*comparedSystem{
		{name: "raftmark", file: own, vars: longTimeouts(), slice: closedLoop(*builds, "--system", path, "--targets")},
		{
			name: "Redis", file: must(systemfile.Load("redis"))(t), prepare: requireWaitAOF,
			slice: closedLoop(*builds, "--system", "redis", "--targets"),
		},
		{
			name: "etcd", file: must(systemfile.Load("etcd"))(t), vars: longTimeouts(),
			slice: closedLoop(*peersExecutable, "--etcd"),
		},
	})
}

// requireWaitAOF fails for a Redis before 7.2, which can confirm only that a replica has received a write.
func requireWaitAOF(t *testing.T, c *Cluster) {
	disableRewrites(t, c)
	leader := c.Found()[must(c.Leader(t.Context()))(t)-1].Address
	cmd := exec.CommandContext(t.Context(), "redis-cli", "-e", "-u", "redis://"+leader, "WAITAOF", "0", "0", "1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("WAITAOF needs Redis 7.2 or later: %v: %s", err, out)
	}
}

// closedLoop returns a slice of writes from the load command of a program. The last flag takes the leader's address.
func closedLoop(program string, flags ...string) func(*testing.T, string, int) (float64, float64, float64) {
	return func(t *testing.T, leader string, load int) (operations, perS, p99Ms float64) {
		args := slices.Concat([]string{"load"}, flags, []string{leader, "-c", []string{"1", "64"}[load]},
			strings.Fields("-r max --keys 1000000 -w 100ms -d 700ms --json -q"))
		cmd := exec.CommandContext(t.Context(), program, args...)
		var summary struct {
			Stats struct {
				OK, Failed, Unknown float64
				PerS                float64 `json:"achieved_per_s"`
				ServiceUs           struct {
					P99 float64 `json:"p99"` // absent if the slice has too few operations
				} `json:"service_us"`
			} `json:"stats"`
		}
		var stderr strings.Builder
		cmd.Stderr = &stderr
		out, err := cmd.Output() // a short slice can be called unsteady, which does not affect its throughput
		if json.Unmarshal(out, &summary) != nil || summary.Stats.OK == 0 || summary.Stats.Failed+summary.Stats.Unknown > 0 {
			t.Fatalf("%s %v reported errors or no throughput: %v: %s", program, args, err, &stderr)
		}
		return summary.Stats.OK, summary.Stats.PerS, summary.Stats.ServiceUs.P99 / 1000
	}
}
