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
// after replicating it to a second node. All systems receive the same closed-loop load.
func TestVersusQuorum(t *testing.T) {
	names, clientCounts := []string{"raftmark", "redis", "etcd"}, []string{"1", "64"}
	throughputs := map[[2]string][]float64{}
	for round := range *rounds {
		for i := range names {
			name := names[(round+i)%len(names)]
			for j, rate := range measureClosedLoops(t, name, clientCounts) {
				key := [2]string{name, clientCounts[j]}
				throughputs[key] = append(throughputs[key], rate)
			}
		}
	}
	fmt.Println("| Clients | System | Writes per second | Range | raftmark's ratio |\n| --: | --- | --: | --: | --: |")
	for _, n := range clientCounts {
		for i, name := range names {
			rates, ratio := throughputs[[2]string{name, n}], ""
			if i > 0 {
				ratio = pairedRatio(rates, throughputs[[2]string{names[0], n}])
			}
			fmt.Printf("| %s | %s | %.0f | %.0f to %.0f | %s |\n", n, name, median(rates), slices.Min(rates),
				slices.Max(rates), ratio)
		}
	}
}

// measureClosedLoops starts a cluster of a built-in system, and returns its write throughput for each number of
// clients.
func measureClosedLoops(t *testing.T, name string, clientCounts []string) (throughputs []float64) {
	file, dir := must(systemfile.Load(name))(t), t.TempDir()
	program, loadArgs := *builds, []string(nil)
	switch name {
	case "raftmark":
		file = must(file.WithServer(nil, program))(t)
		// Redis needs a WAIT command after each write. Send raftmark a PING after each write, so that both systems use the
		// same driver and the same number of round trips and connections.
		const writeEntry = `write: {resp: "SET {{key}} {{value}}"`
		before, after, found := strings.Cut(string(file.Text()), writeEntry)
		path := filepath.Join(t.TempDir(), "ping.yaml")
		if err := os.WriteFile(path, []byte(before+writeEntry+", then: [{resp: PING}]"+after), 0o600); err != nil || !found {
			t.Fatalf("add PING to the write request: request found = %t, write error: %v", found, err)
		}
		loadArgs = []string{"load", "--system", path, "--targets"}
	case "redis":
		loadArgs = strings.Fields("load --system redis --set confirm=wait --targets")
	case "etcd":
		program, loadArgs = *peersExecutable, strings.Fields("load --etcd")
	}
	c := must(Start(t.Context(), Options{Product: must(file.Product(nil))(t), Dir: dir, SamePriority: true}))(t)
	defer os.RemoveAll(dir)
	defer c.Close()
	leader := c.Found()[must(c.Leader(t.Context()))(t)-1].Address
	for _, n := range clientCounts {
		args := slices.Concat(loadArgs, strings.Fields(leader+" -r max -c "+n+" --keys 1000000 -w 1s -d 3s --json -q"))
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Stderr = os.Stderr
		var summary struct {
			Stats struct {
				PerS float64 `json:"achieved_per_s"`
			} `json:"stats"`
		}
		if err := json.Unmarshal(must(cmd.Output())(t), &summary); err != nil || summary.Stats.PerS == 0 {
			t.Fatalf("%s: the load command reported no throughput (decoding error: %v)", name, err)
		}
		throughputs = append(throughputs, summary.Stats.PerS)
	}
	return throughputs
}
