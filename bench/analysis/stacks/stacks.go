package stacks

import (
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
)

// The stacks, as values of the axis stack. Each TLS stack names its congestion control, because kernel defaults differ.
const (
	Cubic = "tls/cubic"
	BBR   = "tls/bbr"
	QUIC  = "quic"
	FEC   = "quic/fec"
)

// ArmPrefix precedes the stack in the name of an arm.
const ArmPrefix = "stack="

// All returns the stacks from the simplest to the most expensive.
func All() []string { return []string{Cubic, BBR, QUIC, FEC} }

// Load is an open loop of writes. Its name ends the name of a cell's directory.
type Load struct {
	Name         string
	PerS         float64
	PayloadBytes int
}

// Light returns a load that any congestion window carries.
func Light() Load { return Load{"light", 200, 128} }

// Heavy returns a load of ten times as many writes as [Light], and 80 times as many bytes.
func Heavy() Load { return Load{"heavy", 2000, 1 << 10} }

// Capacity returns the load that is offered to find out how many writes of the [Heavy] load a stack can carry.
func Capacity() Load { return Load{"capacity", 8000, 1 << 10} }

// heavyShareMin is the fraction of the heavy load below which a capacity rules a stack out. The rest allows for the
// error of the capacity.
const heavyShareMin = 0.8

// TooSlow reports whether the result of the [Capacity] load shows that a stack cannot carry the [Heavy] load.
func TooSlow(capacity *result.Summary, stack string) bool {
	name := ArmPrefix + stack
	for i := range capacity.Arms {
		if arm := &capacity.Arms[i]; arm.Name == name && arm.Steady != nil {
			return capacity.Has(name, result.SeverityOverload) && !capacity.Has(name, result.SeverityInvalid) &&
				analysis.Carried(arm.Steady) < heavyShareMin*Heavy().PerS
		}
	}
	return false
}
