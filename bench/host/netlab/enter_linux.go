package netlab

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/program"
)

// insideEnv is the environment variable that names the network namespace in which [Enter] was called.
const insideEnv = "RAFTMARK_LAB"

// proxyVariable matches the environment variables that [Enter] removes, because the lab cannot reach a proxy.
var proxyVariable = regexp.MustCompile(`(?i)^(https?|all|grpc|socks)_proxy=`)

// Inside reports whether this process was started by [Enter], and can therefore configure its network.
func Inside() bool {
	outside := os.Getenv(insideEnv)
	here, err := os.Readlink(threadNamespace)
	return outside != "" && err == nil && here != outside
}

// Ready returns an error if this process cannot create an emulated network. It also brings up the loopback device.
func Ready() error {
	if !Inside() {
		return errors.New("this process has not entered the network lab: call bench.EnterLab first")
	}
	if err := loopbackUp(); err != nil {
		return fmt.Errorf("bring loopback up: %w%s", err, refusalHint(err))
	}
	return checkDevice()
}

// Available returns an error if this host does not allow the network lab. It does not enter the lab.
func Available() error {
	if Inside() {
		return Ready()
	}
	// The path cannot exist, so the child exits after it has created its namespaces.
	_, err := syscall.ForkExec(os.DevNull+"/probe", nil, &syscall.ProcAttr{Sys: namespaces()})
	if errors.Is(err, unix.ENOTDIR) {
		// AppArmor lets a user create the namespaces, but not configure them.
		restricted, _ := os.ReadFile("/proc/sys/kernel/apparmor_restrict_unprivileged_userns")
		if os.Geteuid() == 0 || !strings.HasPrefix(string(restricted), "1") {
			return checkDevice()
		}
		err = unix.EPERM
	}
	return fmt.Errorf("create namespaces for the network lab: %w%s", err, refusalHint(err))
}

func checkDevice() error {
	device, err := os.OpenFile(tunPath, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("%w%s", err, deviceHint(err))
	}
	return device.Close()
}

// Enter re-executes this program in new namespaces, with the same arguments and standard streams. It forwards signals
// to the child, and returns its exit code.
func Enter() (code int, err error) {
	path, err := program.Path()
	if err != nil {
		return 0, err
	}

	cmd := program.Pin(exec.Command(path, os.Args[1:]...))
	cmd.Args[0] = os.Args[0]
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr

	here, err := os.Readlink(threadNamespace)
	if err != nil {
		return 0, err
	}
	cmd.Env = append(slices.DeleteFunc(os.Environ(), proxyVariable.MatchString), insideEnv+"="+here)
	cmd.SysProcAttr = namespaces()

	// The child gets its parent-death signal when the thread that started it exits.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()

	signals := make(chan os.Signal, 8)
	passed := []os.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGQUIT, syscall.SIGTSTP}
	if !signal.Ignored(syscall.SIGHUP) { // respect nohup
		passed = append(passed, syscall.SIGHUP)
	}

	signal.Notify(signals, passed...)
	defer func() { signal.Stop(signals); close(signals) }()

	if err := cmd.Start(); err != nil {
		return 0, fmt.Errorf("create namespaces for the network lab: %w%s", err, refusalHint(err))
	}

	go func() {
		for s := range signals {
			_ = cmd.Process.Signal(s) // the child may have exited
			if s == syscall.SIGTSTP { // job control must stop and resume both processes
				_ = syscall.Kill(os.Getpid(), syscall.SIGSTOP)
				_ = cmd.Process.Signal(syscall.SIGCONT)
			}
		}
	}()

	var exit *exec.ExitError
	if err := cmd.Wait(); err != nil && !errors.As(err, &exit) {
		return 0, err
	}
	if status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return 128 + int(status.Signal()), nil
	}
	return cmd.ProcessState.ExitCode(), nil
}

// namespaces returns the process attributes that create the emulated network's namespaces. Root stays in its user
// namespace and keeps its privileges. Other users get a new user namespace in which they keep their IDs and may
// configure networks.
func namespaces() *syscall.SysProcAttr {
	attr := &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNET,
		Pdeathsig:  syscall.SIGTERM,
		Setpgid:    true, // Ctrl-C reaches the child only once, through this process
	}
	if os.Geteuid() == 0 {
		return attr
	}
	attr.Cloneflags |= syscall.CLONE_NEWUSER
	attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getuid(), HostID: os.Getuid(), Size: 1}}
	attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getgid(), HostID: os.Getgid(), Size: 1}}
	attr.AmbientCaps = []uintptr{unix.CAP_NET_ADMIN, unix.CAP_SYS_ADMIN}
	return attr
}

// refusalHint returns advice for changing the setting that prevents this user from creating namespaces.
func refusalHint(err error) string {
	if !errors.Is(err, unix.EPERM) && !errors.Is(err, unix.EACCES) && !errors.Is(err, unix.ENOSPC) &&
		!errors.Is(err, unix.EINVAL) {
		return ""
	}

	for _, s := range []struct{ file, refuses, allow string }{
		{"kernel/apparmor_restrict_unprivileged_userns", "1", "0"},
		{"kernel/unprivileged_userns_clone", "0", "1"},
		{"user/max_user_namespaces", "0", "10000"},
	} {
		if text, err := os.ReadFile("/proc/sys/" + s.file); err == nil && strings.TrimSpace(string(text)) == s.refuses {
			return fmt.Sprintf("; to allow it, run: sudo sysctl -w %s=%s",
				strings.ReplaceAll(s.file, "/", "."), s.allow)
		}
	}

	return "; start a container with --cap-add SYS_ADMIN --cap-add NET_ADMIN --device /dev/net/tun"
}

// deviceHint returns advice for making /dev/net/tun usable.
func deviceHint(err error) string {
	switch {
	case errors.Is(err, unix.ENOENT):
		return "; load its module with: sudo modprobe tun; start a container with --device /dev/net/tun"
	case errors.Is(err, unix.EACCES), errors.Is(err, unix.EPERM):
		return "; to allow it, run: sudo chmod 666 /dev/net/tun"
	}
	return ""
}
