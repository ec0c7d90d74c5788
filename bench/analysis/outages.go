package analysis

import (
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/result/outage"
)

// OutageBounds returns the bounds of the metric "outage" or "read_outage" in one arm's trials of a fault kind. The
// sample is empty for other metrics, and for the control, which exists to measure the gaps of the load.
func OutageBounds(trials []result.Trial, kind, name string) (s outage.Sample) {
	for i := range trials {
		switch t := &trials[i]; {
		case t.Kind != kind || kind == faultkind.NoOp:
		case name == metric.Outage:
			s.Add(t.OutageMs, t.OutageIdleMs)
		case name == metric.ReadOutage && t.ReadOutageMs > 0:
			s.Add(t.ReadOutageMs, t.ReadOutageIdleMs)
		}
	}
	return s
}
