package quic

import (
	"encoding/binary"
	"strings"

	"golang.org/x/sys/unix"
)

// Linux doubles the requested buffer size to allow for its own overhead.
const (
	bufferFactor         = 2
	receiveBufferSetting = "net.core.rmem_max"
	sendBufferSetting    = "net.core.wmem_max"
)

// forceBuffers requests buffers beyond the kernel's limit, which requires CAP_NET_ADMIN.
func forceBuffers(fd int) {
	_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, BufferBytesWanted)
	_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_SNDBUFFORCE, BufferBytesWanted)
}

// segmentSize returns the GSO segment size in oob, or 0 for a single datagram.
func segmentSize(oob []byte) int {
	if field := segmentField(oob); field != nil {
		return int(binary.NativeEndian.Uint16(field))
	}
	return 0
}

// setSegmentSize changes the GSO segment size in oob, if it has one. A size of 0 means a single datagram.
func setSegmentSize(oob []byte, size int) {
	if field := segmentField(oob); field != nil {
		binary.NativeEndian.PutUint16(field, uint16(size))
	}
}

// segmentField returns the part of oob that holds the GSO segment size, or nil.
func segmentField(oob []byte) []byte {
	for len(oob) > 0 {
		header, data, rest, err := unix.ParseOneSocketControlMessage(oob)
		if err != nil {
			return nil
		}
		if header.Level == unix.IPPROTO_UDP && header.Type == unix.UDP_SEGMENT && len(data) >= 2 {
			return data
		}
		oob = rest
	}
	return nil
}

// joinedSize returns the GRO segment size in oob, or 0 for a single datagram.
func joinedSize(oob []byte) int {
	for len(oob) > 0 {
		header, data, rest, err := unix.ParseOneSocketControlMessage(oob)
		if err != nil {
			return 0
		}
		if header.Level == unix.IPPROTO_UDP && header.Type == unix.UDP_GRO && len(data) >= 4 {
			return int(binary.NativeEndian.Uint32(data))
		}
		oob = rest
	}
	return 0
}

// joinDatagrams enables UDP_GRO and reports whether it succeeded.
func joinDatagrams(fd int) bool {
	return unix.SetsockoptInt(fd, unix.IPPROTO_UDP, unix.UDP_GRO, 1) == nil
}

// inspect reads the socket's buffer sizes and GSO support into status.
func inspect(fd int, status *SocketStatus) (err error) {
	if status.ReceiveBufferBytes, err = unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF); err != nil {
		return err
	}
	if status.SendBufferBytes, err = unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_SNDBUF); err != nil {
		return err
	}
	_, err = unix.GetsockoptInt(fd, unix.IPPROTO_UDP, unix.UDP_SEGMENT)
	status.GSO = err == nil && !isLinux4()
	return nil
}

// isLinux4 reports whether the kernel is one of those that have GSO, but on which quic-go does not use it.
func isLinux4() bool {
	var name unix.Utsname
	return unix.Uname(&name) == nil && strings.HasPrefix(unix.ByteSliceToString(name.Release[:]), "4.")
}
