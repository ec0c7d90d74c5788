package verify

import (
	"context"
	"io"
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// partOps is the usual number of operations in a part. The checks need about 600 B per operation.
	partOps = 1 << 16
	// keyOpsMax is the maximum number of operations on one key. A key cannot be divided, so a larger one is checked
	// only for lost writes.
	keyOpsMax = 1 << 22
	// partsMax is the maximum number of parts that one pass creates. Each has a buffer.
	partsMax = 512
	// neighbors is the number of consecutive keys that stay in one part, so that the final reads hit the same blocks.
	neighbors = 1024
	// manyKeys is the size from which a fixed key space has enough groups of neighbors to fill the parts evenly.
	manyKeys = 4 * partsMax * neighbors
	// readTimeout is the timeout of a final read. It is long enough to outlast an election.
	readTimeout = 10 * time.Second
)

// Load is the record of a load whose keys no other load writes.
type Load struct {
	Trace *loadgen.Trace // the load's recorder
	Final *loadgen.Trace // the reads of ReadBack
	// KeyOpsMax is the number of operations above which a key is skipped. New sets it to about four million.
	KeyOpsMax int

	options loadgen.Options
	partOps int
}

// New returns an empty record for a load with the given options.
func New(o loadgen.Options, store loadgen.Store) *Load {
	return &Load{
		Trace:     loadgen.NewStoredTrace(o.Seed, store),
		Final:     loadgen.NewStoredTrace(o.Seed, store),
		options:   o.WithDefaults(),
		partOps:   partOps,
		KeyOpsMax: keyOpsMax,
	}
}

// Skipped counts what is in no part, because a single key has too many operations.
type Skipped struct {
	Keys, Ops, Acked int64
	traces           []*loadgen.Trace // one per key
}

// EachPart calls f with the history of each part, at least once, until f returns an error.
func (l *Load) EachPart(f func(*check.History) error) (skipped Skipped, err error) {
	err = l.eachPart(l.Trace, 0, &skipped, f)
	return skipped, err
}

func (l *Load) eachPart(t *loadgen.Trace, depth uint64, skipped *Skipped, f func(*check.History) error) error {
	w := l.options.Workload
	if t.Len() <= l.partOps*3/2 || oneKey(t) {
		if t.Len() > l.KeyOpsMax {
			skipped.add(t)
			return f(&check.History{})
		}
		return f(check.FromTrace(t, w))
	}

	hot, rest := map[uint64]int{}, t.Len()
	if depth > 0 { // the whole load may have too many keys to count
		hot, rest = l.hotKeys(t)
	}

	n := min(rest/l.partOps+1, partsMax-len(hot))
	together := uint64(1)
	if depth < 2 && w.KeyDist == loadgen.KeysHashed {
		together = neighbors * (loadgen.HashedKeys / uint64(l.Trace.Len()))
	} else if depth < 2 && (w.KeyDist.Inserts() || w.Keys >= manyKeys) {
		together = neighbors
	}

	var hash rand.PCG
	for _, part := range t.Split(n+len(hot), func(key uint64) int {
		if i, ok := hot[key]; ok {
			return n + i
		}
		hash.Seed(depth, key/together)
		return int(hash.Uint64() % uint64(n))
	}) {
		if err := l.eachPart(part, depth+1, skipped, f); err != nil {
			return err
		}
	}

	return nil
}

// hotKeys numbers the keys that fill a part of their own, and counts the operations on the other keys.
func (l *Load) hotKeys(t *loadgen.Trace) (hot map[uint64]int, rest int) {
	hot, ops := map[uint64]int{}, map[uint64]int{}
	for e := range t.Between(-loadgen.Forever, loadgen.Forever) {
		ops[e.Key]++
		if ops[e.Key] == l.partOps && len(hot) < partsMax/2 {
			hot[e.Key] = len(hot)
		}
	}
	rest = t.Len()
	for key := range hot {
		rest -= ops[key]
	}
	return hot, rest
}

func oneKey(t *loadgen.Trace) bool {
	keys := map[uint64]bool{}
	for e := range t.Between(-loadgen.Forever, loadgen.Forever) {
		keys[e.Key] = true
		if len(keys) > 1 {
			return false
		}
	}
	return true
}

func (s *Skipped) add(key *loadgen.Trace) {
	s.traces = append(s.traces, key)
	s.Keys, s.Ops = s.Keys+1, s.Ops+int64(key.Len())
	for e := range key.Between(-loadgen.Forever, loadgen.Forever) {
		if wrote(e) {
			s.Acked++
		}
	}
}

// wrote reports whether e is an acknowledged write.
func wrote(e *loadgen.Entry) bool {
	return e.Outcome == loadgen.OK && e.Kind.Writes() && (e.Kind != loadgen.CAS || e.Swapped)
}

// ReadBack reads the written keys of a part, and adds the reads to it and to l.Final, even if it fails. It returns
// those reads.
func (l *Load) ReadBack(ctx context.Context, target loadgen.Target, part *check.History) (*loadgen.Trace, error) {
	return l.read(ctx, target, part.WrittenKeys(), part)
}

// CheckSkipped reads the skipped keys back, and adds their lost writes to lost. It returns the reads, even if it fails.
// began is as in [check.History].
func (l *Load) CheckSkipped(
	ctx context.Context, target loadgen.Target, s Skipped, began time.Duration, lost *check.LostReport,
) (all []loadgen.Entry, _ error) {
	w := l.options.Workload
	for _, trace := range s.traces {
		var keys []string
		for e := range trace.Between(-loadgen.Forever, loadgen.Forever) {
			if wrote(e) || (e.Kind.Writes() && e.Outcome == loadgen.Unknown) {
				keys = []string{w.Key(e.Key)}
				break
			}
		}
		final := &check.History{Began: began}
		reads, err := l.read(ctx, target, keys, final)
		all = append(all, reads.Entries()...)
		lost.Add(check.LostWritesOfKey(trace, w, final))
		if err != nil {
			return all, err
		}
	}

	return all, nil
}

func (l *Load) read(
	ctx context.Context, target loadgen.Target, keys []string, part *check.History,
) (*loadgen.Trace, error) {
	reads := loadgen.NewTrace(l.options.Seed, max(1, len(keys)))
	next := uint64(l.Trace.Len() + l.Final.Len())
	err := loadgen.ReadBack(ctx, target, keys, next, readTimeout, l.options.Clock, loadgen.Tee(reads, l.Final))
	part.AddFinal(reads, l.options.Workload)
	return reads, err
}

// Write writes the history file, with the final reads so far.
func (l *Load) Write(out io.Writer) error {
	return check.WriteTraces(out, l.Trace, l.Final, l.options.Workload)
}
