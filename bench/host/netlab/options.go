package netlab

import (
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
)

// MTU is the maximum packet size in bytes, as on Ethernet.
const MTU = 1500

// Options configure a [Lab], which is an emulated network of hosts.
type Options struct {
	// Executable is a program, such as raftmark, whose subcommand "wire" runs the packet relay. Required.
	Executable string
	// Hosts is the number of hosts in addition to the client host, 1 to [HostsMax].
	Hosts int
	// ExtraClientHosts is the number of client hosts in addition to the first; see [ClientHostOf] and [Lab.SocketsOn].
	ExtraClientHosts int
	// Plan configures the links between the hosts.
	Plan relay.Plan
	// RetransmitMin is the minimum TCP retransmission timeout of the hosts, in whole milliseconds. Default 0: the kernel's
	// 200 ms.
	RetransmitMin time.Duration
}

func (o Options) validate() error {
	switch {
	case o.Executable == "":
		return errors.New("Executable: empty, want the executable that runs the packet relay")
	case o.Hosts < 1 || o.Hosts > HostsMax:
		return fmt.Errorf("Hosts: %d, want 1 to %d", o.Hosts, HostsMax)
	case o.ExtraClientHosts < 0 || o.ExtraClientHosts > HostsMax-o.Hosts:
		return fmt.Errorf("ExtraClientHosts: %d, want 0 to %d", o.ExtraClientHosts, HostsMax-o.Hosts)
	case o.RetransmitMin != 0 && (o.RetransmitMin < time.Millisecond || o.RetransmitMin%time.Millisecond != 0):
		return fmt.Errorf("RetransmitMin: %v, want whole milliseconds", o.RetransmitMin)
	}
	return o.Plan.Validate()
}
