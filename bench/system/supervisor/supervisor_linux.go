package supervisor

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/product"
)

// Main runs the supervisor process. It serves requests until its input is closed, and then kills the node's processes.
func Main(in io.Reader, out io.Writer) error {
	// The supervisor must outlive its servers, so catch terminating signals. That includes SIGPIPE, which occurs if the
	// parent dies during a request. Ignoring the signals would not work, because the servers would inherit that setting.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("become a child subreaper: %w", err)
	}

	if err := raiseFileLimit(); err != nil {
		return fmt.Errorf("raise the limit on open files: %w", err)
	}

	k := &supervisor{ended: make(chan struct{}, 1), names: map[int]string{}}
	children := make(chan os.Signal, 1)
	signal.Notify(children, syscall.SIGCHLD)
	go func() {
		for range children {
			k.reap()
		}
	}()

	requests := json.NewDecoder(in)
	answers := json.NewEncoder(out)
	for {
		var o request
		if err := requests.Decode(&o); err != nil {
			killErr := k.kill()
			if errors.Is(err, io.EOF) {
				err = nil
			}
			return errors.Join(err, killErr)
		}

		a, err := k.do(o)
		if err != nil {
			a.Error = err.Error()
		}
		if err := answers.Encode(a); err != nil {
			return errors.Join(err, k.kill())
		}
	}
}

// openFilesMax is systemd's default hard limit. Some servers allocate or loop by the limit, so it must be finite.
const openFilesMax = 524_288

// raiseFileLimit gives the servers the open files that a service manager would. A login has only 1,024. Go raises this
// process's own limit, but restores the old one in children unless it is set explicitly.
func raiseFileLimit() error {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return err
	}
	limit.Cur = min(limit.Max, openFilesMax)
	return syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit)
}

// supervisor owns the processes of a node. It handles one request at a time.
type supervisor struct {
	ended chan struct{} // signaled when a process exits

	mu    sync.Mutex
	names map[int]string // names of the running commands, by PID
	exits []string
	pids  []int // PIDs of the running commands, in start order
}

func (k *supervisor) do(o request) (a answer, err error) {
	switch {
	case o.Start != nil:
		err = k.start(*o.Start)
	case o.Kill:
		err = k.kill()
	case o.Stop > 0:
		err = k.stop(o.Stop)
	case o.Pause:
		err = k.pause()
	case o.Freeze:
		err = signalAll(syscall.SIGSTOP)
	case o.Resume:
		err = signalAll(syscall.SIGCONT)
	case o.List:
		var all []procfs.ProcStat
		all, err = descendants()
		for _, p := range all {
			a.PIDs = append(a.PIDs, p.PID)
		}
	}

	k.mu.Lock()
	a.Running, a.Exits = len(k.pids), slices.Clone(k.exits)
	k.mu.Unlock()
	if err == nil && o.Look {
		a.Stopped, err = allStopped()
	}
	return a, err
}

// reap collects exited children, including adopted orphans, and reports whether no child is left.
func (k *supervisor) reap() bool {
	k.mu.Lock()
	defer k.mu.Unlock()

	for {
		var status unix.WaitStatus
		pid, err := unix.Wait4(-1, &status, unix.WNOHANG, nil)
		if pid <= 0 {
			return errors.Is(err, unix.ECHILD)
		}
		if name, ok := k.names[pid]; ok {
			delete(k.names, pid)
			k.exits = append(k.exits, name+" "+ending(status))
		}
		k.pids = slices.DeleteFunc(k.pids, func(p int) bool { return p == pid })
		select {
		case k.ended <- struct{}{}:
		default:
		}
	}
}

func ending(status unix.WaitStatus) string {
	if status.Signaled() {
		return "was terminated by " + unix.SignalName(status.Signal())
	}
	return fmt.Sprintf("exited with status %d", status.ExitStatus())
}

func (k *supervisor) commands() []int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.pids)
}

func (k *supervisor) start(o Options) error {
	log, err := os.OpenFile(o.Log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }() // the children have their own copies

	nothing, err := os.Open(os.DevNull)
	if err != nil {
		return err
	}
	defer func() { _ = nothing.Close() }()

	for _, command := range o.Commands {
		if err := k.startOne(command, o, []*os.File{nothing, log, log}); err != nil {
			return errors.Join(fmt.Errorf("start %s: %w", command.Program, err), k.kill())
		}
	}
	return nil
}

func (k *supervisor) startOne(c product.Command, o Options, files []*os.File) error {
	path, err := program.LookPath(c.Program)
	if err != nil {
		return err
	}

	attributes := &os.ProcAttr{
		Dir:   o.Dir,
		Env:   append(os.Environ(), c.Env...),
		Files: files,
		Sys:   &syscall.SysProcAttr{Setpgid: true},
	}

	if c.Dir != "" {
		attributes.Dir = c.Dir
	}
	if c.User != "" && os.Getuid() == 0 {
		owner, err := credentialOf(c.User)
		if err != nil {
			return err
		}
		if err := os.Chown(attributes.Dir, int(owner.Uid), int(owner.Gid)); err != nil {
			return err
		}
		attributes.Sys.Credential = owner
	}

	k.mu.Lock() // record the PID before reap can process its exit
	defer k.mu.Unlock()

	process, err := os.StartProcess(path, append([]string{c.Program}, c.Args...), attributes)
	if err != nil {
		return err
	}
	k.pids, k.names[process.Pid] = append(k.pids, process.Pid), filepath.Base(c.Program)
	return process.Release()
}

func credentialOf(name string) (*syscall.Credential, error) {
	found, err := user.Lookup(name)
	if err != nil {
		return nil, err
	}
	uid, err := strconv.ParseUint(found.Uid, 10, 32)
	if err != nil {
		return nil, err
	}
	gid, err := strconv.ParseUint(found.Gid, 10, 32)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, err
}

// The timeout and polling interval for processes to react to SIGKILL or SIGSTOP.
const (
	signalTimeout = 10 * time.Second
	pollEvery     = time.Millisecond
)

// kill kills all processes: first the known process groups of the commands, and then any other descendants. It
// returns when all are reaped, because a server that restarts may mistake a zombie for a running instance.
func (k *supervisor) kill() error {
	for _, pid := range k.commands() {
		_ = syscall.Kill(-pid, syscall.SIGKILL) // the group may no longer exist
	}
	return until("end", func() (bool, error) {
		err := signalAll(syscall.SIGKILL)
		return k.reap(), err
	})
}

func (k *supervisor) stop(within time.Duration) error {
	deadline := time.After(within)
	pids := k.commands()
	slices.Reverse(pids)
	for _, pid := range pids {
		_ = syscall.Kill(pid, syscall.SIGTERM)
		for slices.Contains(k.commands(), pid) {
			select {
			case <-k.ended:
			case <-deadline:
				return errors.Join(fmt.Errorf("process %d did not exit within %v of SIGTERM", pid, within), k.kill())
			}
		}
	}
	return k.kill() // kill any remaining descendants
}

// pause sends SIGSTOP to all processes, and repeats until any newly started ones are stopped too.
func (k *supervisor) pause() error {
	return until("stop", func() (bool, error) {
		if err := signalAll(syscall.SIGSTOP); err != nil {
			return false, err
		}
		return allStopped()
	})
}

func until(what string, done func() (bool, error)) error {
	for began := time.Now(); time.Since(began) < signalTimeout; time.Sleep(pollEvery) {
		if ok, err := done(); ok || err != nil {
			return err
		}
	}
	return fmt.Errorf("processes did not %s within %v", what, signalTimeout)
}

func signalAll(s syscall.Signal) error {
	all, err := descendants()
	for _, p := range all {
		_ = syscall.Kill(p.PID, s) // the process may have exited
	}
	return err
}

func allStopped() (bool, error) {
	all, err := descendants()
	return len(all) > 0 && !slices.ContainsFunc(all, hasRunningThread), err
}
