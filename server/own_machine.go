package server

import (
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
)

// machineOwn is the value of Config.Machine for a custom state machine, which Config.OpenMachine opens.
const machineOwn = "own"

// ownMachine wraps a custom state machine. Its commands are opaque to the node.
type ownMachine struct{ replica.Machine }

var errOwnMachine = errors.New("not supported with a program's own state machine")

// Read implements machine.
func (ownMachine) Read([]byte) ([]byte, error) { return nil, errOwnMachine }

// Hash implements machine.
func (ownMachine) Hash() (raft.Index, kv.Hash, error) { return 0, kv.Hash{}, errOwnMachine }

// Failure returns the storage.Failure that records the state machine's first disk error, or nil if the state machine
// does not report failures.
func (m ownMachine) Failure() *storage.Failure {
	if reporter, ok := m.Machine.(failureReporter); ok {
		return reporter.Failure()
	}
	return nil
}

func (c Config) openOwnMachine() (machine, error) {
	dir := storage.OwnMachineDir(c.DataDir)
	if err := storage.MakeDir(dir); err != nil {
		return nil, err
	}
	m, err := c.OpenMachine(dir)
	if err == nil && m == nil {
		err = errors.New("Config.OpenMachine returned nil")
	}
	if err != nil {
		return nil, fmt.Errorf("open state machine: %w", err)
	}
	return ownMachine{m}, nil
}

func (c Config) checkOwnMachine(errs *valid.Errors) {
	errs.Check(c.Machine == machineOwn, "machine: %q, want none with OpenMachine", c.Machine)
	errs.Check(c.LogStorage != StorageMem, "log_storage: %q, want %s or %s with OpenMachine",
		c.LogStorage, StoragePebble, StorageSegments)
	errs.Check(c.ClientListen == "" && c.ClientListener == nil,
		"client_listen: %q, want none with OpenMachine: clients of "+
			"that port send commands of package kv; propose your own to Node.Replica", c.ClientListen)
}
