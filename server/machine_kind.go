package server

import (
	"fmt"
	"os"
	"strings"

	"github.com/raftmark/raftmark/internal/statefile"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

// kindOf returns what peers compare in the handshake: the kind of state machine and the version of its commands. The
// pebble and mem machines are one kind, since they execute the same commands and exchange snapshots.
func (c Config) kindOf(m machine) (string, error) {
	own, isOwn := m.(ownMachine)
	switch {
	case c.Machine == MachineNull:
		return MachineNull, nil
	case !isOwn:
		return kv.Kind, nil
	}
	named, ok := own.Machine.(interface{ Kind() string })
	if !ok || named.Kind() == "" {
		return machineOwn, nil
	}
	if limit := transport.MachineBytesMax - len(machineOwn+"/"); len(named.Kind()) > limit {
		return "", ConfigError{fmt.Errorf("kind of the state machine: %.80q, want at most %d bytes", named.Kind(), limit)}
	}
	return machineOwn + "/" + named.Kind(), nil
}

// compatibleMachines reports whether nodes with these kinds can be members of one cluster. Earlier versions announce
// no kind, and a program's own state machine without a Kind method cannot be told from any other.
func compatibleMachines(a, b string) bool {
	a, b = min(a, b), max(a, b)
	return a == b || a == "" || a == machineOwn && strings.HasPrefix(b, machineOwn+"/")
}

// checkMachineFolder refuses the data directory of a node that has another kind of state machine.
func (c Config) checkMachineDir() error {
	other, what := storage.OwnMachineDir(c.DataDir), "a program's own state machine: start it with that program"
	if c.OpenMachine != nil {
		other, what = storage.MachineDir(c.DataDir), "the state machine of package kv, not that of OpenMachine"
	}
	if _, err := os.Stat(other); err == nil { // opening the directory reports any other problem with it
		return ConfigError{fmt.Errorf("data_dir: %s belongs to a node with %s", c.DataDir, what)}
	}
	if c.Machine == MachineNull && c.LogStorage != StorageMem && holdsKeys(storage.MachineDir(c.DataDir)) {
		return ConfigError{fmt.Errorf("machine: %q would discard the keys in %s, want the machine that wrote them",
			c.Machine, c.DataDir)}
	}
	return nil
}

// holdsKeys reports whether dir holds more than a null machine writes.
func holdsKeys(dir string) bool {
	files, _ := os.ReadDir(dir) // opening the directory reports the error
	for _, file := range files {
		info, err := file.Info()
		if file.Name() == "LOCK" || file.Name() == statefile.Name && err == nil && info.Size() > nullStateBytes {
			return true // Pebble's lock file, or the state of a mem machine
		}
	}
	return false
}

// nullStateBytes is the size of a null machine's state. A state with one key is longer.
const nullStateBytes = 24
