package netlab

import (
	"errors"
	"fmt"
	"net"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Forget destroys a host's TCP connections, as a host failure would. Otherwise the kernel would keep retransmitting the
// data of a killed process. Destroying a connection sends a reset, so disconnect the host first.
func (l *Lab) Forget(host int) error {
	return l.On(host, func() error {
		sockets, err := netlink.SocketDiagTCP(unix.AF_INET)
		if err != nil {
			return fmt.Errorf("list the connections of host %d: %w", host, err)
		}

		for _, s := range sockets {
			if s.ID.Destination.IsUnspecified() || s.ID.Source.IsLoopback() {
				continue // a listener, or a connection within the host
			}
			err := netlink.SocketDestroy(&net.TCPAddr{IP: s.ID.Source, Port: int(s.ID.SourcePort)},
				&net.TCPAddr{IP: s.ID.Destination, Port: int(s.ID.DestinationPort)})
			if err != nil && !errors.Is(err, unix.ENOENT) { // ENOENT: the connection has already closed
				return fmt.Errorf("close a connection of host %d: %w", host, err)
			}
		}

		return nil
	})
}

// CanForget returns an error if the kernel does not support [Lab.Forget]. It probes with a loopback connection of its
// own, so the caller must be [Inside].
func CanForget() error { return canForget(netlink.SocketDestroy) }

func canForget(destroy func(local, remote net.Addr) error) error {
	if err := Ready(); err != nil {
		return err
	}

	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("probe the kernel: %w", err)
	}
	defer func() { _ = listener.Close() }()

	conn, err := net.Dial("tcp4", listener.Addr().String())
	if err != nil {
		return fmt.Errorf("probe the kernel: %w", err)
	}
	defer func() { _ = conn.Close() }()

	if err := destroy(conn.LocalAddr(), conn.RemoteAddr()); err != nil {
		return fmt.Errorf("close the TCP connections of a lost host: %w; this needs a kernel with "+
			"CONFIG_INET_DIAG_DESTROY (Docker Desktop's has none): use another kernel, or the fault leader-isolate", err)
	}
	return nil
}
