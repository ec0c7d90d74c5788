package scenario

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/server"
)

// syntaxError holds text that does not parse, and a description of the expected format.
type syntaxError struct{ text, want string }

// Error implements error.
func (e syntaxError) Error() string { return fmt.Sprintf("%q is not %s", e.text, e.want) }

// Duration is a time.Duration that scenarios write as text: "50ms".
type Duration time.Duration

// String formats the duration as in a scenario file.
func (d Duration) String() string { return time.Duration(d).String() }

// MarshalText implements encoding.TextMarshaler.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Duration) UnmarshalText(text []byte) error {
	parsed, ok := quantity.Duration(clean(text))
	if !ok {
		return syntaxError{clean(text), "a duration such as 250ms or 10s"}
	}
	*d = Duration(parsed)
	return nil
}

// Size is a number of bytes that scenarios write as a number or with a unit: 128, "256B", "4KiB".
type Size int

// String formats the size as in a scenario file.
func (s Size) String() string { return strconv.Itoa(int(s)) + "B" }

// MarshalText implements encoding.TextMarshaler.
func (s Size) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *Size) UnmarshalText(text []byte) error {
	parsed, ok := quantity.Bytes(clean(text))
	if !ok {
		return syntaxError{clean(text), "a size such as 128, 256B, 4KiB or 64KB"}
	}
	*s = Size(parsed)
	return nil
}

// Rate is a number of operations per second, written with or without its unit: 2000, "2000/s".
type Rate float64

// String formats the rate as in a scenario file.
func (r Rate) String() string { return strconv.FormatFloat(float64(r), 'f', -1, 64) + "/s" }

// MarshalText implements encoding.TextMarshaler.
func (r Rate) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (r *Rate) UnmarshalText(text []byte) error {
	parsed, ok := quantity.PerSecond(clean(text))
	if !ok {
		return syntaxError{clean(text), "a rate such as 2000, 2k/s or 300/min"}
	}
	*r = Rate(parsed)
	return nil
}

// StallLimit is a server.StallLimit: a duration, or "off".
type StallLimit server.StallLimit

// String formats the limit as in a scenario file.
func (l StallLimit) String() string { return server.StallLimit(l).String() }

// MarshalText implements encoding.TextMarshaler.
func (l StallLimit) MarshalText() ([]byte, error) { return server.StallLimit(l).MarshalText() }

// UnmarshalText implements encoding.TextUnmarshaler.
func (l *StallLimit) UnmarshalText(text []byte) error {
	if err := (*server.StallLimit)(l).UnmarshalText([]byte(clean(text))); err != nil {
		return syntaxError{clean(text), "a duration such as 1s, or off"}
	}
	return nil
}

// clean strips white space and quotes around a value.
func clean(text []byte) string { return strings.Trim(strings.TrimSpace(string(text)), `"'`) }
