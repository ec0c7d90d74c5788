package loadgen

import (
	"math"
	"math/rand/v2"
	"sync/atomic"
)

// fillerBytes is the number of possible start offsets in the shared filler block, from which values are padded.
const fillerBytes = 1 << 16

// PreloadSeq is the sequence number of the first preload write. It fits in the 40 bits of a value's ID. Regular
// operations are numbered from 0 and never reach it.
const PreloadSeq = 1 << 39

// lookBackMax is the maximum number of earlier operations that writeBefore searches for a SET.
const lookBackMax = 2000

// source generates operations. Each operation depends only on the seed and its sequence number, except for the value
// that a CAS expects. A source is not safe for concurrent use.
type source struct {
	workload Workload
	run      uint64
	seed     uint64
	pcg      *rand.PCG
	random   *rand.Rand
	zipf     *rand.Zipf
	filler   []byte
	inserts  uint64 // number of the first key inserted by KeysLatest
	lookBack int
	seen     *seen // nil if the workload has no CAS; shared by clones
}

func newSource(workload Workload, seed uint64) *source {
	s := &source{workload: workload, run: RunID(seed), seed: seed, filler: makeFiller(workload, seed)}
	if workload.Preload {
		s.inserts = uint64(workload.Keys)
	}
	s.lookBack = lookBackMax // unless capped, the search finds no SET with probability at most e^-20
	if share := workload.SetShare(); share > 0 {
		s.lookBack = int(min(lookBackMax, math.Ceil(20/share)))
	}
	if workload.CASShare > 0 {
		s.seen = &seen{writers: make([]atomic.Uint64, workload.Keys)}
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

func makeFiller(workload Workload, seed uint64) []byte {
	random := rand.New(rand.NewPCG(seed, 0x66696c6c6572))
	block := make([]byte, fillerBytes+workload.PayloadMax())
	for i := range block {
		switch workload.Filler {
		case FillerRandom:
			block[i] = byte(random.Uint32())
		case FillerText:
			block[i] = "etaoinshrdlu cmf"[random.Uint32()&15]
		case FillerConstant:
			block[i] = 'x'
		}
	}
	return block
}

// fill generates the operation from op.Seq, reusing the buffers of op.
func (s *source) fill(op *Op) {
	op.Kind = s.kind(op.Seq)
	key := s.key(op.Kind, op.Seq)
	op.Key = appendKey(op.Key[:0], s.workload.KeyPrefix, key)
	op.Value, op.Old = op.Value[:0], op.Old[:0]
	if op.Kind != Set && op.Kind != CAS {
		return
	}
	op.Value = s.appendValue(op.Value, op.Seq)
	if op.Kind == CAS {
		writer, known := s.seen.writer(key)
		if !known {
			op.Kind = Set
			return
		}
		op.Old = s.appendValueOf(op.Old, writer)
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
		return seq - PreloadSeq
	}
	if kind == Incr {
		return counterKeys + s.chosen()
	}
	switch s.workload.KeyDist {
	case KeysSequential, KeysHashed:
		if kind != Set && seq > 0 {
			seq = s.writeBefore(s.random.Uint64N(seq))
		}
		return s.workload.Inserted(seq)
	case KeysLatest:
		if kind == Set || seq == 0 {
			return s.inserts + seq
		}
		return s.recent(seq)
	default:
		if share := s.workload.InsertShare; kind == Set && share > 0 && s.random.Float64() < share {
			return uint64(s.workload.Keys) + seq
		}
		return s.chosen()
	}
}

// chosen returns a random key number below Workload.Keys, according to the key distribution.
func (s *source) chosen() uint64 {
	w := &s.workload
	if w.HotShare > 0 && s.random.Float64() < w.HotShare {
		return 0
	}
	if w.KeyDist == KeysZipfian {
		return s.zipf.Uint64()
	}
	return s.random.Uint64N(uint64(w.Keys))
}

// writeBefore returns the sequence number of the last SET at or before operation n, searching at most lookBack
// operations. It reseeds the random number generator, so it must be the operation's last random choice.
func (s *source) writeBefore(n uint64) uint64 {
	for tries := 0; tries < s.lookBack && n > 0 && s.kind(n) != Set; tries++ {
		n--
	}
	return n
}

// recent chooses a key with a bias toward recent writes. A key's age is the number of writes since it was written.
func (s *source) recent(seq uint64) uint64 {
	age := s.zipf.Uint64()
	back := age
	if share := s.workload.SetShare(); share > 0 {
		back = uint64(float64(age) / share)
	}
	if back < seq {
		return s.inserts + s.writeBefore(seq-1-back)
	}
	if s.inserts == 0 { // the chosen age exceeds that of all keys, and none were preloaded
		return s.writeBefore(seq - 1)
	}
	return s.inserts - 1 - age%s.inserts
}

// appendValue appends the value that operation seq writes. It must be called after kind and key.
func (s *source) appendValue(b []byte, seq uint64) []byte {
	length := s.workload.size(s.random)
	b = appendValueID(b, s.run, seq)
	at := s.random.IntN(fillerBytes)
	return append(b, s.filler[at:at+length-IDBytes]...)
}

// appendValueOf regenerates and appends the value that the earlier operation seq wrote.
func (s *source) appendValueOf(b []byte, seq uint64) []byte {
	s.key(s.kind(seq), seq)
	return s.appendValue(b, seq)
}

// seen holds, for each key, the Seq of the last observed write plus one, or 0 if it is unknown.
type seen struct{ writers []atomic.Uint64 }

func (s *seen) writer(key uint64) (seq uint64, known bool) {
	n := s.writers[key].Load()
	return n - 1, n > 0
}

// learn updates the key's last observed write from a completed operation.
func (s *seen) learn(op *Op, run uint64) {
	key, ok := KeyNumber(op.Key)
	if !ok || key >= uint64(len(s.writers)) || op.Outcome != OK {
		return
	}
	switch {
	case op.Kind == Set, op.Kind == CAS && op.Swapped:
		s.writers[key].Store(op.Seq + 1)
	case op.Kind == CAS:
		s.writers[key].Store(0) // the CAS failed, so the current value is unknown
	case op.Kind == Get:
		if of, seq, ok := ValueID(op.Value); ok && of == run {
			s.writers[key].Store(seq + 1)
		}
	}
}
