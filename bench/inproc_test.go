package bench

import (
	"context"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/inproc"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/server"
)

// slowSystem commits commands serially, each after a fixed delay.
type slowSystem struct {
	delay time.Duration
	mu    sync.Mutex
}

func (s *slowSystem) Propose(ctx context.Context, _ []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return await.Pause(ctx, s.delay)
}

func (s *slowSystem) Leader(context.Context) (uint64, error) { return 1, nil }
func (s *slowSystem) Kill(uint64) error                      { return nil }
func (s *slowSystem) Restart(context.Context, uint64) error  { return nil }
func (s *slowSystem) Applied(uint64) uint64                  { return 0 }
func (s *slowSystem) Close() error                           { return nil }
func startSlowSystem(context.Context, inproc.SystemOptions) (inproc.System, error) {
	return &slowSystem{delay: 5 * ms}, nil
}

// inprocLog returns the Raft log storage for nodes in the test's process. It is not Pebble under the race detector,
// where preallocating Pebble's WAL files takes seconds of CPU time at each start, or minutes on a busy host.
func inprocLog() string { return race.Pick(server.StoragePebble, server.StorageSegments) }

// inprocScenario returns a short in-process scenario with closed-loop load, and with open-loop load at each of the
// rates.
func inprocScenario(system string, rates ...scenario.Rate) scenario.Scenario {
	s := scenario.Default()
	s.Name = "inproc"
	s.Placement = scenario.PlacementInproc
	s.Machine = "null"
	s.System = system
	closedLoop := scenario.DefaultClosed()
	closedLoop.Proposers, closedLoop.Warmup, closedLoop.Duration = []int{1}, 0, scenario.Duration(300*ms)
	s.Closed, s.Log, s.Election = &closedLoop, inprocLog(), toyElection
	if len(rates) > 0 {
		s.Open = &scenario.Open{Rates: rates, Duration: scenario.Duration(time.Second)}
	}
	return s
}

func runInprocScenario(t *testing.T, s scenario.Scenario, systems ...inproc.Candidate) (*result.Result, Outcome) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "result")
	outcome, err := Run(t.Context(), Options{Scenario: s, Dir: dir, Systems: systems, CalibrateEach: 20 * ms})
	if err != nil {
		t.Fatal(err)
	}
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return r, outcome
}

// If a system cannot sustain the only offered rate, the result is invalid (rule R16 in
// docs/contributing/rules.md).
func TestUnsustainedOpenLoopIsInvalid(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r, outcome := runInprocScenario(t, inprocScenario("slow", 500), inproc.Candidate{Name: "slow", Start: startSlowSystem})
	arm := r.Summary.Arms[0]
	if outcome.Summary.Verdict != result.VerdictInvalid {
		t.Errorf("got verdict %s for a system that handles 200/s of the 500/s offered, want invalid; findings: %q",
			outcome.Summary.Verdict, arm.Validity)
	}
	if len(arm.Open) != 1 || arm.Open[0].Valid() || arm.Open[0].Runs != 1 || arm.Open[0].Held != 0 {
		t.Fatalf("got open-loop results %+v, want one result for a rate that was not sustained", arm.Open)
	}
	if p := arm.Open[0]; !strings.Contains(p.Why, "below 99%") || p.AchievedPerS > 210 {
		t.Errorf("got open-loop result %+v, want an achieved rate of about 200/s and a reason that contains 'below 99%%'", p)
	}
	if text := strings.Join(arm.Validity, "\n"); !strings.Contains(text, "no arm sustained this rate") {
		t.Errorf("got validity messages %q, want one about the unsustained rate", text)
	}
}

// Progress updates estimate the remaining time even for a custom system that the caller supplies.
func TestRemainingTimeIsEstimatedForCustomSystem(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	s := inprocScenario("slow")
	s.Closed.Duration = scenario.Duration(1100 * ms) // updates come once per second
	remainingSeconds := 0.0
	_, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           filepath.Join(t.TempDir(), "result"),
		CalibrateEach: 20 * ms,
		Systems:       []inproc.Candidate{{Name: "slow", Start: startSlowSystem}},
		Report:        func(u Update) { remainingSeconds = max(remainingSeconds, u.LeftS) },
	})
	if err != nil || remainingSeconds == 0 {
		t.Errorf("got error %v and a maximum estimate of %v s remaining, want no error and a positive estimate", err,
			remainingSeconds)
	}
}

// Stopping the leader of an in-process cluster causes a failover, and the stopped node rejoins. The baseline (a
// replicated log without Raft) cannot fail over, so its result has a note instead of trials.
func TestInprocLeaderStopCausesFailover(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	s := inprocScenario(scenario.SystemRaftmark)
	s.Axes = map[string][]string{"system": {scenario.SystemFloor, scenario.SystemRaftmark, scenario.SystemWithHints}}
	s.Raft.DisconnectHints = new(false)
	s.Stops = &scenario.Stops{Trials: 2, Rate: 200, Settle: scenario.Duration(200 * ms)}
	r, _ := runInprocScenario(t, s)
	for i, want := range []bool{false, false, true} {
		if section, _ := r.Summary.Arms[i].Config["raft"].(map[string]any); section["disconnect_hints"] != want {
			t.Errorf("%s: got the settings %v, want disconnect_hints %v", r.Summary.Arms[i].Name, section, want)
		}
	}

	baselineArm := r.Summary.Arms[0]
	raftmarkArm := r.Summary.Arms[1]
	if len(baselineArm.Faults) != 0 || !strings.Contains(strings.Join(baselineArm.Validity, "\n"),
		"note: no outage was measured: ") {
		t.Errorf("baseline: got fault results %+v and validity messages %q, want no trials and a note", baselineArm.Faults,
			baselineArm.Validity)
	}
	if len(raftmarkArm.Faults) != 1 || raftmarkArm.Faults[0].Kind != faultkind.LeaderStop ||
		raftmarkArm.Faults[0].Trials != 2 {
		t.Fatalf("got fault results %+v, want 2 leader-stop trials; findings:\n%s", raftmarkArm.Faults,
			strings.Join(raftmarkArm.Validity, "\n"))
	}

	for _, trial := range r.Trials {
		if trial.Node == 0 || trial.InjectUs < trial.CommandUs || trial.LastAckUs >= trial.FirstAckUs ||
			trial.FirstAckUs < trial.InjectUs || trial.CaughtUpUs <= trial.HealUs || trial.OK == 0 {
			t.Errorf("got trial %+v, want acknowledgements before and after the stop, and the node caught up after its restart",
				trial)
		}
		// Without hints, no node campaigns before the minimum election timeout, counted from the last heartbeat.
		if outageMinMs := 100.0; trial.Arm == raftmarkArm.Name && trial.OutageMs < outageMinMs {
			t.Errorf("trial %d: got an outage of %.1f ms, want at least %v", trial.Trial, trial.OutageMs, outageMinMs)
		}
	}
}

func TestInprocSystemsRecordTheirSettings(t *testing.T) {
	need.FullSuite(t)
	defer debug.SetGCPercent(debug.SetGCPercent(137))
	s := inprocScenario(scenario.SystemRaftmark)
	s.Axes = map[string][]string{"system": {scenario.SystemFloor, scenario.SystemRaftmark}}
	r, _ := runInprocScenario(t, s)
	for i, log := range []string{"", inprocLog()} {
		got := r.Summary.Arms[i].NodeSettings
		if len(got) != 1 || got[0].Runtime["GOGC"] != "137" || got[0].Config["log_storage"] != log {
			t.Errorf("%s: got the settings %v, want GOGC 137 and log_storage %q", r.Summary.Arms[i].Name, got, log)
		}
	}
}
