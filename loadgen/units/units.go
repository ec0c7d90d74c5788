package units

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/internal/quantity"
)

// Rate is a number of operations per second, or unlimited if Max is set.
type Rate struct {
	PerSecond float64 // 0 if Max is set
	Max       bool
}

// RateMax is the maximum rate that ParseRate accepts.
const RateMax = 1e7

// ParseRate parses a rate such as 5000, 5_000/s, 5k/s, 1M/s, 300/min or max.
func ParseRate(s string) (Rate, error) {
	text := strings.TrimSpace(s)
	if strings.EqualFold(text, "max") {
		return Rate{Max: true}, nil
	}
	value, ok := quantity.PerSecond(text)
	if !ok || value <= 0 || value > RateMax {
		return Rate{}, fmt.Errorf("rate %q: want a number above 0 and at most %g, such as 5000/s, 5k/s or 300/m, or max",
			s, float64(RateMax))
	}
	return Rate{PerSecond: value}, nil
}

// String returns the rate in the format that ParseRate accepts.
func (r Rate) String() string {
	if r.Max {
		return "max"
	}
	return strconv.FormatFloat(r.PerSecond, 'f', -1, 64) + "/s"
}

// Set implements flag.Value.
func (r *Rate) Set(s string) (err error) {
	*r, err = ParseRate(s)
	return err
}

// Type implements pflag.Value.
func (*Rate) Type() string { return "rate" }

// Size is a number of bytes.
type Size int64

// SizeMax is the maximum size that ParseSize accepts: 1 TiB.
const SizeMax Size = 1 << 40

// ParseSize parses a size such as 128, 128B, 4KiB, 4kB, 1MiB, 1MB, 1GiB or 1GB. A KiB is 1024 bytes, and a kB is 1000.
func ParseSize(s string) (Size, error) {
	value, ok := quantity.Bytes(s)
	if !ok || value < 0 || value > int64(SizeMax) {
		return 0, fmt.Errorf("size %q: want whole bytes from 0 to %d, such as 128, 128B, 4KiB or 1MB", s, SizeMax)
	}
	return Size(value), nil
}

// String returns the size in the format that ParseSize accepts, using the largest unit that divides it evenly.
func (s Size) String() string {
	for _, u := range []struct {
		name  string
		bytes Size
	}{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}} {
		if s != 0 && s%u.bytes == 0 {
			return strconv.FormatInt(int64(s/u.bytes), 10) + u.name
		}
	}
	return strconv.FormatInt(int64(s), 10) + "B"
}

// Set implements flag.Value.
func (s *Size) Set(text string) (err error) {
	*s, err = ParseSize(text)
	return err
}

// Type implements pflag.Value.
func (*Size) Type() string { return "size" }
