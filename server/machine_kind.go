package server

import (
	"fmt"
	"os"
	"strings"

	"github.com/raftmark/raftmark/kv"
	statemachine "github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/statefile"
	"github.com/raftmark/raftmark/transport"
)

// kindOf returns the state machine kind, which peers compare in the handshake. It identifies the command set and its
// version. The pebble and mem state machines have the same kind, because their commands and snapshots are compatible.
func (c Config) kindOf(m machine) (string, error) {
	own, isOwn := m.(ownMachine)
	switch {
	case c.Machine == MachineNull:
		return MachineNull, nil
	case !isOwn:
		return kv.Kind, nil
	}

	named, ok := own.Machine.(statemachine.KindReporter)
	if !ok || named.Kind() == "" {
		return machineOwn, nil
	}
	if limit := transport.MachineBytesMax - len(machineOwn+"/"); len(named.Kind()) > limit {
		return "", ConfigError{fmt.Errorf("kind of the state machine: %.80q, want at most %d bytes", named.Kind(), limit)}
	}
	return machineOwn + "/" + named.Kind(), nil
}

// compatibleMachines reports whether nodes with the state machine kinds a and b can belong to one cluster. A custom
// state machine without a Kind method matches any custom one.
func compatibleMachines(a, b string) bool {
	a, b = min(a, b), max(a, b)
	return a == b || (a == machineOwn && strings.HasPrefix(b, machineOwn+"/"))
}

// checkMachineDir returns an error if the data directory was written by another kind of state machine.
func (c Config) checkMachineDir() error {
	other := storage.OwnMachineDir(c.DataDir)
	what := "a program's own state machine: start it with that program"
	if c.OpenMachine != nil {
		other = storage.MachineDir(c.DataDir)
		what = "the state machine of package kv, not that of OpenMachine"
	}
	if _, err := os.Stat(other); err == nil { // other errors are reported when the directory is opened
		return ConfigError{fmt.Errorf("data_dir: %s belongs to a node with %s", c.DataDir, what)}
	}
	if c.Machine == MachineNull && c.LogStorage != StorageMem && hasStateData(storage.MachineDir(c.DataDir)) {
		return ConfigError{fmt.Errorf("machine: %q would discard the keys in %s, want the machine that wrote them",
			c.Machine, c.DataDir)}
	}
	return nil
}

// hasStateData reports whether dir contains the data of any state machine except the null state machine.
func hasStateData(dir string) bool {
	files, _ := os.ReadDir(dir) // an error is reported when the directory is opened
	for _, file := range files {
		info, err := file.Info()
		pebbleFile := file.Name() == "LOCK" || strings.HasPrefix(file.Name(), "MANIFEST-") // a cleanup may remove LOCK
		if pebbleFile || (file.Name() == statefile.Name && err == nil && info.Size() > nullStateBytes) {
			return true // a file of Pebble, or the state file of the mem state machine
		}
	}
	return false
}

// nullStateBytes is the size of the null state machine's state file. A state file with any key is larger.
const nullStateBytes = 24
