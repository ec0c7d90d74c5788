package local

import (
	"encoding/gob"
	"io"
	"maps"
	"sync"
)

// Kept is a state machine that records applied commands for tests. A nil Kept records nothing.
type Kept struct {
	mu      sync.Mutex
	applied map[string]bool
}

// NewKept returns an empty Kept if keep is set, and otherwise nil.
func NewKept(keep bool) *Kept {
	if !keep {
		return nil
	}
	return &Kept{applied: map[string]bool{}}
}

// Apply records a command.
func (k *Kept) Apply(data []byte) {
	if k == nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.applied[string(data)] = true
}

// Has reports whether data was applied.
func (k *Kept) Has(data []byte) bool {
	if k == nil {
		return false
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.applied[string(data)]
}

// Clone returns an independent copy of k.
func (k *Kept) Clone() *Kept {
	if k == nil {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return &Kept{applied: maps.Clone(k.applied)}
}

// Save writes all recorded commands. A nil Kept writes nothing.
func (k *Kept) Save(w io.Writer) error {
	if k == nil {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return gob.NewEncoder(w).Encode(k.applied)
}

// Load replaces the recorded commands with the output of Save.
func (k *Kept) Load(r io.Reader) error {
	if k == nil {
		return nil
	}
	var applied map[string]bool
	if err := gob.NewDecoder(r).Decode(&applied); err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.applied = applied
	return nil
}
