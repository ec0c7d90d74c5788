package segments

import (
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// The test puts a well-formed record after the end of a log, where stale data in a recycled segment file could contain
// one. Each record includes a hash of its predecessors, and is accepted only if it continues this log's hash chain.
// Another log has a different hash chain, even if it has the same entries.
func TestTrailingRecordIsAcceptedOnlyIfItContinuesHashChain(t *testing.T) {
	writeLog := func() (vfs.FS, watermark.End) {
		fs := vfs.NewMem()
		l := openTestLog(t, fs)
		mustAppend(t, l, &raft.HardState{Term: 1}, testSpan(raft.EntryID{}, 1, 3, 0))
		mustClose(t, l)
		return fs, l.contents.end
	}

	_, otherLogEnd := writeLog()
	for _, c := range []struct {
		name           string
		version        byte
		continuesChain bool
		wantTerm       raft.Term
		err            error
	}{
		{"hash chain of another log", formatVersion, false, 1, nil},
		{"hash chain of another log, newer format version", formatVersion + 1, false, 1, nil},
		{"hash chain of this log", formatVersion, true, 9, nil},
		{"hash chain of this log, newer format version", formatVersion + 1, true, 0, storage.ErrFormat},
	} {
		fs, end := writeLog()
		if !c.continuesChain {
			end = otherLogEnd
		}
		var b batch
		b.add(header{kind: kindHardState, last: end.Last}, func(dst []byte) []byte {
			return appendHardState(dst, raft.HardState{Term: 9})
		})
		b.seal(end)
		b.bytes[0] = c.version
		putChecksum(b.bytes)
		writeFile(t, fs, segmentPath(1), slices.Concat(readFile(t, fs, segmentPath(1)), b.bytes))
		state, err := openLoadAndClose(testOptions("/node"), fs, logkind.Segments, nil)
		if !errors.Is(err, c.err) || state.HardState.Term != c.wantTerm {
			t.Errorf("%s: got term %d and error %v, want term %d and error %v", c.name, state.HardState.Term, err, c.wantTerm,
				c.err)
		}
	}
}
