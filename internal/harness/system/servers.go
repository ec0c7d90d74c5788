package system

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
)

// Servers is the public variant of [Service], exported as bench.Servers. It requires all fault injection methods, so
// external implementations embed [Unable] and report unsupported faults through the Lacks method. Systems in this
// module implement Service instead.
type Servers interface {
	fault.Cluster
	Service
	Limited
}

// errUnable is returned by the methods of [Unable].
var errUnable = errors.New("not supported with placement service")

// Unable provides stubs for the fault injection methods of [fault.Cluster]. Each stub returns an error.
type Unable struct{}

// Paused is not supported.
func (Unable) Paused(uint64) (bool, error) { return false, errUnable }

// Pause is not supported.
func (Unable) Pause(context.Context, uint64) (commanded, stopped time.Duration, err error) {
	return 0, 0, errUnable
}

// Resume is not supported.
func (Unable) Resume(context.Context, uint64) error { return errUnable }

// HandOver is not supported.
func (Unable) HandOver(context.Context, uint64) (uint64, error) { return 0, errUnable }

// BreakDisk is not supported.
func (Unable) BreakDisk(context.Context, uint64, fault.DiskFault) error { return errUnable }

// DiskHits is not supported.
func (Unable) DiskHits(context.Context, uint64) (uint64, error) { return 0, errUnable }

// HealDisk is not supported.
func (Unable) HealDisk(context.Context, uint64) error { return errUnable }

// CutLinks is not supported.
func (Unable) CutLinks(context.Context, uint64, ...fault.LinkCut) error { return errUnable }

// LinkHits is not supported.
func (Unable) LinkHits(context.Context, uint64) (uint64, error) { return 0, errUnable }

// HealLinks is not supported.
func (Unable) HealLinks(context.Context, uint64) error { return errUnable }
