package agent

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/supervisor"
	"github.com/raftmark/raftmark/internal/await"
)

func startNodeHost(t *testing.T) (*Client, *product.Host) {
	t.Helper()
	c := startLocalAgent(t)
	return c, c.NodeHost()
}

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	if met, _ := await.Until(t.Context(), time.Minute, condition); !met {
		t.Fatalf("timed out waiting until %s", what)
	}
}

func hasExited(pid int) bool { return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) }

func TestLostConnectionKillsAPausedNodeAndRemovesItsFiles(t *testing.T) {
	c, h := startNodeHost(t)
	n, err := supervisor.Start(supervisor.Options{
		Commands: []product.Command{{Program: "sleep", Args: []string{"1000"}}},
		Dir:      h.Dir,
		Log:      filepath.Join(h.Dir, "node.log"),
		On:       h,
	})
	if err != nil {
		t.Fatal(err)
	}

	pids, err := n.PIDs()
	if err = errors.Join(err, n.Pause()); err != nil || len(pids) != 1 || hasExited(pids[0]) {
		t.Fatalf("got the processes %v and the error %v, want one that exists", pids, err)
	}

	_ = c.conn.Close()
	<-c.Lost()
	if _, err := n.Exits(); !errors.Is(err, product.ErrHostLost) {
		t.Errorf("got %v, want %v", err, product.ErrHostLost)
	}

	eventually(t, "the node has exited", func() bool { return hasExited(pids[0]) })
	eventually(t, "the session directory is removed", func() bool {
		_, err := os.Stat(h.Dir)
		return errors.Is(err, os.ErrNotExist)
	})
}

func TestCanceledCommandIsKilledOnItsHost(t *testing.T) {
	_, h := startNodeHost(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	done := make(chan error, 1)
	go func() {
		request := driver.Request{Args: []string{"sh", "-c", "echo $$ >pid; exec sleep 1000"}}
		_, err := nodehost.Command{On: h, Dir: h.Dir}.Send(ctx, request)
		done <- err
	}()

	var pid int
	eventually(t, "the command runs", func() bool {
		text, _ := os.ReadFile(filepath.Join(h.Dir, "pid"))
		pid, _ = strconv.Atoi(strings.TrimSpace(string(text)))
		return pid != 0
	})

	cancel()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
	eventually(t, "the command has exited", func() bool { return hasExited(pid) })
}

func TestOperationsCanExceedTheLimitOfALine(t *testing.T) {
	_, h := startNodeHost(t)
	file := nodehost.File{Path: "large", Data: slices.Repeat([]byte{0xff, '\n'}, lineMax), Mode: 0o600}
	dir := nodehost.Directory{Path: h.Dir, Files: []nodehost.File{file}}
	if _, err := nodehost.Prepare(t.Context(), h, dir); err != nil {
		t.Fatal(err)
	}

	log, err := nodehost.ReadLog(t.Context(), h, filepath.Join(h.Dir, file.Path), 2*lineMax)
	if err != nil || !slices.Equal(log.Head, file.Data) {
		t.Errorf("got %d bytes and the error %v, want the %d that were written", len(log.Head), err, len(file.Data))
	}
}

func TestFileThatChangesItsSizeDoesNotHangTheCopy(t *testing.T) {
	c, h := startNodeHost(t)
	listed := file{Name: filepath.Join(h.Dir, "log"), Size: 4}

	if err := c.write(listed, strings.NewReader("ab")); err == nil {
		t.Error("got no error for a file that has shrunk")
	}

	listed.Name += ".grown"
	if err := c.write(listed, strings.NewReader(strings.Repeat("a", 4<<20))); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(listed.Name); string(text) != "aaaa" {
		t.Errorf("got %.20q and the error %v, want the 4 bytes that were listed", text, err)
	}
}

func TestSupervisorErrorsReachTheCaller(t *testing.T) {
	_, h := startNodeHost(t)
	_, err := supervisor.Start(supervisor.Options{
		Commands: []product.Command{{Program: "no-such-server"}},
		Dir:      h.Dir,
		Log:      filepath.Join(h.Dir, "node.log"),
		On:       h,
	})
	if err == nil || !strings.Contains(err.Error(), "no-such-server") || errors.Is(err, product.ErrHostLost) {
		t.Errorf("got %v, want an error that names the program", err)
	}
}
