package bench

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestClustersArePausedBetweenSlicesUnlessOneUsesALease(t *testing.T) {
	for name, c := range map[string]struct {
		axes   map[string][]string
		paused bool
	}{
		"transports": {map[string][]string{"transport": {"tcp", "quic"}}, true},
		"lease":      {map[string][]string{"node.reads": {"index", "lease"}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := toyScenario(t)
			s.Faults = nil
			s.Interleave = "slices"
			s.Steady = scenario.Duration(time.Second)
			s.Tracing = "all"
			s.Axes = c.axes

			dir := filepath.Join(t.TempDir(), "result")
			sawStopped := watchForStoppedProcess(dir)
			outcome, err := Run(t.Context(), Options{
				Scenario:      s,
				Dir:           dir,
				Executable:    executable(t),
				CalibrateEach: 10 * ms,
			})
			if stopped := sawStopped(); runtime.GOOS == "linux" && stopped != c.paused {
				t.Errorf("saw a stopped node: %t, want %t", stopped, c.paused)
			}
			if err != nil || outcome.Summary.Verdict == result.VerdictUnsafe {
				t.Fatalf("got the verdict %s and the error %v", outcome.Summary.Verdict, err)
			}

			has := func(code result.FindingCode) bool {
				return slices.ContainsFunc(outcome.Summary.Findings, func(f result.Finding) bool { return f.Code == code })
			}
			if !has(finding.InSlices) {
				if !has(finding.WholeRuns) { // a busy host can stall both attempts
					t.Errorf("got the findings %v, want slices, or the reason for whole runs", outcome.Summary.Findings)
				}
				return
			}

			if idle := analysis.NextToIdleClusters(&result.Result{Summary: outcome.Summary}); idle == c.paused {
				t.Errorf("got the findings %v, want paused clusters: %t", outcome.Summary.Findings, c.paused)
			}
		})
	}
}

// watchForStoppedProcess polls the processes whose command line contains dir, until result is called. It needs /proc.
func watchForStoppedProcess(dir string) (result func() bool) {
	done := make(chan struct{})
	seen := make(chan bool, 1)
	isStopped := func(process string) bool {
		commandLine, _ := os.ReadFile(process + "/cmdline")
		status, _ := os.ReadFile(process + "/status")
		return strings.Contains(string(commandLine), dir) && strings.Contains(string(status), "State:\tT")
	}

	go func() {
		defer close(seen)
		for {
			if processes, _ := filepath.Glob("/proc/[0-9]*"); slices.ContainsFunc(processes, isStopped) {
				seen <- true
				return
			}
			select {
			case <-done:
				return
			case <-time.After(100 * ms):
			}
		}
	}()

	return func() bool {
		close(done)
		return <-seen
	}
}

func TestFaultTrialsTakeTurns(t *testing.T) {
	t.Parallel()
	s := toyScenario(t)
	s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 1}, {Kind: faultkind.LeaderPause, Trials: 1}}
	s.Interleave = "slices"
	s.Axes = map[string][]string{"transport": {"tcp", "quic"}}

	dir := filepath.Join(t.TempDir(), "result")
	_, err := Run(t.Context(), Options{Scenario: s, Dir: dir, Executable: executable(t), CalibrateEach: 10 * ms})
	if err != nil {
		t.Fatal(err)
	}
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	inTurns := slices.ContainsFunc(r.Summary.Findings, func(f result.Finding) bool {
		return f.Code == finding.TrialsInTurns
	})
	if r.Summary.Verdict == result.VerdictUnsafe || !inTurns || len(r.Trials) != 4 {
		t.Fatalf("got %d trials and the findings %v, want 4 trials in turns", len(r.Trials), r.Summary.Findings)
	}

	trials := r.Trials
	slices.SortFunc(trials, func(a, b result.Trial) int { return cmp.Compare(a.UnixUs, b.UnixUs) })
	for i, trial := range trials {
		pair := trials[i^1]
		if pair.Arm == trial.Arm || pair.Kind != trial.Kind || pair.PhaseUs != trial.PhaseUs {
			t.Errorf("got the adjacent trials %+v and %+v, want the same fault and delay in both arms", trial, pair)
		}
		if i > 0 && trials[i-1].UnixUs+trials[i-1].EndUs-trials[i-1].InjectUs > trial.UnixUs {
			t.Errorf("the trial %+v began before the end of %+v", trial, trials[i-1])
		}
		if trial.OK == 0 || trial.CommitUs < trial.CommandUs || trial.FirstAckUs < trial.CommitUs {
			t.Errorf("got the trial %+v, want its election and its operations on one clock", trial)
		}
	}
}
