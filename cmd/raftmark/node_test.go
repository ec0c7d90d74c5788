package main

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/tools/stored"
)

func TestNodeAndClusterCommandsRejectInvalidArguments(t *testing.T) {
	dir := t.TempDir()
	badConfig := filepath.Join(dir, "bad.yaml")
	if err := os.WriteFile(badConfig, []byte("nodde: 1\n"), 0o644); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct{ want, args string }{
		{`unknown field "nodde"`, "node --config " + badConfig},
		{"no such file", "node --config " + badConfig + "x"},
		{"--id cannot be combined with --config", "node --id 2 --config " + badConfig},
		{`--peer: "x", want ID=PEER/CLIENT/ADMIN`, "node --peer x"},
		{"--peer: node 1 is listed twice", "node --peer 1=a:1 --peer 1=a:2"},
		{"node: 7 is not one of the peers [1]", "node --id 7 --peer 1=127.0.0.1:1"},
		{"heartbeat: 1s, want less than election_min 150ms", "node --heartbeat 1s --data-dir " + dir},
		{"node takes no argument", "node extra"},
		{`--set: "x", want KEY=VALUE`, "node --set x"},
		{"--set: nodde: unknown node setting", "node --set nodde=1"},
		{`--set: client.keys_max: "many", want a whole number`, "node --set client.keys_max=many"},
		{"--set: machine is also set by --state-machine", "node --state-machine mem --set machine=mem"},
		{"--set: heartbeat is also set by --heartbeat", "node --heartbeat 9ms --set heartbeat=9ms"},
		{"--set: client.unread_bytes_max is also set by --unread-bytes-max",
			"node --unread-bytes-max 1MiB --set client.unread_bytes_max=2MiB"},
		{"--set: node must be set with --id", "node --set node=2 --peer 1=a:1 --peer 2=b:1"},
		{"--set: reads is given twice", "node --set reads=log --set reads=index"},
		{"append_streams: 2, want 1 unless transport is quic", "node --set append_streams=2 --data-dir " + dir},
		{"append_streams: 2, want 1 unless transport is quic", "cluster up --set append_streams=2 --dir " + dir},
		{"data_dir: must not be set, because the cluster chooses it", "cluster up --set data_dir=x --dir " + dir},
		{"nodes: 0, want 1 to 15", "cluster up -n 0 --dir " + dir},
		{"heartbeat: 200ms, want less than election_min", "cluster up --heartbeat 200ms --dir " + dir},
		{`transport: "pigeon", want one of`, "cluster up --transport pigeon --dir " + dir},
		{"cluster takes no argument", "cluster sideways"},
		{"--nodes: 0, want 1 to 15", "certs --nodes 0 --dir " + dir},
		{"--cluster", "certs --cluster a/b --dir " + dir},
		{`--admin: "nowhere", want host:port`, "ctl status --admin nowhere"},
		{"--timeout: 0s, want more than 0", "ctl status --timeout 0s"},
		{`--admin: "nowhere", want host:port`, "ctl members --admin nowhere"},
		{"peer_listen: empty, want host:port when join is set", "node --id 7 --join --peer 1=127.0.0.1:1"},
		{"lease: 150ms, want more than 0 and at most", "node --reads lease --lease 150ms --data-dir " + dir},
		{`reads: "guess", want one of index, log, lease`, "node --reads guess --data-dir " + dir},
		{`node ID: "x", want a number of at least 1`, "ctl members remove x"},
		{"got 0 node IDs, want at least one", "ctl members promote"},
		{"got 2 node IDs, want one", "ctl transfer 1 2"},
		{"--peer is required", "ctl members add 4"},
		{`--peer: "nonsense", want host:port`, "ctl members add 4 --peer nonsense"},
		{`--client: ":7004", want host:port`, "ctl members add 4 --peer 127.0.0.1:7104 --client :7004"},
		{`--node-admin: "a:70000", want a port`, "ctl members replace 1 4 --peer 127.0.0.1:7104 --node-admin a:70000"},
		{"got 3 node IDs, want pairs of OLD NEW", "ctl members replace 1 2 3"},
		{`priority: "300", want 0 to 255`, "ctl members priority 1 300"},
		{"--timeout: 0s, want more than 0", "ctl members --timeout 0s"},
	} {
		code, stdout, stderr := runInProcess(t.Context(), strings.Fields(c.args)...)
		if code != int(exit.UsageError) || !strings.Contains(stderr, c.want) || strings.Count(stderr, "\n") != 1 ||
			stdout != "" {
			t.Errorf("raftmark %s: got exit code %d and error %q, want exit code %d and a one-line error that contains %q",
				c.args, code, stderr, exit.UsageError, c.want)
		}
	}

	if files, err := filepath.Glob(filepath.Join(dir, "*")); err != nil || len(files) != 1 {
		t.Errorf("found the files %v, want only bad.yaml: a rejected command must create no files", files)
	}
}

func TestNodeRunsUntilItIsInterrupted(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	adminAddr := l.Addr().String()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	exitCode := make(chan int, 1)
	go func() {
		code, _, _ := runInProcess(ctx, "node", "--peer", "1=127.0.0.1:0//"+adminAddr,
			"--log-storage", "mem", "--set", "client.keys_max=7", "--data-dir", filepath.Join(t.TempDir(), "data"))
		exitCode <- code
	}()

	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		code, stdout, stderr := runInProcess(t.Context(), "ctl", "status", "--admin", adminAddr)
		if code == 0 && strings.Contains(stdout, "leader  yes") {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("no leader after a minute: ctl status exited with code %d\n%s%s", code, stdout, stderr)
		}
	}

	wantRun(t, 0, `"cluster": "raftmark"`, "ctl", "status", "--json", "--timeout", "1m", "--admin", adminAddr)
	wantRun(t, 0, `"keys_max": 7`, "ctl", "status", "--json", "--timeout", "1m", "--admin", adminAddr)
	wantRun(t, int(exit.RunError), "no member has a client port", "ctl", "get", "x", "--admin", adminAddr)
	code, _, stderr := runInProcess(t.Context(), "node", "--peer", "1=127.0.0.1:0//"+adminAddr, "--data-dir", t.TempDir())
	if code != int(exit.RunError) || !strings.Contains(stderr, "admin_listen: listen tcp "+adminAddr) {
		t.Errorf("admin port in use: got exit code %d and %s, want a listen error", code, stderr)
	}

	cancel()
	if code := <-exitCode; code != 0 {
		t.Errorf("got exit code %d, want 0", code)
	}
}

// The supervisor holds the lock while its nodes start, so a state file from before a crash would count as current.
func TestClusterUpRemovesStaleStateBeforeStartingNodes(t *testing.T) {
	need.FullSuite(t)
	dir := t.TempDir()
	if err := localcluster.Prepare(dir); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, localcluster.StateFile), []byte(`{"pid": 4711}`), 0o644); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // interrupts the start of the nodes
	if code, _, stderr := runInProcess(ctx, "cluster", "up", "--dir", dir); code != int(exit.Interrupted) {
		t.Fatalf("got exit code %d and %s, want %d", code, stderr, exit.Interrupted)
	}
	if s, ok, err := localcluster.Read(dir); err != nil || ok {
		t.Errorf("got state %+v and error %v, want no state file", s, err)
	}
}

func TestClusterStateIsValidOnlyWhileLocked(t *testing.T) {
	dir := t.TempDir()
	wantRun(t, int(exit.RunError), "no cluster is running in "+dir, "cluster", "status", "--dir", dir)
	unlock, ok, err := localcluster.Lock(dir)
	if err != nil || !ok {
		t.Fatalf("Lock: got ok = %v and error %v, want ok = true and no error", ok, err)
	}
	if err := os.WriteFile(filepath.Join(dir, localcluster.StateFile), []byte(`{"pid": 4711}`), 0o644); err != nil {
		t.Fatal(err)
	}
	if s, running, err := localcluster.Running(dir); err != nil || !running || s.PID != 4711 {
		t.Errorf("while locked: got state %+v, running = %v, error %v; want a running cluster with PID 4711", s, running, err)
	}

	wantRun(t, int(exit.RunError), "a cluster is already running in", "cluster", "up", "--dir", dir)
	stateFile := filepath.Join(dir, localcluster.StateFile)
	if err := os.WriteFile(stateFile, []byte(`{"version": 2, "pid": "x"}`), 0o644); err != nil {
		t.Fatal(err)
	}

	wantRun(t, int(exit.RunError), stateFile+": version: found 2, this raftmark reads version 1",
		"cluster", "status", "--dir", dir)
	firstReleaseState, err := stored.ReadFile(stored.First, localcluster.StateFile)
	if err == nil {
		err = os.WriteFile(stateFile, firstReleaseState, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if s, running, err := localcluster.Running(dir); err != nil || !running || len(s.Nodes) != 3 || s.Node(3).Admin == "" {
		t.Errorf("state file written by the first release: got state %+v, running = %v, error %v; want 3 running nodes", s,
			running, err)
	}

	unlock()
	if _, running, err := localcluster.Running(dir); err != nil || running {
		t.Errorf("state file without a lock, as after a crash: got running = %v, error %v; want running = false", running,
			err)
	}
	wantRun(t, 0, "no cluster is running in "+dir, "cluster", "down", "--dir", dir)
}

func TestCertsReusesExistingCA(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "tls")
	wantRun(t, 0, "nodes 1 to 2 of cluster demo", "certs", "--dir", dir, "--cluster", "demo", "-n", "2")
	caBefore, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	wantRun(t, 0, "nodes 1 to 3", "certs", "--dir", dir, "--cluster", "demo", "-n", "3")
	if caAfter, err := os.ReadFile(filepath.Join(dir, "ca.crt")); err != nil || string(caAfter) != string(caBefore) {
		t.Errorf("the CA certificate was replaced (read error %v)", err)
	}
	wantRun(t, int(exit.RunError), `belong to cluster "demo"`, "certs", "--dir", dir, "--cluster", "other")
}
