package main

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/internal/stuck"
	"github.com/raftmark/raftmark/reports"
)

// programEnv is the environment variable that makes this test binary act as raftmark, for tests that start processes.
// The variable holds the path of a file that the parent test has locked; see exitWithParent.
const programEnv = "RAFTMARK_TEST_PROGRAM"

// walPrefillYAML reduces how much of the write-ahead log the nodes of a scenario preallocate at startup.
var walPrefillYAML = fmt.Sprintf("node: {wal_prime_bytes: %d}\n", race.WALPrimeBytesSmall)

func TestMain(m *testing.M) {
	if race.Enabled { // rasterizing would take most of a toy benchmark's CPU time
		renderResult = reports.RenderVectors
	}
	if lockPath := os.Getenv(programEnv); lockPath != "" {
		go exitWithParent(lockPath)
		if os.Getenv(faultEnv) != "" {
			if err := startFaultyProxy(); err != nil {
				fmt.Fprintln(os.Stderr, err)
				os.Exit(int(exit.RunError))
			}
		}
		main()
	}
	need.TempOnDisk()
	resolveTestNames()
	os.Exit(runTestsWithLock(m))
}

// runTestsWithLock runs the tests while holding a file lock. Child processes wait for that lock to detect that the test
// process has exited.
func runTestsWithLock(m *testing.M) int {
	file, err := os.CreateTemp("", "raftmark-test-")
	if err == nil {
		defer func() { _ = os.Remove(file.Name()) }()
		err = errors.Join(unix.Flock(int(file.Fd()), unix.LOCK_EX), os.Setenv(programEnv, file.Name()))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	code := m.Run()
	_ = file.Close() // closing releases the lock, so it must come last
	return code
}

// exitWithParent sends SIGTERM to this process once the parent test has exited and thereby released the lock. Otherwise
// a detached cluster would outlive a killed test.
func exitWithParent(lockPath string) {
	if file, err := os.Open(lockPath); err == nil {
		defer func() { _ = file.Close() }()
		for err = unix.EINTR; errors.Is(err, unix.EINTR); {
			err = unix.Flock(int(file.Fd()), unix.LOCK_SH)
		}
	}
	_ = syscall.Kill(os.Getpid(), syscall.SIGTERM)
	time.Sleep(nodeLastGrace)
	os.Exit(int(exit.RunError))
}

// runAsProcess runs raftmark as a separate process in dir, and checks its exit code and output.
func runAsProcess(t *testing.T, dir string, wantCode int, wantSubstrings []string, args ...string) string {
	t.Helper()
	need.FullSuite(t)
	need.Cluster(t)
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	cmd := exec.Command(executable, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}

	for _, wantText := range wantSubstrings {
		if !strings.Contains(string(out), wantText) {
			t.Errorf("raftmark %s: want %q in\n%s", strings.Join(args, " "), wantText, out)
		}
	}
	if code := cmd.ProcessState.ExitCode(); code != wantCode {
		stuck.Report(t)
		t.Fatalf("raftmark %s: got exit code %d, want %d\n%s%s", strings.Join(args, " "), code, wantCode, out,
			nodeLogTails(dir))
	}
	return string(out)
}

// nodeLogTails returns the last lines that each node of the local cluster in dir has logged.
func nodeLogTails(dir string) string {
	var text strings.Builder
	logs, _ := filepath.Glob(filepath.Join(dir, clusterDirDefault, "node-*", "*.log"))
	for _, name := range logs {
		content, _ := os.ReadFile(name)
		lines := strings.Split(string(content), "\n")
		fmt.Fprintf(&text, "%s:\n%s", name, strings.Join(lines[max(0, len(lines)-15):], "\n"))
	}
	return text.String()
}

// The test follows the README's commands for a local cluster.
func TestClusterGrowsAndShrinks(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	run := func(want int, substr, args string) string {
		t.Helper()
		return runAsProcess(t, dir, want, strings.Split(substr, "|"), strings.Fields(args)...)
	}
	need.Cluster(t) // before the cleanup, so that the cluster stops first
	t.Cleanup(func() { run(0, "", "cluster down") })

	walPrefillFlag := race.Pick("", fmt.Sprintf(" --set wal_prime_bytes=%d", race.WALPrimeBytes()))
	// --election-min is long because its value is also the timeout of a leadership transfer.
	// A return of leadership to node 4, which gets a priority, would change the roles between two commands.
	run(0, "3 nodes over tcp", "cluster up -n 3 --detach --election-min 1s --set raft.no_leader_return=true"+
		walPrefillFlag)
	run(0, "node 4  redis 127.0.0.1:", "cluster add")
	run(0, "members 1 2 3 4, since index|committed", "ctl members")
	run(0, "OK\n", "ctl set greeting hello")
	run(0, "node 4 is the leader", "ctl transfer 4")
	run(0, "hello", "ctl get greeting")
	run(1, "\"nothing\" does not exist", "ctl get nothing")
	run(0, "node 1: log compacted up to index 0|node 4: log compacted", "ctl snapshot")
	run(0, "members 1 2 3 +4", "ctl members demote 4")
	run(1, "not a voter: the members are 1 2 3 +4", "ctl transfer 4")
	run(1, "invalid membership change", "ctl members demote 1 2 3")
	run(1, "not a member: remove 9; the members are 1 2 3 +4", "ctl members remove 9")
	run(0, "members 1 2 3 4", "ctl members promote 4")
	run(0, "members 1 2 3 4", "ctl members priority 4 5")
	run(0, "node 1 is removed and stopped", "cluster remove 1")
	run(1, "remove node 1: no such node", "cluster remove 1")
	status := run(0, "follower|leader", "cluster status")
	run(0, "members 2 3 4", "ctl members list")

	// The status of a killed node still shows its ID and ports.
	var followerFields []string
	for line := range strings.Lines(status) {
		if fields := strings.Fields(line); len(fields) > 2 && fields[1] == "follower" {
			followerFields = fields
		}
	}
	if followerFields == nil {
		t.Fatalf("no follower in\n%s", status)
	}

	pid, err := strconv.Atoi(followerFields[len(followerFields)-1])
	if err != nil {
		t.Fatal(err)
	}

	// Pause the supervisor process. On a busy host, the supervisor could otherwise restart the killed node before the
	// status command has queried that node.
	state, ok, err := localcluster.Read(filepath.Join(dir, "raftmark-cluster"))
	if err != nil || !ok {
		t.Fatalf("cannot read the cluster's state file: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Kill(state.PID, syscall.SIGCONT) })

	if err := errors.Join(syscall.Kill(state.PID, syscall.SIGSTOP), syscall.Kill(pid, syscall.SIGKILL)); err != nil {
		t.Fatal(err)
	}
	if output := run(1, "unreachable", "ctl status"); strings.Contains(output, "raftmark cluster up") {
		t.Errorf("two of three nodes respond, but the output suggests starting a cluster:\n%s", output)
	}

	statusAfterKill := run(1, "unreachable", "cluster status")
	for line := range strings.Lines(statusAfterKill) {
		if fields := strings.Fields(line); len(fields) > 1 && fields[1] == "unreachable" &&
			(fields[0] != followerFields[0] || !strings.Contains(line, followerFields[len(followerFields)-3]) ||
				!strings.Contains(line, followerFields[len(followerFields)-2])) {
			t.Errorf("got status line %q, want a line that shows node %s and its ports", line, followerFields[0])
		}
	}
}

// A killed test cannot clean up, so the processes that it started must exit on their own.
func TestKilledTestLeavesNoProcesses(t *testing.T) {
	need.FullSuite(t)
	const childDirEnv = "RAFTMARK_TEST_ABORTED"
	if dir := os.Getenv(childDirEnv); dir != "" {
		runAsProcess(t, dir, 0, nil, "cluster", "up", "-n", "1", "--detach")
		fmt.Println("up")
		select {}
	}

	dir := t.TempDir()
	childTest := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	isProgramEnv := func(v string) bool { return strings.HasPrefix(v, programEnv+"=") }
	childTest.Env = append(slices.DeleteFunc(os.Environ(), isProgramEnv),
		childDirEnv+"="+dir, "TMPDIR="+dir)
	out, err := childTest.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := childTest.Start(); err != nil {
		t.Fatal(err)
	}

	line, err := bufio.NewReader(out).ReadString('\n')
	killErr := childTest.Process.Kill()
	_ = childTest.Wait() // Wait reports the kill as an error
	if err := errors.Join(err, killErr); err != nil || line != "up\n" {
		t.Fatalf("the child test printed %q (error %v), want the line \"up\"", line, err)
	}

	s, _, err := localcluster.Read(filepath.Join(dir, clusterDirDefault))
	if err != nil {
		t.Fatal(err)
	}

	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		_, supervisorRunning, err := localcluster.Running(filepath.Join(dir, clusterDirDefault))
		if err != nil {
			t.Fatal(err)
		}
		nodeListening := false
		for _, address := range s.Admins() {
			if c, err := net.Dial("tcp", address); err == nil {
				nodeListening = true
				_ = c.Close()
			}
		}
		if !supervisorRunning && !nodeListening {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("a minute after the test was killed: supervisor running = %v, node listening = %v; want both false",
				supervisorRunning, nodeListening)
		}
	}
}

// With --detach, cluster up starts itself again as a child process. The child must not detach again, regardless of how
// the flag was spelled.
func TestDetachedClusterIsStartedOnce(t *testing.T) {
	for _, flags := range []string{
		"--detach", "--detach=true", "--detach=1", "--detach=t", "--detach=TRUE", "--detach -n 1 --detach=T",
		"--detach=True --",
	} {
		dir := ""
		upCommand := newClusterUpCommand(&dir)
		if err := upCommand.ParseFlags(attached(strings.Fields(flags))); err != nil {
			t.Fatalf("%s: %v", flags, err)
		}
		if detach, err := upCommand.Flags().GetBool("detach"); err != nil || detach || len(upCommand.Flags().Args()) > 0 {
			t.Errorf("%s: the child gets detach=%v (error %v) and arguments %q, want false and no arguments", flags, detach, err,
				upCommand.Flags().Args())
		}
	}
}

// The stored data determines the members, regardless of the node count in -n. If a node's directory was deleted, the
// cluster neither bootstraps again nor starts that node with an empty disk.
func TestClusterKeepsItsMembers(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	run := func(want int, substr, args string) string {
		t.Helper()
		return runAsProcess(t, dir, want, strings.Split(substr, "|"), strings.Fields(args)...)
	}
	need.Cluster(t) // before the cleanup, so that the cluster stops first
	t.Cleanup(func() { run(0, "", "cluster down") })

	run(0, "3 nodes over tcp", fmt.Sprint("cluster up --detach=1 --election-min 1s --set wal_prime_bytes=",
		race.WALPrimeBytesSmall)) // below, three of four nodes run, so a pause of any of them deposes the leader
	run(0, "node 4  redis", "cluster add")
	run(0, "stopped", "cluster down")
	for _, n := range []string{"1", "2", "4", "5"} {
		run(2, "nodes: "+n+", but the cluster in|began with 3", "cluster up --detach -n "+n)
	}
	if err := os.RemoveAll(filepath.Join(dir, clusterDirDefault, "node-2", "data")); err != nil {
		t.Fatal(err)
	}

	run(0, "3 nodes over tls|node 2  not started, because its data is missing|node 4  redis",
		"cluster up --detach --transport tls")
	run(0, "members 1 2 3 4", "ctl members")
	run(0, "node 2 is removed", "cluster remove 2")
	run(0, "node 5  redis", "cluster add")
	for _, nodeID := range []string{"1", "3"} { // after this loop, no initial member remains
		run(0, "is removed and stopped", "cluster remove "+nodeID)
		if err := os.RemoveAll(filepath.Join(dir, clusterDirDefault, "node-"+nodeID)); err != nil {
			t.Fatal(err)
		}
	}

	run(0, "stopped", "cluster down")
	run(0, "2 nodes over tls|node 4  redis|node 5  redis", "cluster up --detach")
	run(0, "members 4 5", "ctl members")
}
