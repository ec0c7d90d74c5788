package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
)

// FrameVersion is the version of the frame's header.
const FrameVersion = 1

// HeaderBytes is the length of a frame's header.
const HeaderBytes = 12

const (
	magic0, magic1 = 'r', 'm'
	checkedBytes   = 8 // header bytes covered by the checksum
)

// ErrFormat is wrapped by all errors about malformed input.
var ErrFormat = errors.New("malformed frame")

// ErrVersion means that a frame has an unsupported version. It does not wrap ErrFormat, as the frame may be valid.
var ErrVersion = errors.New("unsupported frame version")

// Kind is the type of a frame.
type Kind uint8

const (
	// KindHello carries a [Hello].
	KindHello Kind = 1
	// KindHandshakeReply carries a [HandshakeReply].
	KindHandshakeReply Kind = 2
	// KindMessages carries messages.
	KindMessages Kind = 3
	// KindKeepAlive is an empty frame that shows that its sender is alive.
	KindKeepAlive Kind = 4
	// KindCompressed carries compressed messages; see [Decompress]. It needs FeatureCompression.
	KindCompressed Kind = 5
)

// String returns the kind's name.
func (k Kind) String() string {
	switch k {
	case KindHello:
		return "hello"
	case KindHandshakeReply:
		return "welcome"
	case KindMessages:
		return "messages"
	case KindKeepAlive:
		return "keep-alive"
	case KindCompressed:
		return "compressed"
	default:
		return fmt.Sprintf("Kind(%d)", uint8(k))
	}
}

// Frame is a frame that was read and verified.
type Frame struct {
	Kind    Kind
	Payload []byte
}

// castagnoli is the CRC32C table. It is shared with package crc32 and must not be modified.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// putHeader writes the frame header to the start of the first slice. The payload is the remainder of that slice,
// followed by the additional slices.
func putHeader(kind Kind, first []byte, payloadBytes int, more [][]byte) {
	first[0], first[1], first[2], first[3] = magic0, magic1, FrameVersion, byte(kind)
	binary.LittleEndian.PutUint32(first[4:], uint32(payloadBytes))
	sum := crc32.Update(0, castagnoli, first[:checkedBytes])
	sum = crc32.Update(sum, castagnoli, first[HeaderBytes:])
	for _, part := range more {
		sum = crc32.Update(sum, castagnoli, part)
	}
	binary.LittleEndian.PutUint32(first[8:], sum)
}

// AppendFrame appends a frame to dst. It copies the payload, so use an [Encoder] for large payloads.
func AppendFrame(dst []byte, kind Kind, payload []byte) []byte {
	start := len(dst)
	dst = append(dst, make([]byte, HeaderBytes)...)
	dst = append(dst, payload...)
	putHeader(kind, dst[start:], len(payload), nil)
	return dst
}

// KeepAlive returns a new keep-alive frame.
func KeepAlive() []byte { return AppendFrame(nil, KindKeepAlive, nil) }

// header is a frame header whose checksum is not verified yet.
type header struct {
	kind   Kind
	length int
	sum    uint32
}

// parseHeader validates a header, except for its checksum. src must hold at least HeaderBytes.
func parseHeader(src []byte, payloadBytesMax int) (header, error) {
	if src[0] != magic0 || src[1] != magic1 {
		return header{}, fmt.Errorf("%w: magic %#02x%02x", ErrFormat, src[0], src[1])
	}
	if src[2] != FrameVersion {
		return header{}, fmt.Errorf("%w: %d, want %d", ErrVersion, src[2], FrameVersion)
	}

	h := header{kind: Kind(src[3]), sum: binary.LittleEndian.Uint32(src[8:])}
	if h.kind < KindHello || h.kind > KindCompressed {
		return header{}, fmt.Errorf("%w: kind %d", ErrFormat, src[3])
	}

	length := binary.LittleEndian.Uint32(src[4:])
	if h.kind == KindKeepAlive {
		payloadBytesMax = 0
	}
	if uint64(length) > uint64(payloadBytesMax) {
		return header{}, fmt.Errorf("%w: %v frame of %d bytes, at most %d", ErrFormat, h.kind, length, payloadBytesMax)
	}

	h.length = int(length)
	return h, nil
}

// check verifies the checksum of frame, which holds the header and the payload.
func (h header) check(frame []byte) error {
	sum := crc32.Update(0, castagnoli, frame[:checkedBytes])
	sum = crc32.Update(sum, castagnoli, frame[HeaderBytes:])
	if sum != h.sum {
		return fmt.Errorf("%w: checksum of a %v frame of %d bytes", ErrFormat, h.kind, h.length)
	}
	return nil
}

// uvarints decodes a sequence of unsigned varints. After a decoding error, the failed field stays set.
type uvarints struct {
	src    []byte
	failed bool
}

func (u *uvarints) next() uint64 {
	// Fast path: most numbers are small, and decoding spends most of its time here.
	if len(u.src) > 0 && u.src[0] < 0x80 {
		value := uint64(u.src[0])
		u.src = u.src[1:]
		return value
	}
	value, n := binary.Uvarint(u.src)
	if n <= 0 {
		u.failed = true
		u.src = nil
		return 0
	}
	u.src = u.src[n:]
	return value
}

// bytes returns the next n bytes, and fails if n exceeds bytesMax. The result aliases the source.
func (u *uvarints) bytes(n uint64, bytesMax int) []byte {
	if u.failed || n > uint64(bytesMax) || n > uint64(len(u.src)) {
		u.failed = true
		u.src = nil
		return nil
	}
	b := u.src[:n:n]
	u.src = u.src[n:]
	return b
}
