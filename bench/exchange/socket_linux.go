package exchange

import (
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// sockets describes this process's TCP connections and UDP sockets. It queries the kernel rather than the transports,
// because the effective settings can differ from the requested ones.
func sockets() []Socket {
	entries, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return nil
	}

	var found []Socket
	for _, entry := range entries {
		fd, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if s, ok := socketAt(fd); ok {
			found = append(found, s)
		}
	}

	return found
}

// socketAt describes fd if it is a UDP socket or a connected TCP socket.
func socketAt(fd int) (s Socket, ok bool) {
	domain, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DOMAIN)
	if err != nil || (domain != unix.AF_INET && domain != unix.AF_INET6) {
		return s, false
	}

	kind, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE)
	if err != nil {
		return s, false
	}

	s.SendBufferBytes, _ = unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_SNDBUF)
	s.ReceiveBufferBytes, _ = unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF)
	if kind == unix.SOCK_DGRAM {
		s.Network = "udp"
		return s, true
	}
	if _, err := unix.Getpeername(fd); err != nil || kind != unix.SOCK_STREAM {
		return s, false // skip listening sockets
	}

	s.Network = "tcp"
	s.Congestion, _ = unix.GetsockoptString(fd, unix.IPPROTO_TCP, unix.TCP_CONGESTION)
	if info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
		s.SegmentBytes = int(info.Snd_mss)
		s.PathMTU = int(info.Pmtu)
	}
	return s, true
}

// bufferLimits returns net.core.wmem_max and rmem_max, or 0 for a value that cannot be read.
func bufferLimits() (send, receive int) {
	read := func(name string) int {
		text, err := os.ReadFile("/proc/sys/net/core/" + name)
		if err != nil {
			return 0
		}
		n, err := strconv.Atoi(strings.TrimSpace(string(text)))
		if err != nil {
			return 0
		}
		return n
	}
	return read("wmem_max"), read("rmem_max")
}

const tcpOffload = "TSO and GRO of the kernel"
