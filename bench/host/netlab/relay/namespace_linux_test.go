package relay

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/internal/need"
)

// The environment variable inNamespaceEnv is set if this process runs in new namespaces. If the kernel refused to
// create the namespaces, namespaceErrnoEnv holds the errno.
const (
	inNamespaceEnv    = "RAFTMARK_WIRE_INSIDE"
	namespaceErrnoEnv = "RAFTMARK_WIRE_REFUSED"
)

// TestMain runs the tests in new user and network namespaces, where creating devices needs no privileges. The test
// binary also runs as the relay process.
func TestMain(m *testing.M) {
	switch {
	case len(os.Args) > 1 && os.Args[1] == program.Wire:
		if err := Main(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	case os.Getenv(inNamespaceEnv) != "" || os.Getenv(namespaceErrnoEnv) != "":
		os.Exit(m.Run())
	default:
		err := reexec(inNamespaceEnv, "yes", &syscall.SysProcAttr{
			Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
			UidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}},
			GidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}},
			Pdeathsig:   syscall.SIGKILL,
		})
		if errno, ok := errors.AsType[syscall.Errno](err); ok && need.Refused(errno) {
			err = reexec(namespaceErrnoEnv, strconv.Itoa(int(errno)), nil)
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

// reexec re-executes this binary with an additional environment variable.
func reexec(variable, value string, attributes *syscall.SysProcAttr) error {
	runtime.LockOSThread() // the child is killed when the thread that started it exits
	defer runtime.UnlockOSThread()
	c := exec.Command("/proc/self/exe", os.Args[1:]...)
	c.Args[0] = os.Args[0]
	c.Env = append(os.Environ(), variable+"="+value)
	c.Stdin = os.Stdin
	c.Stdout = os.Stdout
	c.Stderr = os.Stderr
	c.SysProcAttr = attributes
	return c.Run()
}

// host is an emulated host: a network namespace with a TUN device, and a thread that runs in the namespace.
type host struct {
	Device
	calls chan func()
}

// runInNamespace calls f on the host's thread, so sockets that f creates belong to the host's namespace.
func (h host) runInNamespace(f func()) {
	done := make(chan struct{})
	h.calls <- func() { defer close(done); f() }
	<-done
}

// startHosts creates hosts 1 to n, each with a device and an address.
func startHosts(t testing.TB, n int) []host {
	t.Helper()
	if reason := os.Getenv(namespaceErrnoEnv); reason != "" {
		errno, _ := strconv.Atoi(reason)                       // TestMain set a valid number
		need.LabGranted(t, "namespaces", syscall.Errno(errno)) // skips or fails the test
	}

	var hosts []host
	for id := 1; id <= n; id++ {
		h := host{calls: make(chan func())}
		threadExited := make(chan struct{})
		go func() {
			defer close(threadExited)
			runtime.LockOSThread() // never unlocked: no other goroutine may run in this namespace
			for f := range h.calls {
				f()
			}
		}()
		t.Cleanup(func() { close(h.calls); <-threadExited })

		var err error
		h.runInNamespace(func() { h.Device, err = newDevice(id) })
		if errors.Is(err, errNoDevice) {
			need.LabGranted(t, "TUN devices", err)
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = h.File.Close() })
		hosts = append(hosts, h)
	}
	return hosts
}

var errNoDevice = errors.New("TUN devices are unavailable")

// newDevice moves the thread to a new network namespace, and creates a device there.
func newDevice(id int) (Device, error) {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return Device{}, fmt.Errorf("%w: %w", errNoDevice, err)
	}
	device, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return Device{}, fmt.Errorf("%w: /dev/net/tun: %w", errNoDevice, err)
	}
	d := Device{Host: id, File: os.NewFile(uintptr(device), "tun")}
	request, err := unix.NewIfreq("eth0")
	if err != nil {
		return d, err
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	if err := unix.IoctlIfreq(device, unix.TUNSETIFF, request); err != nil {
		return d, fmt.Errorf("%w: %w", errNoDevice, err)
	}
	return d, configureInterfaces(id)
}

// configureInterfaces assigns the host's address to eth0, and brings up eth0 and lo.
func configureInterfaces(id int) (err error) {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(socket) }()

	ioctl := func(name string, command uint, fill func(*unix.Ifreq)) {
		request, ioctlErr := unix.NewIfreq(name)
		if ioctlErr == nil {
			fill(request)
			ioctlErr = unix.IoctlIfreq(socket, command, request)
		}
		err = errors.Join(err, ioctlErr)
	}

	setUpFlags := func(r *unix.Ifreq) { r.SetUint16(unix.IFF_UP | unix.IFF_RUNNING) }
	ioctl("lo", unix.SIOCSIFFLAGS, setUpFlags)
	setAddress := func(r *unix.Ifreq) { _ = r.SetInet4Addr([]byte{10, 77, 0, byte(id)}) } // cannot fail with 4 bytes
	ioctl("eth0", unix.SIOCSIFADDR, setAddress)
	ioctl("eth0", unix.SIOCSIFNETMASK, func(r *unix.Ifreq) { _ = r.SetInet4Addr([]byte{255, 255, 255, 0}) })
	ioctl("eth0", unix.SIOCSIFFLAGS, setUpFlags)
	return err
}

// hostAddress returns the host's IP address with the listener's port.
func hostAddress(host int, listener string) string {
	return fmt.Sprintf("10.77.0.%d%s", host, listener[strings.LastIndexByte(listener, ':'):])
}
