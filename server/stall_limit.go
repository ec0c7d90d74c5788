package server

import (
	"fmt"
	"strings"
	"time"

	"github.com/raftmark/raftmark/raft/replica"
)

// StallLimit bounds the duration of a disk operation. It is written as "1s" or "off". Zero selects the default.
type StallLimit time.Duration

// StallOff disables the limit.
const StallOff = StallLimit(replica.DiskStallIgnored)

// stallOff is the text form of StallOff.
const stallOff = "off"

// String formats the limit as in a configuration file.
func (l StallLimit) String() string {
	if l == StallOff {
		return stallOff
	}
	return time.Duration(l).String()
}

// MarshalText implements encoding.TextMarshaler.
func (l StallLimit) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (l *StallLimit) UnmarshalText(text []byte) error {
	if strings.EqualFold(string(text), stallOff) {
		*l = StallOff
		return nil
	}
	d, err := time.ParseDuration(string(text))
	if err != nil || d < 0 {
		return fmt.Errorf("%q is not a duration such as 1s, or off", text)
	}
	*l = StallLimit(d)
	return nil
}
