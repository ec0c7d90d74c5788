package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// runWithLeakCheck runs raftmark as a process, with dir as its working and temporary directory. It fails the test if a
// child process or a mount outlives raftmark.
func runWithLeakCheck(t *testing.T, dir string, args ...string) (code exit.Code, stdout, stderr string) {
	t.Helper()
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	var out, errOut bytes.Buffer
	cmd := exec.Command(executable, args...)
	envMarker := "TMPDIR=" + dir
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, append(os.Environ(), envMarker), &out, &errOut
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}

	environments, _ := filepath.Glob("/proc/[0-9]*/environ")
	for _, path := range environments {
		if text, _ := os.ReadFile(path); bytes.Contains(text, []byte(envMarker+"\x00")) {
			command, _ := os.ReadFile(filepath.Join(filepath.Dir(path), "cmdline"))
			t.Errorf("a child process is still running: %s %q", path, command)
		}
	}
	if mounts, _ := os.ReadFile("/proc/self/mounts"); bytes.Contains(mounts, []byte(dir+"/")) {
		t.Errorf("a disk is left mounted in %s", dir)
	}
	return exit.Code(cmd.ProcessState.ExitCode()), out.String(), errOut.String()
}

const (
	// idleServerYAML is the first part of a system file, which describes how to run an external system. This system's
	// server runs, but listens on no port.
	idleServerYAML     = "version: 1\nname: broken\nports: [client]\nstart: sh server.sh\n"
	respOperationsYAML = "write: {resp: 'SET {{key}} {{value}}'}\nread: {resp: 'GET {{key}}'}\n"
	leaderYAML         = "leader: {resp: ROLE, leads: json.0 == \"master\", follows: json.0 == \"slave\"}\n"
	// clientProgramYAML adds a client program to a system file, and a readiness check that always succeeds.
	clientProgramYAML = "client: sh client.sh\nready: {run: 'true'}\n"
	shortScenario     = "name: short\nplacement: testbed\nload: {rate: 100/s, key_dist: sequential, timeout: 2s}\n" +
		"warmup: 200ms\nsteady: 1s\n"
)

func TestBrokenSystemFileReportsOneErrorAndLeaksNoProcess(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	const idleScript = "echo waiting for nothing; sleep 600 & wait"
	for name, c := range map[string]struct {
		clientYAML, serverScript, clientScript, timeout string
		wantError, wantStdout                           string
	}{
		"wrong port": {respOperationsYAML, idleScript, "", "2s", "connection refused", "node1.log"},
		"server exits": {
			respOperationsYAML, "sleep 600 & echo unknown flag >&2; exit 3", "", "1m", "sh exited with status 3", "unknown flag",
		},
		"client hangs": {clientProgramYAML, idleScript, "sleep 600 & wait", "4s", "did not reply to init",
			"FAIL  write"},
		"client prints garbage": {clientProgramYAML, idleScript, "echo hello; sleep 600", "1m", "hello", "FAIL  write"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := writeFiles(t, map[string]string{"server.sh": c.serverScript, "client.sh": c.clientScript})
			text := strings.Replace(idleServerYAML, "server.sh", filepath.Join(dir, "server.sh"), 1) + c.clientYAML
			if err := errors.Join(
				os.WriteFile(filepath.Join(dir, "broken.yaml"), []byte(text), 0o600),
				os.WriteFile(filepath.Join(dir, "short.yaml"), []byte(shortScenario+"trial: {recover: "+c.timeout+"}"), 0o600),
			); err != nil {
				t.Fatal(err)
			}

			commands := [][]string{{"system", "check", "broken.yaml", "--timeout", c.timeout}}
			if (c.clientScript == "" && c.timeout == "1m") ||
				strings.HasPrefix(c.clientScript, "echo") { // bench is slow in the other cases
				commands = append(commands, []string{"bench", "short.yaml", "--system", "broken.yaml", "-q"})
			}

			for i, args := range commands {
				need.Cluster(t)
				code, out, stderrText := runWithLeakCheck(t, dir, args...)
				if code != exit.RunError || strings.Count(stderrText, "\n") != 1 || !strings.Contains(stderrText, c.wantError) ||
					(i == 0 && !strings.Contains(out, c.wantStdout)) {
					t.Errorf("%s: got exit code %d and\n%s%s\nwant a one-line error with %q, and output with %q", args[0], code, out,
						stderrText, c.wantError, c.wantStdout)
				}
			}
		})
	}
}

func TestBenchRejectsOptionsUnsupportedBySystemFile(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	t.Parallel()
	dir := writeFiles(t, map[string]string{
		"own.yaml": "transport: quic",
		"absent.yaml": "version: 1\nname: absent\ninstall: make it\nports: [client]\n" +
			"start: no-such-server\n" + respOperationsYAML + leaderYAML,
	})

	for args, want := range map[string]string{
		"quick --system raftmark -L transport=tcp,quic": "transport applies only to raftmark's own nodes",
		"quick --system raftmark --set timeot=1":        "its vars are disconnect_hints, durability, election_timeout",
		"own.yaml --system raftmark":                    "transport: must be left out with --system",
		"closed --system raftmark":                      "closed is set: must be left out with a system file",
		"quick --system raftmark,raftmark":              "both named raftmark",
		"absent.yaml":                                   "run: raftmark bench quick --system absent.yaml",
		"quick --set a=b":                               "--set: must be used with --system",
		"leader-power-loss":                             "name it with --system",
		"quick --system absent.yaml":                    "no-such-server not found on PATH; to install it: make it",
	} {
		code, _, stderrText := runWithLeakCheck(t, dir, append([]string{"bench"}, strings.Fields(args)...)...)
		if code == exit.OK || !strings.Contains(stderrText, want) {
			t.Errorf("%s: got exit code %d and error %s, want a failure with an error that contains %s", args, code, stderrText,
				want)
		}
	}

	if _, err := os.Stat(filepath.Join(dir, "results")); err == nil {
		t.Error("a refused benchmark created a result")
	}
}

func TestSystemFileCombinesWithScenarioAndAxes(t *testing.T) {
	dir := writeFiles(t, map[string]string{
		"s.yaml": "version: 1\nname: s\nnodes: 5\nvars: {used: a, idle: a}\nstart: sh {{used}}\n" +
			respOperationsYAML + leaderYAML,
		"plain.yaml": shortScenario,
		"three.yaml": shortScenario + "nodes: 3\n",
	})

	t.Chdir(dir)
	for _, c := range []struct{ scenario, axis, want string }{
		{"quick", "used=a, b ", `nodes 5, values ["a" "b"], notes []`},
		{"plain.yaml", "used= b", `nodes 5, values ["b"], notes []`},
		{"plain.yaml", "nodes=1", `nodes 1, values [""], notes []`},
		{"three.yaml", "used=a", `nodes 3, values ["a"], notes [short: runs with nodes=3, but s.yaml:3 has nodes: 5`},
		{"plain.yaml", "idle=a,b", "s.yaml:4: axis idle: no command or request uses {{idle}}"},
	} {
		f := benchFlags{axes: []string{c.axis}, system: systemFlags{names: []string{"s.yaml"}}}
		s, err := f.scenario(&cobra.Command{}, c.scenario)
		if err == nil {
			_, err = bench.CheckSystems(t.Context(), f.options(s))
		}
		got := fmt.Sprint(err)
		if arms, armsErr := scenario.Arms(s); err == nil && armsErr == nil {
			var values []string
			for _, arm := range arms {
				values = append(values, arm.Scenario.Vars["used"])
			}
			got = fmt.Sprintf("nodes %d, values %q, notes %v", arms[0].Scenario.Nodes, values, f.notes)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s -L %s: got %s, want %s", c.scenario, c.axis, got, c.want)
		}
	}
}

// fuseUnavailableError returns an error if this host cannot mount a FUSE disk. Any other error fails the test.
func fuseUnavailableError(t *testing.T) error {
	t.Helper()
	err := testbed.Unavailable(t.Context(), []string{faultkind.PowerLoss})
	if err != nil && (!errors.Is(err, fusedisk.ErrUnavailable) || os.Getenv("RAFTMARK_REQUIRE_FUSE") != "") {
		t.Fatal(err)
	}
	return err
}

// benchPowerLoss runs a benchmark that injects power losses. The limits of a trial are long, so that the cluster counts
// as stable on a busy host too.
func benchPowerLoss(t *testing.T, durability, faults string) (r *result.Result, code exit.Code, output string) {
	t.Helper()
	dir := writeFiles(t, map[string]string{"power.yaml": shortScenario +
		fmt.Sprintf("faults: [%s]\ntrial: {settle: 100ms, watch: 100ms, recover: 2m, recovered_p99: 10s}\n", faults)})
	need.Cluster(t)
	code, stdout, stderr := runWithLeakCheck(t, dir, "bench", "power.yaml", "--system", "raftmark", "--set",
		"durability="+durability, "--set", "election_timeout=1000", "-o", filepath.Join(dir, "out"), "-q")
	r, err := result.Open(filepath.Join(dir, "out"))
	if err != nil {
		t.Fatalf("%v\n%s%s", err, stdout, stderr)
	}
	return r, code, stdout + stderr
}

// This is the positive control of the lost-write check: without fsync, a power loss must lose acknowledged writes.
func TestPowerLossLosesWritesOnlyWithoutFsync(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	if err := fuseUnavailableError(t); err != nil {
		t.Skip(err)
	}

	for durability, faults := range map[string]string{
		"none":     "{kind: power-loss}",
		"hardened": "{kind: power-loss}, {kind: leader-power-loss}",
	} {
		t.Run(durability, func(t *testing.T) {
			t.Parallel()
			r, code, output := benchPowerLoss(t, durability, faults)
			safety := r.Summary.Arms[0].Safety
			wantLoss := durability == "none"
			if len(r.Trials) == 0 || safety.Checkable == 0 || (safety.Lost > 0) != wantLoss ||
				(code == exit.Unsafe) != wantLoss {
				t.Errorf("got exit code %d, %d trials and safety result %+v; want at least one trial, and writes lost = %v\n%s",
					code, len(r.Trials), safety, wantLoss, output)
			}
			if code, out, _ := runWithLeakCheck(t, filepath.Dir(r.Dir), "check", "out"); !strings.Contains(out,
				"logs: not compared") ||
				strings.Contains(out, result.LogChainsFile) || (code == exit.Unsafe) != wantLoss {
				t.Errorf("raftmark check: got exit code %d and output\n%s\nwant the same verdict as bench, and no log comparison",
					code, out)
			}

			system := r.Manifest.Systems[0]
			if _, err := os.Stat(filepath.Join(r.Dir, system.File)); err != nil || !system.FUSE ||
				system.Vars["durability"] != durability || r.Summary.Arms[0].Config["transport"] != nil {
				t.Errorf("got system %+v (error %v) and settings %v; "+
					"want a stored system file, a FUSE disk and no transport setting", system, err, r.Summary.Arms[0].Config)
			}
		})
	}
}
