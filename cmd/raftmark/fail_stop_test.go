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
	"github.com/raftmark/raftmark/internal/testkit/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// faultyNode is a single-node cluster in a separate process, with fault injection enabled.
type faultyNode struct {
	t       *testing.T
	config  server.Config
	process *nodeProcess
	acked   []string // the keys of all acknowledged writes
}

func newFaultyNode(t *testing.T) *faultyNode {
	t.Helper()
	b := &faultyNode{t: t, config: server.Config{
		Node: 1, DataDir: filepath.Join(t.TempDir(), "data"), EnableFaults: true, WALPrimeBytes: race.WALPrimeBytesSmall,
	}}
	b.assignPorts()
	return b
}

// assignPorts assigns free ports to the node.
func (b *faultyNode) assignPorts() {
	b.t.Helper()
	peers := freeNodes(b.t, 1)
	b.config.Peers, b.config.PeerListen = peers, peers[1].Peer
	b.config.ClientListen, b.config.AdminListen = peers[1].Client, peers[1].Admin
}

// start starts the node. If a concurrent test has taken one of the node's ports, it retries with new ports.
func (b *faultyNode) start() {
	b.t.Helper()
	for ready := false; !ready; {
		b.process = startProcess(b.t, b.config)
		eventually(b.t, "the node is ready or has exited", func() bool {
			select {
			case <-b.process.exited:
				return true
			default:
			}
			ready = strings.HasPrefix(readiness(b.config.Peers[1]), "ok")
			return ready
		})
		if !ready && !b.process.logged(syscall.EADDRINUSE.Error()) {
			b.t.Fatalf("the node exited during startup:\n%s", b.process.stderr.String())
		}
		if !ready {
			b.assignPorts()
		}
	}
}

// roundTrip sends a command, and returns the reply line, the bulk value, or the text of the I/O error.
func (b *faultyNode) roundTrip(c net.Conn, r *bufio.Reader, command string) string {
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
func (b *faultyNode) withClient(session func(send func(command string) string)) {
	b.t.Helper()
	c, err := net.Dial("tcp", b.config.ClientListen)
	if err != nil {
		session(func(string) string { return err.Error() })
		return
	}
	defer func() { _ = c.Close() }()
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	r := bufio.NewReader(c)
	session(func(command string) string { return b.roundTrip(c, r, command) })
}

// write writes up to n new keys, stops at the first failure, and returns the number of acknowledged writes.
func (b *faultyNode) write(n int) (acked int) {
	b.withClient(func(send func(string) string) {
		for ; acked < n; acked++ {
			key := fmt.Sprintf("key-%d", len(b.acked))
			if send("SET "+key+" value-of-"+key) != "+OK" {
				return
			}
			b.acked = append(b.acked, key)
		}
	})
	return acked
}

// breakDisk adds a disk fault rule with raftmark ctl.
func (b *faultyNode) breakDisk(flags string) {
	b.t.Helper()
	args := append(strings.Fields("ctl faults add --admin "+b.config.AdminListen), strings.Fields(flags)...)
	wantRun(b.t, 0, "HITS", args...)
}

// compact requests a snapshot, which flushes the state machine. It ignores errors, because the node may fail.
func (b *faultyNode) compact() {
	r, err := http.Post("http://"+b.config.AdminListen+"/snapshot", "application/json", strings.NewReader("{}"))
	if err == nil {
		_ = r.Body.Close()
	}
}

// wantFailed waits for the process to exit, and checks that it reports an error in the given storage component.
func (b *faultyNode) wantFailed(part, reason string) {
	b.t.Helper()
	select {
	case <-b.process.exited:
	case <-time.After(time.Minute):
		b.t.Fatalf("the node did not exit:\n%s", &b.process.stderr)
	}
	if code := b.process.cmd.ProcessState.ExitCode(); code != int(exit.Storage) {
		b.t.Errorf("exit code %d, want %d", code, exit.Storage)
	}
	for _, want := range []string{"storage failed: " + part, reason} {
		if !b.process.logged(want) {
			b.t.Errorf("the output lacks %q:\n%s", want, &b.process.stderr)
		}
	}
}

// wantEvent checks that the node has recorded why it stopped.
func (b *faultyNode) wantEvent(part string) {
	b.t.Helper()
	events, err := os.ReadFile(filepath.Join(b.config.DataDir, server.EventsFile))
	failed, want := strings.Count(string(events), `"kind":"storage_failed"`), fmt.Sprintf(`"part":%q`, part)
	if err != nil || failed != 1 || !strings.Contains(string(events), want) {
		b.t.Errorf("got %d storage_failed events, want one that contains %s (read error %v)\n%s", failed, want, err, events)
	}
}

// wantAckedWrites restarts the node without faults, and checks that it has every acknowledged write.
func (b *faultyNode) wantAckedWrites() {
	b.t.Helper()
	b.config.EnableFaults, b.config.DiskFaults = false, nil
	b.start()
	b.withClient(func(send func(string) string) {
		for _, key := range b.acked {
			if got, want := send("GET "+key), "value-of-"+key; got != want {
				b.t.Fatalf("GET %s = %s, want %s", key, got, want)
			}
		}
	})
	b.process.end(b.t, syscall.SIGTERM)
	if code := b.process.cmd.ProcessState.ExitCode(); code != 0 {
		b.t.Errorf("healthy node after SIGTERM: got exit code %d, want 0", code)
	}
}

// The first disk error terminates the process with a dedicated exit code. No write is acknowledged after the error, and
// no acknowledged write is lost.
func TestDiskErrorTerminatesTheProcess(t *testing.T) {
	writes := func(b *faultyNode) {
		if n := b.write(1); n != 0 {
			b.t.Error("a write was acknowledged despite the log error")
		}
	}
	for what, c := range map[string]struct {
		flags, part, reason string
		do                  func(*faultyNode)
	}{
		"log sync":        {"--op sync --path log/ --error EIO", "log", "input/output error", writes},
		"log write":       {"--op write --path log/ --error ENOSPC", "log", "no space left on device", writes},
		"short log write": {"--op write --path log/ --short", "log", "no space left on device", writes},
		"state machine sync": {
			"--op sync --path kv/ --error EIO", "machine", "input/output error", (*faultyNode).compact,
		},
		"state machine write": {
			"--op write --path kv/ --error ENOSPC", "machine", "no space left on device", (*faultyNode).compact,
		},
		"short state machine write": {
			"--op write --path kv/ --short", "machine", "no space left on device", (*faultyNode).compact,
		},
		"read of the state": {"--op read --path kv/ --error EIO", "machine", "input/output error", func(b *faultyNode) {
			b.withClient(func(send func(string) string) {
				if got := send("GET key-0"); strings.HasPrefix(got, "value") {
					b.t.Errorf("GET = %s on a disk that cannot be read", got)
				}
			})
		}},
	} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			b := newFaultyNode(t)
			b.start()
			if n := b.write(50); n != 50 {
				t.Fatalf("%d writes were acknowledged, want 50", n)
			}
			if strings.HasPrefix(what, "read") {
				// Make the GET read from disk. A restart empties the caches, but reloads the first block of keys, so fill that
				// block with other keys.
				b.withClient(func(send func(string) string) {
					for i := range 40 {
						send(fmt.Sprintf("SET a%d %01000d", i, i))
					}
				})
				b.process.end(t, syscall.SIGTERM)
				b.start()
			}
			b.breakDisk(c.flags)
			c.do(b)
			b.wantFailed(c.part, c.reason)
			b.wantEvent(c.part)
			b.wantAckedWrites()
		})
	}
}

// An unreadable log makes the start fail with the exit code for storage errors.
func TestUnreadableLogFailsStart(t *testing.T) {
	t.Parallel()
	b := newFaultyNode(t)
	b.start()
	if n := b.write(50); n != 50 {
		t.Fatalf("%d writes were acknowledged, want 50", n)
	}
	b.process.end(t, syscall.SIGKILL)
	b.config.DiskFaults = []faultfs.Rule{{Op: faultfs.Read, Path: "log/", Action: faultfs.Error}}
	b.process = startProcess(t, b.config)
	b.wantFailed("log", "input/output error")
	b.wantAckedWrites()
}

// A sync that hangs forever does not prevent the process from exiting after a disk error.
func TestFailedProcessExitsDespiteHungSync(t *testing.T) {
	t.Parallel()
	b := newFaultyNode(t)
	b.start()
	if n := b.write(50); n != 50 {
		t.Fatalf("%d writes were acknowledged, want 50", n)
	}
	b.breakDisk("--op sync --path log/ --stall")
	hung := make(chan struct{})
	go func() {
		defer close(hung)
		c, err := net.Dial("tcp", b.config.ClientListen)
		if err != nil {
			t.Error(err)
			return
		}
		defer func() { _ = c.Close() }()
		if got := b.roundTrip(c, bufio.NewReader(c), "SET hung value"); got == "+OK" {
			t.Error("a write was acknowledged while the log sync hangs")
		}
	}()
	eventually(t, "a sync hangs", func() bool {
		_, stdout, _ := raftmarkRun(t.Context(), "ctl", "faults", "--admin", b.config.AdminListen)
		return !strings.HasSuffix(strings.TrimSpace(stdout), " 0") && strings.Contains(stdout, "stall")
	})
	b.breakDisk("--op write --path kv/ --error EIO")
	b.compact()
	b.wantFailed("machine", "input/output error")
	<-hung
	b.wantAckedWrites()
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
		Node: 1, DataDir: t.TempDir(), LogStorage: server.StorageMem, AdminListen: "127.0.0.1:0", PeerListen: "127.0.0.1:0",
		Peers: map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:1"}}, EnableFaults: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Abort() }()
	run := func(want string, args string) {
		t.Helper()
		command := strings.Fields("ctl faults --admin " + n.AdminAddr() + " " + args)
		stdout := wantRun(t, 0, "NODE", command...)
		for _, line := range strings.Split(want, "|") {
			if !strings.Contains(strings.Join(strings.Fields(stdout), " "), line) {
				t.Errorf("ctl faults %s: want %q in\n%s", args, line, stdout)
			}
		}
	}
	run("1 - no faults", "")
	run("1 1 sync log/ delay 20ms 0 all 0 0 0", "add --op sync --path log/ --delay 20ms")
	run("1 1 sync|1 2 write all error ENOSPC 3 1 0 0 0", "add --op write --error ENOSPC --after 3 --count 1")
	run("1 1 sync|1 2 write|1 3 write kv/ short EIO 0 all", "add --op write --path kv/ --short --error EIO")
	run("1 1 sync|1 2 write|1 3 write", "list")
	run("1 - no faults", "clear")
	off, err := server.Start(server.Config{
		Node: 1, DataDir: t.TempDir(), LogStorage: server.StorageMem, AdminListen: "127.0.0.1:0", PeerListen: "127.0.0.1:0",
		Peers: map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:1"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = off.Abort() }()
	wantRun(t, int(exit.RunError), "--enable-faults", "ctl", "faults", "--admin", off.AdminAddr())
}
