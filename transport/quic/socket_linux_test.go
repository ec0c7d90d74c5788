package quic

import (
	"encoding/binary"

	"golang.org/x/sys/unix"
)

// segmentControlMessage returns the UDP_SEGMENT control message that splits a send into datagrams of the given size.
func segmentControlMessage(size int) []byte {
	message := make([]byte, 24)
	binary.NativeEndian.PutUint64(message, 16+2)
	binary.NativeEndian.PutUint32(message[8:], unix.IPPROTO_UDP)
	binary.NativeEndian.PutUint32(message[12:], unix.UDP_SEGMENT)
	binary.NativeEndian.PutUint16(message[16:], uint16(size))
	return message
}
