package bench

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/server"
)

// TestExperimentThroughHostAgents starts each node through the agent that manages nodes on remote hosts, but runs all
// agents locally. It injects a leader kill and a power loss.
func TestExperimentThroughHostAgents(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "result")
	hostDir := t.TempDir()
	s := toyScenario(t)
	s.Placement = scenario.PlacementRemote
	s.Transport = server.TransportTLS
	s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 1}, {Kind: faultkind.PowerLoss, Trials: 1}}
	host := "local:" + hostDir
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           dir,
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
		Hosts:         []string{host, host, host},
		Report:        func(u Update) { t.Log(u) },
	})
	if err != nil {
		t.Fatal(err)
	}

	arm := outcome.Summary.Arms[0]
	t.Logf("verdict %s: %q", outcome.Summary.Verdict, arm.Validity) // the host may be busy
	if outcome.Summary.Verdict == result.VerdictUnsafe || arm.Safety.Lost != 0 || arm.Safety.Acked < 200 ||
		arm.Safety.Checkable != arm.Safety.Acked {
		t.Errorf("got verdict %s, safety %+v, want at least 200 writes and none lost", outcome.Summary.Verdict, arm.Safety)
	}

	checkNoLeftovers(t, hostDir)
	if outcome.DataDir != "" || len(outcome.HostData) > 0 {
		t.Errorf("got leftover local data %q and leftover data on hosts %q, want neither", outcome.DataDir, outcome.HostData)
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	checkManifestHosts(t, r)
	for _, kind := range []string{faultkind.LeaderKill, faultkind.PowerLoss} {
		trial, _ := trialOf(t, r, kind)
		if trial.InjectUs < trial.CommandUs || trial.CommitUs < trial.InjectUs || trial.Terms < 1 || trial.HealUs < 0 {
			t.Errorf("%s: got trial %+v, want a new leader after the fault took effect", kind, trial)
		}
	}
}

func checkManifestHosts(t *testing.T, r *result.Result) {
	t.Helper()
	nodes := 0
	for _, h := range r.Manifest.Hosts {
		if len(h.RoundTripsUs) != 4 || h.RoundTripsUs[h.Node%3] <= 0 || h.Usage == nil {
			t.Errorf("got host %+v, want its round trips to the other hosts, and its usage", h)
		}
		if h.Node == 0 { // the load generator's host
			continue
		}
		nodes++
		if h.Program == "" || h.ClockBoundUs <= 0 || h.Environment.Kernel == "" || h.RoundTripUs.N == 0 {
			t.Errorf("got host %+v, want its program, kernel, clock error bound and round-trip time", h)
		}
	}
	if nodes != 3 {
		t.Errorf("got %d node hosts, want 3", nodes)
	}

	if logs, _ := fs.Glob(os.DirFS(r.Dir), result.LogsDir+"/run1-*/node-?.log"); len(logs) != 3 {
		t.Errorf("got the logs %q, want one for each node", logs)
	}
}

// checkNoLeftovers checks that the agents left no processes and no files in dir.
func checkNoLeftovers(t *testing.T, dir string) {
	t.Helper()
	if leftover := processesIn(t, dir); len(leftover) > 0 {
		t.Errorf("got leftover processes %q, want none", leftover)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("got leftover files %v and error %v, want neither", files, err)
	}
}

func TestInvalidHostsAreRejectedBeforeResultIsCreated(t *testing.T) {
	t.Parallel()
	s := toyScenario(t)
	s.Placement = scenario.PlacementRemote
	for _, c := range []struct{ hosts, want string }{
		{"vm1,vm2", "hosts: 2, want one for each of the 3 nodes"},
		{"vm1,vm2,vm1=10.0.0.5", "host vm1: named twice"},
		{"vm1,vm2,-v", `host "-v"`},
	} {
		dir := filepath.Join(t.TempDir(), "result")
		_, err := Run(t.Context(), Options{
			Scenario:   s,
			Dir:        dir,
			Executable: "raftmark",
			SSH:        "false",
			Hosts:      strings.Split(c.hosts, ","),
		})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %s", c.hosts, err, c.want)
		}
		if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("hosts %s: Stat of the result directory returned %v, want ErrNotExist", c.hosts, err)
		}
	}
}
