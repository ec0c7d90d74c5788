package server

import (
	"fmt"

	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport/tcp"
)

// Preflight returns the first reason why [Start] would refuse a new node on this host. In addition to
// [Config.Validate], it checks the options of the components, the kernel's congestion control algorithms, the file
// descriptor limit and the free disk space. It opens no port and no file of the node.
func (c Config) Preflight() error {
	c = c.WithDefaults()
	if err := c.Validate(); err != nil {
		return err
	}
	if err := tcp.CheckCongestion(c.Congestion); err != nil {
		return fmt.Errorf("congestion: %q, %w", c.Congestion, err)
	}
	if _, err := newDescriptorGuard(c.Logger); err != nil {
		return err
	}

	o := c.replicaOptions() // Validate needs the components, but does not call them
	o.Log = struct{ replica.Log }{}
	o.Transport = struct{ replica.Transport }{}
	o.Machine = struct{ replica.WriteBackMachine }{}
	o.Snapshots = struct{ replica.Snapshots }{}

	if err := o.WithDefaults().Validate(); err != nil {
		return err
	}
	if c.Transport != TransportMem {
		if err := c.transportOptions().WithDefaults().Validate(); err != nil {
			return err
		}
	}
	if err := c.respOptions().WithDefaults().Validate(); err != nil {
		return err
	}

	return newDiskSpace(c).admit(startReserves)
}
