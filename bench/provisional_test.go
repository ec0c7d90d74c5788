package bench

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
)

// openUnfinished opens and renders a provisional result.
func openUnfinished(t *testing.T, dir string) *result.Result {
	t.Helper()
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	unfinished := func(f result.Finding) bool { return f.Code == finding.Unfinished }
	if m := r.Manifest; !m.Interrupted || !m.Finished.IsZero() || r.Summary.Verdict != result.VerdictInvalid ||
		!slices.ContainsFunc(r.Summary.Findings, unfinished) {
		t.Errorf("got interrupted %v, finished %v, verdict %s and findings %v, want an invalid, unfinished result",
			m.Interrupted, m.Finished, r.Summary.Verdict, r.Summary.Findings)
	}
	page := filepath.Join(dir, result.ReportDir, "report.md")
	_ = os.Remove(page)
	out, _ := exec.CommandContext(t.Context(), executable(t), "report", dir).CombinedOutput()
	if text, err := os.ReadFile(page); !bytes.Contains(text, []byte("killed or is still running")) {
		t.Errorf("got no report that says so: %v\n%s", err, out)
	}
	return r
}

func TestKilledBenchmarkKeepsItsCompleteRuns(t *testing.T) {
	const dirEnv, nodeEnv = "RAFTMARK_TEST_KILLED_DIR", "RAFTMARK_TEST_KILLED_NODE"
	if dir := os.Getenv(dirEnv); dir != "" { // the process that is killed
		s := toyScenario(t)
		s.Runs = 10
		_, err := Run(t.Context(), Options{
			Scenario:         s,
			Dir:              dir,
			Executable:       os.Getenv(nodeEnv),
			CalibrateEach:    20 * ms,
			provisionalEvery: 1,
			Report:           func(u Update) { fmt.Println(u.Run > 1 && u.Phase != observe.PhaseStart) },
		})
		t.Fatalf("the benchmark was not killed: %v", err)
	}
	if runtime.GOOS != "linux" {
		t.Skip("finds processes in /proc")
	}

	t.Parallel()
	dir := filepath.Join(t.TempDir(), "result")
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$")
	child.Env = append(os.Environ(), dirEnv+"="+dir, nodeEnv+"="+executable(t), "TMPDIR="+t.TempDir())
	out, err := child.StdoutPipe()
	if err == nil {
		err = child.Start()
	}
	if err != nil {
		t.Fatal(err)
	}

	summary := filepath.Join(dir, result.SummaryFile)
	var first []byte                                                              // the summary without runs
	for lines := bufio.NewScanner(out); lines.Scan() && lines.Text() != "true"; { // until later nodes run
		if first == nil {
			first, _ = os.ReadFile(summary)
		}
	}

	_ = child.Process.Kill()
	_ = child.Wait() // it was killed
	tick := time.Tick(20 * ms)
	for deadline := time.Now().Add(time.Minute); len(processesIn(t, dir)) > 0; <-tick {
		if time.Now().After(deadline) {
			t.Fatalf("got the processes %q a minute after the kill, want none", processesIn(t, dir))
		}
	}

	r := openUnfinished(t, dir)
	if arm := r.Summary.Arms[0]; arm.Steady == nil || arm.Safety.Checkable == 0 || len(r.Trials) == 0 ||
		len(r.Timeline) == 0 || len(r.Events) == 0 {
		t.Fatalf("got %d trials, %d bins, %d events and %+v, want the first run", len(r.Trials), len(r.Timeline),
			len(r.Events), arm)
	}
	if _, err := Resumable(dir); err == nil || !strings.Contains(err.Error(), "killed or is still running") {
		t.Errorf("resume: got %v, want a refusal", err)
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "."+result.OpsFile+"*")); len(left) == 0 {
		t.Error("resume removed the temporary files, which a running benchmark needs")
	}

	// A kill during an update leaves a summary that is newer or older than the records.
	trials := filepath.Join(dir, result.TrialsFile)
	if err := os.Rename(trials, trials+".new"); err != nil {
		t.Fatal(err)
	}

	openUnfinished(t, dir)
	if err := os.Rename(trials+".new", trials); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(summary, first, 0o644); err != nil {
		t.Fatal(err)
	}
	openUnfinished(t, dir)
}

func TestProvisionalResultWithoutRunsRendersAndIsReplaced(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	seen := map[string]bool{}
	builtin, err := Builtin()
	if err != nil {
		t.Fatal(err)
	}

	for _, s := range builtin {
		kind := fmt.Sprint(scenario.KindOf(s).Section)
		if _, err := scenario.Arms(s); err != nil || scenario.InLab(s) || seen[kind] {
			continue
		}

		seen[kind] = true
		t.Run(s.Name, func(t *testing.T) {
			b, err := newBench(Options{Scenario: s, Dir: t.TempDir()}, nil, nil, nil)
			if err != nil {
				t.Fatal(err)
			}

			b.planProvisional(provisionalInterval - 1)
			if b.Idle != nil {
				t.Error("a short experiment writes provisional results")
			}

			b.planProvisional(provisionalInterval)
			b.Idle()
			openUnfinished(t, b.Dir)
			if len(b.Arms[0].Findings) > 0 {
				t.Errorf("the provisional result added the findings %v to the experiment", b.Arms[0].Findings)
			}
			if _, err := b.finish(false, nil); err != nil {
				t.Fatal(err)
			}

			r, err := result.Open(b.Dir)
			if err != nil {
				t.Fatal(err)
			}

			unfinished := func(f result.Finding) bool { return f.Code == finding.Unfinished }
			if r.Manifest.Interrupted || r.Manifest.Finished.IsZero() || slices.ContainsFunc(r.Summary.Findings, unfinished) {
				t.Errorf("got %+v and %v, want a finished result", r.Manifest, r.Summary.Findings)
			}
		})
	}
}
