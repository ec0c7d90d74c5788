package replica

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// The log writer merges queued tasks into batches. A task that installs a snapshot must start a new batch.
func TestMergeStartsNewBatchAtSnapshotInstall(t *testing.T) {
	withInstall := func(write raft.WriteID) writeTask { return writeTask{write: write, install: &install{}} }
	withoutInstall := func(write raft.WriteID) writeTask { return writeTask{write: write} }
	remainingTasks := []writeTask{withoutInstall(1), withoutInstall(2), withInstall(3), withoutInstall(4), withInstall(5),
		withInstall(6), withoutInstall(7)}
	var merged writeTask
	var got []raft.WriteID
	for len(remainingTasks) > 0 {
		n := countMergeable(remainingTasks)
		merged.merge(remainingTasks[:n])
		if (merged.install != nil) != (remainingTasks[0].install != nil) {
			t.Errorf("batch with write ID %d: got snapshot install %v, want the same install as the first task in the batch",
				merged.write, merged.install)
		}
		got = append(got, merged.write)
		remainingTasks = remainingTasks[n:]
	}

	if want := []raft.WriteID{2, 4, 5, 7}; !slices.Equal(got, want) {
		t.Errorf("got the merged write IDs %v, want %v", got, want)
	}
}

func TestMergeKeepsOrderAndNewestHardState(t *testing.T) {
	span := func(prevIndex raft.Index) raft.Span {
		return raft.Span{Prev: raft.EntryID{Index: prevIndex}, Entries: []raft.Entry{{Term: 1}}}
	}
	tasks := []writeTask{
		{write: 1, hardState: &raft.HardState{Term: 1}, spans: []raft.Span{span(0)}, sends: []raft.Message{{Seq: 1}}},
		{sends: []raft.Message{{Seq: 2}}},
		{
			write:     3,
			hardState: &raft.HardState{Term: 2},
			spans:     []raft.Span{span(1), span(2)},
			sends:     []raft.Message{{Seq: 3}},
		},
		{write: 4, spans: []raft.Span{span(3)}},
	}

	var merged writeTask
	merged.merge(tasks)
	if merged.write != 4 || merged.hardState.Term != 2 {
		t.Errorf("got write ID %d and term %d, want 4 and 2", merged.write, merged.hardState.Term)
	}

	for i, s := range merged.spans {
		if s.Prev.Index != raft.Index(i) {
			t.Errorf("span %d: got previous index %d, want the spans in their original order", i, s.Prev.Index)
		}
	}

	for i, m := range merged.sends {
		if m.Seq != uint64(i)+1 {
			t.Errorf("message %d: got sequence number %d, want the messages in their original order", i, m.Seq)
		}
	}

	merged.merge(tasks[1:2])
	if merged.write != 0 || merged.hardState != nil || len(merged.spans) != 0 || len(merged.sends) != 1 {
		t.Errorf("got the merged task %+v, want no fields left over from the previous batch", merged)
	}
}
