package check

import (
	"bytes"
	"testing"

	"github.com/raftmark/raftmark/loadgen"
)

type unreadableStore struct{}

func (unreadableStore) Put([]byte) func() []byte { return func() []byte { return nil } }

func TestHistoryOfUnreadableTraceIsIncomplete(t *testing.T) {
	w := loadgen.Options{}.WithDefaults().Workload
	trace := loadgen.NewStoredTrace(1, unreadableStore{})
	for seq := range uint64(5000) {
		trace.Record(&loadgen.Op{Seq: seq, Kind: loadgen.Set, Key: []byte(w.Key(0))})
	}
	var file bytes.Buffer
	if err := WriteTraces(&file, trace, loadgen.NewTrace(1, 1), w); err == nil {
		t.Error("got no error, want one for the unreadable operations")
	}
	if h, err := Read(&file, ReadLimits{}); err != nil || h.Dropped == 0 {
		t.Errorf("got error %v or a complete history, want dropped operations", err)
	}
}
