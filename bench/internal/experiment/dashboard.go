package experiment

import (
	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/loadgen"
)

// Dashboard displays an experiment while it runs, as the page of raftmark bench --live does. It follows one cluster at
// a time. Its methods must not block, because the load generator calls them.
type Dashboard interface {
	// Recorder receives every operation after the preload.
	loadgen.Recorder
	// Measure displays the recorded operations until stop is called.
	Measure() (stop func())
	// Watch displays a cluster of raftmark nodes until stop is called. It may enable the nodes' telemetry only if
	// diagnose is true.
	Watch(c *cluster.Cluster, diagnose bool) (stop func())
	// ClearCluster removes the previous run's cluster before a run of another system.
	ClearCluster()
	// Fault marks the start of a fault or an operational step.
	Fault(name string)
}

// NoDashboard is a Dashboard that displays nothing.
type NoDashboard struct{}

func (NoDashboard) Record(*loadgen.Op)                  {}
func (NoDashboard) Measure() func()                     { return func() {} }
func (NoDashboard) Watch(*cluster.Cluster, bool) func() { return func() {} }
func (NoDashboard) ClearCluster()                       {}
func (NoDashboard) Fault(string)                        {}
