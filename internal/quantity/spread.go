package quantity

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"
)

// Spread is a duration that is uniformly distributed from Min to Max. Its text is "1ms..4ms", or "2ms" if it is fixed.
type Spread struct{ Min, Max time.Duration }

// Fixed returns the spread that always has the value d.
func Fixed(d time.Duration) Spread { return Spread{d, d} }

// ParseSpread parses a duration, or two in ascending order.
func ParseSpread(text string) (s Spread, ok bool) {
	low, high, varies := strings.Cut(text, "..")
	if !varies {
		high = low
	}

	var lowOK, highOK bool
	s.Min, lowOK = Duration(low)
	s.Max, highOK = Duration(high)
	ambiguous := strings.HasPrefix(high, ".") && varies // 1ms...4ms
	return s, lowOK && highOK && s.Min <= s.Max && !ambiguous
}

// IsZero reports whether the duration is always 0.
func (s Spread) IsZero() bool { return s == Spread{} }

// Mean returns the mean, which is also the median.
func (s Spread) Mean() time.Duration { return s.Min + (s.Max-s.Min)/2 }

// Draws returns a function that draws random durations, and is safe for concurrent use. Equal seeds give equal
// sequences, so each disk needs its own, such as its path.
func (s Spread) Draws(seed string) func() time.Duration {
	if s.Max <= s.Min {
		return func() time.Duration { return s.Min }
	}

	var mu sync.Mutex
	random := rand.New(rand.NewChaCha8(sha256.Sum256([]byte(seed))))
	return func() time.Duration {
		mu.Lock()
		defer mu.Unlock()
		return s.Min + time.Duration(random.Int64N(int64(s.Max-s.Min)))
	}
}

// String returns the text that [ParseSpread] accepts.
func (s Spread) String() string {
	if s.Min == s.Max {
		return s.Min.String()
	}
	return s.Min.String() + ".." + s.Max.String()
}

// MarshalText implements encoding.TextMarshaler.
func (s Spread) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *Spread) UnmarshalText(text []byte) error {
	parsed, ok := ParseSpread(string(text))
	if !ok {
		return fmt.Errorf("%.40q is not %s", text, SpreadSyntax)
	}
	*s = parsed
	return nil
}

// SpreadSyntax describes the text of a [Spread], for errors.
const SpreadSyntax = "a duration such as 2ms, or MIN..MAX such as 1ms..4ms"
