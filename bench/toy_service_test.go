package bench

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	running "github.com/raftmark/raftmark/bench/internal/service"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/server"
)

// startService starts a cluster outside the benchmark's control and returns it as a Service. The service's kill command
// finds a node through its PID file, and the start command restarts the node.
func startService(t *testing.T) Service {
	t.Helper()
	program := executable(t)
	dir := t.TempDir()
	c, err := cluster.Start(t.Context(), cluster.Options{
		Nodes:        3,
		Dir:          dir,
		Binary:       program,
		ReadyTimeout: experiment.BootMax,
		Config: server.Config{
			ElectionMin: 2 * time.Second,
			ElectionMax: 4 * time.Second, // no spurious elections on a busy host

			Raft: server.RaftLimits{DisconnectHints: new(false)}, // so that an outage has a known minimum
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	pidFilePattern := filepath.Join(dir, "{node}.pid")
	service := Service{
		Kill: fmt.Sprintf(`kill -9 "$(cat '%s')"`, pidFilePattern),
		Start: fmt.Sprintf(`'%s' node --config '%s' >'%s' 2>&1 </dev/null & echo $! >'%s'`, program,
			filepath.Join(dir, "node-{node}", "node.yaml"), filepath.Join(dir, "{node}.log"), pidFilePattern),
	}

	for _, node := range c.Nodes() {
		service.Targets = append(service.Targets, node.ClientAddr())
		file := strings.ReplaceAll(pidFilePattern, "{node}", fmt.Sprint(node.ID()))
		if err := os.WriteFile(file, fmt.Append(nil, node.Pid()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() {
		for i, target := range service.Targets { // restarted nodes are not children of the test
			kill := exec.Command("sh", "-c", ServiceCommand(service.Kill, target, uint64(i+1)))
			if out, err := kill.CombinedOutput(); err != nil {
				t.Errorf("kill node %d: %v: %s", i+1, err, out)
			}
		}
		_ = c.Close() // Close returns an error because the nodes were killed
	})
	return service
}

// The benchmark measures a cluster that is already running, and uses shell commands to kill and restart the leader.
func TestExternallyManagedClusterIsMeasured(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	service := startService(t)
	s := scenario.OnService(toyScenario(t), 3)
	s.Load.Schedule = "const" // a random gap between two writes can make the outage of a single trial coarse
	s.Load.ReadShare = 0
	dir := filepath.Join(t.TempDir(), "result")
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           dir,
		Executable:    "nowhere",
		Service:       &service,
		CalibrateEach: 20 * ms,
		Report:        func(u Update) { t.Log(u) },
	})
	if err != nil {
		t.Fatal(err)
	}

	arm := outcome.Summary.Arms[0]
	t.Logf("verdict %s: %q", outcome.Summary.Verdict, arm.Validity)
	if safety := arm.Safety; outcome.Summary.Verdict == result.VerdictUnsafe || safety.Linearizable != "ok" ||
		safety.Checkable < 200 || safety.Logs != "" {
		t.Errorf("got verdict %s and safety report %+v, want at least 200 verified writes and no comparison of Raft logs",
			outcome.Summary.Verdict, safety)
	}

	for _, f := range outcome.Summary.FindingsOf(arm.Name) {
		if strings.Contains(f.String(), "leader-kill") && f.Severity != result.SeverityNote {
			t.Errorf("got the finding %q, want the trial to be valid although external servers report no events", f.Line())
		}
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	killTrial, _ := trialOf(t, r, "leader-kill")
	if killTrial.Terms != 1 || killTrial.OutageMs < 50 || killTrial.CommitUs != -1 || killTrial.LeaderlessMs != -1 ||
		killTrial.CaughtUpUs < killTrial.HealUs {
		t.Errorf("got trial %+v, want one leader change, an outage, and no timings of failover phases", killTrial)
	}
	if noopTrial, _ := trialOf(t, r, "noop"); noopTrial.Terms != 0 {
		t.Errorf("got %d leader changes in the no-op trial, want 0", noopTrial.Terms)
	}

	for _, key := range []string{"transport", "election", "log", "machine"} {
		if value, ok := arm.Config[key]; ok {
			t.Errorf("got the setting %s = %v, which does not apply to externally managed servers", key, value)
		}
	}
	if servers := r.Manifest.Service; len(servers) != 3 || servers[2].Address != service.Targets[2] ||
		servers[0].Program != "raftmark" {
		t.Errorf("got manifest servers %+v, want raftmark servers at the addresses %q", servers, service.Targets)
	}

	// Open fails unless all servers are reachable and exactly one is the leader.
	servers, err := running.Open(t.Context(), service, nil, time.Duration(s.Trial.Recover))
	if err != nil {
		t.Fatalf("connect after the benchmark: %v", err)
	}
	servers.Close()
}

// Validation happens before any server is contacted. The error has one line for each unmet requirement.
func TestServiceValidationListsMissingOptions(t *testing.T) {
	s := scenario.OnService(scenario.Default(), 2)
	for _, kind := range []string{"noop", "leader-kill", "leader-pause", "leader-shutdown"} {
		s.Faults = append(s.Faults, scenario.FaultPlan{Kind: kind, Trials: 1})
	}

	targets := []string{"127.0.0.1:1", "127.0.0.1:2"}
	for _, c := range []struct {
		service Service
		want    []string
	}{
		{Service{Targets: targets}, []string{
			"fault leader-kill: needs a command that kills a server (--kill)",
			"fault leader-pause: the benchmark cannot pause a node in this system",
			"fault leader-shutdown: needs a command that shuts down a server gracefully (--stop)",
		}},
		{Service{Targets: targets, Kill: "x", Stop: "y"}, []string{
			"--kill and --stop need a command that restarts a server (--start)",
			"fault leader-pause: the benchmark cannot pause a node in this system",
		}},
		{Service{Targets: targets[:1], Kill: "x", Stop: "y", Start: "z"}, []string{
			"fault leader-pause: the benchmark cannot pause a node in this system",
			"targets: 1, want one for each of the 2 nodes",
		}},
	} {
		err := checkService(s, c.service)
		if err == nil || err.Error() != strings.Join(c.want, "\n") {
			t.Errorf("got\n%v\nwant\n%s", err, strings.Join(c.want, "\n"))
		}
	}

	_, err := Run(t.Context(), Options{Scenario: s, Dir: t.TempDir(), Executable: "nowhere"})
	if err == nil || !strings.Contains(err.Error(), "want its servers (--targets)") {
		t.Errorf("got %v without a service, want an error about --targets", err)
	}

	s.Faults = nil
	startTime := time.Now()
	_, err = Run(t.Context(), Options{
		Scenario:   s,
		Dir:        filepath.Join(t.TempDir(), "result"),
		Executable: "nowhere",
		Service:    &Service{Targets: targets},
	})
	if err == nil || !strings.Contains(err.Error(), "node 2 (127.0.0.1:2) is unreachable") {
		t.Errorf("got %v after %v, want an immediate error that names the unreachable node", err, time.Since(startTime))
	}
}
