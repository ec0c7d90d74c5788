package server

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/internal/quantity"
)

// ByteLimit is a size, written as "256MiB", "1073741824" or "off". Zero selects the default.
type ByteLimit int64

// BytesOff disables a limit or a reserve.
const BytesOff ByteLimit = -1

// bytesOff is the text form of BytesOff.
const bytesOff = "off"

type byteUnit struct {
	name  string
	bytes ByteLimit
}

func byteUnits() [3]byteUnit {
	return [...]byteUnit{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}}
}

// String formats the limit as in a configuration file, in the largest unit that divides it.
func (l ByteLimit) String() string {
	if l == BytesOff {
		return bytesOff
	}
	for _, unit := range byteUnits() {
		if l != 0 && l%unit.bytes == 0 {
			return strconv.FormatInt(int64(l/unit.bytes), 10) + unit.name
		}
	}
	return strconv.FormatInt(int64(l), 10)
}

// MarshalText implements encoding.TextMarshaler.
func (l ByteLimit) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (l *ByteLimit) UnmarshalText(text []byte) error {
	if strings.EqualFold(string(text), bytesOff) {
		*l = BytesOff
		return nil
	}
	n, ok := quantity.Bytes(string(text))
	if !ok || n < 0 {
		return fmt.Errorf("%q is not a number of bytes such as 256MiB, or off", text)
	}
	*l = ByteLimit(n)
	return nil
}
