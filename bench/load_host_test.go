package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/finding"
)

func needProc(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("finds processes in /proc")
	}
}

// stopAgent shuts down the local agent whose directory is dir, which closes its connection.
func stopAgent(t *testing.T, dir string) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range files {
		if text, _ := os.ReadFile(file); bytes.HasSuffix(text, []byte("\x00agent\x00--dir\x00"+dir+"\x00")) {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			if err := syscall.Kill(pid, syscall.SIGTERM); err != nil {
				t.Error(err)
			}
			return
		}
	}
	t.Errorf("got no agent in %s, want one", dir)
}

// loseLoadHost runs an experiment on a load host, and stops that host once due returns true. It checks that the result
// is a failed one that names the host, and returns it.
func loseLoadHost(t *testing.T, o Options, hostDirs []string, due func(Update) bool) *result.Result {
	t.Helper()
	needProc(t)

	loadDir := t.TempDir()
	o.LoadHost = "local:" + loadDir
	o.Scenario.Runs = 20
	o.Scenario.Faults = nil
	stop := sync.OnceFunc(func() { stopAgent(t, loadDir) })
	o.Report = func(u Update) {
		if due(u) {
			stop()
		}
	}

	outcome, err := Run(t.Context(), o)
	if !errors.Is(err, product.ErrHostLost) || outcome.Dir != o.Dir || outcome.Interrupted {
		t.Fatalf("got the error %v and the outcome %+v, want a lost host and a result", err, outcome)
	}
	for _, dir := range append(hostDirs, loadDir) {
		checkNoLeftovers(t, dir)
	}
	if left, _ := filepath.Glob(filepath.Join(o.Dir, ".*")); len(left) > 0 {
		t.Errorf("got the temporary files %q, want none", left)
	}

	r, err := result.Open(o.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if m := r.Manifest; m.Interrupted || m.Finished.IsZero() {
		t.Errorf("got interrupted %v and finished %v, want a benchmark that has stopped", m.Interrupted, m.Finished)
	}

	want := "host local: " + product.ErrHostLost.Error()
	lost := func(f result.Finding) bool { return f.Code == finding.EndedEarly && strings.Contains(f.String(), want) }
	unfinished := func(f result.Finding) bool { return f.Code == finding.Unfinished }
	for _, s := range []result.Summary{outcome.Summary, r.Summary} {
		if s.Verdict != result.VerdictInvalid || !slices.ContainsFunc(s.Findings, lost) ||
			slices.ContainsFunc(s.Findings, unfinished) || !strings.Contains(strings.Join(s.Arms[0].Validity, "\n"), want) {
			t.Errorf("got the verdict %s and the findings %v, want invalid because %s", s.Verdict, s.Findings, want)
		}
	}

	out, _ := exec.CommandContext(t.Context(), o.Executable, "report", o.Dir).CombinedOutput() // it exits with 5
	page := filepath.Join(o.Dir, result.ReportDir, "report.md")
	if text, err := os.ReadFile(page); !bytes.Contains(text, []byte(want)) {
		t.Errorf("got no report that says %q: %v\n%s", want, err, out)
	}
	return r
}

func TestLoadHostLostInTheFirstRunGivesAFailedResult(t *testing.T) {
	t.Setenv("HOSTED_PASSWORD", "a-password-of-this-test")
	o, dirs := hostedOptions(t)

	r := loseLoadHost(t, o, dirs, func(u Update) bool { return u.Run > 0 })
	if len(r.Manifest.Systems) != 1 {
		t.Errorf("got the systems %+v, want the one of the system file", r.Manifest.Systems)
	}
}

func TestLostLoadHostLeavesTheFinishedRuns(t *testing.T) {
	hostDir := t.TempDir()
	o := Options{
		Scenario:      scenario.OnHosts(toyScenario(t)),
		Dir:           filepath.Join(t.TempDir(), "result"),
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
		Hosts:         slices.Repeat([]string{"local:" + hostDir}, 3),
	}

	r := loseLoadHost(t, o, []string{hostDir}, func(Update) bool {
		mirrored, err := result.Open(o.Dir)
		return err == nil && mirrored.Summary.Arms[0].Steady != nil
	})
	if arm := r.Summary.Arms[0]; arm.Steady == nil || arm.Safety.Checkable == 0 || len(r.Timeline) == 0 {
		t.Errorf("got %d bins and %+v, want a measured and verified run", len(r.Timeline), arm)
	}
}

func TestLostNodeHostIsTheOnlyReasonOfTheVerdict(t *testing.T) {
	needProc(t)
	s := scenario.OnHosts(toyScenario(t))
	s.Load.Rate = 2000
	s.Load.MaxInflight = 1 // the steady phase sheds operations
	s.Trial.Settle = scenario.Duration(time.Minute)
	s.Trial.Recover = scenario.Duration(2 * time.Minute)

	lostDir := t.TempDir()
	stop := sync.OnceFunc(func() { stopAgent(t, lostDir) })
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           filepath.Join(t.TempDir(), "result"),
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
		Hosts:         []string{"local:" + t.TempDir(), "local:" + t.TempDir(), "local:" + lostDir},
		Report: func(u Update) {
			if u.Trial > 0 {
				stop()
			}
		},
	})

	var failing []result.FindingCode
	shed := false
	for _, f := range outcome.Summary.Findings {
		shed = shed || f.Code == finding.NotAcknowledged
		if f.Severity.Fails() {
			failing = append(failing, f.Code)
		}
	}
	if err == nil || !shed || !slices.Equal(failing, []result.FindingCode{finding.EndedEarly}) {
		t.Errorf("got the error %v and the findings %v, want shed operations, and only ended-early to fail", err,
			outcome.Summary.Findings)
	}
}

func TestIncompleteCopyKeepsAViolationAndAnInterruption(t *testing.T) {
	o := Options{Dir: t.TempDir()}
	if err := os.CopyFS(o.Dir, os.DirFS("result/testdata/standard")); err != nil {
		t.Fatal(err)
	}

	violation := result.NewFinding(finding.WritesLost, 1, nil)
	violation.Arm = "transport=tcp"
	for range 2 { // the second time, the copy has the violation already
		unsafe := result.Summary{Verdict: result.VerdictUnsafe, Findings: []result.Finding{violation}}
		unsafe.Arms = []result.Arm{{Safety: result.Safety{Acked: 9, Checkable: 9, Lost: 7}}}
		unsafe.Arms[0].Safety.Linearizable = result.SafetyUnknown

		got, err := o.endMirror(t.Context(), Outcome{Summary: unsafe}, product.ErrHostLost)
		if got.Summary.Verdict != result.VerdictUnsafe || !errors.Is(err, product.ErrHostLost) {
			t.Errorf("got the verdict %s and the error %v, want unsafe and a lost host", got.Summary.Verdict, err)
		}
	}

	stored, err := result.Open(o.Dir)
	if err != nil {
		t.Fatal(err)
	}
	s := stored.Summary
	if s.Verdict != result.VerdictUnsafe || s.Findings[0].Code != finding.WritesLost ||
		slices.ContainsFunc(s.Findings[1:], experiment.Unsafe) || s.Arms[0].Safety.Lost != 7 {
		t.Errorf("got the stored verdict %s, the findings %v and %+v, want one violation with 7 lost writes", s.Verdict,
			s.Findings, s.Arms[0].Safety)
	}

	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	if got, err := o.endMirror(interrupted, Outcome{}, product.ErrHostLost); !got.Interrupted || got.Dir != o.Dir {
		t.Errorf("got the outcome %+v and the error %v, want an interrupted result", got, err)
	}
}

// failingOptions returns the options to run a system whose nodes exit at once, with a load host in loadDir.
func failingOptions(t *testing.T, loadDir string) Options {
	t.Helper()
	t.Setenv("HOSTED_PASSWORD", "a-password-of-this-test")
	o, _ := hostedOptions(t)
	o.LoadHost = "local:" + loadDir
	script := filepath.Join(filepath.Dir(o.SystemFiles[0]), "start.sh")
	if err := os.WriteFile(script, []byte("echo the last words; exit 3"), 0o700); err != nil {
		t.Fatal(err)
	}
	return o
}

func TestResultThatCannotBeCopiedStaysWithoutTheUsersFiles(t *testing.T) {
	loadDir := t.TempDir()
	o := failingOptions(t, loadDir)
	block := sync.OnceFunc(func() {
		if err := errors.Join(os.RemoveAll(o.Dir), os.WriteFile(o.Dir, nil, 0o600)); err != nil {
			t.Error(err)
		}
	})
	o.Report = func(Update) { block() }

	_, err := Run(t.Context(), o)
	results, _ := filepath.Glob(filepath.Join(loadDir, "*", "result", result.SummaryFile))
	copies, _ := filepath.Glob(filepath.Join(loadDir, "*", "files"))
	if err == nil || !strings.Contains(err.Error(), loadDir) || len(results) != 1 || len(copies) != 0 {
		t.Errorf("got the error %v, the results %q and the copies %q, want only a result that the error names", err,
			results, copies)
	}
}

func TestFailureOnTheLoadHostKeepsTheLogExcerpt(t *testing.T) {
	_, err := Run(t.Context(), failingOptions(t, t.TempDir()))
	node, ok := errors.AsType[*testbed.NodeError](err)
	if !ok || !slices.Equal(node.Tail, []string{"the last words"}) {
		t.Fatalf("got %v with the evidence %+v, want the end of a node's log", err, node)
	}
	if text := err.Error(); !strings.HasPrefix(text, "load host local: ") || !strings.Contains(text, " on host local: ") {
		t.Errorf("got %v, want the load host and the node's host", err)
	}
	if _, err := os.Stat(node.Log); err != nil {
		t.Errorf("got %v, want the log in the local result", err)
	}
}

func TestCarriedErrorKeepsTheRequestAndTheReply(t *testing.T) {
	sent := &product.ExchangeError{Request: "PING", Reply: "-NOAUTH", Err: errors.New("see /far/log")}
	text, err := json.Marshal(newCarriedOutcome(Outcome{}, sent))
	var received carriedOutcome
	if err = errors.Join(err, json.Unmarshal(text, &received)); err != nil {
		t.Fatal(err)
	}

	err = received.failure("vm4", strings.NewReplacer("/far", "/near"))
	got, ok := errors.AsType[*product.ExchangeError](err)
	if !ok || got.Request != sent.Request || got.Reply != sent.Reply || err.Error() != "load host vm4: see /near/log" {
		t.Errorf("got %v with the evidence %#v, want %#v with its host and a local path", err, got, sent)
	}
}
