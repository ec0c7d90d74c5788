package hostwatch

import (
	"github.com/prometheus/procfs"
)

// traffic follows the byte counters of one network interface. A sum over all interfaces would count the packets of a
// bridge or a tunnel twice.
type traffic struct {
	name string // empty if there is no such interface
	last procfs.NetDevLine
}

// newTraffic selects the interface that has an address.
func newTraffic(address string) *traffic {
	t := &traffic{name: InterfaceWith(address).Name}
	t.sample()
	return t
}

// sample returns the bytes since the last call.
func (t *traffic) sample() (received, sent uint64) {
	if t.name == "" {
		return 0, 0
	}

	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return 0, 0
	}
	all, _ := proc.NetDev() // after an error, the interface is missing
	now, ok := all[t.name]
	if !ok {
		return 0, 0
	}

	before := t.last
	t.last = now
	return now.RxBytes - min(before.RxBytes, now.RxBytes), now.TxBytes - min(before.TxBytes, now.TxBytes)
}
