package agent

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
)

// sendScript copies an executable file to the agent's host, and returns the path of the copy.
func sendScript(t *testing.T, c *Client) string {
	t.Helper()
	local := filepath.Join(t.TempDir(), "script")
	remote := c.NodeHost().Mirror(local)
	if err := errors.Join(os.WriteFile(local, nil, 0o700), c.Copy(t.Context(), local, remote)); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(remote); err != nil || info.Mode() != 0o700 {
		t.Fatalf("got %v and the error %v, want a copy with mode 0700", info, err)
	}
	return remote
}

func isGone(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, os.ErrNotExist)
}

// startAgentWithoutShell starts an agent in dir that finds no sh, as in a pod.
func startAgentWithoutShell(t *testing.T, dir string) *Client {
	t.Helper()
	t.Setenv("PATH", "")
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	clients, err := ReachAll(t.Context(), []Host{{Name: Local, Dir: dir}}, Options{Program: executable})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(clients[0].Close)
	return clients[0]
}

func killAgent(t *testing.T, c *Client) {
	t.Helper()
	agent := c.conn.(*tunnel)
	if err := syscall.Kill(-agent.cmd.Process.Pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	<-agent.done
}

func TestKeptSessionHasNoCopies(t *testing.T) {
	c := startAgentWithoutShell(t, t.TempDir())
	script := sendScript(t, c)
	data := filepath.Join(c.Hello().Dir, "data")
	if err := errors.Join(c.Write(data, nil), c.Keep()); err != nil {
		t.Fatal(err)
	}

	c.Close()
	if !isGone(script) || isGone(data) {
		t.Errorf("got copy gone = %v and data gone = %v, want only the copy gone", isGone(script), isGone(data))
	}
}

func TestKilledAgentLeavesNoCopies(t *testing.T) {
	c := startLocalAgent(t)
	sendScript(t, c)

	killAgent(t, c)
	eventually(t, "the copies are removed", func() bool { return isGone(filepath.Join(c.Hello().Dir, product.CopiesDir)) })
}

func TestNextAgentRemovesOnlyAbandonedCopies(t *testing.T) {
	dir := t.TempDir()
	killed := startAgentWithoutShell(t, dir)
	abandoned := sendScript(t, killed)
	inUse := sendScript(t, startAgentWithoutShell(t, dir))

	killAgent(t, killed)
	if isGone(abandoned) {
		t.Fatal("the copy is gone before the next agent has started")
	}

	startAgentWithoutShell(t, dir)
	if !isGone(abandoned) || isGone(inUse) {
		t.Errorf("got gone = %v for the killed agent's copy and %v for the running one's, want true and false",
			isGone(abandoned), isGone(inUse))
	}
}

func TestCanceledCopyStops(t *testing.T) {
	c, h := startNodeHost(t)
	local := filepath.Join(t.TempDir(), "script")
	if err := os.WriteFile(local, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := c.Copy(ctx, local, h.Mirror(local)); !errors.Is(err, context.Canceled) || !isGone(h.Mirror(local)) {
		t.Errorf("got %v, want %v and no copy", err, context.Canceled)
	}
}
