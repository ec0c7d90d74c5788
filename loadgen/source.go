package loadgen

import (
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/raftmark/raftmark/internal/filler"
)

// PreloadSeq is the sequence number of the first preload write. It fits in the 40 bits of a value's ID. Regular
// operations are numbered from 0 and never reach it.
const PreloadSeq = 1 << 39

// source generates operations. Each operation depends only on the seed and its sequence number, except for the value
// that a CAS expects and the key that KeysLatest reads. A source is not safe for concurrent use.
type source struct {
	workload Workload
	run      uint64
	seed     uint64
	pcg      *rand.PCG
	random   *rand.Rand
	zipf     *rand.Zipf
	setShare float64
	block    uint64 // see blockOf
	seen     *seen  // nil if no operation depends on earlier replies; shared by clones
}

func newSource(workload Workload, seed uint64) *source {
	s := &source{
		workload: workload,
		run:      RunID(seed),
		seed:     seed,
		setShare: workload.SetShare(),
		block:    blockOf(workload),
	}

	if workload.CASShare > 0 {
		s.seen = &seen{writers: make([]atomic.Uint64, workload.Keys), workload: workload}
	} else if workload.KeyDist == KeysLatest {
		s.seen = &seen{}
	}
	return s.clone()
}

// clone returns a source that generates the same operations, for use by another goroutine.
func (s *source) clone() *source {
	other := *s
	other.pcg = rand.NewPCG(0, 0)
	other.random = rand.New(other.pcg)
	other.zipf = rand.NewZipf(other.random, s.workload.ZipfS, 1, uint64(s.workload.Keys-1))
	return &other
}

// fill generates the operation from op.Seq, reusing the buffers of op.
func (s *source) fill(op *Op) { s.fillUpTo(op, math.MaxInt) }

// fillUpTo is like fill, but truncates the values to bytesMax, which is at least IDBytes.
func (s *source) fillUpTo(op *Op, bytesMax int) {
	op.Kind = s.kind(op.Seq)
	key := s.key(op.Kind, op.Seq)
	op.Key = appendKey(op.Key[:0], s.workload.KeyPrefix, key)
	op.Value = op.Value[:0]
	op.Old = op.Old[:0]

	if op.Kind != Set && op.Kind != CAS {
		return
	}

	op.size = s.workload.size(s.random)
	op.Value = s.appendValue(op.Value, op.Seq, min(op.size, bytesMax))
	if op.Kind == CAS {
		writer, known := s.seen.writer(s.workload.position(key))
		if !known {
			op.Kind = Set
			return
		}
		op.Old = s.appendValueOf(op.Old, writer, bytesMax)
	}
}

// kind reseeds the random number generator for operation seq and chooses the operation's kind. It must be called before
// any other random choice for that operation.
func (s *source) kind(seq uint64) OpKind {
	s.pcg.Seed(s.seed, scramble(seq))
	if seq >= PreloadSeq {
		return Set
	}
	w, drawn := &s.workload, s.random.Float64()
	if s.block > 1 {
		if seq == s.candidate(seq/s.block) && drawn < s.setShare*float64(s.block) {
			return Set
		}
		drawn = s.random.Float64() * (w.ReadShare + w.IncrShare)
	}

	switch {
	case drawn < w.ReadShare:
		return Get
	case drawn < w.ReadShare+w.IncrShare:
		return Incr
	case drawn < w.ReadShare+w.IncrShare+w.CASShare:
		return CAS
	}
	return Set
}

// key chooses the operation's key number. It must be called right after kind.
func (s *source) key(kind OpKind, seq uint64) uint64 {
	if seq >= PreloadSeq {
		return s.workload.nthKey(seq - PreloadSeq)
	}
	if kind == Incr {
		return counterKeys + s.chosen(seq)
	}

	switch dist := s.workload.KeyDist; {
	case dist.Inserts() && kind == Set:
		return s.workload.Inserted(seq)
	case dist == KeysLatest:
		return s.recentKey(s.seen.newest.Load())
	case dist.Inserts():
		return s.existingKey(seq)
	default:
		if share := s.workload.InsertShare; kind == Set && share > 0 && s.random.Float64() < share {
			return s.workload.nthKey(uint64(s.workload.Keys) + seq)
		}
		return s.workload.nthKey(s.chosen(seq))
	}
}

// chosen returns a position below Workload.Keys, according to the key distribution.
func (s *source) chosen(seq uint64) uint64 {
	w := &s.workload
	if w.HotShare > 0 && s.random.Float64() < w.HotShare {
		return 0
	}

	switch w.KeyDist {
	case KeysScrambled:
		return scramble(scrambledRank(s.random.Float64())) % uint64(w.Keys)
	case KeysZipfian:
		return s.zipf.Uint64()
	case KeysHotspot:
		return s.hotspotKey()
	case KeysCyclic:
		return seq % uint64(w.Keys)
	default:
		return s.random.Uint64N(uint64(w.Keys))
	}
}

// appendValue appends the value that operation seq writes. It must be called after kind and key.
func (s *source) appendValue(b []byte, seq uint64, length int) []byte {
	b = appendValueID(b, s.run, seq)
	at := len(b)
	b = slices.Grow(b, length-IDBytes)[:at+length-IDBytes]

	switch s.workload.Filler {
	case FillerRandom:
		filler.Random(b[at:], s.random.Uint64())
	case FillerText:
		filler.Text(b[at:], s.random.Uint64())
	case FillerConstant:
		filler.Constant(b[at:])
	}
	return b
}

// appendValueOf regenerates and appends the value that the earlier operation seq wrote.
func (s *source) appendValueOf(b []byte, seq uint64, bytesMax int) []byte {
	s.key(s.kind(seq), seq)
	return s.appendValue(b, seq, min(s.workload.size(s.random), bytesMax))
}

// seen holds what the replies have shown. Each number is the Seq of a write plus one, or 0 if it is unknown.
type seen struct {
	workload Workload        // zero without CAS
	writers  []atomic.Uint64 // the last observed write of the key at each position; empty without CAS
	newest   atomic.Uint64   // the newest acknowledged SET after the preload
}

func (s *seen) writer(position uint64) (seq uint64, known bool) {
	n := s.writers[position].Load()
	return n - 1, n > 0
}

// learn updates the key's last observed write from a completed operation.
func (s *seen) learn(op *Op, run uint64) {
	for op.Kind == Set && op.Outcome == OK && op.Seq < PreloadSeq {
		newest := s.newest.Load()
		if newest > op.Seq || s.newest.CompareAndSwap(newest, op.Seq+1) {
			break
		}
	}

	key, ok := KeyNumber(op.Key)
	position := s.workload.position(key)
	if !ok || position >= uint64(len(s.writers)) || op.Outcome != OK {
		return
	}
	switch {
	case op.Kind == Set, op.Kind == CAS && op.Swapped:
		s.writers[position].Store(op.Seq + 1)
	case op.Kind == CAS:
		s.writers[position].Store(0) // the CAS failed, so the current value is unknown
	case op.Kind == Get:
		if of, seq, ok := ValueID(op.Value); ok && of == run {
			s.writers[position].Store(seq + 1)
		}
	}
}
