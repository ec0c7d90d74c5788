package preload

import (
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Limits of a preload that the user did not ask for.
const (
	within   = 10 * time.Second
	bytesMax = 128 << 20
	keysMax  = 1 << 20 // as in package loadgen
	// insertShareMin is the share of inserts above which a load soon writes enough keys for its own reads.
	insertShareMin = 0.075
)

// Needed reports whether the reads of a workload would miss without a preload that the workload does not have.
func Needed(w loadgen.Workload) bool {
	readsOwnInserts := unboundedKeys(w) && w.SetShare() > insertShareMin
	return !w.Preload && w.ReadShare > 0 && !readsOwnInserts
}

// Automatic returns o with an optional preload, if its workload needs one and is small enough.
func Automatic(o loadgen.Options) loadgen.Options {
	w := o.Workload
	keys := min(w.Keys, keysMax, bytesMax/max(1, w.PayloadMean()))
	if Needed(w) && (keys == w.Keys || unboundedKeys(w)) { // the reads of the latter adapt to fewer keys
		o.Workload.Preload = true
		o.Workload.Keys = keys
		o.PreloadWithin = within
	}
	return o
}

// unboundedKeys reports whether Keys limits neither the writes nor the reads.
func unboundedKeys(w loadgen.Workload) bool {
	return w.KeyDist == loadgen.KeysSequential || w.KeyDist == loadgen.KeysHashed
}

// JudgeReads returns a finding if many reads found no value. If most did not, the median is that of a miss, and the
// result is invalid. Fewer misses are a warning, because a read can overtake its write, or look for one that was shed.
func JudgeReads(hits, misses int64, suggestPreload bool) []result.Finding {
	values, many := finding.Misses(hits, misses, suggestPreload)
	if !many {
		return nil
	}

	f := result.NewFinding(finding.ReadsMissed, 0, values)
	if misses > hits {
		f.Severity = result.SeverityInvalid
	}
	return []result.Finding{f}
}
