package server

import (
	"fmt"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/snapshot"
)

// checkState returns an error if a Pebble state machine has not applied entries that the log has already compacted,
// unless a received snapshot covers them. It runs before the state machine is opened, which may delete SSTables.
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
