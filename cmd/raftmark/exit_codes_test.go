package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// TestEveryExitCodeOccursAndIsDocumented causes each exit code, and checks that the command reference lists it.
func TestEveryExitCodeOccursAndIsDocumented(t *testing.T) {
	resultDir := filepath.Join(t.TempDir(), "result")
	if err := resulttest.Write(resultDir, resulttest.Options{Trials: 8, Noops: 1, RatePS: 50, SteadyS: 1}); err != nil {
		t.Fatal(err)
	}

	referencePage, err := os.ReadFile("../../docs/reference/commands.md")
	if err != nil {
		t.Fatal(err)
	}

	loadArgs := func(server *resptest.Server, extraArgs ...string) []string {
		return append([]string{"load", "--targets", server.Addr(), "-r", "500/s", "-d", "200ms", "-w", "0s", "-q"},
			extraArgs...)
	}

	for _, c := range []struct {
		code             exit.Code
		meaning, trigger string
		run              func(t *testing.T) int
	}{
		{exit.OK, "success", "a result compared with itself", func(t *testing.T) int {
			return exitCodeOf(t.Context(), "compare", resultDir, resultDir)
		}},
		{exit.RunError, "the command failed", "`load` on a closed port", func(t *testing.T) int {
			return exitCodeOf(t.Context(), "load", "--targets", "127.0.0.1:1", "--connect-timeout", "50ms")
		}},
		{exit.UsageError, "invalid arguments or configuration; nothing was started",
			"`bench mixed --trials 3`, which has no faults",
			func(t *testing.T) int { return exitCodeOf(t.Context(), "bench", "mixed", "--trials", "3") }},
		{exit.Threshold, "a threshold or regression limit failed", "`compare --threshold 'outage.p50<1ms'`",
			func(t *testing.T) int {
				return exitCodeOf(t.Context(), "compare", resultDir, resultDir, "--threshold", "outage.p50<1ms")
			}},
		{exit.Inconclusive, "a threshold or regression limit is inconclusive",
			"`compare --threshold 'outage.p99<9s'` with 8 trials",
			func(t *testing.T) int {
				return exitCodeOf(t.Context(), "compare", resultDir, resultDir, "--threshold", "outage.p99<9s")
			}},
		{exit.Invalid, "the measurement is invalid or not fully verified, or the system was overloaded",
			"`load` on a server that refuses every write",
			func(t *testing.T) int {
				return exitCodeOf(t.Context(), loadArgs(fixedReplyServer(t, "SET", redcon.AppendError(nil, "ERR no")))...)
			}},
		{exit.Unsafe, "a safety check failed",
			"`load --verify` on a server that stores nothing",
			func(t *testing.T) int {
				return exitCodeOf(t.Context(), loadArgs(fixedReplyServer(t, "SET", redcon.AppendOK(nil)), "--verify")...)
			}},
		{exit.Storage, "a node's disk failed", "`node` on a disk that cannot be written", func(t *testing.T) int {
			node := newFaultyNode(t)
			node.config.DiskFaults = []faultfs.Rule{{Op: faultfs.Write, Path: "log/", Action: faultfs.Error}}
			node.process = startProcess(t, node.config)
			select {
			case <-node.process.exited:
			case <-time.After(time.Minute):
				t.Fatalf("the node did not exit:\n%s", &node.process.stderr)
			}
			return node.process.cmd.ProcessState.ExitCode()
		}},
		{exit.Interrupted, "interrupted; partial results are kept", "`load` stopped by a signal", func(t *testing.T) int {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			server := startRESPServer(t)
			server.Answer(func(resptest.Request) []byte {
				if server.Served() > 20 {
					cancel()
				}
				return nil
			})
			return exitCodeOf(ctx, loadArgs(server, "-d", "1h", "--max-data", "1GiB")...)
		}},
	} {
		if got := c.run(t); got != int(c.code) {
			t.Errorf("%s: got exit code %d, want %d (%s)", c.trigger, got, c.code, c.meaning)
		}
		if !strings.Contains(string(referencePage), fmt.Sprintf("\n| %d | ", c.code)) {
			t.Errorf("docs/reference/commands.md does not list exit code %d", c.code)
		}
	}
}

// exitCodeOf runs raftmark in this process, and returns its exit code.
func exitCodeOf(ctx context.Context, args ...string) int {
	code, _, _ := runInProcess(ctx, args...)
	return code
}

// fixedReplyServer returns a server that gives a fixed reply to the named command, and executes all other commands.
func fixedReplyServer(t *testing.T, name string, reply []byte) *resptest.Server {
	server := startRESPServer(t)
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == name {
			return reply
		}
		return nil
	})
	return server
}
