package netlab

import (
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/internal/harness/netlab/wire"
)

// MTU is how many bytes a packet has at the most: that of Ethernet.
const MTU = 1500

// Options say what lab to open.
type Options struct {
	// Executable is the program that is the wire, with "wire" as its only argument: raftmark is. Required.
	Executable string
	// Hosts is how many hosts there are beside the clients', 1 to [HostsMax].
	Hosts int
	// Plan is what happens to packets on their way.
	Plan wire.Plan
	// RetransmitMin is the least time after which the hosts' TCP sends again what was not acknowledged, in whole
	// milliseconds. Default 0: the kernel's, which is 200 ms.
	RetransmitMin time.Duration
}

func (o Options) validate() error {
	switch {
	case o.Executable == "":
		return errors.New("Executable: empty, want the executable that runs the packet relay")
	case o.Hosts < 1 || o.Hosts > HostsMax:
		return fmt.Errorf("Hosts: %d, want 1 to %d", o.Hosts, HostsMax)
	case o.RetransmitMin != 0 && (o.RetransmitMin < time.Millisecond || o.RetransmitMin%time.Millisecond != 0):
		return fmt.Errorf("RetransmitMin: %v, want whole milliseconds", o.RetransmitMin)
	}
	return o.Plan.Validate()
}
