package cluster

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/internal/stuck"
	"github.com/raftmark/raftmark/internal/threads"
	"github.com/raftmark/raftmark/server"
)

// startFrozenNode returns a cluster whose only node is stopped by SIGSTOP.
func startFrozenNode(t *testing.T) (*Cluster, *Node) {
	t.Helper()
	if threads.States(os.Getpid()) == "" {
		t.Skip("this host has no /proc")
	}

	c := startCluster(t, Options{Nodes: 1, Config: server.Config{LogStorage: server.StorageMem}})
	c.options.StopGrace = testTimeout
	node := c.Node(1)

	if err := node.current().Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	poll.Until(t, "the node is stopped", func() bool {
		stopped, _ := node.current().Stopped()
		return stopped
	})
	return c, node
}

func TestUnresponsiveNodeLogsItsGoroutines(t *testing.T) {
	t.Parallel()
	c, node := startFrozenNode(t)

	if got := c.dumpUnresponsive(t.Context()); !strings.Contains(got, "node 1") || !strings.Contains(got, " T") {
		t.Errorf("got %q, want node 1 with stopped threads", got)
	}

	log, err := os.ReadFile(node.LogFile())
	if err != nil || !strings.Contains(string(log), "raftmark/raft/replica.") {
		t.Errorf("got error %v and this log, want the replica's goroutines:\n%s", err, log)
	}
}

// logRecorder keeps a test's log instead of printing it.
type logRecorder struct {
	testing.TB
	text strings.Builder
}

func (r *logRecorder) Logf(format string, args ...any) { fmt.Fprintf(&r.text, format, args...) }

func TestFailedTestReportsItsNodes(t *testing.T) {
	t.Parallel()
	_, node := startFrozenNode(t)
	pid := node.Pid()

	recorder := &logRecorder{TB: t}
	stuck.Report(recorder)
	stuck.Report(recorder)

	got := recorder.text.String()
	for _, want := range []string{fmt.Sprint("process ", pid), " T", "raftmark/raft/replica."} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
	if n := strings.Count(got, "SIGQUIT: quit"); n != 1 {
		t.Errorf("got %d dumps from two reports, want 1", n)
	}
}
