package segments

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/hookfs"
	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/internal/watermark"
	"github.com/raftmark/raftmark/storage/sweep"
)

// The tests in this file cover both the Pebble log and the segment log. Before a log discards corrupt data, it saves
// (salvages) the affected files in a new subdirectory of salvageDir, called a salvage set.

const salvageDir = "/node/log/" + watermark.SalvageName

func forEachLogKind(t *testing.T, test func(t *testing.T, kind string)) {
	for _, kind := range []string{logkind.Pebble, logkind.Segments} {
		t.Run(kind, func(t *testing.T) { test(t, kind) })
	}
}

// crashClone returns a copy of the disk after a crash that keeps the given percentage of the unsynced data.
func crashClone(fs *vfs.MemFS, percent int, seed uint64) *vfs.MemFS {
	return fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: rand.New(rand.NewPCG(seed, 0))})
}

// openLoadAndClose opens, loads and closes a log. If whileOpen is not nil, it is called while the log is open.
func openLoadAndClose(
	o storage.Options, fs vfs.FS, kind string, whileOpen func(raftLog, raft.LogState),
) (raft.LogState, error) {
	l, err := openKind(o, fs, kind)
	if err != nil {
		return raft.LogState{}, err
	}
	state, err := l.Load()
	if err == nil && whileOpen != nil {
		whileOpen(l, state)
	}
	return state, errors.Join(err, l.Close())
}

// appendTenEntries appends ten entries of the given term, one per batch. If clearRecover is set, it also clears
// HardState.Recover (which marks a lost tail), as Raft does after it has recovered the lost entries.
func appendTenEntries(t *testing.T, fs vfs.FS, kind string, term raft.Term, clearRecover bool) {
	t.Helper()
	_, err := openLoadAndClose(testOptions("/node"), fs, kind, func(l raftLog, state raft.LogState) {
		hs := raft.HardState{Term: term, Recover: state.HardState.Recover}
		last := state.Last
		if clearRecover {
			hs.Recover = raft.EntryID{}
		}
		for range 10 {
			s := testSpan(last, term, 1, 0)
			wait, err := l.Append(&hs, []raft.Span{s})
			if err != nil || wait() != nil {
				t.Fatalf("append failed: %v", err)
			}
			last = s.Last()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}

// readTree returns the contents of all files below dir, by path.
func readTree(t *testing.T, fs vfs.FS, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	names, _ := fs.List(dir) // a missing directory is empty
	for _, name := range names {
		name = path.Join(dir, name)
		if info, err := fs.Stat(name); err != nil {
			t.Fatal(err)
		} else if info.IsDir() {
			maps.Copy(files, readTree(t, fs, name))
		} else if path.Base(name) != "LOCK" {
			files[name] = string(readFile(t, fs, name))
		}
	}
	return files
}

// corruptEntryOfTerm flips a bit in the first entry of the term, and returns the file's path and new contents.
func corruptEntryOfTerm(t *testing.T, fs vfs.FS, term raft.Term) (name, contents string) {
	t.Helper()
	for name, contents := range readTree(t, fs, "/node/log") {
		offset := strings.Index(contents, fmt.Sprintf(" of term %d ", term))
		if offset >= 0 && path.Dir(name) == "/node/log" {
			raw := []byte(contents)
			raw[offset] ^= 1
			writeFile(t, fs, name, bytes.Clone(raw)) // a write may modify its buffer
			return name, string(raw)
		}
	}
	t.Fatalf("no entry of term %d", term)
	return "", ""
}

func salvageSets(fs vfs.FS) []string {
	sets, _ := fs.List(salvageDir)
	slices.Sort(sets)
	return sets
}

// TestSalvageRestoresTheLog corrupts the first append, lets the log recover and appends to it. After the corrupt file
// is repaired, the salvaged files must still yield every original entry.
func TestSalvageRestoresTheLog(t *testing.T) {
	forEachLogKind(t, func(t *testing.T, kind string) {
		fs := vfs.NewMem()
		appendTenEntries(t, fs, kind, 1, false)
		intactFiles := readTree(t, fs, "/node")
		name, contents := corruptEntryOfTerm(t, fs, 1)
		var out bytes.Buffer
		o := testOptions("/node")
		o.Logger = slog.New(slog.NewTextHandler(&out, nil))
		state, err := openLoadAndClose(o, fs, kind, nil)
		if err != nil || state.HardState.Recover.Index != 10 || state.Last.Index != 0 {
			t.Fatalf("Load() = %+v, %v, want an empty log with Recover at index 10", state, err)
		}

		appendTenEntries(t, fs, kind, 2, true)
		sets := salvageSets(fs)
		if len(sets) != 1 || !strings.Contains(out.String(), path.Join(salvageDir, sets[0])) {
			t.Fatalf("got salvage sets %q, want one, with its path in the log output:\n%s", sets, &out)
		}

		restoredDisk := vfs.NewMem()
		if err := restoredDisk.MkdirAll("/node/log", 0o755); err != nil {
			t.Fatal(err)
		}

		for savedPath, savedContents := range readTree(t, fs, salvageDir) {
			restoredPath := path.Join("/node/log", path.Base(savedPath))
			if path.Base(savedPath) == storage.WatermarkName {
				restoredPath = path.Join("/node", storage.WatermarkName)
			} else if restoredPath == name && savedContents == contents {
				savedContents = intactFiles[name]
			}
			writeFile(t, restoredDisk, restoredPath, []byte(savedContents))
		}

		state, err = openLoadAndClose(o, restoredDisk, kind, nil)
		if err != nil || state.Last != (raft.EntryID{Term: 1, Index: 10}) || state.HardState.Recover.Index != 0 {
			t.Errorf("log restored from the salvage set: got state %+v (error %v), want all 10 entries", state, err)
		}
	})
}

// The test interrupts the open that salvages a corrupt log: first with a crash before each disk mutation, and then with
// an error in each salvage operation. After the next open, the corrupt file must have been saved exactly once.
func TestSalvageSurvivesInterruptedOpen(t *testing.T) {
	need.FullSuite(t)
	forEachLogKind(t, func(t *testing.T, kind string) {
		fs := vfs.NewCrashableMem()
		o := testOptions("/node")
		appendTenEntries(t, fs, kind, 1, false)
		name, contents := corruptEntryOfTerm(t, fs, 1)
		fs = crashClone(fs, 100, 0)
		check := func(disk vfs.FS, operation any) {
			state, err := openLoadAndClose(o, disk, kind, nil)
			sets := salvageSets(disk)
			if err != nil || state.HardState.Recover.Index != 10 || len(sets) != 1 ||
				readTree(t, disk, salvageDir)[path.Join(salvageDir, sets[0], path.Base(name))] != contents {
				t.Errorf("interrupted at operation %v: Load() = %+v, %v, salvage sets %q; want %s saved once", operation, state,
					err, sets, name)
			}
		}

		liveDisk := crashClone(fs, 100, 0)
		lastSalvageOp := 0
		if _, err := openLoadAndClose(o, sweep.NewFS(liveDisk, func(op sweep.Op) *sweep.Fault {
			if strings.HasPrefix(op.Path, salvageDir) {
				lastSalvageOp = op.Number
			}
			if op.Kind.Changes() {
				check(crashClone(liveDisk, op.Number%3*50, uint64(op.Number)), op)
			}
			return nil
		}), kind, nil); err != nil {
			t.Fatal(err)
		}

		for failingOp := 1; failingOp <= lastSalvageOp; failingOp++ {
			disk := crashClone(fs, 100, 0)
			_, _ = openLoadAndClose(o, sweep.NewFS(disk, func(op sweep.Op) *sweep.Fault {
				if op.Number == failingOp && strings.HasPrefix(op.Path, salvageDir) {
					return &sweep.Fault{Err: syscall.ENOSPC}
				}
				return nil
			}), kind, nil)
			check(disk, failingOp)
		}
	})
}

func TestSalvageWithoutHardLinks(t *testing.T) {
	forEachLogKind(t, func(t *testing.T, kind string) {
		fs := vfs.NewMem()
		appendTenEntries(t, fs, kind, 1, false)
		_, contents := corruptEntryOfTerm(t, fs, 1)
		_, err := openLoadAndClose(testOptions("/node"), sweep.NewFS(fs, func(op sweep.Op) *sweep.Fault {
			if op.Kind == hookfs.Link {
				return &sweep.Fault{Err: syscall.EPERM}
			}
			return nil
		}), kind, nil)
		if savedFiles := slices.Collect(maps.Values(readTree(t, fs, salvageDir))); err != nil ||
			!slices.Contains(savedFiles, contents) {
			t.Errorf("got error %v and %d salvaged files, want no error and a copy of the corrupt file", err, len(savedFiles))
		}
	})
}

// TestNumberOfSalvageSetsIsBounded corrupts the tail of the log repeatedly. Old salvage sets are removed only after
// Raft has recovered the lost entries.
func TestNumberOfSalvageSetsIsBounded(t *testing.T) {
	forEachLogKind(t, func(t *testing.T, kind string) {
		fs := vfs.NewMem()
		term := raft.Term(0)
		loseTail := func(clearRecover bool) error {
			term++
			appendTenEntries(t, fs, kind, term, clearRecover)
			corruptEntryOfTerm(t, fs, term)
			_, err := openLoadAndClose(testOptions("/node"), fs, kind, nil)
			return err
		}

		for i, want := range []int{1, 2, 1, 2, 3, watermark.SalvagesMax} {
			if err := loseTail(i == 2); err != nil || len(salvageSets(fs)) != want {
				t.Fatalf("loss %d: got error %v and salvage sets %q, want no error and %d sets", i+1, err, salvageSets(fs), want)
			}
		}

		before := readTree(t, fs, salvageDir)
		if err := loseTail(false); !errors.Is(err, storage.ErrCorrupt) || !maps.Equal(before, readTree(t, fs, salvageDir)) {
			t.Errorf("loss beyond SalvagesMax: got error %v and salvage sets %q, want ErrCorrupt and unchanged sets", err,
				salvageSets(fs))
		}
	})
}

// The test truncates or deletes each file of a log, with and without a corrupt record in the log. If opening the log
// then fails, no file may be modified. If the log opens with fewer entries, every file that held entries must have been
// saved.
func TestOpenNeverDiscardsEntriesWithoutSalvage(t *testing.T) {
	forEachLogKind(t, func(t *testing.T, kind string) {
		fs := vfs.NewCrashableMem()
		refusedStarts := 0
		for term := range raft.Term(3) {
			appendTenEntries(t, fs, kind, term+1, false)
		}

		corruptDisk := crashClone(fs, 100, 0)
		corruptEntryOfTerm(t, corruptDisk, 3)
		for _, fs := range []*vfs.MemFS{fs, corruptDisk} {
			for name, contents := range readTree(t, fs, "/node") {
				for _, keptBytes := range []int{-1, len(contents) / 2, len(contents) * 9 / 10} {
					disk := crashClone(fs, 100, 0)
					if keptBytes >= 0 {
						writeFile(t, disk, name, []byte(contents[:keptBytes]))
					} else if err := disk.Remove(name); err != nil {
						t.Fatal(err)
					}

					before := readTree(t, disk, "/node")
					state, err := openLoadAndClose(testOptions("/node"), disk, kind, nil)
					after := readTree(t, disk, "/node")
					if err != nil {
						refusedStarts++
						if !maps.Equal(before, after) {
							t.Errorf("%s truncated to %d bytes (-1 means deleted): the log was refused (%v), but files changed", name,
								keptBytes, err)
						}
						continue
					}

					for file, oldContents := range before {
						if state.Last.Index < 30 && strings.Contains(oldContents, " of term ") &&
							!slices.Contains(slices.Collect(maps.Values(after)), oldContents) {
							t.Errorf("%s truncated to %d bytes (-1 means deleted): the log ends at %v, but %s was not saved", name,
								keptBytes, state.Last, file)
						}
					}
				}
			}
		}

		if refusedStarts == 0 {
			t.Error("the log opened in every case, want it refused at least once")
		}
	})
}
