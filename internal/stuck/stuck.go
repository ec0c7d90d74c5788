package stuck

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/internal/threads"
)

const (
	// dumpStart begins the Go runtime's output after SIGQUIT.
	dumpStart = "SIGQUIT: quit\n"
	// exitWait limits the wait for the nodes to log their goroutines. A node that waits for the disk may never do so.
	exitWait = 10 * time.Second
)

// Report logs the thread states and goroutines of the nodes whose configuration is in the test's temporary directories.
// That ends those nodes, so call it only if the test fails. It finds running nodes only on a host with /proc.
func Report(tb testing.TB) {
	tb.Helper()
	root := filepath.Dir(tb.TempDir()) // the parent of all temporary directories of this test

	nodes := nodesIn(root)
	for _, node := range nodes {
		arguments, _ := node.CmdLine() // empty if the node has exited
		tb.Logf("process %d %q has these threads: %s", node.PID, arguments, threads.States(node.PID))
	}
	quit(nodes)

	_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error {
		if filepath.Base(path) == "node.log" {
			printDump(tb, path)
		}
		return nil
	})
}

// nodesIn returns the node processes that have an argument below dir.
func nodesIn(dir string) []procfs.Proc {
	all, _ := procfs.AllProcs() // an error leaves no processes
	isBelow := func(argument string) bool { return strings.HasPrefix(argument, dir+string(filepath.Separator)) }

	return slices.DeleteFunc(all, func(p procfs.Proc) bool {
		arguments, _ := p.CmdLine()
		return len(arguments) < 2 || arguments[1] != "node" || !slices.ContainsFunc(arguments[2:], isBelow)
	})
}

// quit sends SIGQUIT to the nodes, and waits for them to exit.
func quit(nodes []procfs.Proc) {
	for _, node := range nodes {
		if process, err := os.FindProcess(node.PID); err == nil {
			_, _ = process.Signal(syscall.SIGQUIT), process.Signal(syscall.SIGCONT) // they fail only after an exit
		}
	}

	isRunning := func(node procfs.Proc) bool {
		stat, err := node.Stat()
		return err == nil && stat.State != "Z"
	}
	for deadline := time.Now().Add(exitWait); slices.ContainsFunc(nodes, isRunning) && time.Now().Before(deadline); {
		time.Sleep(10 * time.Millisecond)
	}
}

// printDump logs the goroutines in a node's log, and cuts them off the file, so that they are printed only once.
func printDump(tb testing.TB, path string) {
	tb.Helper()
	content, _ := os.ReadFile(path) // an unreadable log has no dump
	start := bytes.Index(content, []byte(dumpStart))
	if start < 0 {
		return
	}

	tb.Logf("%s:\n%s", path, content[start:])
	_ = os.Truncate(path, int64(start)) // at worst, the dump is printed twice
}
