package agent

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/version"
	"github.com/raftmark/raftmark/storage"
)

// endWithin is the grace period for processes to exit after the agent's input closes.
const endWithin = 2 * time.Second

// Hello is an agent's description of itself.
type Hello struct {
	Protocol int    `json:"protocol"`
	Version  string `json:"version"`
	OS       string `json:"os"`
	Arch     string `json:"arch"`
	// Dir is the session directory on the host.
	Dir string `json:"dir"`
	// Address is the agent's best guess at the host's reachable address.
	Address string `json:"address"`
	// Addresses are those of all the host's interfaces.
	Addresses []netip.Addr `json:"addresses"`
	// EchoKey is the random prefix without which the agent's echo servers do not reply.
	EchoKey string `json:"echo_key"`
	// Program is the hash of the agent's executable.
	Program string `json:"program"`
	// Raftmark is the path of raftmark on the host.
	Raftmark string `json:"raftmark"`
	// Env has the names of the agent's environment variables.
	Env []string `json:"env"`
	// Process identifies the agent, from which the nodes descend.
	Process hostwatch.ProcessID `json:"process"`
}

// server is the state of a running agent.
type server struct {
	dir    string
	files  *os.Root // rooted at dir
	clock  clock.Clock
	before hostinfo.Reading

	ports      portPool
	echoKey    string
	operations nodehost.Server

	mu        sync.Mutex
	processes map[int]*child.Process
	ending    bool // shutting down: start no more processes
	keep      bool // keep the session directory on exit
}

// sessionPrefix is the name prefix of session directories.
const sessionPrefix = "session-"

// sessionDir creates a session directory within dir. If dir is itself a session directory, that session is resumed.
func sessionDir(dir string) (path string, goesOn bool, err error) {
	if strings.HasPrefix(filepath.Base(dir), sessionPrefix) {
		_, err := os.Stat(dir)
		return dir, true, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", false, err
	}
	path, err = os.MkdirTemp(dir, sessionPrefix)
	return path, false, err
}

// Serve handles requests on conn until conn closes or ctx is done. It stores files in a new session directory within
// dir. If dir is the directory of an interrupted session, Serve reuses it, and by default does not remove it on exit.
// Closing conn must unblock a pending Read.
func Serve(ctx context.Context, conn io.ReadWriteCloser, dir string) (err error) {
	s := &server{clock: clock.New(), processes: map[int]*child.Process{}, before: hostinfo.Read("/")}
	s.echoKey = rand.Text()
	s.ports.leased = map[int]bool{}
	defer func() { err = errors.Join(err, s.ports.reserved.Close()) }() // after the nodes have exited

	if s.dir, s.keep, err = sessionDir(dir); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.cleanUp()) }()

	if s.files, err = os.OpenRoot(s.dir); err != nil {
		return err
	}

	copies, err := guardCopies(s.dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, copies.remove()) }()
	removeAbandonedCopies(filepath.Dir(s.dir))

	if _, err := fmt.Fprintln(conn, handshakeLine, protocol); err != nil {
		return err
	}

	session, err := multiplex(conn, false)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = session.Close() })()

	var calls sync.WaitGroup
	defer func() { s.end(); calls.Wait() }()

	for {
		one, err := session.AcceptStream()
		if err != nil { // a client disconnect is the normal shutdown
			return nil
		}
		calls.Go(func() { s.serve(one) })
	}
}

// end stops all processes. It closes their stdin, which makes them exit, and kills any that still run after endWithin.
func (s *server) end() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.ending = true
	for _, p := range s.processes {
		_ = p.Abandon() // the process may have exited
	}

	grace, cancel := context.WithTimeout(context.Background(), endWithin)
	defer cancel()

	for _, p := range s.processes {
		select {
		case <-p.Done():
		case <-grace.Done():
			_ = p.Signal(syscall.SIGKILL) // the process may have exited
			<-p.Done()
		}
	}
}

// cleanUp removes the session directory, unless keep is set.
func (s *server) cleanUp() error {
	var err error
	if s.files != nil {
		err = s.files.Close()
	}
	if s.keep {
		return err
	}
	return errors.Join(err, os.RemoveAll(s.dir))
}

// serve handles one call.
func (s *server) serve(conn *yamux.Stream) {
	call := newStream(conn)
	defer func() { _ = call.Close() }()
	var r request
	if err := call.receive(&r); err != nil {
		_ = call.answer(nil, fmt.Errorf("read the request: %w", err)) // the caller may have disconnected
		return
	}
	_ = s.do(call, r) // the caller has received the error, or has disconnected
}

func (s *server) do(call *stream, r request) error {
	switch r.Do {
	case "hello":
		return call.answer(s.hello())
	case "clock":
		return s.serveClock(call)
	case "calibrate":
		return call.answer(s.calibrate())
	case "name":
		return call.answer(s.name())
	case "host":
		return call.answer(s.host())
	case "source":
		return with(call, r, func(call *stream, to string) error { return call.answer(SourceAddress(to), nil) })
	case "space":
		return call.answer(storage.MeasureSpace(s.dir))
	case "watch":
		return with(call, r, s.watch)
	case "preflight":
		return with(call, r, s.preflight)
	case "write":
		return with(call, r, s.write)
	case "read":
		return with(call, r, s.read)
	case "remove":
		return with(call, r, s.remove)
	case "keep":
		return with(call, r, s.keepAll)
	case "start":
		return with(call, r, s.start)
	case "attach":
		return with(call, r, s.attach)
	case "operate":
		return with(call, r, s.operate)
	case "supervise":
		return s.supervise(call)
	case "folder":
		return with(call, r, s.sendDir)
	case "signal":
		return with(call, r, s.signal)
	case "stopped":
		return with(call, r, s.stopped)
	case "dial":
		return with(call, r, s.dial)
	case "claim":
		return with(call, r, s.claim)
	case "reach":
		return with(call, r, s.reach)
	default:
		return call.answer(nil, fmt.Errorf("unknown agent request %q", r.Do))
	}
}

// with decodes the request's argument and passes it to do.
func with[In any](call *stream, r request, do func(*stream, In) error) error {
	var in In
	if err := json.Unmarshal(r.With, &in); err != nil {
		return call.answer(nil, fmt.Errorf("%s: %w", r.Do, err))
	}
	return do(call, in)
}

func (s *server) hello() (Hello, error) {
	own, err := program.Path()
	if err == nil {
		own, err = program.Image(own)
	}
	if err != nil {
		return Hello{}, err
	}

	var env []string
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		env = append(env, name)
	}

	hash, err := checksum.File(own)
	return Hello{
		Protocol:  protocol,
		Version:   version.Of().String(),
		OS:        runtime.GOOS,
		Arch:      runtime.GOARCH,
		Dir:       s.dir,
		Address:   address(),
		Addresses: interfaceAddresses(),
		EchoKey:   s.echoKey,
		Program:   hash,
		Raftmark:  nodehost.Raftmark(nil),
		Env:       env,
		Process:   hostwatch.OwnID(),
	}, err
}

func (s *server) keepAll(call *stream, keep bool) error {
	s.mu.Lock()
	s.keep = keep
	s.mu.Unlock()
	return call.answer(nil, nil)
}
