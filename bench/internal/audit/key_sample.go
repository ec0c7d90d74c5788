package audit

import (
	"sync/atomic"

	"github.com/raftmark/raftmark/loadgen"
)

// SampleKeys returns a recorder that passes the operations on one key in oneIn to the history that is checked. It keeps
// all operations on such a key, so each check of that key is complete. It only counts the other acknowledged writes.
func (c *Checker) SampleKeys(oneIn int, checked *loadgen.Trace) loadgen.Recorder {
	return keySample{oneIn: uint64(oneIn), checked: checked, unchecked: &c.unchecked}
}

type keySample struct {
	oneIn     uint64
	checked   *loadgen.Trace
	unchecked *atomic.Int64
}

// Record implements loadgen.Recorder.
func (s keySample) Record(op *loadgen.Op) {
	if key, _ := loadgen.KeyNumber(op.Key); key%s.oneIn == 0 {
		s.checked.Record(op)
	} else if op.Outcome == loadgen.OK && op.Kind.Writes() && (op.Kind != loadgen.CAS || op.Swapped) {
		s.unchecked.Add(1)
	}
}
