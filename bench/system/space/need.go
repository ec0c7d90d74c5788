package space

import (
	"cmp"
	"math"

	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// The estimate of a server's space. Allocators and B-tree pages round sizes up, and each entry has a header.
const (
	roundingFactor = 1.25
	entryBytes     = 128
	keyBytes       = 32 // with the prefix
	// connectionBytes is the size of Redis's buffers for one connection.
	connectionBytes = 40 << 10
	// autoConns stands in for the size of an automatic pool, which pipelines its requests at high rates.
	autoConns = 128
	// burstSeconds is the length of a stall after which a server still has the space to buffer an open loop's backlog.
	burstSeconds = 0.05
	// finalReads is the number of final reads in flight if the values are large.
	finalReads = 128
)

// Load is a planned load.
type Load struct {
	Options      loadgen.Options // with defaults
	Operations   float64         // without the preload; 0 if the number is not known in advance
	MayRunLonger bool            // Operations is a minimum, as with faults or a budget
	Runs         int             // each run has its own keys
	Pool         connpool.Size   // the connections to each server
	ReadsBack    bool            // final reads follow
}

// amount is the size of a number of writes, in bytes.
type amount struct {
	written  float64 // their keys and values
	versions float64 // the space that they take if the server keeps overwritten values
	live     float64 // the space that they take otherwise
}

func (a *amount) add(b amount) {
	a.written += b.written
	a.versions += b.versions
	a.live += b.live
}

func (a amount) times(factor float64) amount {
	return amount{written: factor * a.written, versions: factor * a.versions, live: factor * a.live}
}

// stored returns the space that a key and its value of the given total length take.
func stored(bytes int) float64 { return roundingFactor*float64(bytes) + entryBytes }

func (l Load) writes() bool { return l.Options.Workload.ReadShare < 1 || l.Options.Workload.Preload }

// entries returns the number of keys or versions that one run adds with the given number of operations.
func (l Load) entries(operations float64, keepsVersions bool) float64 {
	w := l.Options.Workload
	keys := float64(w.Keys)
	writes := operations * (1 - w.ReadShare)
	preloaded := 0.0
	if w.Preload {
		preloaded = keys
	}
	if keepsVersions || w.KeyDist.Inserts() {
		return preloaded + writes
	}

	inserts := operations * w.SetShare() * w.InsertShare
	return min(keys, preloaded+writes-inserts) + inserts
}

// amount returns what all runs write, with the given number of operations each.
func (l Load) amount(operations float64) amount {
	w := l.Options.Workload
	entry := keyBytes + w.PayloadMean()
	writes := l.entries(operations, true)
	increments := operations * w.IncrShare

	run := amount{
		written:  writes * float64(entry),
		versions: writes*stored(entry) + increments*stored(keyBytes),
		live:     l.entries(operations, false)*stored(entry) + min(increments, float64(w.Keys))*stored(keyBytes),
	}
	return run.times(float64(l.Runs))
}

// connections returns the number of connections that the load is known to open to a server. A pool may grow beyond it.
func (l Load) connections() int {
	permanent := cmp.Or(l.Pool.Min, connpool.DefaultMin)
	if l.Options.Closed && l.Pool.DepthMax == 1 {
		return max(permanent, l.Options.Clients)
	}
	return permanent
}

// buffers returns the memory that a server needs for the requests and replies in flight.
func (l Load) buffers() float64 {
	o := l.Options
	inflight := float64(o.Clients)
	if !o.Closed {
		rate := max(o.Rate, o.RampTo)
		for _, step := range o.Steps {
			rate = max(rate, step.Rate)
		}
		inflight = min(math.Ceil(rate*burstSeconds), float64(o.InflightMax))
	}

	connections := max(float64(l.connections()), min(inflight, float64(cmp.Or(l.Pool.Max, autoConns))))
	if !l.writes() { // each run has its own keys, so all reads miss
		return connections * connectionBytes
	}

	if l.ReadsBack {
		inflight = max(inflight, min(finalReads, l.entries(math.MaxInt32, false)))
	}
	return connections*connectionBytes + inflight*stored(o.Workload.PayloadMean())
}
