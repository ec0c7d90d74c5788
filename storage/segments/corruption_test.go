package segments

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/sweep"
)

// diskWithSegments returns a disk with a closed log of the given number of segments, and the state of that log.
func diskWithSegments(t *testing.T, segments int) (*vfs.MemFS, raft.LogState) {
	t.Helper()
	fs := vfs.NewCrashableMem()
	l := openTestLog(t, fs)
	last := raft.EntryID{}
	for len(l.segments) < segments || l.contents.end.Seq < 15 {
		s := testSpan(last, 2, 4, 20<<10)
		mustAppend(t, l, &raft.HardState{Term: 2, Vote: 3, Commit: last.Index}, s)
		last = s.Last()
	}
	state := l.contents.state
	mustClose(t, l)
	return fs, state
}

func readFile(t *testing.T, fs vfs.FS, path string) []byte {
	t.Helper()
	f, err := fs.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	raw, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func writeFile(t *testing.T, fs vfs.FS, path string, raw []byte) {
	t.Helper()
	f, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Write(raw); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		t.Fatal(err)
	}
}

func segmentPath(number int) string { return fmt.Sprintf("/node/log/%012d.segment", number) }

// TestSweepCorruption flips a bit, zeroes a block or truncates a file at many offsets of a log with three segments.
// Every loss must be detected.
func TestSweepCorruption(t *testing.T) {
	race.SkipSequential(t)
	need.FullSuite(t)
	s := sweep.Start(t, "segment log: corruption at any offset")
	fs, original := diskWithSegments(t, 3)

	for number := 1; number <= 3; number++ {
		raw := readFile(t, fs, segmentPath(number))
		usedBytes := len(strings.TrimRight(string(raw), "\x00"))
		step := s.Pick(40_009, 2003)
		for name, corrupt := range map[string]func(raw []byte, offset int) []byte{
			"bit flipped": func(raw []byte, offset int) []byte { raw[offset] ^= 1 << (offset % 8); return raw },
			"4 KiB zeroed": func(raw []byte, offset int) []byte {
				clear(raw[offset:min(len(raw), offset+4096)])
				return raw
			},
			"truncated": func(raw []byte, offset int) []byte { return raw[:offset] },
		} {
			s.Each(usedBytes/step, func(i int) error {
				offset := usedBytes - 1 - i*step
				clone := fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))})
				writeFile(t, clone, segmentPath(number), corrupt(append([]byte(nil), raw...), offset))
				s.Fault(name)
				outcome, err := loadCorrupted(clone, original, number == 3)
				if err != nil {
					return fmt.Errorf("%s at offset %d of segment %d: %w", name, offset, number, err)
				}
				s.Outcome(outcome)
				return nil
			})
		}
	}
}

// loadCorrupted loads a corrupted log and compares it with the original state. Corruption in the last segment must be
// reported as a lost tail, by setting HardState.Recover to the last lost entry. Corruption in an earlier segment must
// cause ErrCorrupt.
func loadCorrupted(fs vfs.FS, original raft.LogState, inLastSegment bool) (outcome string, err error) {
	l, err := OpenFS(testOptions("/node"), fs)
	if err != nil {
		return "", err
	}
	defer l.Close()
	got, err := l.Load()
	hs := got.HardState
	switch {
	case errors.Is(err, storage.ErrCorrupt) && !inLastSegment:
		return "refused", nil
	case err != nil || !inLastSegment:
		return "", fmt.Errorf("Load() = %+v, %w", got, err)
	case hs.Term != original.HardState.Term || hs.Vote != original.HardState.Vote || hs.Recover != original.Last ||
		got.Last.Index >= original.Last.Index:
		return "",
			fmt.Errorf("Load() = %+v, want a shorter log, the same term and vote, and Recover = %v", got, original.Last)
	}
	return "recovers", nil
}

// A log that lost its tail keeps reporting the loss until the Raft core clears HardState.Recover. The records after the
// corruption never become part of the log again.
func TestLossIsReportedUntilRecovery(t *testing.T) {
	fs, original := diskWithSegments(t, 1)
	raw := readFile(t, fs, segmentPath(1))
	raw[len(strings.TrimRight(string(raw), "\x00"))/2] ^= 1
	writeFile(t, fs, segmentPath(1), raw)
	for range 3 {
		l := openTestLog(t, fs)
		state := l.contents.state
		if hs := state.HardState; hs.Recover != original.Last || hs.Term != 2 || hs.Vote != 3 {
			t.Fatalf("after the loss: got state %+v, want term 2, vote 3 and Recover = %v", state, original.Last)
		}
		mustAppend(t, l, nil, testSpan(state.Last, 3, 4, 20<<10))
		mustClose(t, l)
	}

	l := openTestLog(t, fs)
	last := l.contents.state.Last
	mustAppend(t, l, &raft.HardState{Term: 3, Vote: 1, Commit: last.Index})
	mustClose(t, l)
	l = openTestLog(t, fs)
	defer l.Close()

	want := raft.HardState{Term: 3, Vote: 1, Commit: last.Index}
	if got := l.contents.state; got.Last != last || got.HardState != want {
		t.Errorf("after the recovery: got state %+v, want the last entry and hard state that were written", got)
	}
}

// The test recycles segment files with appends of a constant size, so that an intact record from a file's previous use
// directly follows the last new record. The log must ignore that stale record.
func TestStaleRecordsInRecycledSegmentAreIgnored(t *testing.T) {
	fs := vfs.NewMem()
	o := testOptions("/node")
	o.WALPrimeBytes = 4 << 20
	l, err := OpenFS(o, fs)
	if err == nil {
		_, err = l.Load()
	}
	if err != nil {
		t.Fatal(err)
	}

	last := raft.EntryID{}
	for l.segments[0].number < 8 || l.writes[0].used > 400<<10 {
		s := testSpan(last, 2, 4, 20<<10)
		mustAppend(t, l, &raft.HardState{Term: 2, Vote: 3, Commit: last.Index}, s)
		last = s.Last()
		snapshot := raft.Snapshot{Last: last, Configuration: raft.NewConfiguration(1, 2, 3)}
		if err := l.Compact(snapshot); err != nil {
			t.Fatal(err)
		}
	}

	mustClose(t, l)
	l = openTestLog(t, fs)
	defer l.Close()
	if got := l.contents.state.Last; got != last {
		t.Errorf("the log ends at %v, want %v", got, last)
	}
}

// A spare is an obsolete segment file that is renamed and kept for recycling. A crash during that rename can leave one
// file with both a segment name and a spare name. The log must not recycle such a file while the segment is in use.
func TestSegmentLinkedAsSpareIsKept(t *testing.T) {
	fs, original := diskWithSegments(t, 3)
	for number := 1; number <= 2; number++ {
		path := segmentPath(number)
		if err := fs.Link(path, strings.TrimSuffix(path, logkind.SegmentEnd)+spareEnd); err != nil {
			t.Fatal(err)
		}
	}
	l := openTestLog(t, fs)
	waitForAllocator(t, l)
	mustClose(t, l)
	l = openTestLog(t, fs)
	defer l.Close()
	if err := l.Compact(raft.Snapshot{Last: original.Last, Configuration: raft.NewConfiguration(1, 2, 3)}); err != nil {
		t.Fatal(err)
	}
	waitForAllocator(t, l)
}

// waitForAllocator waits until the log's background allocator has prepared the next segment and removed all spare
// files.
func waitForAllocator(t *testing.T, l *Log) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); runtime.Gosched() {
		l.allocator.mu.Lock()
		done := l.allocator.ready && len(l.allocator.given)+len(l.allocator.spare) == 0
		l.allocator.mu.Unlock()
		if err := l.failure.Get(); err != nil {
			t.Fatal(err)
		}
		if done {
			return
		}
	}
	t.Error("timed out waiting for the spare segments to be removed")
}

// TestMissingSegmentIsRefused removes each segment in turn, except the last one. The log would report a missing last
// segment as a lost tail, not as an error.
func TestMissingSegmentIsRefused(t *testing.T) {
	for number := 1; number <= 2; number++ {
		fs, _ := diskWithSegments(t, 3)
		if err := fs.Remove(segmentPath(number)); err != nil {
			t.Fatal(err)
		}
		l, err := OpenFS(testOptions("/node"), fs)
		if err == nil {
			_, err = l.Load()
			_ = l.Close()
		}
		if !errors.Is(err, storage.ErrCorrupt) || !strings.Contains(err.Error(), "missing") {
			t.Errorf("without segment %d: got %v, want ErrCorrupt that reports a missing segment", number, err)
		}
	}
}

// A directory whose log was removed must be refused. With a new, empty log, the node could vote twice in one term.
func TestDirectoryWithMissingLogIsRefused(t *testing.T) {
	o := testOptions(t.TempDir())
	l, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Load(); err != nil {
		t.Fatal(err)
	}
	mustAppend(t, l, &raft.HardState{Term: 7, Vote: 2})
	mustClose(t, l)
	if err := os.RemoveAll(storage.LogDir(o.Dir)); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(o); !errors.Is(err, storage.ErrCorrupt) || !strings.Contains(err.Error(), "record of votes") {
		t.Errorf("got %v, want ErrCorrupt that reports the lost votes", err)
	}
}

// Open refuses a log that has a record with a newer format version.
func TestNewerFormatIsRefused(t *testing.T) {
	o := testOptions(t.TempDir())
	l, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Load(); err != nil {
		t.Fatal(err)
	}

	mustAppend(t, l, &raft.HardState{Term: 7, Vote: 2})
	path := l.segments[0].path
	mustClose(t, l)
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	h, _ := openHeader(raw)
	raw[0] = formatVersion + 1
	putChecksum(raw[:headerBytes+h.bytes])
	if err := os.WriteFile(path, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(o); !errors.Is(err, storage.ErrFormat) || !strings.Contains(err.Error(), "found version 2") {
		t.Errorf("got %v, want ErrFormat with the version", err)
	}
}
