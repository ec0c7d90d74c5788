package agent

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
)

const (
	// leaveWithin is the grace period for a tunnel process to exit after its input closes. During that time, the agent
	// stops the nodes and removes their data.
	leaveWithin = 5 * time.Second
	// stderrMax is the number of bytes of ssh's or kubectl's stderr to keep.
	stderrMax = 4 << 10
)

// tunnel is the local process that connects to an agent: ssh, kubectl, or the agent itself.
type tunnel struct {
	cmd    *exec.Cmd
	in     io.WriteCloser
	stdout output
	out    *bufio.Reader // buffers the process's stdout
	stderr tailBuffer
	done   chan struct{} // closed when the process has exited
	once   sync.Once
}

// startTunnel starts a tunnel process. A terminal interrupt does not reach it, so it can be shut down gracefully.
func startTunnel(command []string) (*tunnel, error) {
	w := &tunnel{cmd: exec.Command(command[0], command[1:]...), done: make(chan struct{})}
	w.cmd.Stderr = &w.stderr

	// With ControlPersist, ssh leaves a background process that keeps its stderr open.
	w.cmd.WaitDelay = time.Second
	in, out, err := child.Pipes(w.cmd)
	if err != nil {
		return nil, err
	}
	w.in = in
	w.stdout.file = out
	w.out = bufio.NewReader(&w.stdout)
	go func() {
		_ = w.cmd.Wait() // stderr is more informative than the exit status
		close(w.done)
	}()

	return w, nil
}

// Read implements [io.Reader].
func (w *tunnel) Read(p []byte) (int, error) { return w.out.Read(p) }

// Write implements [io.Writer].
func (w *tunnel) Write(p []byte) (int, error) { return w.in.Write(p) }

// Close closes the process's stdin, which shuts the agent down, and unblocks all reads. Unlike end, it does not wait
// for the process.
func (w *tunnel) Close() error {
	w.once.Do(func() {
		_ = w.in.Close() // the process may have exited
		go w.stdout.drain()
		go func() {
			select {
			case <-w.done:
			case <-time.After(leaveWithin):
				_ = syscall.Kill(-w.cmd.Process.Pid, syscall.SIGKILL) // kill the process group, including children
			}
		}()
	})
	return nil
}

// end closes the tunnel and waits for the process to exit.
func (w *tunnel) end() {
	_ = w.Close() // never fails
	<-w.done
	_ = w.stdout.file.Close() // a background ssh process may still hold the write end
}

// end closes a connection. If it is a tunnel, end also waits for its process to exit.
func end(conn io.Closer) {
	if w, ok := conn.(*tunnel); ok {
		w.end()
	} else {
		_ = conn.Close() // it may be closed already
	}
}

// why returns the reason for an unexpected exit: the last line of the process's stderr.
func (w *tunnel) why() error {
	w.end()
	if said := w.stderr.last(); said != "" {
		return errors.New(strings.TrimPrefix(said, "raftmark: "))
	}
	return errors.New("the connection closed before the agent's handshake")
}

// output is the stdout of a process.
type output struct {
	file  *os.File
	mu    sync.Mutex // held during Read
	ended bool       // if set, Read returns io.EOF
}

// Read implements [io.Reader].
func (o *output) Read(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.ended {
		return 0, io.EOF
	}
	return o.file.Read(p)
}

// drain unblocks all readers and discards the remaining output, because a process blocked in a write would not exit.
func (o *output) drain() {
	_ = o.file.SetReadDeadline(time.Now()) // fails only on a closed file, where reads fail too
	o.mu.Lock()
	o.ended = true
	o.mu.Unlock()
	_ = o.file.SetReadDeadline(time.Time{})
	_, _ = io.Copy(io.Discard, o.file)
}

// tailBuffer keeps the last stderrMax bytes written to it.
type tailBuffer struct {
	mu   sync.Mutex
	text []byte
}

// Write implements [io.Writer].
func (w *tailBuffer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.text = append(w.text, p...)
	w.text = w.text[max(0, len(w.text)-stderrMax):]
	return len(p), nil
}

// forget discards the buffered text.
func (w *tailBuffer) forget() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.text = nil
}

// last returns the last line.
func (w *tailBuffer) last() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	lines := strings.Split(strings.TrimSpace(string(w.text)), "\n")
	return strings.TrimSpace(lines[len(lines)-1])
}
