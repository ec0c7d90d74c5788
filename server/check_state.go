package server

import (
	"fmt"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/snapshot"
)

// checkState returns an error if the log was compacted beyond the applied index of a Pebble state machine, unless a
// received snapshot covers the gap. It must run before the state machine is opened, because opening may delete
// SSTables.
func (p *parts) checkState(c Config) error {
	if c.Machine != MachinePebble || c.OpenMachine != nil {
		return nil
	}

	machine := kv.Options{Dir: storage.MachineDir(c.DataDir), Logger: c.Logger}
	snapshots := snapshot.Options{Dir: storage.SnapshotDir(c.DataDir)}
	if p.faults != nil { // a nil pointer would make the interface non-nil
		machine.FS, snapshots.FS = p.faults, p.faults
	}
	if received, err := snapshot.HasReceived(snapshots); err != nil || received {
		return failing(PartSnapshots, err)
	}

	state, err := p.log.Load()
	if err != nil {
		return failing(PartLog, fmt.Errorf("load the log: %w", err))
	}
	return failing(PartMachine, kv.CheckApplied(machine, state.First.Index))
}
