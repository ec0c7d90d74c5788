package bench

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

// awkwardText has the characters that a shell would interpret.
const awkwardText = `a b'c"d;$(echo e)*`

// hostedSystem runs raftmark's nodes through scripts next to the file. Its version is the name of the host's directory.
const hostedSystem = `version: 1
name: hosted
install: ask the administrator
copy: [version.sh]
server_version: sh version.sh
vars: {text: none, server: sh}
credentials: {password_env: HOSTED_PASSWORD}
ports: [client, peer, admin]
files:
  - {path: text, text: "{{text}}"}
  - {path: password, text: "{{password}}"}
init: [[./check.sh, "{{text}}", "{{dir}}"]]
start: >
  {{server}} {{here}}/start.sh {{raftmark}} node --id {{id}} --data-dir {{dir}}/data --election-min 400ms
  {{each " "}}--peer {{id}}={{peer}}/{{client}}/{{admin}}{{end}} --password-file {{dir}}/password
form: [{for: each, run: [./check.sh, "{{text}}", "{{dir}}"], timeout: 10s}]
write: {resp: "SET {{key}} {{value}}"}
read: {resp: "GET {{key}}"}
definite: error and not error matches "^UNKNOWN"
leader: {resp: INFO raft replication, leads: field.ready and body contains "role:master", follows: field.ready}
`

// hostedOptions returns the options to run hostedSystem on three local hosts, and the directories of those hosts.
func hostedOptions(t *testing.T) (o Options, hostDirs []string) {
	t.Helper()
	here := filepath.Join(t.TempDir(), awkwardText)
	if err := os.Mkdir(here, 0o700); err != nil {
		t.Fatal(err)
	}

	for name, text := range map[string]string{
		"hosted.yaml": hostedSystem,
		"start.sh":    `exec "$@"`,
		"version.sh":  `pwd | sed 's|/session-.*||; s|.*/||'`,
		// It succeeds only if the text is intact, and if the script is a copy in the same session as the node.
		"check.sh": `#!/bin/sh
			test "$1" = "$(cat "$2/text")" && test "${0%%/files/*}" = "${2%/*/*}" && test ! -e "${0%/*}/private"`,
		"private": "no command names this file",
	} {
		if err := os.WriteFile(filepath.Join(here, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}

	s := toyScenario(t)
	s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 1}}
	s, _ = scenario.OnTestbed(s, "hosted")
	s.Vars = map[string]string{"text": awkwardText}

	o = Options{
		Scenario:      s,
		Dir:           filepath.Join(t.TempDir(), "result"),
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
		SystemFiles:   []string{filepath.Join(here, "hosted.yaml")},
	}

	for _, version := range []string{"1.0", "1.0", "1.1"} {
		dir := filepath.Join(t.TempDir(), version)
		hostDirs = append(hostDirs, dir)
		o.Hosts = append(o.Hosts, "local:"+dir)
	}
	return o, hostDirs
}

func TestSystemFileRunsOnHostsAndLeavesNothing(t *testing.T) {
	t.Setenv("HOSTED_PASSWORD", "a-password-of-this-test")
	o, dirs := hostedOptions(t)
	loadDir := t.TempDir()
	o.LoadHost = "local:" + loadDir

	outcome, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}

	for _, dir := range append(dirs, loadDir) {
		checkNoLeftovers(t, dir)
	}

	arm := outcome.Summary.Arms[0]
	if arm.Safety.Lost != 0 || arm.Safety.Acked < 200 || arm.Safety.Checkable != arm.Safety.Acked {
		t.Errorf("got %+v, want at least 200 writes, all checked and none lost", arm.Safety)
	}

	r, err := result.Open(o.Dir)
	if err != nil {
		t.Fatal(err)
	}

	checkManifestHosts(t, r)
	if trial, _ := trialOf(t, r, faultkind.LeaderKill); trial.InjectUs < trial.CommandUs || trial.HealUs < 0 {
		t.Errorf("got trial %+v, want a kill and a restart", trial)
	}
	if got := r.Manifest.Systems[0].HostVersions; !slices.Equal(got, []string{"1.0", "1.0", "1.1"}) {
		t.Errorf("got the versions %q, want each host's own", got)
	}

	differ := func(f result.Finding) bool { return f.Code == finding.SystemVersionsDiffer }
	if !slices.ContainsFunc(r.Summary.Findings, differ) {
		t.Errorf("got the findings %v, want a warning that the versions differ", r.Summary.Findings)
	}
}

func TestFailedSystemLeavesItsLogsHereAndNothingOnTheHosts(t *testing.T) {
	t.Setenv("HOSTED_PASSWORD", "a-password-of-this-test")
	o, dirs := hostedOptions(t)
	script := filepath.Join(filepath.Dir(o.SystemFiles[0]), "start.sh")
	if err := os.WriteFile(script, []byte("echo the last words; exit 3"), 0o700); err != nil {
		t.Fatal(err)
	}

	outcome, err := Run(t.Context(), o)
	if err == nil || !strings.Contains(err.Error(), "status 3; see "+outcome.DataDir) {
		t.Fatalf("got %v, want the exit status and a log in %s", err, outcome.DataDir)
	}

	for _, dir := range dirs {
		checkNoLeftovers(t, dir)
	}

	logs, _ := filepath.Glob(filepath.Join(outcome.DataDir, "*", "node1.log"))
	if len(logs) != 1 {
		t.Fatalf("got the logs %q, want one of node 1", logs)
	}
	if text, err := os.ReadFile(logs[0]); string(text) != "the last words\n" {
		t.Errorf("got the log %q and the error %v, want the node's output", text, err)
	}
}

func TestInterruptedSystemKeepsItsDataOnTheHosts(t *testing.T) {
	t.Setenv("HOSTED_PASSWORD", "a-password-of-this-test")
	o, dirs := hostedOptions(t)

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o.Report = func(Update) {
		if started, _ := filepath.Glob(filepath.Join(dirs[2], "*", "*", "node3", "data")); len(started) > 0 {
			cancel()
		}
	}

	outcome, err := Run(ctx, o)
	if err != nil || !outcome.Interrupted || len(outcome.HostData) != 3 {
		t.Errorf("got %v and the kept data %q, want an interruption that keeps data on 3 hosts", err, outcome.HostData)
	}

	for _, dir := range dirs {
		if left := processesIn(t, dir); len(left) > 0 {
			t.Errorf("got the leftover processes %q, want none", left)
		}
		if left, _ := filepath.Glob(filepath.Join(dir, "*", "files")); len(left) > 0 {
			t.Errorf("got the leftover copies %q, want none", left)
		}
	}
}

func TestHostCheckNamesAMissingProgramAndItsHint(t *testing.T) {
	o, dirs := hostedOptions(t)
	o.Scenario.Vars["server"] = "no-such-server"

	const want = "no-such-server not found on PATH of host local; to install it: ask the administrator"
	if _, err := CheckHosts(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
	for _, dir := range dirs {
		checkNoLeftovers(t, dir)
	}
}

func TestSystemOnHostsRejectsWhatNeedsOneHost(t *testing.T) {
	t.Parallel()
	withFault := func(kind string) func(*Options) {
		return func(o *Options) { o.Scenario.Faults = []scenario.FaultPlan{{Kind: kind, Trials: 1}} }
	}

	for want, change := range map[string]func(*Options){
		`"leader-isolate": must be left out with placement remote`:    withFault(faultkind.LeaderIsolate),
		`"leader-disk-stall": must be left out with placement remote`: withFault(faultkind.LeaderDiskStall),
		`"power-loss": must be left out with placement remote`:        withFault(faultkind.PowerLoss),

		"links are emulated and cut only on one host":     func(o *Options) { o.Scenario.Link.Delay = scenario.Duration(ms) },
		"disks are emulated only on one host":             func(o *Options) { o.Scenario.SyncDelay.Max = ms },
		"host pod/c: must be left out with a system file": func(o *Options) { o.Hosts[2] = "pod/c" },
		"hosts: 2, want one for each of the 3 nodes":      func(o *Options) { o.Hosts = o.Hosts[:2] },
	} {
		s, _ := scenario.OnTestbed(toyScenario(t), "etcd")
		o := Options{
			Scenario:    s,
			Dir:         filepath.Join(t.TempDir(), "result"),
			Executable:  "raftmark",
			SSH:         "false",
			Kubectl:     "false",
			Hosts:       []string{"vm1", "vm2", "vm3"},
			SystemFiles: []string{"etcd"},
		}
		change(&o)

		if _, err := Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
		if _, err := os.Stat(o.Dir); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s: Stat of the result directory returned %v, want ErrNotExist", want, err)
		}
	}
}
