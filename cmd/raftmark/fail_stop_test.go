package main

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// faultyNode is a single-node cluster in a separate process, with fault injection enabled.
type faultyNode struct {
	t         *testing.T
	config    server.Config
	process   *nodeProcess
	ackedKeys []string // the keys of all acknowledged writes
}

func newFaultyNode(t *testing.T) *faultyNode {
	t.Helper()
	node := &faultyNode{
		t: t,
		config: server.Config{
			Node:          1,
			DataDir:       filepath.Join(t.TempDir(), "data"),
			EnableFaults:  true,
			WALPrimeBytes: race.WALPrimeBytesSmall,
		},
	}
	node.assignPorts()
	return node
}

// assignPorts assigns free ports to the node.
func (node *faultyNode) assignPorts() {
	node.t.Helper()
	peers := freeNodeAddresses(node.t, 1)
	node.config.Peers = peers
	node.config.PeerListen = peers[1].Peer
	node.config.ClientListen = peers[1].Client
	node.config.AdminListen = peers[1].Admin
}

// start starts the node. If a concurrent test has taken one of the node's ports, it retries with new ports.
func (node *faultyNode) start() {
	node.t.Helper()
	for ready := false; !ready; {
		node.process = startProcess(node.t, node.config)
		poll.Until(node.t, "the node is ready or has exited", func() bool {
			select {
			case <-node.process.exited:
				return true
			default:
			}
			ready = strings.HasPrefix(readiness(node.config.Peers[1]), "ok")
			return ready
		})
		if !ready && !node.process.logged(syscall.EADDRINUSE.Error()) {
			node.t.Fatalf("the node exited during startup:\n%s", node.process.stderr.String())
		}
		if !ready {
			node.assignPorts()
		}
	}
}

// roundTrip sends a command, and returns the reply line, the bulk value, or the text of the I/O error.
func (node *faultyNode) roundTrip(c net.Conn, r *bufio.Reader, command string) string {
	if _, err := fmt.Fprintf(c, "%s\r\n", command); err != nil {
		return err.Error()
	}
	line, err := r.ReadString('\n')
	if err == nil && strings.HasPrefix(line, "$") && !strings.HasPrefix(line, "$-") {
		line, err = r.ReadString('\n')
	}
	if err != nil {
		return err.Error()
	}
	return strings.TrimSpace(line)
}

// withClient connects to the node and calls session. If the node has already exited, every reply is the dial error.
func (node *faultyNode) withClient(session func(send func(command string) string)) {
	node.t.Helper()
	c, err := net.Dial("tcp", node.config.ClientListen)
	if err != nil {
		session(func(string) string { return err.Error() })
		return
	}
	defer func() { _ = c.Close() }()
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	r := bufio.NewReader(c)
	session(func(command string) string { return node.roundTrip(c, r, command) })
}

// write sets up to n new keys, stops at the first failure, and returns the number of acknowledged writes.
func (node *faultyNode) write(n int) (ackedCount int) {
	node.withClient(func(send func(string) string) {
		for ; ackedCount < n; ackedCount++ {
			key := fmt.Sprintf("key-%d", len(node.ackedKeys))
			if send("SET "+key+" value-of-"+key) != "+OK" {
				return
			}
			node.ackedKeys = append(node.ackedKeys, key)
		}
	})
	return ackedCount
}

// injectDiskFault adds a disk fault rule with raftmark ctl.
func (node *faultyNode) injectDiskFault(flags string) {
	node.t.Helper()
	args := append(strings.Fields("ctl faults add --admin "+node.config.AdminListen), strings.Fields(flags)...)
	wantRun(node.t, 0, "HITS", args...)
}

// requestSnapshot makes the node flush its state machine to disk. Errors are ignored, because the node may fail.
func (node *faultyNode) requestSnapshot() {
	r, err := http.Post("http://"+node.config.AdminListen+"/snapshot", "application/json", strings.NewReader("{}"))
	if err == nil {
		_ = r.Body.Close()
	}
}

// wantStorageFailure waits for the process to exit, and checks that its output reports an error in the given storage
// component.
func (node *faultyNode) wantStorageFailure(component, reason string) {
	node.t.Helper()
	select {
	case <-node.process.exited:
	case <-time.After(time.Minute):
		node.t.Fatalf("the node did not exit:\n%s", &node.process.stderr)
	}
	if code := node.process.cmd.ProcessState.ExitCode(); code != int(exit.Storage) {
		node.t.Errorf("got exit code %d, want %d", code, exit.Storage)
	}
	for _, want := range []string{"storage failed: " + component, reason} {
		if !node.process.logged(want) {
			node.t.Errorf("the output lacks %q:\n%s", want, &node.process.stderr)
		}
	}
}

// wantStorageFailedEvent checks that the node's event log records the failure of the given storage component.
func (node *faultyNode) wantStorageFailedEvent(component string) {
	node.t.Helper()
	events, err := os.ReadFile(filepath.Join(node.config.DataDir, server.EventsFile))
	eventCount := strings.Count(string(events), `"kind":"storage_failed"`)
	want := fmt.Sprintf(`"part":%q`, component)
	if err != nil || eventCount != 1 || !strings.Contains(string(events), want) {
		node.t.Errorf("got %d storage_failed events, want one that contains %s (read error %v)\n%s", eventCount, want, err,
			events)
	}
}

// restartAndCheckAckedWrites restarts the node without faults, and checks that it has every acknowledged write.
func (node *faultyNode) restartAndCheckAckedWrites() {
	node.t.Helper()
	node.config.EnableFaults = false
	node.config.DiskFaults = nil
	node.start()
	node.withClient(func(send func(string) string) {
		for _, key := range node.ackedKeys {
			if got, want := send("GET "+key), "value-of-"+key; got != want {
				node.t.Fatalf("GET %s = %s, want %s", key, got, want)
			}
		}
	})
	node.process.signalAndWait(node.t, syscall.SIGTERM)
	if code := node.process.cmd.ProcessState.ExitCode(); code != 0 {
		node.t.Errorf("healthy node after SIGTERM: got exit code %d, want 0", code)
	}
}

// The first disk error terminates the process with a dedicated exit code. No write is acknowledged after the error, and
// no acknowledged write is lost.
func TestDiskErrorTerminatesTheProcess(t *testing.T) {
	need.FullSuite(t)
	wantWriteRejected := func(node *faultyNode) {
		if n := node.write(1); n != 0 {
			node.t.Error("a write was acknowledged despite the log error")
		}
	}

	for name, c := range map[string]struct {
		flags, component, reason string
		triggerError             func(*faultyNode)
	}{
		"log sync":        {"--op sync --path log/ --error EIO", "log", "input/output error", wantWriteRejected},
		"log write":       {"--op write --path log/ --error ENOSPC", "log", "no space left on device", wantWriteRejected},
		"short log write": {"--op write --path log/ --short", "log", "no space left on device", wantWriteRejected},
		"state machine sync": {
			"--op sync --path kv/ --error EIO", "machine", "input/output error", (*faultyNode).requestSnapshot,
		},
		"state machine write": {
			"--op write --path kv/ --error ENOSPC", "machine", "no space left on device", (*faultyNode).requestSnapshot,
		},
		"short state machine write": {
			"--op write --path kv/ --short", "machine", "no space left on device", (*faultyNode).requestSnapshot,
		},
		"read of the state": {"--op read --path kv/ --error EIO", "machine", "input/output error", func(node *faultyNode) {
			node.withClient(func(send func(string) string) {
				if got := send("GET key-0"); strings.HasPrefix(got, "value") {
					node.t.Errorf("GET returned %s although the disk cannot be read, want an error", got)
				}
			})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			node := newFaultyNode(t)
			node.start()
			if n := node.write(50); n != 50 {
				t.Fatalf("%d writes were acknowledged, want 50", n)
			}
			if strings.HasPrefix(name, "read") {
				// Make the GET read from disk. A restart empties the caches, but reloads the first block of keys, so fill that
				// block with other keys.
				node.withClient(func(send func(string) string) {
					for i := range 40 {
						send(fmt.Sprintf("SET a%d %01000d", i, i))
					}
				})
				node.process.signalAndWait(t, syscall.SIGTERM)
				node.start()
			}

			node.injectDiskFault(c.flags)
			c.triggerError(node)
			node.wantStorageFailure(c.component, c.reason)
			node.wantStorageFailedEvent(c.component)
			node.restartAndCheckAckedWrites()
		})
	}
}

// If the log is unreadable, the node exits at startup with the exit code for storage errors.
func TestNodeFailsToStartWithUnreadableLog(t *testing.T) {
	t.Parallel()
	node := newFaultyNode(t)
	node.start()
	if n := node.write(50); n != 50 {
		t.Fatalf("%d writes were acknowledged, want 50", n)
	}
	node.process.signalAndWait(t, syscall.SIGKILL)
	node.config.DiskFaults = []faultfs.Rule{{Op: faultfs.Read, Path: "log/", Action: faultfs.Error}}
	node.process = startProcess(t, node.config)
	node.wantStorageFailure("log", "input/output error")
	node.restartAndCheckAckedWrites()
}

// A sync that hangs forever does not prevent the process from exiting after a disk error.
func TestFailedProcessExitsDespiteHungSync(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	node := newFaultyNode(t)
	node.start()
	if n := node.write(50); n != 50 {
		t.Fatalf("%d writes were acknowledged, want 50", n)
	}

	node.injectDiskFault("--op sync --path log/ --stall")
	writerDone := make(chan struct{})
	go func() {
		defer close(writerDone)
		c, err := net.Dial("tcp", node.config.ClientListen)
		if err != nil {
			t.Error(err)
			return
		}
		defer func() { _ = c.Close() }()
		if got := node.roundTrip(c, bufio.NewReader(c), "SET hung value"); got == "+OK" {
			t.Error("a write was acknowledged while the log sync hangs")
		}
	}()

	poll.Until(t, "a sync hangs", func() bool {
		_, stdout, _ := runInProcess(t.Context(), "ctl", "faults", "--admin", node.config.AdminListen)
		return !strings.HasSuffix(strings.TrimSpace(stdout), " 0") && strings.Contains(stdout, "stall")
	})
	node.injectDiskFault("--op write --path kv/ --error EIO")
	node.requestSnapshot()
	node.wantStorageFailure("machine", "input/output error")
	<-writerDone
	node.restartAndCheckAckedWrites()
}

func TestCtlManagesDiskFaults(t *testing.T) {
	for _, c := range []struct{ want, args string }{
		{"--op: \"\", want one of sync, write", "add --stall"},
		{"--op: \"flush\", want one of", "add --op flush --stall"},
		{"0 actions, want one of --delay, --stall, --error and --short", "add --op sync"},
		{"2 actions, want one of", "add --op sync --stall --delay 1s"},
		{"--delay: -1s, want more than 0", "add --op sync --delay -1s"},
		{"--error: \"EPERM\", want EIO or ENOSPC", "add --op sync --error EPERM"},
		{"--op: \"sync\", want write with action short", "add --op sync --short"},
		{"--count: -1, want 0 to", "add --op sync --stall --count -1"},
		{"faults takes no argument", "explode"},
		{"--admin: \"nowhere\", want host:port", "--admin nowhere"},
	} {
		wantRun(t, int(exit.UsageError), c.want, append([]string{"ctl", "faults"}, strings.Fields(c.args)...)...)
	}

	n, err := server.Start(server.Config{
		Node:         1,
		DataDir:      t.TempDir(),
		LogStorage:   server.StorageMem,
		AdminListen:  "127.0.0.1:0",
		PeerListen:   "127.0.0.1:0",
		Peers:        map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:1"}},
		EnableFaults: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Abort() }()

	checkRules := func(want string, args string) {
		t.Helper()
		command := strings.Fields("ctl faults --admin " + n.AdminAddr() + " " + args)
		stdout := wantRun(t, 0, "NODE", command...)
		for line := range strings.SplitSeq(want, "|") {
			if !strings.Contains(strings.Join(strings.Fields(stdout), " "), line) {
				t.Errorf("ctl faults %s: want %q in\n%s", args, line, stdout)
			}
		}
	}

	checkRules("1 - no faults", "")
	checkRules("1 1 sync log/ delay 20ms 0 all 0 0 0", "add --op sync --path log/ --delay 20ms")
	checkRules("1 1 sync|1 2 write all error ENOSPC 3 1 0 0 0", "add --op write --error ENOSPC --after 3 --count 1")
	checkRules("1 1 sync|1 2 write|1 3 write kv/ short EIO 0 all", "add --op write --path kv/ --short --error EIO")
	checkRules("1 1 sync|1 2 write|1 3 write", "list")
	checkRules("1 - no faults", "clear")
	nodeWithoutFaults, err := server.Start(server.Config{
		Node:        1,
		DataDir:     t.TempDir(),
		LogStorage:  server.StorageMem,
		AdminListen: "127.0.0.1:0",
		PeerListen:  "127.0.0.1:0",
		Peers:       map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:1"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = nodeWithoutFaults.Abort() }()
	wantRun(t, int(exit.RunError), "--enable-faults", "ctl", "faults", "--admin", nodeWithoutFaults.AdminAddr())
}
