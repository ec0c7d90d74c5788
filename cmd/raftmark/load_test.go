package main

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// writeFiles creates a temporary directory with the given files.
func writeFiles(t *testing.T, files map[string]string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// runInProcess runs raftmark in this process.
func runInProcess(ctx context.Context, args ...string) (code int, stdout, stderr string) {
	var out, err bytes.Buffer
	code = run(ctx, args, &out, &err)
	return code, out.String(), err.String()
}

// wantRun runs raftmark in this process, and checks its exit code and that its output contains substr. It returns the
// standard output.
func wantRun(t *testing.T, want int, substr string, args ...string) string {
	t.Helper()
	code, stdout, stderr := runInProcess(t.Context(), args...)
	if code != want || !containsWrapped(stdout+stderr, substr) {
		t.Fatalf("raftmark %s: got exit code %d, want %d with %q\n%s%s",
			strings.Join(args, " "), code, want, substr, stdout, stderr)
	}
	return stdout
}

// startRESPServer starts an in-memory key-value server that speaks the Redis protocol.
func startRESPServer(t *testing.T) *resptest.Server {
	t.Helper()
	s, err := resptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestLoadVerifyAndCheckGiveSameVerdict(t *testing.T) {
	server := startRESPServer(t)
	historyPath := filepath.Join(t.TempDir(), "history.csv.gz")
	args := []string{"load", "--targets", server.Addr(), "-r", "1000/s", "-d", "400ms", "-w", "100ms", "-q",
		"--keys", "50", "--read-share", "0.3", "--verify", "--history", historyPath}
	// A busy host may invalidate the measurements, but must not affect the safety verdict.
	code, stdout, stderr := runInProcess(t.Context(), args...)
	if (code != int(exit.OK) && code != int(exit.Invalid)) || !strings.Contains(stdout, "lost: 0, phantom: 0") {
		t.Fatalf("got exit code %d, want a completed run with no lost or phantom writes\n%s%s", code, stdout, stderr)
	}
	wantRun(t, int(exit.OK), "linearizable: ok", "check", historyPath)
}

// The verification covers all operation types, with a rate that increases in steps and with preloaded keys. The test
// uses many keys, so that few operations on one key overlap if the host stalls. Otherwise the linearizability check
// would not finish.
func TestLoadVerifiesAllOperationTypes(t *testing.T) {
	server := startRESPServer(t)
	historyPath := filepath.Join(t.TempDir(), "history.csv.gz")
	code, stdout, stderr := runInProcess(t.Context(), "load", "--targets", server.Addr(), "-w", "100ms", "-q",
		"--steps", "1000/s:200ms,3000/s:200ms", "--spacing", "poisson", "--workload", "ycsb-f", "--keys", "200",
		"--mix", "get=0.3,set=0.2,incr=0.2,cas=0.3", "--payload", "16B..200B", "--verify", "--history", historyPath)
	if (code != int(exit.OK) && code != int(exit.Invalid)) || !strings.Contains(stdout, "lost: 0, phantom: 0") ||
		!strings.Contains(stdout, "steps 1000/s:200ms,3000/s:200ms poisson") ||
		!strings.Contains(stdout, "not ok  lag p99") || !strings.Contains(stdout, "failed 0 ") {
		t.Fatalf("got exit code %d, want a completed run with per-step results and no failed, lost or phantom writes\n%s%s",
			code, stdout, stderr)
	}
	wantRun(t, int(exit.OK), "linearizable: ok", "check", historyPath)
}

// Repeating a run with the same seed, on a server that still has the first run's keys, reports no lost writes or
// increments.
func TestRepeatedLoadWithSameSeedPassesVerification(t *testing.T) {
	server := startRESPServer(t)
	historyPath := filepath.Join(t.TempDir(), "history.csv.gz")
	for range 2 {
		code, stdout, stderr := runInProcess(t.Context(), "load", "--targets", server.Addr(), "-r", "1000/s", "-d", "300ms",
			"-w", "0s", "-q", "--seed", "7", "--keys", "20", "--mix", "get=0.4,set=0.2,incr=0.2,cas=0.2", "--verify",
			"--history", historyPath)
		if (code != int(exit.OK) && code != int(exit.Invalid)) || !strings.Contains(stdout, "lost: 0, phantom: 0") {
			t.Fatalf("got exit code %d, want a completed run with no lost or phantom writes\n%s%s", code, stdout, stderr)
		}
		wantRun(t, int(exit.OK), "linearizable: ok", "check", historyPath)
	}
}

// The password comes from a file or the environment. If the password is missing, raftmark load reports an error before
// it generates any load.
func TestLoadAuthenticatesWithPassword(t *testing.T) {
	server := startRESPServer(t)
	var authenticated atomic.Bool
	server.Answer(func(r resptest.Request) []byte {
		switch {
		case string(r.Name) == "AUTH" && string(r.Args[0]) == "s3cret":
			authenticated.Store(true)
			return redcon.AppendOK(nil)
		case !authenticated.Load():
			return redcon.AppendError(nil, "NOAUTH Authentication required.")
		}
		return nil
	})

	args := []string{"load", "--targets", server.Addr(), "-r", "200/s", "-d", "50ms", "-w", "0s", "-q", "--json"}
	t.Setenv(passwordVariable, "")
	wantRun(t, int(exit.Invalid), "NOAUTH Authentication required. Set "+passwordVariable, args...)
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte("\ufeffs3cret\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, passwordArgs := range [][]string{{"--password-file", file}, nil} {
		authenticated.Store(false)
		code, stdout, stderr := runInProcess(t.Context(), append(args, passwordArgs...)...)
		if !strings.Contains(stdout, `"ok": 10,`) || strings.Contains(stdout+stderr, "s3cret") {
			t.Errorf("arguments %v: got exit code %d, want 10 successful operations and no password in the output\n%s%s",
				passwordArgs, code, stdout, stderr)
		}
		t.Setenv(passwordVariable, "s3cret")
	}
}

// An INCR that was acknowledged but not applied is a lost write.
func TestLoadFindsLostIncrements(t *testing.T) {
	server := startRESPServer(t)
	var incrCount atomic.Int64
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == "INCR" && incrCount.Add(1) == 100 {
			return redcon.AppendInt(nil, 1)
		}
		return nil
	})
	wantRun(t, int(exit.Unsafe), "lost: 1", "load", "--targets", server.Addr(), "-r", "1000/s", "-d", "300ms", "-w", "0s",
		"-q", "--mix", "incr=1", "--keys", "3", "--verify")
}

func TestLoadFindsLostWrites(t *testing.T) {
	server := startRESPServer(t)
	var setCount atomic.Int64
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == "SET" && setCount.Add(1)%100 == 0 {
			return redcon.AppendOK(nil) // acknowledged, but not stored
		}
		return nil
	})

	historyPath := filepath.Join(t.TempDir(), "history.csv.gz")
	wantRun(t, int(exit.Unsafe), "lost: 5", "load", "--targets", server.Addr(), "-r", "1000/s", "-d", "500ms", "-w", "0s",
		"-q", "--key-dist", "sequential", "--verify", "--history", historyPath)
	stdout := wantRun(t, int(exit.Unsafe), `"lost": 5`, "check", "--json", historyPath)
	var report checkReport
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		t.Fatal(err)
	}
	if report.FinalReads != 500 || report.Linearizable.Verdict != "violation" {
		t.Errorf("got report %+v, want 500 final reads and a linearizability violation", report)
	}
}

func TestLoadReportsInvalidResult(t *testing.T) {
	server := startRESPServer(t)
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == "SET" {
			return redcon.AppendError(nil, "ERR no")
		}
		return nil
	})

	// After a pause of this process, the generator sheds the operations that it is too late for.
	var report loadcommand.Report
	var planned int64
	poll.Longer(t, "a refused write", 200*time.Millisecond, func(d time.Duration) bool {
		stdout := wantRun(t, int(exit.Invalid), `"invalid"`, "load", "--targets", server.Addr(), "-r", "1000/s",
			"-d", d.String(), "-w", "0s", "--timeout", "1m", "--connect-timeout", "1m", "-q", "--json")
		if err := json.Unmarshal([]byte(stdout), &report); err != nil {
			t.Fatal(err)
		}
		planned = d.Milliseconds()
		return report.Stats.Failed > 0
	})

	stats := report.Stats
	if len(report.Invalid) == 0 || stats.Censored != planned || stats.Failed+stats.Shed != planned {
		t.Errorf("got report %+v, want an invalid result with %d censored operations, all failed or shed", report, planned)
	}
}

// Operations that are shed (not sent) because of the in-flight limit appear in the summary, and invalidate the result.
func TestLoadReportsShedOperations(t *testing.T) {
	need.FullSuite(t)
	server := startRESPServer(t)
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == "SET" {
			<-t.Context().Done() // replies are in order, so the rest of the connection waits too
		}
		return nil
	})
	stdout := wantRun(t, int(exit.Invalid), "shed 195", "load", "--targets", server.Addr(), "-r", "50/s", "-d", "4s",
		"-w", "0s", "-q", "--max-inflight", "5", "--timeout", "6s")
	if !strings.Contains(stdout, "INVALID: ") || !strings.Contains(stdout, "unknown 5") {
		t.Error(stdout)
	}
}

// --steps runs a sequence of rates. A step with an invalid measurement is reported, even if the totals over all steps
// are valid.
func TestLoadValidatesEachStep(t *testing.T) {
	server := startRESPServer(t)
	var setCount atomic.Int64
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == "SET" && setCount.Add(1) > 1000 {
			return redcon.AppendError(nil, "ERR no")
		}
		return nil
	})
	// A single connection keeps the requests in order, so that only the second step's requests fail.
	stdout := wantRun(t, int(exit.Invalid), "INVALID: step 2: none of 2 operations was acknowledged", "load",
		"--targets", server.Addr(), "--conns", "1", "--steps", "2000/s:500ms,20/s:100ms", "-w", "0s", "-q")
	if strings.Contains(stdout, "INVALID: none") || strings.Contains(stdout, "INVALID: achieved") {
		t.Errorf("the totals are also invalid, so the test does not isolate the step\n%s", stdout)
	}
}

// The examples in the help are valid.
func TestLoadExamplesRun(t *testing.T) {
	validateFlags := func(args []string) error {
		cmd := newLoadCommand()
		if err := cmd.ParseFlags(args); err != nil {
			return err
		}
		return cmd.PreRunE(cmd, nil)
	}

	for line := range strings.Lines(newLoadCommand().Example) {
		for _, words := range splitCommandLine(strings.TrimSpace(line)) {
			if err := validateFlags(words[2:]); err != nil {
				t.Errorf("%s: %v", strings.TrimSpace(line), err)
			}
		}
	}

	server := startRESPServer(t)
	usage := newLoadCommand().Flags().Lookup("payload").Usage
	_, examples, _ := strings.Cut(strings.Replace(usage, " or ", ", ", 1), ": ")
	for payload := range strings.SplitSeq(examples, ", ") {
		code, stdout, stderr := runInProcess(t.Context(), "load", "--targets", server.Addr(), "-r", "200/s", "-d", "50ms",
			"-w", "0s", "-q", "--payload", payload)
		if (code != int(exit.OK) && code != int(exit.Invalid)) || !strings.Contains(stdout, "failed 0  unknown 0") {
			t.Errorf("--payload %s: got exit code %d, want a completed run in which every operation succeeds\n%s%s", payload,
				code, stdout, stderr)
		}
	}
}

func TestInterruptedLoadKeepsPartialResults(t *testing.T) {
	server := startRESPServer(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	server.Answer(func(r resptest.Request) []byte {
		if server.Served() > 100 {
			cancel()
		}
		return nil
	})
	code, stdout, _ := runInProcess(ctx, "load", "--targets", server.Addr(), "-r", "1000/s", "-d", "1h", "-w", "0s", "-q",
		"--max-data", "1GiB")
	if code != int(exit.Interrupted) || !strings.Contains(stdout, "INTERRUPTED") {
		t.Errorf("got exit code %d, want an interrupted run that prints partial results\n%s", code, stdout)
	}
}

func TestInterruptedVerificationGivesUnknownVerdict(t *testing.T) {
	server := startRESPServer(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == "GET" && string(r.Args[0]) != "raftmark:probe" { // only the final verification sends GETs
			cancel()
		}
		return nil
	})
	code, stdout, stderr := runInProcess(ctx, "load", "--targets", server.Addr(), "-r", "1000/s", "-d", "1s", "-w", "0s",
		"-q", "--key-dist", "sequential", "--verify")
	if code != int(exit.Interrupted) || !strings.Contains(stdout, "INTERRUPTED") ||
		!strings.Contains(stdout, "→ unknown") {
		t.Errorf("got exit code %d, want an interrupted run with the verdict unknown\n%s%s", code, stdout, stderr)
	}
}

func TestLoadWithClientsRunsClosedLoop(t *testing.T) {
	server := startRESPServer(t)
	for _, flags := range []string{"-c 4", "-c 4 -r max"} {
		wantRun(t, int(exit.OK), "closed loop, 4 clients",
			strings.Fields("load -d 200ms -w 0s -q --targets "+server.Addr()+" "+flags)...)
	}
}

func TestLoadRefusesBadInput(t *testing.T) {
	for _, c := range []struct {
		args   []string
		substr string
	}{
		{nil, "--targets"},
		{[]string{"--targets", "nowhere"}, `"nowhere": want host:port`},
		{[]string{"--targets", "h:1", "-r", "-5/s"}, `"-5/s": want a number above 0`},
		{[]string{"--targets", "h:1", "--payload", "3B"}, "raftmark: --payload = 3: want 16"},
		{[]string{"--targets", "h:1", "--keys", "0"}, "--keys = 0: want above 0"},
		{[]string{"--targets", "h:1", "--read-share", "2"}, "raftmark: --read-share = 2: want 0 to 1"},
		{[]string{"--targets", "h:1", "--key-dist", "odd"}, `raftmark: --key-dist = "odd": want`},
		{[]string{"--targets", "h:1", "--timeout", "-1s"}, "raftmark: --timeout = -1s: want above 0"},
		{[]string{"--targets", "h:1", "--payload", "1MiB", "--max-inflight", "65536"},
			"(--clients when --closed) × --payload = 65536 × 1048576: want"},
		{[]string{"--targets", "h:1", "--closed", "-r", "5/s"}, "use only one of them"},
		{[]string{"--targets", "h:1", "-c", "5", "-r", "5/s"}, "--clients with --rate: use only one of them"},
		{[]string{"--targets", "h:1", "--schedule", "step"}, `--schedule step with --steps ""`},
		{[]string{"--targets", "h:1", "--steps", "5/s"}, `step "5/s": want rate:time`},
		{[]string{"--targets", "h:1", "--steps", "5/s:1s", "-r", "9/s"}, "--rate 9/s with --schedule step"},
		{[]string{"--targets", "h:1", "--steps", "5/s:1s", "-d", "9s"}, "--duration = 9s with Schedule"},
		{[]string{"--targets", "h:1", "--steps", "5/s:1s", "--ramp", "1/s..2/s"}, "want both or neither"},
		{[]string{"--targets", "h:1", "--ramp", "5/s"}, "want rate..rate"},
		{[]string{"--targets", "h:1", "--ramp", "1/s..max"}, `rate "max": want a number`},
		{[]string{"--targets", "h:1", "--spacing", "poisson"}, "want step or ramp"},
		{[]string{"--targets", "h:1", "--workload", "ycsb-e"}, "or one of ycsb-a"},
		{[]string{"--targets", "h:1", "--mix", "get=0.5"}, "add up to 0.5"},
		{[]string{"--targets", "h:1", "--mix", "scan=1"}, `"scan=1": want get`},
		{[]string{"--targets", "h:1", "--mix", "get=0.5,get=0.5"}, "each once"},
		{[]string{"--targets", "h:1", "--mix", "get=0.5,set=NaN"}, "want a share"},
		{[]string{"--targets", "h:1", "--mix", "get=1", "--read-share", "1"}, "use only one of them"},
		{[]string{"--targets", "h:1", "--mix", "cas=1", "--key-dist", "latest"}, "--mix: cas = 1 with key distribution"},
		{[]string{"--targets", "h:1", "--payload", "4KiB..64B"}, "--payload: Min = 4096"},
		{[]string{"--targets", "h:1", "--progress", "odd"}, `--progress = "odd"`},
		{[]string{"--no-such-flag"}, "no-such-flag"},
		{[]string{"h:1"}, "--targets"},
		{[]string{"--targets", "h:1", "--history", "/no/such/dir/h.csv.gz"}, "--history: create history: open /no"},
		{[]string{"--targets", "h:1", "--password-file", "/no/such/file"}, "--password-file: open /no"},
		{[]string{"--targets", "h:1", "--user", "bench"}, "--user without a password"},
	} {
		code, stdout, stderr := runInProcess(t.Context(), append([]string{"load"}, c.args...)...)
		if code != int(exit.UsageError) || !strings.Contains(stderr, c.substr) || strings.Count(stderr, "\n") != 1 ||
			stdout != "" {
			t.Errorf("%q: got exit code %d, want a usage error on one line of standard error\n%s%s", c.args, code, stdout,
				stderr)
		}
	}

	wantRun(t, int(exit.UsageError), "no such file", "check", filepath.Join(t.TempDir(), "none"))
	wantRun(t, int(exit.UsageError), "0 arguments", "check")
	start := time.Now()
	wantRun(t, int(exit.RunError), "connection refused", "load", "--targets", "127.0.0.1:1", "--connect-timeout", "100ms")
	if elapsed := time.Since(start); elapsed > 5*time.Second {
		t.Errorf("load on a closed port failed after %v, want at most 5s", elapsed)
	}
}

// containsWrapped is like strings.Contains, but the phrase may be wrapped in the text.
func containsWrapped(text, phrase string) bool {
	unwrapped := regexp.MustCompile(`\n +`).ReplaceAllString(text, " ")
	return strings.Contains(text, phrase) || strings.Contains(unwrapped, phrase)
}
