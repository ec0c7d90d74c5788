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
	"github.com/raftmark/raftmark/server"
)

// startUnread starts raftmark in dir. Its standard output and error go to a pipe whose read end is closed.
func startUnread(t *testing.T, dir string, args ...string) *nodeProcess {
	t.Helper()
	self, selfErr := os.Executable()
	r, w, err := os.Pipe()
	if err = errors.Join(err, selfErr); err != nil {
		t.Fatal(err)
	}
	p := &nodeProcess{cmd: exec.Command(self, args...), exited: make(chan struct{})}
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = dir, w, w
	p.cmd.Env = append(os.Environ(), "TMPDIR="+dir)
	if err := errors.Join(r.Close(), p.cmd.Start(), w.Close()); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = p.cmd.Wait() // the tests read ProcessState
		close(p.exited)
	}()
	t.Cleanup(func() { p.end(t, syscall.SIGTERM) })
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
func (p *nodeProcess) awaitWhileRunning(t *testing.T, what string, ok func() bool) {
	t.Helper()
	eventually(t, what, func() bool {
		if p.hasExited() {
			t.Fatalf("%s: the process has exited: %v", what, p.cmd.ProcessState)
		}
		return ok()
	})
}

func TestNodeSurvivesTheReaderOfItsLog(t *testing.T) {
	t.Parallel()
	b := newFaultyNode(t)
	own := b.config.Peers[1]
	p := startUnread(t, t.TempDir(), "node", "--set", "wal_prime_bytes=-1",
		"--peer", fmt.Sprintf("1=%s/%s/%s", own.Peer, own.Client, own.Admin))
	p.awaitWhileRunning(t, "a write is acknowledged and a log line is dropped", func() bool {
		return b.write(1) == 1 && b.status().LogLinesDropped > 0
	})
	if p.end(t, syscall.SIGTERM); !p.cmd.ProcessState.Success() {
		t.Errorf("after SIGTERM: got %v, want exit code 0", p.cmd.ProcessState)
	}
}

func TestPrintingCommandExitsOnSIGPIPE(t *testing.T) {
	t.Parallel()
	p := startUnread(t, t.TempDir(), "list")
	<-p.exited
	if status, _ := p.cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signal() != syscall.SIGPIPE {
		t.Errorf("got %v, want SIGPIPE", p.cmd.ProcessState)
	}
}

// raftmark system check keeps running if its output is closed. Its child processes must not inherit an ignored
// SIGPIPE.
func TestSystemCheckSurvivesItsReaderAndPassesOnNoIgnoredSignal(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	script, marker := filepath.Join(dir, "server.sh"), filepath.Join(dir, "status")
	system := "version: 1\nname: exits\nports: [client]\nstart: sh " + script + "\n" +
		"write: {resp: 'SET {{key}} {{value}}'}\nread: {resp: 'GET {{key}}'}\n"
	probe := fmt.Sprintf("sh -c 'kill -PIPE $$'; echo $? >%[1]s.$$; mv %[1]s.$$ %[1]s; exit 3", marker)
	if err := errors.Join(
		os.WriteFile(filepath.Join(dir, "system.yaml"), []byte(system), 0o644), os.WriteFile(script, []byte(probe), 0o644),
	); err != nil {
		t.Fatal(err)
	}
	p := startUnread(t, dir, "system", "check", "system.yaml")
	if <-p.exited; p.cmd.ProcessState.ExitCode() != int(exit.RunError) {
		t.Errorf("got %v, want exit code %d", p.cmd.ProcessState, exit.RunError)
	}
	if status, err := os.ReadFile(marker); string(status) != fmt.Sprintln(128+int(syscall.SIGPIPE)) {
		t.Errorf("SIGPIPE did not kill a child process: exit status %q, %v", status, err)
	}
}

func TestLostDataDirectoryStopsTheNode(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		script, reason string
		untouched      bool // the directory must stay empty
	}{
		"removed":  {script: "rm -rf data", reason: "data was removed"},
		"emptied":  {script: "rm -rf data/*", reason: "log was removed", untouched: true},
		"replaced": {script: "mkdir new; mv data old; mv new data", reason: "data was replaced", untouched: true},
		"log":      {script: "rm -rf data/log/*", reason: "log was emptied"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newFaultyNode(t)
			b.config.WALPrimeBytes = -1 // prefilling the WAL creates files, and could hit the missing directory first
			b.start()
			eventually(t, "the node has stored its cluster ID", func() bool {
				return b.write(1) == 1 && b.status().ClusterID != 0
			})
			change := exec.Command("sh", "-ec", test.script)
			change.Dir = filepath.Dir(b.config.DataDir)
			if out, err := change.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			changed := time.Now()
			b.wantFailed(server.PartData, test.reason)
			t.Logf("the process exited after %v", time.Since(changed))
			if left, _ := os.ReadDir(b.config.DataDir); test.untouched && len(left) > 0 {
				t.Errorf("the node created %v in the data directory, want no files", left)
			}
		})
	}
}

// startThree starts a cluster of three processes. If a wrapper command is given, each node runs under it.
func startThree(t *testing.T, under ...string) (nodes []*faultyNode) {
	t.Helper()
	peers := freeNodes(t, 3)
	for id, own := range peers {
		b := &faultyNode{t: t, config: server.Config{
			Node: id, DataDir: filepath.Join(t.TempDir(), "data"), Peers: peers, WALPrimeBytes: -1, ElectionMin: time.Second,
			PeerListen: own.Peer, ClientListen: own.Client, AdminListen: own.Admin,
		}}
		b.process = startProcess(t, b.config, under...)
		nodes = append(nodes, b)
	}
	awaitAllReady(t, nodes)
	return nodes
}

func awaitAllReady(t *testing.T, nodes []*faultyNode) {
	t.Helper()
	for _, b := range nodes {
		b.process.awaitWhileRunning(t, "the node is ready", func() bool {
			return strings.HasPrefix(readiness(b.config.Peers[b.config.Node]), "ok")
		})
	}
}

func TestRenamedDirectoriesStopAllNodesAndLoseNothing(t *testing.T) {
	t.Parallel()
	nodes := startThree(t)
	eventually(t, "a write is acknowledged", func() bool { return wrote(nodes[0].config.Peers, "before") })
	for _, b := range nodes {
		eventually(t, "the node has stored its cluster ID", func() bool { return b.status().ClusterID != 0 })
	}
	for _, b := range nodes {
		if err := os.Rename(b.config.DataDir, b.config.DataDir+".new"); err != nil {
			t.Fatal(err)
		}
	}
	for _, b := range nodes {
		b.wantFailed(server.PartData, "was removed, renamed or unmounted")
		b.config.DataDir += ".new"
	}
	for _, b := range nodes {
		b.process = startProcess(t, b.config)
	}
	awaitAllReady(t, nodes)
	eventually(t, "the write is read back", func() (found bool) {
		for _, b := range nodes {
			b.withClient(func(send func(string) string) { found = found || send("GET key") == "before" })
		}
		return found
	})
}

func TestConnectionLimitOnAllNodesKeepsTheClusterRunning(t *testing.T) {
	t.Parallel()
	const limit = 128
	nodes := startThree(t, "sh", "-c", fmt.Sprintf(`ulimit -n %d; exec "$0" "$@"`, limit))
	var all []net.Conn
	release := func() {
		for _, c := range all {
			_ = c.Close()
		}
	}
	defer release()
	for _, b := range nodes {
		for range limit {
			c, err := net.Dial("tcp", b.config.ClientListen)
			if err != nil {
				t.Fatal(err)
			}
			_ = c.SetDeadline(time.Now().Add(time.Minute))
			all = append(all, c)
		}
		if line, err := bufio.NewReader(all[len(all)-1]).ReadString('\n'); !strings.HasPrefix(line, "-ERR max number") {
			t.Fatalf("got %q, %v, want a refusal", line, err)
		}
	}
	eventually(t, "a write succeeds on an established connection", func() (ok bool) {
		for i, b := range nodes {
			c := all[i*limit]
			ok = ok || b.roundTrip(c, bufio.NewReader(c), "SET key during") == "+OK"
		}
		return ok
	})
	release()
	eventually(t, "a write succeeds on a new connection", func() bool { return wrote(nodes[0].config.Peers, "after") })
}
