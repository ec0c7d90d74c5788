package tcp

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/transport/internal/congestion"
)

// Files that list the available congestion control algorithms, and those allowed for unprivileged users.
const (
	congestionAvailable = "/proc/sys/net/ipv4/tcp_available_congestion_control"
	congestionAllowed   = "/proc/sys/net/ipv4/tcp_allowed_congestion_control"
)

// setCongestion returns a Control function for net.Dialer and net.ListenConfig that sets TCP_CONGESTION.
func setCongestion(name string) func(network, address string, c syscall.RawConn) error {
	if name == "" {
		return nil
	}
	return func(_, _ string, c syscall.RawConn) error {
		var failed error
		if err := c.Control(func(fd uintptr) { failed = selectCongestion(int(fd), name) }); err != nil {
			return err
		}
		if failed != nil {
			return fmt.Errorf("Congestion = %q: %w", name, failed)
		}
		return nil
	}
}

// CheckCongestion returns an error if this process cannot select the congestion control algorithm. The error lists the
// alternatives. "" is the kernel's default.
func CheckCongestion(name string) error {
	if name == "" {
		return nil
	}
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("create a socket: %w", err)
	}
	return errors.Join(selectCongestion(fd, name), unix.Close(fd))
}

func selectCongestion(fd int, name string) error {
	failed := unix.SetsockoptString(fd, unix.IPPROTO_TCP, unix.TCP_CONGESTION, name)
	if failed == nil {
		return nil
	}

	file := congestionAvailable
	whose := "this kernel has"
	fix := "if it is a module, run: sudo modprobe tcp_" + name
	if errors.Is(failed, unix.EPERM) {
		file = congestionAllowed
		whose = "this user may choose"
		fix = "see net.ipv4.tcp_allowed_congestion_control"
	}

	names, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("want an algorithm that %s (%w); %s", whose, failed, fix)
	}

	list := strings.Join(strings.Fields(string(names)), ", ")
	return refusedCongestion{fmt.Sprintf("want one that %s: %s; %s", whose, list, fix), failed}
}

// refusedCongestion wraps the errno without its text, which speaks of a missing file.
type refusedCongestion struct {
	text  string
	errno error
}

func (r refusedCongestion) Error() string { return r.text }

func (r refusedCongestion) Unwrap() error { return r.errno }

// congestionOf returns a socket's congestion control algorithm, or "" if it is closed.
func congestionOf(conn syscall.Conn) (name string) {
	_ = control(conn, func(fd int) (err error) {
		name, err = unix.GetsockoptString(fd, unix.IPPROTO_TCP, unix.TCP_CONGESTION)
		return err
	})
	return strings.TrimRight(name, "\x00")
}

// setUserTimeout makes the kernel close conn if sent data stays unacknowledged for d.
func setUserTimeout(conn *net.TCPConn, d time.Duration) error {
	return control(conn, func(fd int) error {
		return unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(max(1, d.Milliseconds())))
	})
}

// segmentsOf returns the kernel's counters for conn, or zero if it is closed.
func segmentsOf(conn *net.TCPConn) (s segments) {
	_ = control(conn, func(fd int) error {
		info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		if err == nil {
			s = segments{sent: uint64(info.Segs_out), received: uint64(info.Segs_in), again: uint64(info.Total_retrans)}
		}
		return err
	})
	return s
}

// sampleOf returns the kernel's view of the sending side of conn, or zero if it is closed.
func sampleOf(conn *net.TCPConn) (s congestion.Sample) {
	_ = control(conn, func(fd int) error {
		info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		if err == nil {
			s = congestion.Sample{
				Window:       uint64(info.Snd_cwnd) * uint64(info.Snd_mss),
				Sent:         info.Bytes_sent,
				Lost:         info.Bytes_retrans,
				RoundTrip:    time.Duration(info.Rtt) * time.Microsecond,
				Waiting:      info.Notsent_bytes > 0,
				RoundTripMin: time.Duration(info.Min_rtt) * time.Microsecond,
			}
		}
		return err
	})

	return s
}

func control(conn syscall.Conn, f func(fd int) error) error {
	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	if err := raw.Control(func(fd uintptr) { failed = f(int(fd)) }); err != nil {
		return err
	}
	return failed
}
