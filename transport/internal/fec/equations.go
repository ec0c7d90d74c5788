package fec

import (
	"slices"

	"github.com/klauspost/reedsolomon"
)

// equationsMax limits the unsolved sums. Further ones are discarded.
const equationsMax = 48

// equation states that a weighted sum of missing packets has a known value. One array holds the weights, by slot, and
// then the value, so that one vector operation updates both.
type equation struct {
	pivot int // a slot whose weight is 1 here, and 0 in all other equations
	row   [slots + symbolBytesMax]byte
}

func (e *equation) weights() []byte { return e.row[:slots] }

func (e *equation) value() []byte { return e.row[slots:] }

// eliminate removes the pivot of other from e.
func (e *equation) eliminate(other *equation) {
	if c := e.row[other.pivot]; c != 0 {
		addTimes(c, other.row[:], e.row[:])
	}
}

func nonzero(b byte) bool { return b != 0 }

// equations is a linear system in reduced row echelon form.
type equations []*equation

// add extends the system by Gauss-Jordan elimination, unless e follows from it.
func (s *equations) add(e *equation) {
	for _, other := range *s {
		e.eliminate(other)
	}
	e.pivot = slices.IndexFunc(e.weights(), nonzero)
	if e.pivot < 0 || len(*s) == equationsMax {
		return
	}
	reedsolomon.LowLevel{}.GalMulSlice(reedsolomon.Inv(e.row[e.pivot]), e.row[:], e.row[:])
	for _, other := range *s {
		other.eliminate(e)
	}
	*s = append(*s, e)
}

// substitute removes a packet that has arrived from all equations.
func (s *equations) substitute(slot int, known symbol) {
	for i, e := range *s {
		c := e.row[slot]
		if c == 0 {
			continue
		}
		addTimes(c, known, e.value())
		e.row[slot] = 0
		if e.pivot == slot { // no other equation has this packet, and e needs a new pivot
			*s = slices.Delete(*s, i, i+1)
			s.add(e)
			return
		}
	}
}

// abandon drops the equations that contain a packet.
func (s *equations) abandon(slot int) {
	*s = slices.DeleteFunc(*s, func(e *equation) bool { return e.row[slot] != 0 })
}

// solved removes and returns an equation with a single packet, or nil.
func (s *equations) solved() *equation {
	for i, e := range *s {
		if w := e.weights(); !slices.ContainsFunc(w[:e.pivot], nonzero) && !slices.ContainsFunc(w[e.pivot+1:], nonzero) {
			*s = slices.Delete(*s, i, i+1)
			return e
		}
	}
	return nil
}
