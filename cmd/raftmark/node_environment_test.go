package main

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/server"
)

// startWithClosedOutput starts raftmark in dir. Its standard output and error go to a pipe whose read end is closed.
func startWithClosedOutput(t *testing.T, dir string, args ...string) *nodeProcess {
	t.Helper()
	need.FullSuite(t)
	executable, executableErr := os.Executable()
	r, w, err := os.Pipe()
	if err = errors.Join(err, executableErr); err != nil {
		t.Fatal(err)
	}

	p := &nodeProcess{cmd: exec.Command(executable, args...), exited: make(chan struct{})}
	p.cmd.Dir = dir
	p.cmd.Stdout = w
	p.cmd.Stderr = w
	p.cmd.Env = append(os.Environ(), "TMPDIR="+dir)
	if err := errors.Join(r.Close(), p.cmd.Start(), w.Close()); err != nil {
		t.Fatal(err)
	}

	go func() {
		_ = p.cmd.Wait() // the tests read ProcessState
		close(p.exited)
	}()
	t.Cleanup(func() { p.signalAndWait(t, syscall.SIGTERM) })
	return p
}

func (p *nodeProcess) hasExited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return false
	}
}

// awaitWhileRunning polls ok, and fails the test if the process exits first.
func (p *nodeProcess) awaitWhileRunning(t *testing.T, description string, ok func() bool) {
	t.Helper()
	poll.Until(t, description, func() bool {
		if p.hasExited() {
			t.Fatalf("the process exited while the test waited until %s: %v", description, p.cmd.ProcessState)
		}
		return ok()
	})
}

func TestNodeSurvivesClosedLogPipe(t *testing.T) {
	t.Parallel()
	node := newFaultyNode(t)
	addrs := node.config.Peers[1]
	p := startWithClosedOutput(t, t.TempDir(), "node", "--set", "wal_prime_bytes=-1",
		"--peer", fmt.Sprintf("1=%s/%s/%s", addrs.Peer, addrs.Client, addrs.Admin))
	p.awaitWhileRunning(t, "a write is acknowledged and a log line is dropped", func() bool {
		return node.write(1) == 1 && node.status().LogLinesDropped > 0
	})
	p.signalAndWait(t, syscall.SIGTERM)
	if !p.cmd.ProcessState.Success() {
		t.Errorf("after SIGTERM: got %v, want exit code 0", p.cmd.ProcessState)
	}
}

func TestListCommandExitsOnSIGPIPE(t *testing.T) {
	t.Parallel()
	p := startWithClosedOutput(t, t.TempDir(), "list")
	<-p.exited
	if status, _ := p.cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signal() != syscall.SIGPIPE {
		t.Errorf("got %v, want SIGPIPE", p.cmd.ProcessState)
	}
}

// raftmark system check ignores SIGPIPE, so that it keeps running if its output is closed. Its child processes must
// still be killed by SIGPIPE.
func TestSystemCheckSurvivesClosedOutputPipe(t *testing.T) {
	need.Linux(t, "starting the nodes of a system file")
	t.Parallel()
	dir := t.TempDir()
	script := filepath.Join(dir, "server.sh")
	statusFile := filepath.Join(dir, "status")
	systemFile := "version: 1\nname: exits\nports: [client]\nstart: sh " + script + "\n" +
		"write: {resp: 'SET {{key}} {{value}}'}\nread: {resp: 'GET {{key}}'}\n"
	scriptText := fmt.Sprintf("sh -c 'kill -PIPE $$'; echo $? >%[1]s.$$; mv %[1]s.$$ %[1]s; exit 3", statusFile)
	if err := errors.Join(
		os.WriteFile(filepath.Join(dir, "system.yaml"), []byte(systemFile), 0o644),
		os.WriteFile(script, []byte(scriptText), 0o644),
	); err != nil {
		t.Fatal(err)
	}

	p := startWithClosedOutput(t, dir, "system", "check", "system.yaml")
	<-p.exited
	if p.cmd.ProcessState.ExitCode() != int(exit.RunError) {
		t.Errorf("got %v, want exit code %d", p.cmd.ProcessState, exit.RunError)
	}
	if status, err := os.ReadFile(statusFile); string(status) != fmt.Sprintln(128+int(syscall.SIGPIPE)) {
		t.Errorf("got child exit status %q (read error %v), want the status of a process killed by SIGPIPE", status, err)
	}
}

func TestLostDataDirectoryStopsTheNode(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for name, test := range map[string]struct {
		script, reason string
		wantEmptyDir   bool // the node must create no files in the data directory
	}{
		"removed":     {script: "rm -rf data", reason: "data was removed"},
		"emptied":     {script: "rm -rf data/*", reason: "log was removed", wantEmptyDir: true},
		"replaced":    {script: "mkdir new; mv data old; mv new data", reason: "data was replaced", wantEmptyDir: true},
		"log emptied": {script: "rm -rf data/log/*", reason: ".sst was removed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			node := newFaultyNode(t)
			node.config.WALPrimeBytes = -1 // prefilling the WAL creates files, so it could fail before the node detects the loss
			node.start()
			poll.Until(t, "the node has stored its cluster ID", func() bool {
				return node.write(1) == 1 && node.status().ClusterID != 0
			})
			scriptCmd := exec.Command("sh", "-ec", test.script)
			scriptCmd.Dir = filepath.Dir(node.config.DataDir)
			if out, err := scriptCmd.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			changeTime := time.Now()
			node.wantStorageFailure(server.PartData, test.reason)
			t.Logf("the process exited after %v", time.Since(changeTime))
			if entries, _ := os.ReadDir(node.config.DataDir); test.wantEmptyDir && len(entries) > 0 {
				t.Errorf("the node created %v in the data directory, want no files", entries)
			}
		})
	}
}

// startThreeNodeCluster starts a cluster of three processes. If a wrapper command is given, each node runs under it.
func startThreeNodeCluster(t *testing.T, wrapper ...string) (nodes []*faultyNode) {
	t.Helper()
	peers := freeNodeAddresses(t, 3)
	for id, addrs := range peers {
		node := &faultyNode{
			t: t,
			config: server.Config{
				Node:          id,
				DataDir:       filepath.Join(t.TempDir(), "data"),
				Peers:         peers,
				WALPrimeBytes: -1,
				ElectionMin:   time.Second,
				PeerListen:    addrs.Peer,
				ClientListen:  addrs.Client,
				AdminListen:   addrs.Admin,
			},
		}
		node.process = startProcess(t, node.config, wrapper...)
		nodes = append(nodes, node)
	}

	awaitAllReady(t, nodes)
	return nodes
}

func awaitAllReady(t *testing.T, nodes []*faultyNode) {
	t.Helper()
	for _, node := range nodes {
		node.process.awaitWhileRunning(t, "the node is ready", func() bool {
			return strings.HasPrefix(readiness(node.config.Peers[node.config.Node]), "ok")
		})
	}
}

func TestRenamingDataDirectoriesStopsNodesWithoutDataLoss(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	nodes := startThreeNodeCluster(t)
	poll.Until(t, "a write is acknowledged", func() bool { return tryWrite(nodes[0].config.Peers, "before") })
	for _, node := range nodes {
		poll.Until(t, "the node has stored its cluster ID", func() bool { return node.status().ClusterID != 0 })
	}

	for _, node := range nodes {
		if err := os.Rename(node.config.DataDir, node.config.DataDir+".new"); err != nil {
			t.Fatal(err)
		}
	}

	for _, node := range nodes {
		node.wantStorageFailure(server.PartData, "was removed, renamed or unmounted")
		node.config.DataDir += ".new"
	}

	for _, node := range nodes {
		node.process = startProcess(t, node.config)
	}
	awaitAllReady(t, nodes)
	poll.Until(t, "the write is read back", func() (found bool) {
		for _, node := range nodes {
			node.withClient(func(send func(string) string) { found = found || send("GET key") == "before" })
		}
		return found
	})
}

func TestClusterServesWhileAllNodesAreAtConnectionLimit(t *testing.T) {
	t.Parallel()
	const limit = 128
	nodes := startThreeNodeCluster(t, "sh", "-c", fmt.Sprintf(`ulimit -n %d; exec "$0" "$@"`, limit))
	var conns []net.Conn
	closeConns := func() {
		for _, c := range conns {
			_ = c.Close()
		}
	}
	defer closeConns()

	for _, node := range nodes {
		for range limit {
			c, err := net.Dial("tcp", node.config.ClientListen)
			if err != nil {
				t.Fatal(err)
			}
			_ = c.SetDeadline(time.Now().Add(time.Minute))
			conns = append(conns, c)
		}
		if line, err := bufio.NewReader(conns[len(conns)-1]).ReadString('\n'); !strings.HasPrefix(line, "-ERR max number") {
			t.Fatalf("got reply %q (error %v), want a reply that refuses the connection", line, err)
		}
	}

	poll.Until(t, "a write succeeds on an established connection", func() (ok bool) {
		for i, node := range nodes {
			c := conns[i*limit]
			ok = ok || node.roundTrip(c, bufio.NewReader(c), "SET key during") == "+OK"
		}
		return ok
	})

	closeConns()
	poll.Until(t, "a write succeeds on a new connection", func() bool { return tryWrite(nodes[0].config.Peers, "after") })
}
