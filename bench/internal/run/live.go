package run

import (
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// showLive shows the cluster on the live dashboard, if one is enabled, until stop is called.
func (r *Run) showLive() (stop func()) {
	if own := r.Cluster.Own(); own != nil {
		return r.dashboard.Watch(own, r.Scenario.Tracing != scenario.TracingOff)
	}
	r.dashboard.ClearCluster()
	return func() {}
}

// markFault marks a fault or an operational step on the live dashboard and in the series. Control trials are not
// marked, because they inject no fault.
func (r *Run) markFault(kind, note string) {
	_, fault := faultkind.Find(note)
	if kind == result.EventStep || (kind == result.EventPhase && fault && note != faultkind.NoOp) {
		r.dashboard.Fault(note)
		r.series.setFault(note, r.Clock.Now())
	} else if kind == result.EventStepDone || kind == result.EventPhase {
		r.series.setFault("", r.Clock.Now())
	}
}
