package check

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"hash/maphash"
	"os"
	"slices"
	"time"
)

// part is a hash partition of the keys: those with hash(key) % p.of == p.number. If p.of is 0 or 1, it has all keys.
type part struct {
	number, of uint64
	seed       maphash.Seed
}

func (p part) has(key string) bool {
	return p.of < 2 || maphash.String(p.seed, key)%p.of == p.number
}

// EachPart reads the history at path and passes it to f. A history with more than limits.OpsMax operations is
// partitioned by key, and f is called once per part. All checks are per key, so the results of the parts can be added.
// Operations are dropped only if a single key exceeds the limit. Each part rereads the file. In a history of pipelined
// commands, the round takes the place of the key.
func EachPart(path string, limits ReadLimits, f func(*History) error) error {
	limits = limits.WithDefaults()
	if err := limits.Validate(); err != nil {
		return err
	}
	return eachPart(path, limits, part{of: 1, seed: maphash.MakeSeed()}, f)
}

// eachPart calls f with p, or subdivides p if it is too large.
func eachPart(path string, limits ReadLimits, p part, f func(*History) error) error {
	h, ops, err := readPart(path, limits, p)
	if err != nil {
		return err
	}
	if ops <= int64(limits.OpsMax) || !h.divisible() {
		return f(h)
	}

	h = nil                                              // free the history before reading the smaller parts
	into := uint64((ops-1)*9/8/int64(limits.OpsMax) + 1) // headroom for an uneven key distribution
	for number := range max(2, into) {
		smaller := part{number: p.number + number*p.of, of: p.of * max(2, into), seed: p.seed}
		if err := eachPart(path, limits, smaller, f); err != nil {
			return err
		}
	}
	return nil
}

func (h *History) divisible() bool {
	return slices.ContainsFunc(h.Ops, func(op Op) bool {
		return op.Round != h.Ops[0].Round || (op.Round == 0 && op.Key != h.Ops[0].Key)
	})
}

// readPart reads one part and returns its total number of operations in the file.
func readPart(path string, limits ReadLimits, p part) (h *History, ops int64, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, 0, fmt.Errorf("open history: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	h, ops, err = read(bufio.NewReaderSize(file, 1<<16), limits, p, true)
	if err != nil {
		return nil, 0, fmt.Errorf("read history %s: %w", path, err)
	}
	return h, ops, nil
}

// Add merges the report for another part of the same history.
func (r *LostReport) Add(other LostReport) {
	r.Acked += other.Acked
	r.Checkable += other.Checkable
	r.Lost += other.Lost
	r.Phantom += other.Phantom
	r.Keys += other.Keys
	r.Unread += other.Unread
	r.Dropped = max(r.Dropped, other.Dropped)
	r.Witness = cmp.Or(r.Witness, other.Witness)
	r.Sent = append(r.Sent, other.Sent...)
	slices.Sort(r.Sent)
	for _, text := range other.Examples {
		r.example("%s", text)
	}
}

// Add merges the result for another part of the same history.
func (r *Result) Add(other Result) {
	r.Verdict = Worse(r.Verdict, other.Verdict)
	r.Ops += other.Ops
	r.Checked += other.Checked
	r.Keys += other.Keys
	if r.Violation == "" || (r.Witness == nil && other.Witness != nil) {
		r.Violation = other.Violation
		r.Witness = other.Witness
	}
}

// Check adds the result of [Linearizable] for another part. It does not search for a witness if r already has one.
func (r *Result) Check(part *History, timeout time.Duration) {
	r.Add(linearizable(part, timeout, r.Witness == nil))
}
