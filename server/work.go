package server

import "github.com/raftmark/raftmark/storage"

// Work counts a node's background work since it started.
type Work struct {
	Log, Machine   storage.TableWork // flushes and compactions, if the engine is Pebble
	LogCompactions uint64            // log compactions, each of which also persists the state machine
	SnapshotsSent  uint64            // snapshots sent to followers that needed compacted entries
}

// Add returns the sum of w and other.
func (w Work) Add(other Work) Work {
	return Work{
		Log:            w.Log.Add(other.Log),
		Machine:        w.Machine.Add(other.Machine),
		LogCompactions: w.LogCompactions + other.LogCompactions,
		SnapshotsSent:  w.SnapshotsSent + other.SnapshotsSent,
	}
}

// Work returns the node's background work since it started.
func (n *Node) Work() Work {
	m := n.replica.Metrics()
	w := Work{LogCompactions: m.Compactions, SnapshotsSent: m.SnapshotsSent}
	if engine, ok := n.log.(tableReporter); ok {
		w.Log = engine.Tables()
	}
	if engine, ok := n.machine.(tableReporter); ok {
		w.Machine = engine.Tables()
	}
	return w
}
