package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/raftmark/raftmark/bench/system/product"
)

// Copy implements [product.Agent].
func (c *Client) Copy(ctx context.Context, local, remote string) error {
	if _, done := c.copied.Load(remote); done {
		return nil
	}

	in, err := os.Open(local)
	if err != nil {
		return fmt.Errorf("copy to host %s: %w", c.Name(), err)
	}
	defer func() { _ = in.Close() }()                         // it was only read
	defer context.AfterFunc(ctx, func() { _ = in.Close() })() // aborts a long copy

	info, err := in.Stat()
	if err == nil && ctx.Err() == nil {
		err = c.write(file{Name: remote, Size: info.Size(), Mode: info.Mode().Perm()}, in)
	}
	if err = errors.Join(err, ctx.Err()); err == nil {
		c.copied.Store(remote, true)
	}
	return err
}

// copiesGuard removes a session's copies of the user's files, however the agent exits:
//
//   - The agent calls remove when it shuts down, even if it keeps the nodes' data.
//   - If the agent is killed, a shell that waits for the end of a pipe removes them.
//   - If that shell is killed too, or the host has none, the next agent finds the session's flock free.
type copiesGuard struct {
	dir   string
	lock  *os.File
	shell *exec.Cmd // nil if the host has none, as in a pod
	pipe  io.Closer
}

// lockName returns the name of the file on which an agent holds a flock. It has the host's name, because hosts can
// share a home directory without sharing locks.
func lockName() string {
	host, _ := os.Hostname() // an empty name works too
	return "agent-" + strings.ReplaceAll(host, "/", "-") + ".lock"
}

// guardCopies guards the copies in a session directory.
func guardCopies(session string) (*copiesGuard, error) {
	lock, err := os.OpenFile(filepath.Join(session, lockName()), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}

	// The lock is shared, because the agent of a deleted pod may outlive the start of its successor. If the file system
	// has no locks, removeAbandonedCopies gets none either, and leaves the session alone.
	_ = syscall.Flock(int(lock.Fd()), syscall.LOCK_SH)

	g := &copiesGuard{dir: filepath.Join(session, product.CopiesDir), lock: lock}
	shell := exec.Command("sh", "-c", `read -r line; rm -rf -- "$1"`, "sh", g.dir)
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // a signal to the agent's process group spares it
	if g.pipe, err = shell.StdinPipe(); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	if shell.Start() == nil {
		g.shell = shell
	}
	return g, nil
}

// remove removes the copies, and stops guarding them.
func (g *copiesGuard) remove() error {
	err := os.RemoveAll(g.dir)
	if g.shell != nil {
		_ = g.pipe.Close() // the shell may have exited
		_ = g.shell.Wait() // err says whether the copies are gone
	}
	return errors.Join(err, g.lock.Close())
}

// removeAbandonedCopies removes the copies from the sessions in dir whose agents have exited. It skips a session that
// it cannot change, such as another user's.
func removeAbandonedCopies(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if !entry.IsDir() || !strings.HasPrefix(entry.Name(), sessionPrefix) {
			continue
		}

		session := filepath.Join(dir, entry.Name())
		lock, err := os.OpenFile(filepath.Join(session, lockName()), os.O_RDWR, 0)
		if err != nil {
			continue
		}
		if syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil {
			_ = os.RemoveAll(filepath.Join(session, product.CopiesDir))
		}
		_ = lock.Close() // it was only locked
	}
}
