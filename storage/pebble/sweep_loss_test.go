package pebble

import (
	"errors"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/sweep"
)

// corruptions maps the name of each kind of corruption to a function that applies it to a file's contents at offset.
func corruptions() map[string]func(raw []byte, offset int) []byte {
	return map[string]func(raw []byte, offset int) []byte{
		"bit flipped": func(raw []byte, offset int) []byte {
			raw[offset] ^= 1 << (offset % 8)
			return raw
		},
		"4 KiB zeroed": func(raw []byte, offset int) []byte {
			clear(raw[offset:min(len(raw), offset+4096)])
			return raw
		},
		"truncated": func(raw []byte, offset int) []byte { return raw[:offset] },
	}
}

// TestSweepLastBlockCorruption corrupts the last block of the WAL, after a process crash and after a power loss. Pebble
// treats that as a torn write and silently drops the records. The log must detect the loss with its watermark, a
// separate file that records how far the log was durable.
func TestSweepLastBlockCorruption(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "log: last block of the WAL corrupted")
	o := testOptions("/node")
	o.WatermarkSyncInterval = storage.WatermarkSyncAlways
	fs := vfs.NewCrashableMem()
	l, last := openLogWithRuns(t, o, fs, 900)
	defer l.Close()

	waitForDurableWatermark(t, l)
	for _, percent := range []int{0, 100} {
		crashedDisk := crashClone(fs, percent, 1)
		wal, usedBytes := largestWAL(t, crashedDisk)
		raw := readFile(t, crashedDisk, wal)
		startOffset := max(usedBytes/walBlockBytes-1, 0) * walBlockBytes
		step := s.Pick(race.Pick(2003, 8009), 61)

		for name, corrupt := range corruptions() {
			s.Each((usedBytes-startOffset)/step, func(i int) error {
				offset := usedBytes - 1 - i*step
				clone := crashClone(crashedDisk, 100, 1)
				writeFile(t, clone, wal, corrupt(append([]byte(nil), raw...), offset))
				s.Clone()
				s.Fault(name)
				want := raft.LogState{HardState: raft.HardState{Term: 1, Vote: 1}, Last: last}
				outcome, err := loadCorrupted(o, clone, want)
				if err != nil {
					return fmt.Errorf("%s at offset %d of %d, after a crash that keeps %d %% of unsynced data: %w", name, offset,
						usedBytes, percent, err)
				}
				s.Outcome(outcome)
				return nil
			})
		}
	}
}

// loadCorrupted opens and loads a corrupted log, and classifies the outcome. The parameter want is the state before the
// corruption. If entries are lost, the log must report that by setting HardState.Recover.
func loadCorrupted(o storage.Options, fs vfs.FS, want raft.LogState) (outcome string, err error) {
	l, err := OpenFS(o, fs)
	if errors.Is(err, storage.ErrCorrupt) {
		return "refused", nil
	}
	if err != nil {
		return "", err
	}
	defer l.Close()

	got, err := l.Load()
	switch hs := got.HardState; {
	case errors.Is(err, storage.ErrCorrupt):
		return "refused", nil
	case err != nil:
		return "", err
	case hs.Term != want.HardState.Term || hs.Vote != want.HardState.Vote:
		return "",
			fmt.Errorf("got term %d and vote %d, want term %d and vote %d", hs.Term, hs.Vote, want.HardState.Term,
				want.HardState.Vote)
	case hs.Recover == (raft.EntryID{}) && got.Last == want.Last:
		return "no difference", nil
	case hs.Recover == (raft.EntryID{}):
		return "", fmt.Errorf("silent loss: log ends at %v, want %v", got.Last, want.Last)
	case !hs.Recover.UpToDate(got.Last):
		return "", fmt.Errorf("got Recover = %v, want it at or after the last entry, %v", hs.Recover, got.Last)
	}
	return "recovers", nil
}

// TestCrashWhileLossIsRecorded crashes before each disk mutation during the first open of a log that lost its tail.
func TestCrashWhileLossIsRecorded(t *testing.T) {
	need.FullSuite(t)
	for _, percent := range race.Pick([]int{0, 10, 50, 100}, []int{50}) {
		fs, lastBeforeLoss := diskWithLostTail(t)
		crashes := 0
		disk := sweep.NewFS(fs, func(op sweep.Op) *sweep.Fault {
			if !op.Kind.Changes() {
				return nil
			}
			crashes++
			l, err := OpenFS(testOptions("/node"), crashClone(fs, percent, uint64(crashes)))
			if err != nil {
				t.Errorf("crash that keeps %d %% of unsynced data, before %v: OpenFS: %v", percent, op, err)
				return nil
			}
			defer l.Close()
			got, err := l.Load()
			if hs := got.HardState; err != nil || hs != (raft.HardState{Term: 4, Vote: 1, Recover: lastBeforeLoss}) {
				t.Errorf("crash that keeps %d %% of unsynced data, before %v: Load() = %+v, %v, want the loss reported", percent,
					op, got, err)
			}
			return nil
		})
		if got := mustLoadState(t, testOptions("/node"), disk); got.HardState.Recover != lastBeforeLoss {
			t.Errorf("without a crash: got state %+v, want Recover = %v", got, lastBeforeLoss)
		}
		if crashes < 10 {
			t.Errorf("only %d crashes were simulated, want at least 10", crashes)
		}
	}
}

// TestCrashDuringLogCreationReportsNoLoss crashes before each disk mutation until a new log has its first entry. After
// each crash, either the watermark file exists or the log is still empty, so Load must report no loss.
func TestCrashDuringLogCreationReportsNoLoss(t *testing.T) {
	need.FullSuite(t)
	for _, percent := range race.Pick([]int{0, 50, 100}, []int{50}) {
		fs := vfs.NewCrashableMem()
		crashes := 0
		disk := sweep.NewFS(fs, func(op sweep.Op) *sweep.Fault {
			if !op.Kind.Changes() {
				return nil
			}
			crashes++
			l, err := OpenFS(testOptions("/node"), crashClone(fs, percent, uint64(crashes)))
			if err != nil {
				return nil // Pebble's own files are incomplete, which this test does not cover
			}
			defer l.Close()
			if state, err := l.Load(); err != nil || state.HardState.Recover != (raft.EntryID{}) {
				t.Errorf("crash that keeps %d %% of unsynced data, before %v: Load() = %+v, %v, want no reported loss", percent,
					op, state, err)
			}
			return nil
		})

		l := openTestLog(t, disk)
		mustLoad(t, l)
		appendRuns(t, l, 1)
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		if crashes < 20 {
			t.Errorf("only %d crashes were simulated, want at least 20", crashes)
		}
	}
}
