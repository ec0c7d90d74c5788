package kv

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// Op is the operation of a command. Its values are part of the log format.
type Op uint8

// The operations. The package comment lists their replies.
const (
	OpGet    Op = 1
	OpSet    Op = 2
	OpDel    Op = 3
	OpExists Op = 4
	OpIncr   Op = 5
	OpMGet   Op = 6
	OpCAS    Op = 7
	// OpOpenSession opens a session. OpSession appears only in encoded commands, where it wraps a command that belongs to
	// a session.
	OpOpenSession Op = 8
	OpSession     Op = 9
)

// String returns the operation's name in the Redis protocol.
func (o Op) String() string {
	names := [...]string{
		OpGet:         "GET",
		OpSet:         "SET",
		OpDel:         "DEL",
		OpExists:      "EXISTS",
		OpIncr:        "INCR",
		OpMGet:        "MGET",
		OpCAS:         "CAS",
		OpOpenSession: "OPENSESSION",
		OpSession:     "SESSION",
	}
	if int(o) < len(names) && names[o] != "" {
		return names[o]
	}

	return fmt.Sprintf("Op(%d)", uint8(o))
}

// Flags are the options of Set.
type Flags uint8

const (
	// FlagNX sets the key only if it does not exist.
	FlagNX Flags = 1 << 0
	// FlagXX sets the key only if it exists.
	FlagXX Flags = 1 << 1
	// FlagGet replies with the old value.
	FlagGet Flags = 1 << 2

	flagsAll = FlagNX | FlagXX | FlagGet
)

// commandVersion is the first byte of every command.
const commandVersion = 1

// Kind identifies this package's state machines and their command version. Nodes compare it during the handshake.
const Kind = "kv/" + string(rune('0'+commandVersion))

// ErrCommand is wrapped by every error of Command.Decode.
var ErrCommand = errors.New("malformed command")

// Command is a decoded command. The Append functions show which fields each operation uses. Its slices alias the
// decoded buffer.
type Command struct {
	// Session is the ID of the command's session, or 0. Seq is its sequence number, and Ack the lowest sequence number
	// whose reply the client has not received. Invariant: Ack <= Seq.
	Session  uint64
	Seq, Ack uint64

	Op    Op
	Flags Flags
	Key   []byte
	Value []byte   // for Set, and the new value for CAS
	Old   []byte   // for CAS
	Keys  [][]byte // for Del, Exists and MGet
}

// framingBytes covers the header and three lengths of a single-key command in nearly all cases. Encoders reserve it up
// front, so that appending a command to nil takes one allocation.
const framingBytes = 3 + 3*4

func appendHeader(dst []byte, op Op) []byte { return append(dst, commandVersion, byte(op)) }

func appendBytes(dst, b []byte) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(b))), b...)
}

func appendKeys(dst []byte, op Op, keys [][]byte) []byte {
	dst = binary.AppendUvarint(appendHeader(dst, op), uint64(len(keys)))
	for _, key := range keys {
		dst = appendBytes(dst, key)
	}
	return dst
}

// The encoders append a command to dst and return the extended slice. They validate nothing: an oversized command gets
// an Error reply when it is applied.

// AppendGet appends a command that returns the value of key.
func AppendGet(dst, key []byte) []byte { return appendBytes(appendHeader(dst, OpGet), key) }

// AppendSet appends a command that sets key to value, subject to flags.
func AppendSet(dst, key, value []byte, flags Flags) []byte {
	dst = slices.Grow(dst, len(key)+len(value)+framingBytes)
	return appendBytes(appendBytes(append(appendHeader(dst, OpSet), byte(flags)), key), value)
}

// AppendDel appends a command that deletes the keys.
func AppendDel(dst []byte, keys ...[]byte) []byte { return appendKeys(dst, OpDel, keys) }

// AppendExists appends a command that counts how many of the keys exist.
func AppendExists(dst []byte, keys ...[]byte) []byte { return appendKeys(dst, OpExists, keys) }

// AppendIncr appends a command that increments the decimal number at key. A missing key counts as 0.
func AppendIncr(dst, key []byte) []byte { return appendBytes(appendHeader(dst, OpIncr), key) }

// AppendMGet appends a command that returns the values of the keys.
func AppendMGet(dst []byte, keys ...[]byte) []byte { return appendKeys(dst, OpMGet, keys) }

// AppendCAS appends a compare-and-swap: it sets key to value if the current value is old.
func AppendCAS(dst, key, old, value []byte) []byte {
	dst = slices.Grow(dst, len(key)+len(old)+len(value)+framingBytes)
	return appendBytes(appendBytes(appendBytes(appendHeader(dst, OpCAS), key), old), value)
}

// AppendOpenSession appends a command that opens a session and returns its ID.
func AppendOpenSession(dst []byte) []byte { return appendHeader(dst, OpOpenSession) }

// AppendSession appends a session command that wraps inner, an encoded command. The state machine executes it at most
// once for the given session ID and sequence number, and a retry gets the same reply. ack declares that the client has
// received the replies to all sequence numbers below ack and will not retry those commands. inner must not be a session
// command. Appending inner to AppendSession(dst, id, seq, ack, nil) gives the same bytes.
func AppendSession(dst []byte, id, seq, ack uint64, inner []byte) []byte {
	dst = binary.AppendUvarint(appendHeader(dst, OpSession), id)
	dst = binary.AppendUvarint(binary.AppendUvarint(dst, seq), ack)
	return append(dst, inner...)
}

// Decode decodes src, which must contain exactly one command, into c. It reuses c.Keys and overwrites the other fields.
func (c *Command) Decode(src []byte) error {
	op, err := decodeHeader(src)
	if err != nil {
		return err
	}
	if op == OpSession {
		return c.decodeSession(src[2:])
	}
	return c.decodeBody(op, src[2:])
}

func decodeHeader(src []byte) (Op, error) {
	if len(src) < 2 {
		return 0, fmt.Errorf("%w: %d bytes", ErrCommand, len(src))
	}
	if src[0] != commandVersion {
		return 0, fmt.Errorf("%w: version %d, want %d", ErrCommand, src[0], commandVersion)
	}
	return Op(src[1]), nil
}

// decodeSession decodes the body of a session command.
func (c *Command) decodeSession(src []byte) error {
	d := decoder{rest: src}
	id := d.uvarint("session")
	seq := d.uvarint("sequence")
	ack := d.uvarint("acknowledgement")
	if d.err == nil && id == 0 {
		d.fail("session 0")
	}
	if d.err == nil && ack > seq {
		d.fail("acknowledgement %d above the sequence %d", ack, seq)
	}
	if d.err != nil {
		return d.err
	}

	op, err := decodeHeader(d.rest)
	if err != nil {
		return err
	}
	if op == OpSession || op == OpOpenSession {
		return fmt.Errorf("%w: %v in a session", ErrCommand, op)
	}

	err = c.decodeBody(op, d.rest[2:])
	c.Session = id
	c.Seq = seq
	c.Ack = ack
	return err
}

// decodeBody decodes the body of a non-session command.
func (c *Command) decodeBody(op Op, src []byte) error {
	*c = Command{Op: op, Keys: c.Keys[:0]}
	d := decoder{rest: src}
	switch op {
	case OpGet, OpIncr:
		c.Key = d.bytes("key", KeyBytesMax)
	case OpSet:
		c.Flags = d.flags()
		c.Key, c.Value = d.bytes("key", KeyBytesMax), d.bytes("value", ValueBytesMax)
	case OpDel, OpExists, OpMGet:
		c.Keys = d.keys(c.Keys)
	case OpCAS:
		c.Key = d.bytes("key", KeyBytesMax)
		c.Old, c.Value = d.bytes("value", ValueBytesMax), d.bytes("value", ValueBytesMax)
	case OpOpenSession:
	case OpSession:
		d.fail("session in a session")
	default:
		d.fail("operation %d", uint8(op))
	}
	if d.err == nil && len(d.rest) > 0 {
		d.fail("%d bytes after its end", len(d.rest))
	}

	return d.err
}

// decoder reads fields until the first error.
type decoder struct {
	rest []byte
	err  error
}

func (d *decoder) fail(format string, args ...any) {
	if d.err == nil {
		d.err = fmt.Errorf("%w: "+format, append([]any{ErrCommand}, args...)...)
	}
	d.rest = nil
}

func (d *decoder) uvarint(name string) uint64 {
	v, n := binary.Uvarint(d.rest)
	if n <= 0 {
		d.fail("%s cut short", name)
		return 0
	}
	d.rest = d.rest[n:]
	return v
}

func (d *decoder) bytes(name string, bytesMax int) []byte {
	size := d.uvarint(name)
	if d.err != nil {
		return nil
	}

	if size > uint64(bytesMax) {
		d.fail("%s of %d bytes, at most %d", name, size, bytesMax)
		return nil
	}
	if size > uint64(len(d.rest)) {
		d.fail("%s cut short", name)
		return nil
	}

	b := d.rest[:size:size]
	d.rest = d.rest[size:]
	return b
}

func (d *decoder) flags() Flags {
	if len(d.rest) == 0 {
		d.fail("flags cut short")
		return 0
	}
	flags := Flags(d.rest[0])
	d.rest = d.rest[1:]
	if flags&^flagsAll != 0 {
		d.fail("flags %#x", uint8(flags))
	}
	if flags&(FlagNX|FlagXX) == FlagNX|FlagXX {
		d.fail("NX with XX")
	}
	return flags
}

func (d *decoder) keys(keys [][]byte) [][]byte {
	count := d.uvarint("count")
	if count == 0 && d.err == nil {
		d.fail("no keys")
	}

	if count > KeysMax {
		d.fail("%d keys, at most %d", count, KeysMax)
	}

	for range count {
		key := d.bytes("key", KeyBytesMax)
		if d.err != nil {
			return keys
		}
		keys = append(keys, key)
	}
	return keys
}
