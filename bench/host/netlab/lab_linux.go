package netlab

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
)

// Lab is a set of emulated hosts and the packet relay that connects them. It is safe for concurrent use.
type Lab struct {
	// Wire relays the packets.
	Wire *relay.Wire
	subnet
	hosts int // see Options.Hosts

	mu         sync.RWMutex     // read-locked while a thread is in a host's namespace
	namespaces map[int]*os.File // by host
}

// Open creates the hosts and starts the packet relay. [Inside] must be true.
func Open(o Options) (*Lab, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	if err := Ready(); err != nil {
		return nil, err
	}

	l := &Lab{hosts: o.Hosts, namespaces: map[int]*os.File{}}
	devices, err := l.makeHosts(o)
	defer func() {
		for _, d := range devices { // the relay process has its own descriptors
			_ = d.File.Close()
		}
	}()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("create the hosts of the network lab: %w", err), l.Close())
	}
	if l.Wire, err = relay.Start(o.Executable, devices, o.Plan); err != nil {
		return nil, errors.Join(fmt.Errorf("start the packet relay: %w", err), l.Close())
	}

	return l, nil
}

// makeHosts creates all hosts on one thread, which then returns to its original namespace.
func (l *Lab) makeHosts(o Options) (devices []relay.Device, err error) {
	own, err := l.makeDevice(ClientHost, o.RetransmitMin)
	if err != nil {
		return nil, err
	}
	devices = append(devices, relay.Device{Host: ClientHost, File: own})
	err = onLockedThread(func() error {
		for _, host := range o.otherHosts() {
			if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
				return fmt.Errorf("host %d: create a network namespace: %w", host, err)
			}
			here, err := os.Open(threadNamespace)
			if err != nil {
				return err
			}
			l.namespaces[host] = here
			device, err := l.makeDevice(host, o.RetransmitMin)
			if err != nil {
				return fmt.Errorf("host %d: %w", host, err)
			}
			devices = append(devices, relay.Device{Host: host, File: device})
		}

		return nil
	})

	return devices, err
}

// otherHosts returns the hosts that need a network namespace of their own.
func (o Options) otherHosts() (hosts []int) {
	for host := 1; host <= o.Hosts; host++ {
		hosts = append(hosts, host)
	}
	for index := 1; index <= o.ExtraClientHosts; index++ {
		hosts = append(hosts, ClientHostOf(index))
	}
	return hosts
}

// threadNamespace is the network namespace of the calling thread.
const threadNamespace = "/proc/thread-self/ns/net"

// onLockedThread runs a function on a locked OS thread, and then restores the thread's network namespace.
func onLockedThread(do func() error) error {
	runtime.LockOSThread()
	home, err := os.Open(threadNamespace)
	if err != nil {
		runtime.UnlockOSThread()
		return err
	}
	defer func() { _ = home.Close() }()
	err = do()
	if back := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); back != nil {
		return errors.Join(err, fmt.Errorf("return to the network namespace: %w", back)) // the thread stays locked
	}
	runtime.UnlockOSThread()
	return err
}

// Hosts returns the number of hosts, excluding the client hosts.
func (l *Lab) Hosts() int { return l.hosts }

// On calls the function do on a thread in a host's namespace. Sockets and processes created on that thread belong to
// the host.
func (l *Lab) On(host int, do func() error) error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	namespace := l.namespaces[host]
	if namespace == nil {
		return fmt.Errorf("host %d: the lab has only %d hosts", host, l.hosts)
	}
	return onLockedThread(func() error {
		if err := unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err != nil {
			return fmt.Errorf("enter host %d: %w", host, err)
		}
		return do()
	})
}

// Start starts a process on a host, from the calling thread. Its sockets and its children belong to that host.
func (l *Lab) Start(host int, cmd *exec.Cmd) error { return l.On(host, cmd.Start) }

// Dial connects to an address from within a host's network namespace.
func (l *Lab) Dial(ctx context.Context, host int, network, address string) (conn net.Conn, err error) {
	err = l.On(host, func() error {
		conn, err = (&net.Dialer{}).DialContext(ctx, network, address)
		return err
	})
	return conn, err
}

// SocketsOn returns a [net.Dialer.Control] function that replaces each TCP socket with one in a host's namespace.
// Unlike [Lab.Dial], it needs no thread while a connection is being opened, so a load can open thousands at once.
func (l *Lab) SocketsOn(host int) func(network, address string, socket syscall.RawConn) error {
	return func(_, _ string, socket syscall.RawConn) error {
		return l.On(host, func() error {
			there, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
			if err != nil {
				return fmt.Errorf("create a socket on host %d: %w", host, err)
			}
			controlErr := socket.Control(func(here uintptr) { err = unix.Dup3(there, int(here), unix.O_CLOEXEC) })
			return errors.Join(controlErr, err, unix.Close(there))
		})
	}
}

// Close stops the packet relay and releases the namespaces. Each namespace is destroyed when its last process exits.
func (l *Lab) Close() error {
	var errs []error
	if l.Wire != nil {
		errs = append(errs, l.Wire.Close())
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, namespace := range l.namespaces {
		errs = append(errs, namespace.Close())
	}
	l.namespaces = nil
	return errors.Join(errs...)
}
