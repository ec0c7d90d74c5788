package loadgen

import "math"

// blockOf returns the number of consecutive operations among which only one, the candidate, can be a SET.
//
// If every write uses a new key, a read must find an earlier SET. More than a quarter of the candidates are SETs, so
// that search takes fewer than four steps on average, however rare the writes are.
func blockOf(w Workload) uint64 {
	if !w.KeyDist.Inserts() || w.SetShare() == 0 {
		return 1
	}
	return max(1, uint64(0.5/w.SetShare()))
}

// candidate returns the sequence number of the operation that can be a SET in the given block.
func (s *source) candidate(block uint64) uint64 {
	return block*s.block + scramble(s.seed^scramble(block))%s.block
}

// keyWrittenBy returns the key of the last SET at or before operation n, or else the first key. It reseeds the random
// number generator, so it must be the operation's last random choice.
func (s *source) keyWrittenBy(n uint64) uint64 {
	for blocks := n/s.block + 1; blocks > 0 && s.setShare > 0; blocks-- {
		seq := s.candidate(blocks - 1)
		if seq <= n && s.kind(seq) == Set {
			return s.workload.Inserted(seq)
		}
	}
	return s.workload.nthKey(0)
}

// existingKey chooses among the preloaded keys and the keys of the SETs before operation seq.
func (s *source) existingKey(seq uint64) uint64 {
	if preloaded := float64(s.workload.preloaded()); preloaded > 0 {
		n := s.random.Float64() * (preloaded + s.setShare*float64(seq))
		if n < preloaded {
			return s.workload.nthKey(uint64(n))
		}
	}

	n := s.random.Uint64N(max(1, seq))
	if s.setShare == 0 { // no key exists, and a single absent key would be a hot spot
		return s.workload.nthKey(n)
	}
	return s.keyWrittenBy(n)
}

// recentKey is like existingKey, with a bias toward recent writes. A key's age is the number of later writes.
func (s *source) recentKey(seq uint64) uint64 {
	age := s.zipf.Uint64()
	written := s.setShare * float64(seq)
	preloaded := s.workload.preloaded()

	switch {
	case float64(age) < written:
		return s.keyWrittenBy(seq - min(seq, 1+uint64(float64(age)/s.setShare)))
	case preloaded > 0:
		return s.workload.nthKey(preloaded - 1 - (age - uint64(written)))
	default: // no key is that old
		return s.keyWrittenBy(max(1, seq) - 1)
	}
}

// hotspotKey chooses the hot or the cold keys, and then one of them uniformly. At least one key is hot.
func (s *source) hotspotKey() uint64 {
	w := &s.workload
	hot := max(1, uint64(w.HotspotKeys*float64(w.Keys)))
	cold := uint64(w.Keys) - hot

	if cold == 0 || s.random.Float64() < w.HotspotOps {
		return s.random.Uint64N(hot)
	}
	return hot + s.random.Uint64N(cold)
}

// YCSB draws a rank among ten billion, whatever the number of records, and hashes it to a record. The long tail thus
// spreads evenly over all records.
const (
	scrambledRanks    = 1e10
	scrambledExponent = 0.99
	scrambledZeta     = 26.46902820178302 // the sum of rank^-exponent over all ranks
)

// The probability of the first two ranks, and the slope that maps the remaining probability to the other ranks.
var (
	scrambledHead  = (1 + math.Pow(2, -scrambledExponent)) / scrambledZeta
	scrambledSlope = (1 - math.Pow(2/scrambledRanks, 1-scrambledExponent)) / (1 - scrambledHead)
)

// scrambledRank returns the rank at quantile q, counted from 0. Like YCSB, it is exact for the first two ranks, and
// inverts the continuous distribution for the others.
func scrambledRank(q float64) uint64 {
	switch {
	case q < 1/scrambledZeta:
		return 0
	case q < scrambledHead:
		return 1
	}
	return uint64(scrambledRanks * math.Pow(1-scrambledSlope*(1-q), 1/(1-scrambledExponent)))
}
