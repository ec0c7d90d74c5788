//go:build linux

package supervisor

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == program.Keep {
		if err := Main(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// startNodeWithDaemon starts a node that runs script, which must include spawnDaemon. It returns the node, and the PIDs
// of the daemon and of the script.
func startNodeWithDaemon(t *testing.T, script string) (n *Node, pids []int) {
	t.Helper()
	dir := t.TempDir()
	n, err := Start(Options{
		Commands: []product.Command{{Program: "sh", Args: []string{"-c", script}}},
		Dir:      dir,
		Log:      filepath.Join(dir, "log"),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	for _, name := range []string{"left", "own"} {
		pids = append(pids, awaitNumberInFile(t, filepath.Join(dir, name)))
	}
	return n, pids
}

// spawnDaemon is a shell fragment that starts a daemon: an orphaned process in a new session. It writes the daemon's
// PID to the file "left", and the shell's PID to the file "own".
const spawnDaemon = `setsid sh -c 'sleep 600 & echo $! >left.new; mv left.new left' & wait; ` +
	`echo $$ >own.new; mv own.new own; `

// awaitNumberInFile waits until the file contains a number, such as a PID, and returns the number.
func awaitNumberInFile(t *testing.T, file string) (number int) {
	t.Helper()
	found, err := await.Until(t.Context(), time.Minute, func() bool {
		text, err := os.ReadFile(file)
		if err == nil {
			number, err = strconv.Atoi(strings.TrimSpace(string(text)))
		}
		return err == nil
	})
	if err != nil || !found {
		t.Fatalf("no process wrote a number to %s: %v", file, err)
	}
	return number
}

func isAlive(pid int) bool { return syscall.Kill(pid, 0) == nil }

func TestKillTerminatesAllDescendants(t *testing.T) {
	n, pids := startNodeWithDaemon(t, spawnDaemon+"exec sleep 600")
	if !isAlive(pids[0]) || !isAlive(pids[1]) {
		t.Fatalf("processes %v are not running", pids)
	}
	if err := n.Kill(); err != nil {
		t.Fatal(err)
	}
	if isAlive(pids[0]) || isAlive(pids[1]) {
		t.Errorf("some of the processes %v are still running", pids)
	}
	if runningCount, err := n.Running(); runningCount != 0 || err != nil {
		t.Errorf("after Kill: got %d running processes and error %v, want 0", runningCount, err)
	}
}

// Close stops the supervisor, which kills all remaining processes. No process can therefore outlive the program that
// started the supervisor.
func TestCloseTerminatesAllDescendants(t *testing.T) {
	n, pids := startNodeWithDaemon(t, spawnDaemon+"exec sleep 600")
	if err := n.Close(); err != nil || isAlive(pids[0]) || isAlive(pids[1]) {
		t.Errorf("got %v, want no error and the processes %v to have exited", err, pids)
	}
}

// If the parent is killed during a request, the supervisor writes its reply to a closed pipe.
func TestServersExitIfReplyCannotBeSent(t *testing.T) {
	dir := t.TempDir()
	cmd := exec.Command(os.Args[0], program.Keep)
	in, out, err := child.Pipes(cmd)
	if err != nil {
		t.Fatal(err)
	}

	requests := json.NewEncoder(in)
	err = requests.Encode(request{Start: &Options{
		Commands: []product.Command{{Program: "sh", Args: []string{"-c", spawnDaemon + "exec sleep 600"}}},
		Dir:      dir,
		Log:      filepath.Join(dir, "log"),
	}})
	if err = errors.Join(err, json.NewDecoder(out).Decode(new(answer))); err != nil {
		t.Fatal(err)
	}

	pids := []int{awaitNumberInFile(t, filepath.Join(dir, "left")), awaitNumberInFile(t, filepath.Join(dir, "own"))}
	if err := errors.Join(out.Close(), requests.Encode(request{}), in.Close()); err != nil {
		t.Fatal(err)
	}

	waitErr := cmd.Wait()
	for _, pid := range pids {
		if syscall.Kill(pid, syscall.SIGKILL) == nil {
			t.Errorf("process %d outlived the supervisor, whose exit status was %v", pid, waitErr)
		}
	}
}

func TestPauseSuspendsAllDescendantsUntilResume(t *testing.T) {
	n, pids := startNodeWithDaemon(t, spawnDaemon+"exec sleep 600")
	if paused, err := n.Paused(); paused || err != nil {
		t.Fatalf("before Pause: got paused = %v and error %v, want false", paused, err)
	}
	if err := n.Pause(); err != nil {
		t.Fatal(err)
	}
	for _, pid := range pids {
		if state := stateOf(pid); state != "T" {
			t.Errorf("process %d has state %q, want T (paused by SIGSTOP)", pid, state)
		}
	}
	if err := n.Resume(); err != nil {
		t.Fatal(err)
	}
	if paused, err := n.Paused(); paused || err != nil {
		t.Errorf("after Resume: got paused = %v and error %v, want false", paused, err)
	}
}

// Stop lets a server shut down gracefully. If the server does not exit in time, Stop kills the server and returns an
// error.
func TestStopShutsDownGracefullyOrKillsAfterTimeout(t *testing.T) {
	n, pids := startNodeWithDaemon(t, `trap 'echo over >>last; exit' TERM; `+spawnDaemon+`while :; do sleep 0.01; done`)
	dir := filepath.Dir(n.log)
	if err := n.Stop(time.Minute); err != nil || isAlive(pids[0]) {
		t.Errorf("after Stop: got error %v, and daemon %d alive = %v; want no error and no daemon", err, pids[0],
			isAlive(pids[0]))
	}
	if text, err := os.ReadFile(filepath.Join(dir, "last")); string(text) != "over\n" {
		t.Errorf("got %q, %v, want the output of the SIGTERM handler", text, err)
	}
	n, pids = startNodeWithDaemon(t, `trap '' TERM; `+spawnDaemon+`while :; do sleep 0.01; done`)
	if err := n.Stop(50 * time.Millisecond); err == nil || !strings.Contains(err.Error(), "did not exit within") ||
		isAlive(pids[1]) {
		t.Errorf("got %v, want a timeout error and a killed server", err)
	}
}

func TestServerMayOpenMoreFilesThanALogin(t *testing.T) {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 256, Max: limit.Max}); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit) }()

	dir := t.TempDir()
	n, err := Start(Options{
		Commands: []product.Command{{Program: "sh", Args: []string{"-c", "ulimit -Sn >limit"}}},
		Dir:      dir,
		Log:      filepath.Join(dir, "log"),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Close() }()

	if got := awaitNumberInFile(t, filepath.Join(dir, "limit")); uint64(got) < min(limit.Max, 4096) {
		t.Errorf("got a limit of %d open files, with a hard limit of %d", got, limit.Max)
	}
}

func TestStartReportsMissingProgram(t *testing.T) {
	dir := t.TempDir()
	_, err := Start(Options{
		Commands: []product.Command{{Program: "no-such-server"}},
		Dir:      dir,
		Log:      filepath.Join(dir, "log"),
	})
	if err == nil || !strings.Contains(err.Error(), "no-such-server") {
		t.Errorf("got %v, want an error that names the missing program", err)
	}
}

func TestServerRunsAsConfiguredUser(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can run a server as another user")
	}
	dir := t.TempDir()
	if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil {
		t.Fatal(err)
	}

	n, err := Start(Options{
		Commands: []product.Command{
			{Program: "sh", Args: []string{"-c", "id -u >new; mv new own; exec sleep 600"}, User: "nobody"},
		},
		Dir: dir,
		Log: filepath.Join(dir, "log"),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })

	if uid := awaitNumberInFile(t, filepath.Join(dir, "own")); uid == 0 {
		t.Error("the server runs as root")
	}
}
