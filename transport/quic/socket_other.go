//go:build !linux

package quic

import "golang.org/x/sys/unix"

const (
	bufferFactor         = 1
	receiveBufferSetting = "kern.ipc.maxsockbuf"
	sendBufferSetting    = "kern.ipc.maxsockbuf"
)

func forceBuffers(int) {}

// segmentSize returns 0, because GSO is not supported.
func segmentSize([]byte) int { return 0 }

func setSegmentSize([]byte, int) {}

// joinedSize returns 0, because GRO is not supported.
func joinedSize([]byte) int { return 0 }

func joinDatagrams(int) bool { return false }

// inspect reads the socket's buffer sizes into status.
func inspect(fd int, status *SocketStatus) (err error) {
	if status.ReceiveBufferBytes, err = unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF); err != nil {
		return err
	}
	status.SendBufferBytes, err = unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_SNDBUF)
	return err
}
