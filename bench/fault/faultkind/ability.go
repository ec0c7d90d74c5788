package faultkind

import "slices"

// Ability is an optional capability of the system under test. Its value is a verb phrase for use in error messages, as
// in "the benchmark cannot kill a node".
type Ability string

// The abilities. Package bench/system has an interface for each.
const (
	Kill      Ability = "kill a node"
	Stop      Ability = "shut down a node gracefully"
	Restart   Ability = "restart a node"
	Pause     Ability = "pause a node"
	Transfer  Ability = "transfer leadership"
	BreakDisk Ability = "slow down or stall a node's disk"
	CutLinks  Ability = "cut the links between nodes"
	LoseHost  Ability = "disconnect a node's host"
	CutPower  Ability = "discard the unsynced data of one node"
	DeletePod Ability = "delete a node's pod"
)

// Needs returns the abilities that a fault of this kind uses.
func (k Kind) Needs() []Ability { return slices.Clone(k.needs) }

func needs(abilities ...Ability) []Ability { return abilities }
