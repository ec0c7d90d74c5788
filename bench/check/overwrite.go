package check

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sort"

	"github.com/anishathalye/porcupine"
)

// deadEndsMax bounds the time and the memory of one call of overwrite.
const deadEndsMax = 1 << 18

// sequence is the state of a search for an order of chains.
type sequence struct {
	chains   []value // sorted by ended
	earliest []int64 // earliest[i] is the minimum of written in chains[i:]
	spare    []int64 // sorted
	placed   []bool
	tags     []uint64 // random; their XOR identifies the set of placed chains
	deadEnds map[[3]uint64]bool
}

// overwrite looks for an order of chains without conflicts, in which each chain is overwritten by the time that it must
// be gone. The next chain can overwrite it, or one of the spare writes, which are given by their call times. The result
// is Illegal if no write can overwrite some chain, and Unknown if the search fails for another reason.
func overwrite(chains []value, spare []int64) porcupine.CheckResult {
	if !slices.ContainsFunc(chains, func(v value) bool { return v.gone < forever }) {
		return porcupine.Ok
	}

	slices.SortFunc(chains, func(a, b value) int { return cmp.Compare(a.ended, b.ended) })
	slices.Sort(spare)
	n, random := len(chains), rand.NewPCG(1, 1)
	s := sequence{chains, make([]int64, n+1), spare, make([]bool, n), make([]uint64, n), map[[3]uint64]bool{}}
	s.earliest[n] = forever
	for i := n - 1; i >= 0; i-- {
		s.earliest[i], s.tags[i] = min(s.earliest[i+1], chains[i].written), random.Uint64()
	}

	for i, v := range chains {
		next := sort.Search(n, func(k int) bool { return chains[k].ended >= v.called })
		for next <= i && (next == i || chains[next].written > v.gone) {
			next++
		}
		if s.earliest[next] > v.gone && (len(spare) == 0 || spare[0] > v.gone) {
			return porcupine.Illegal
		}
	}

	if s.extend(0, forever, 0, 0) {
		return porcupine.Ok
	}
	return porcupine.Unknown
}

// unplaced returns the index of the first unplaced chain from i on.
func (s *sequence) unplaced(i int) int {
	for i < len(s.chains) && s.placed[i] {
		i++
	}
	return i
}

// extend places the remaining chains after one that must be overwritten by the time gone. It tries the most urgent
// chain first, and uses a spare write last. All chains before first are placed, and used spare writes are taken.
func (s *sequence) extend(first int, gone int64, used int, set uint64) bool {
	n := len(s.chains)
	state := [3]uint64{set, uint64(gone), uint64(used)}
	first = s.unplaced(first)
	if first == n && gone == forever {
		return true
	}
	if s.deadEnds[state] || len(s.deadEnds) > deadEndsMax {
		return false
	}

	for i := first; i < n && s.earliest[i] <= min(gone, s.chains[first].ended); i = s.unplaced(i + 1) {
		v := s.chains[i]
		other := first
		if i == first {
			other = s.unplaced(i + 1)
		}
		if v.written > gone || (other < n && v.called > s.chains[other].ended) {
			continue
		}
		s.placed[i] = true
		if s.extend(first, v.gone, used, set^s.tags[i]) {
			return true
		}
		s.placed[i] = false
	}

	if gone < forever && used < len(s.spare) && s.spare[used] <= gone &&
		(first == n || s.spare[used] <= s.chains[first].ended) && s.extend(first, forever, used+1, set) {
		return true
	}

	s.deadEnds[state] = true
	return false
}
