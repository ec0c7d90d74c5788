package agent

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/supervisor"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/need"
)

// The first argument selects the role of the test binary: an agent, a node that exits when its stdin closes, or an
// unresponsive process that runs until it is killed.
const (
	roleAgent        = "agent"
	roleNode         = "node"
	roleUnresponsive = "stone"
)

func TestMain(m *testing.M) {
	if len(os.Args) < 2 || strings.HasPrefix(os.Args[1], "-") {
		os.Exit(m.Run())
	}
	switch os.Args[1] {
	case roleAgent:
		ctx, stop := interrupt.Context(context.Background())
		defer stop()
		conn, err := Standard()
		if err == nil {
			err = Serve(ctx, conn, os.Args[3]) // agent --dir DIR
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, "raftmark:", err)
			os.Exit(1)
		}
	case program.Keep:
		if supervisor.Main(os.Stdin, os.Stdout) != nil {
			os.Exit(1)
		}
	case roleNode:
		fmt.Println("a node of", os.Getenv("OF"))
		_, _ = io.Copy(io.Discard, os.Stdin)
	case roleUnresponsive:
		fmt.Println("a stone")
		select {}
	}
}

// startLocalAgent starts this binary as an agent in a temporary directory.
func startLocalAgent(t *testing.T) *Client {
	t.Helper()
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	clients, err := ReachAll(t.Context(), []Host{{Name: Local, Dir: t.TempDir()}}, Options{Program: executable})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(clients[0].Close)
	return clients[0]
}

// startProcess starts the test binary in the given role through the agent. It returns once the process has printed its
// first line.
func startProcess(t *testing.T, c *Client, role string) child.Running {
	t.Helper()
	log := path.Join(c.Hello().Dir, role+".log")
	p, err := c.Start(child.Spec{Args: []string{role}, Log: log, Env: []string{"OF=tests"}})
	if err != nil {
		t.Fatal(err)
	}
	for {
		text, err := c.Read(log)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), "\n") {
			return p
		}
	}
}

// processExited reports whether no process with this ID exists.
func processExited(pid int) bool { return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) }

func TestAgentStartsPausesAndKillsProcess(t *testing.T) {
	t.Parallel()
	c := startLocalAgent(t)
	p := startProcess(t, c, roleNode)
	for _, step := range []struct {
		signal syscall.Signal
		want   bool
	}{{syscall.SIGSTOP, true}, {syscall.SIGCONT, false}} {
		if err := p.Signal(step.signal); err != nil {
			t.Fatal(err)
		}
		for {
			stopped, err := p.Stopped()
			if err != nil {
				t.Fatal(err)
			}
			if stopped == step.want {
				break
			}
		}
	}

	killTime := time.Now()
	if err := p.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}

	<-p.Done()
	exitStatus := p.End()
	errorBound := c.ClockBound() + time.Millisecond
	if exitStatus.How != "signal: killed on host "+c.Name() || exitStatus.Code >= 0 {
		t.Errorf("got exit status %+v, want termination by SIGKILL", exitStatus)
	}
	if exitStatus.At.Before(killTime.Add(-errorBound)) || exitStatus.At.After(time.Now().Add(errorBound)) {
		t.Errorf("got exit time %v, want a time between the SIGKILL at %v and now", exitStatus.At, killTime)
	}
	if err := p.Signal(syscall.SIGKILL); !errors.Is(err, os.ErrProcessDone) {
		t.Errorf("signaling an exited process: got %v, want os.ErrProcessDone", err)
	}
	if _, err := c.Start(child.Spec{Args: []string{roleNode}, Log: filepath.Join(t.TempDir(), "log")}); err == nil {
		t.Error("Start accepted a log outside the session directory")
	}
}

// Closing a session terminates all of its processes, including one that ignores stdin. Closing also removes the session
// directory, unless Keep was called.
func TestCloseCleansUpSession(t *testing.T) {
	need.FullSuite(t)
	for _, keep := range []bool{false, true} {
		t.Run(fmt.Sprintf("keep=%v", keep), func(t *testing.T) {
			t.Parallel()
			c := startLocalAgent(t)
			node := startProcess(t, c, roleNode)
			unresponsiveProcess := startProcess(t, c, roleUnresponsive)
			if keep {
				if err := c.Keep(); err != nil {
					t.Fatal(err)
				}
			}

			c.Close()
			if !processExited(node.Pid()) || !processExited(unresponsiveProcess.Pid()) {
				t.Error("a process is still running after Close")
			}
			if _, err := os.Stat(c.Hello().Dir); keep != (err == nil) {
				t.Errorf("stat of the session directory after Close: got error %v, want directory exists = %v", err, keep)
			}

			<-node.Done()
			if _, err := c.Read(path.Join(c.Hello().Dir, "x")); !errors.Is(err, product.ErrHostLost) {
				t.Errorf("a call after Close: got %v, want %v", err, product.ErrHostLost)
			}
		})
	}
}

// unclosedPipes is a pair of pipes that are never closed, like those of an sshd that lost its network.
type unclosedPipes struct {
	io.Reader
	io.Writer
}

func (unclosedPipes) Close() error { return nil }

func TestAgentExitsOnSIGTERMWithOpenStdin(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	agentCmd := exec.Command(os.Args[0], roleAgent, "--dir", t.TempDir())
	in, err := agentCmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}

	out, err := agentCmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := agentCmd.Start(); err != nil {
		t.Fatal(err)
	}

	conn := unclosedPipes{bufio.NewReader(out), in}
	if line, err := conn.Reader.(*bufio.Reader).ReadString('\n'); err != nil || !strings.HasPrefix(line, handshakeLine) {
		t.Fatalf("got first line %q and error %v, want the agent's handshake", line, err)
	}

	c, err := connect(Host{Name: "vm1"}, conn)
	if err != nil {
		t.Fatal(err)
	}

	node := startProcess(t, c, roleNode)
	if err := agentCmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}

	<-c.Lost() // wait until all of the agent's output has been read
	if err := agentCmd.Wait(); err != nil {
		t.Errorf("the agent exited with %v, want success", err)
	}
	if _, err := os.Stat(c.Hello().Dir); !processExited(node.Pid()) || !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("after SIGTERM: got stat error %v for the session directory and node exited = %v, want ErrNotExist and true",
			err, processExited(node.Pid()))
	}
}

func TestFileAccessIsConfinedToSessionDirectory(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startLocalAgent(t)
	dir := c.Hello().Dir
	outsideDir := t.TempDir()
	largeContent := strings.Repeat("x", 1<<20) // so large that it is still being sent when the agent rejects the path
	name := path.Join(dir, "a", "b")
	if err := c.Write(name, []byte(largeContent)); err != nil {
		t.Fatal(err)
	}
	if got, err := c.Read(name); err != nil || string(got) != largeContent {
		t.Errorf("got %d bytes and error %v, want the written content", len(got), err)
	}
	if err := os.Symlink(outsideDir, path.Join(dir, "out")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path.Join(outsideDir, "secret"), nil, 0o600); err != nil {
		t.Fatal(err)
	}

	for _, name := range []string{
		path.Join(outsideDir, "secret"), dir + "/../secret", path.Join(dir, "out", "secret"), "secret", dir,
	} {
		if err := c.Write(name, []byte(largeContent)); err == nil || !strings.Contains(err.Error(), "host local: write") {
			t.Errorf("write %s: got %v, want an error that names the host", name, err)
		}
		if _, err := c.Read(name); err == nil || errors.Is(err, fs.ErrNotExist) {
			t.Errorf("read %s: got %v, want the path to be rejected", name, err)
		}
		if err := c.Remove(name); err == nil {
			t.Errorf("Remove(%s) succeeded, want the path to be rejected", name)
		}
	}

	if err := c.Remove(path.Join(dir, "a")); err != nil {
		t.Error(err)
	}
	if _, err := c.Read(name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("read a removed file: got %v, want %v", err, fs.ErrNotExist)
	}
}

// The agent and the client read the same clock, so any offset between them is a measurement error.
func TestClockConversionStaysWithinErrorBound(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startLocalAgent(t)
	localClock := clock.New()
	if errorBound := c.ClockBound(); errorBound <= 0 || errorBound > time.Second {
		t.Errorf("got a clock error bound of %v, want above 0 and at most 1s", errorBound)
	}
	now := localClock.Now()
	for _, timestamp := range []time.Duration{now - time.Minute, now, now + time.Minute} {
		localTime, errorBound := c.Here(timestamp)
		if conversionError := (localTime - timestamp).Abs(); conversionError > errorBound+localClock.Error() {
			t.Errorf("timestamp %v from now: got a conversion error of %v, want at most the clock error bound of %v",
				timestamp-now, conversionError, errorBound)
		}
	}
}

func TestTunnelCarriesDataInBothDirections(t *testing.T) {
	t.Parallel()
	c := startLocalAgent(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()

	for _, remoteCloses := range []bool{true, false} {
		localEnd, err := c.Dial(t.Context(), "tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}

		remoteEnd, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}

		ends := []net.Conn{localEnd, remoteEnd}
		for i, sender := range ends {
			received := make([]byte, 4)
			receiver := ends[1-i]
			if _, err := sender.Write([]byte("word")); err != nil {
				t.Fatal(err)
			}
			if _, err := io.ReadFull(receiver, received); err != nil || string(received) != "word" {
				t.Errorf("read through the tunnel: got %q and error %v, want the written bytes", received, err)
			}
		}

		if remoteCloses {
			localEnd, remoteEnd = remoteEnd, localEnd
		}
		_ = localEnd.Close()
		if n, err := remoteEnd.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
			t.Errorf("read after the other end closed: got %d bytes and error %v, want error %v", n, err, io.EOF)
		}
		_ = remoteEnd.Close()
	}

	if _, err := c.Dial(t.Context(), "tcp", "127.0.0.1:0"); err == nil || !strings.Contains(err.Error(), "host local") {
		t.Errorf("dialing a closed port: got %v, want an error that names the host", err)
	}
}

func TestClaimedPortsEchoUntilReleased(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startLocalAgent(t)
	occupyingListener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = occupyingListener.Close() }()

	occupiedPort := occupyingListener.Addr().(*net.TCPAddr).Port
	ports, claim, err := c.Echo("127.0.0.1", occupiedPort)
	if err != nil {
		t.Fatal(err)
	}
	if ports[0] <= occupiedPort {
		t.Errorf("got port %d, want a port after the occupied port %d", ports[0], occupiedPort)
	}

	address := fmt.Sprintf("127.0.0.1:%d", ports[0])
	for _, network := range []string{"tcp", "udp"} {
		roundTripTimes, err := c.RoundTrips(network, address, c.Hello().EchoKey,
			300) // more than 256, so that a one-byte sequence number would overflow
		if err != nil || len(roundTripTimes) != 300 || roundTripTimes[0] <= 0 {
			t.Errorf("%s: got %d round trips and error %v, want 300 with positive durations", network, len(roundTripTimes), err)
		}
	}

	if err := claim.Close(); err != nil {
		t.Fatal(err)
	}
	tcp, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}

	udp, udpErr := net.ListenPacket("udp", address)
	if err := errors.Join(udpErr, tcp.Close()); err != nil {
		t.Fatal(err)
	}

	_ = udp.Close()
}

// The agent replies to invalid requests with an error, and keeps serving.
func TestAgentRejectsInvalidRequests(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startLocalAgent(t)
	for _, r := range []struct{ text, want string }{
		{"{garbled\n", "read the request"},
		{strings.Repeat("x", 2*lineMax) + "\n", "line longer than"},
		{`{"do": "dance"}` + "\n", `unknown agent request "dance"`},
		{`{"do": "signal", "with": []}` + "\n", "signal:"},
		{`{"do": "signal", "with": {"pid": 1, "signal": "SIGTERM"}}` + "\n", "process 1 does not belong to this agent"},
		{`{"do": "reach", "with": {"count": -1}}` + "\n", "-1 round trips"},
	} {
		conn, err := c.session.OpenStream()
		if err != nil {
			t.Fatal(err)
		}
		requestStream := newStream(conn)
		writeDone := make(chan struct{})
		go func() {
			_, _ = io.WriteString(requestStream, r.text) // the agent may not read all of it
			close(writeDone)
		}()
		if err := requestStream.replied(nil); err == nil || !strings.Contains(err.Error(), r.want) {
			t.Errorf("request %.40s: got error %v, want an error that contains %s", r.text, err, r.want)
		}
		_ = requestStream.Close()
		<-writeDone
	}

	if err := c.call("hello", nil, nil); err != nil {
		t.Errorf("a valid request after the invalid ones failed: %v", err)
	}
}
