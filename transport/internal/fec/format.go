package fec

import (
	"encoding/binary"
	"time"

	"github.com/klauspost/reedsolomon"
)

const (
	// Overhead is the number of bytes by which a datagram exceeds the largest packet in it.
	Overhead = 11
	// PacketBytesMax is the size of the largest packet that can be protected. It is quic-go's maximum.
	PacketBytesMax = 1452
	// datagramBytesMin is the UDP payload that every QUIC path carries (RFC 9000 §14).
	datagramBytesMin = 1200

	// windowMax is the maximum number of packets in one sum. The Cauchy matrix has that many columns.
	windowMax = 128
	// symbolBytesMax is the size of the largest symbol with its padding.
	symbolBytesMax = (lengthBytes + PacketBytesMax + vectorBytes - 1) / vectorBytes * vectorBytes
	lengthBytes    = 2
	vectorBytes    = 32 // the arithmetic is fastest on multiples of this size

	// stampUnit is the unit of the send time, which wraps around after 16 s.
	stampUnit = 250 * time.Microsecond
)

// Values of a datagram's first byte.
const (
	kindSource = 0x10
	kindProbe  = 0x12
	kindRepair = 0x14
	// flagCongested reports that the opposite direction is congested.
	flagCongested = 0x01
)

// header is the start of a datagram. A repair datagram has count and row instead of stamp and largest.
type header struct {
	kind           byte
	congested      bool
	epoch          uint16
	number         uint32
	stamp, largest uint16
	count, row     byte
}

func (h header) append(dst []byte) []byte {
	if h.congested {
		dst = append(dst, h.kind|flagCongested)
	} else {
		dst = append(dst, h.kind)
	}
	dst = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(dst, h.epoch), h.number)
	if h.kind == kindRepair {
		return append(dst, h.count, h.row)
	}
	return binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(dst, h.stamp), h.largest)
}

// parse splits a datagram into its header and its packet or sum. ok is false if it is not a valid FEC datagram.
func parse(datagram []byte) (h header, body []byte, ok bool) {
	if len(datagram) <= Overhead || len(datagram) > Overhead+PacketBytesMax {
		return h, nil, false
	}
	h.kind = datagram[0] &^ flagCongested
	h.congested = datagram[0]&flagCongested != 0
	h.epoch, h.number = binary.BigEndian.Uint16(datagram[1:]), binary.BigEndian.Uint32(datagram[3:])
	if h.kind == kindRepair {
		h.count, h.row = datagram[7], datagram[8]
		return h, datagram[Overhead-lengthBytes:], h.count >= 1 && h.count <= windowMax
	}
	h.stamp, h.largest = binary.BigEndian.Uint16(datagram[7:]), binary.BigEndian.Uint16(datagram[9:])
	return h, datagram[Overhead:], h.kind == kindSource || h.kind == kindProbe
}

// WrapProbe returns the datagram for a path MTU probe, for a sender without an [Encoder].
func WrapProbe(packet []byte) []byte { return append(header{kind: kindProbe}.append(nil), packet...) }

// Unwrap returns the packet in a datagram, for a receiver without a [Decoder]. It returns nil for a repair datagram,
// and the datagram itself if that has no FEC header.
func Unwrap(datagram []byte) []byte {
	switch h, body, ok := parse(datagram); {
	case !ok:
		return datagram
	case h.kind == kindRepair:
		return nil
	default:
		return body
	}
}

// symbol is a packet as it enters a sum: its length, its bytes, and zeros up to a multiple of vectorBytes.
type symbol []byte

func (s *symbol) set(packet []byte) {
	b := append(binary.BigEndian.AppendUint16((*s)[:0], uint16(len(packet))), packet...)
	*s = append(b, make([]byte, -len(b)&(vectorBytes-1))...)
}

func (s symbol) size() int { return int(binary.BigEndian.Uint16(s)) }

func (s symbol) packet() []byte { return s[lengthBytes : lengthBytes+s.size()] }

// addTimes adds c times b to sum in GF(256), with SIMD instructions where available.
func addTimes(c byte, b, sum []byte) { reedsolomon.LowLevel{}.GalMulSliceXor(c, b, sum) }

// coefficient returns a packet's weight in a sum. It is an element of a Cauchy matrix, whose square submatrices are all
// invertible: any n sums over the same n missing packets determine them.
func coefficient(row byte, number uint32) byte {
	return reedsolomon.Inv((row | windowMax) ^ byte(number%windowMax))
}

func stampOf(now time.Duration) uint16 { return uint16(now / stampUnit) }

// after returns by how many packets a follows b. Numbers wrap around.
func after(a, b uint32) int { return int(int32(a - b)) }
