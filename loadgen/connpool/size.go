package connpool

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// ConnsMax is the maximum number of connections to one server.
const ConnsMax = 1 << 14

// The values of --conns other than a number.
const (
	Auto      = "auto"
	PerClient = "per-client"
)

// Choices describes the values that [Parse] accepts.
const Choices = "auto, per-client or a number from 1 to 16384"

// Help describes the flag --conns.
const Help = "connections per server: a number, per-client (never pipelines), or auto (4, or more at low rates)"

// The number of connections of the default pool.
const (
	DefaultMin = 4
	DefaultMax = 256
)

// Size limits a pool. The zero value stands for the client's default.
type Size struct {
	Min, Max int // the pool starts with Min connections, and may grow to Max
	DepthMax int // requests in flight per connection; 0 stands for the client's default
	Limit    int // the connections that the server can spare, whatever the client's default is; 0 if it is unknown
}

// Largest returns the number of connections to which the pool may grow.
func (s Size) Largest() int {
	largest := cmp.Or(s.Max, s.Min, DefaultMax)
	return min(largest, cmp.Or(s.Limit, largest))
}

// Fixed returns the size of a pool of exactly n connections.
func Fixed(n int) Size { return Size{Min: n, Max: n} }

// Parse converts a value of --conns. An empty text is the same as [Auto].
func Parse(text string) (Size, error) {
	switch strings.ToLower(text) {
	case "", Auto:
		return Size{}, nil
	case PerClient:
		return Size{Min: DefaultMin, Max: ConnsMax, DepthMax: 1}, nil
	}

	n, err := strconv.ParseInt(text, 0, 0)
	if err != nil || n < 1 || n > ConnsMax {
		return Size{}, fmt.Errorf("%s: want %s", text, Choices)
	}
	return Fixed(int(n)), nil
}
