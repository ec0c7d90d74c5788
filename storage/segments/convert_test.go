package segments

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/internal/logmodel"
	"github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/storage/sweep"
)

// openLogOfKind opens and loads the log of a data directory as the given kind of log: Pebble or segment files.
func openLogOfKind(o storage.Options, kind string) (raftLog, raft.LogState, error) {
	var l raftLog
	var err error
	if kind == logkind.Pebble {
		l, err = pebble.Open(o)
	} else {
		l, err = Open(o)
	}
	if err != nil {
		return nil, raft.LogState{}, err
	}
	state, err := l.Load()
	return l, state, err
}

func otherKind(kind string) string {
	if kind == logkind.Pebble {
		return logkind.Segments
	}
	return logkind.Pebble
}

// fillLog writes votes and entries, overwrites a suffix and compacts the log. It returns the expected state.
func fillLog(t *testing.T, l raftLog) logmodel.State {
	t.Helper()
	var model logmodel.State
	write := func(hs *raft.HardState, spans ...raft.Span) {
		wait, err := l.Append(hs, spans)
		if err == nil {
			err = wait()
		}
		if err != nil {
			t.Fatal(err)
		}
		model = model.Append(hs, spans)
	}

	write(&raft.HardState{Term: 2, Vote: 3}, testSpan(raft.EntryID{}, 2, 30, 0))
	write(&raft.HardState{Term: 3, Vote: 1, Commit: 9}, testSpan(raft.EntryID{Term: 2, Index: 20}, 3, 40, 50_000))
	upto := model.Snapshot(8)
	if err := l.Compact(upto); err != nil {
		t.Fatal(err)
	}
	return model.Compact(upto)
}

// TestConvert converts a log in both directions. The contents must stay the same, and opening the directory as the
// wrong kind must fail with an error that names the right flag.
func TestConvert(t *testing.T) {
	o := testOptions(t.TempDir())
	l, _, err := openLogOfKind(o, logkind.Pebble)
	if err != nil {
		t.Fatal(err)
	}

	model := fillLog(t, l)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}

	for _, targetKind := range []string{logkind.Segments, logkind.Segments, logkind.Pebble, logkind.Segments} {
		currentKind, err := logkind.Of(pebble.SystemFS().List, o.Dir)
		if err != nil {
			t.Fatal(err)
		}
		if changed, err := Convert(o, targetKind); err != nil || changed != (currentKind != targetKind) {
			t.Fatalf("Convert(%s) of a log of kind %s = %v, %v", targetKind, currentKind, changed, err)
		}
		if l, _, err := openLogOfKind(o, otherKind(targetKind)); err == nil ||
			!strings.Contains(err.Error(), "--log-storage "+targetKind) {
			t.Errorf("opening a %s log as the other kind = %v, %v, want an error that names the --log-storage flag", targetKind,
				l, err)
		}

		l, state, err := openLogOfKind(o, targetKind)
		if err != nil {
			t.Fatal(err)
		}
		if err := model.Holds(l, 1<<20); err != nil || !model.Is(state) {
			t.Errorf("after conversion to %s: got state %+v (error %v), want %v", targetKind, state, err, model)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// Release 5bacaed7 converted a log in four steps: rename the staging directory, move the old log away, move the new log
// into place, and move the watermark file into place. The test simulates an interruption after each step. In each case,
// opening the log must fail, and Convert must complete the conversion.
func TestConvertResumesInterruptedConversion(t *testing.T) {
	for _, step := range []string{"renamed", "old log moved away", "log replaced", "watermark replaced"} {
		o := testOptions(t.TempDir())
		l, _, err := openLogOfKind(o, logkind.Pebble)
		if err != nil {
			t.Fatal(err)
		}

		model := fillLog(t, l)
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}

		c := conversion{o, pebble.SystemFS()}
		convertedDir := logkind.ConvertedDir(o.Dir)
		if err := errors.Join(c.stage(logkind.Pebble, logkind.Segments), os.Rename(c.staging(), convertedDir)); err != nil {
			t.Fatal(err)
		}
		if step != "renamed" {
			err = os.Rename(storage.LogDir(o.Dir), filepath.Join(convertedDir, "replaced"))
		}
		if step == "log replaced" || step == "watermark replaced" {
			err = errors.Join(err, os.Rename(storage.LogDir(convertedDir), storage.LogDir(o.Dir)))
		}
		if step == "watermark replaced" {
			err = errors.Join(err, os.Rename(filepath.Join(convertedDir, storage.WatermarkName),
				filepath.Join(o.Dir, storage.WatermarkName)))
		}
		if err != nil {
			t.Fatal(err)
		}

		for _, kind := range []string{logkind.Pebble, logkind.Segments} {
			if _, _, err := openLogOfKind(o, kind); err == nil || !strings.Contains(err.Error(), "convert-log again") {
				t.Errorf("interrupted at step %s, opened as %s: got %v, want an error that says to run convert-log again", step,
					kind, err)
			}
		}
		if changed, err := Convert(o, logkind.Segments); err != nil || !changed {
			t.Fatalf("%s: Convert() = %v, %v", step, changed, err)
		}

		l, state, err := openLogOfKind(o, logkind.Segments)
		if err != nil {
			t.Fatal(err)
		}
		if err := model.Holds(l, 1<<20); err != nil || !model.Is(state) {
			t.Errorf("interrupted at step %s: got state %+v (error %v), want %v", step, state, err, model)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestSweepConvert injects a crash, and separately an error, at each disk mutation of a conversion. Afterwards, the log
// must either refuse to open or be complete. A second conversion must then succeed and leave only the new log.
func TestSweepConvert(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "convert-log: crash or error at every disk mutation")
	o := testOptions("/node")
	for _, sourceKind := range []string{logkind.Pebble, logkind.Segments} {
		targetKind := otherKind(sourceKind)
		originalDisk := vfs.NewCrashableMem()
		appendTenEntries(t, originalDisk, sourceKind, 1, false)
		checkContents := func(disk vfs.FS, kind string) error {
			state, err := openLoadAndClose(o, disk, kind, nil)
			if err == nil && (state.Last.Index != 10 || state.HardState != raft.HardState{Term: 1}) {
				err = fmt.Errorf("opened as %s: got state %+v, want 10 entries", kind, state)
			}
			return err
		}

		checkRecovery := func(disk *vfs.MemFS) error {
			outcome := "log does not open until the conversion is resumed"
			defer func() { s.Outcome(outcome) }()
			for _, kind := range []string{sourceKind, targetKind} {
				if logkind.Check(disk.List, o.Dir, kind) != nil {
					continue
				}
				outcome = "log opens"
				if err := checkContents(crashClone(disk, 100, 0), kind); err != nil {
					return err
				}
			}

			if _, err := (conversion{o, disk}).run(targetKind); err != nil {
				return err
			}
			disk = crashClone(disk, 0, 0)
			if oldFiles, err := logkind.Files(disk.List, "/node/log", sourceKind); err != nil || len(oldFiles) > 0 {
				return fmt.Errorf("files of the old log remain: %q, %w", oldFiles, err)
			}
			return errors.Join(logkind.Check(disk.List, o.Dir, targetKind), checkContents(disk, targetKind))
		}

		var clones []*vfs.MemFS
		liveDisk := crashClone(originalDisk, 100, 0)
		mutations := 0
		if _, err := (conversion{o, sweep.NewFS(liveDisk, func(op sweep.Op) *sweep.Fault {
			if op.Kind.Changes() {
				mutations++
				cloneCount := s.Pick(1, 6)
				if strings.Contains(op.Path, "converting/") && mutations%s.Pick(race.Pick(8, 32), 1) != 0 {
					cloneCount = 0 // unless RAFTMARK_STORAGE=long, simulate a crash at only a sample of the staging writes
				}
				for i := range cloneCount {
					clones = append(clones, crashClone(liveDisk, (mutations+i)%3*50, uint64(mutations+i)))
				}
			}
			return nil
		})}).run(targetKind); err != nil {
			t.Fatal(err)
		}

		s.Each(len(clones), func(i int) error { s.Clone(); return checkRecovery(clones[i]) })
		step := s.Pick(race.Pick(13, 53), 1)
		s.Each(mutations/step, func(i int) error {
			disk := crashClone(originalDisk, 100, 0)
			opsUntilFault := mutations - i*step
			_, _ = conversion{o, sweep.NewFS(disk, func(op sweep.Op) *sweep.Fault {
				if op.Kind.Changes() {
					opsUntilFault--
					if opsUntilFault == 0 {
						return &sweep.Fault{Err: syscall.ENOSPC}
					}
				}
				return nil
			})}.run(targetKind)
			s.Fault("ENOSPC")
			return checkRecovery(crashClone(disk, 100, 0))
		})
	}
}

// newClosedLogDir returns the options of a data directory with a closed log of the given kind, and the log's contents.
func newClosedLogDir(t *testing.T, kind string) (storage.Options, logmodel.State) {
	t.Helper()
	o := testOptions(t.TempDir())
	l, _, err := openLogOfKind(o, kind)
	if err != nil {
		t.Fatal(err)
	}
	model := fillLog(t, l)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return o, model
}

// TestConvertKeepsLocationAndOwner converts a log whose directory is a symbolic link and also holds an unrelated file.
// If the test runs as root, it first changes the owner of the files to another user.
func TestConvertKeepsLocationAndOwner(t *testing.T) {
	o, model := newClosedLogDir(t, logkind.Pebble)
	logTargetDir := filepath.Join(t.TempDir(), "disk")
	uid := os.Getuid()
	gid := os.Getgid()
	if err := errors.Join(os.Rename(storage.LogDir(o.Dir), logTargetDir), os.Symlink(logTargetDir, storage.LogDir(o.Dir)),
		os.WriteFile(filepath.Join(logTargetDir, "notes"), nil, 0o600),
		os.Remove(filepath.Join(o.Dir, lockName))); err != nil {
		t.Fatal(err)
	}
	if uid == 0 && os.Chown(logTargetDir, 1234, 5678) == nil {
		uid = 1234
		gid = 5678
	}

	walk := func(visit func(name string, info fs.FileInfo, mode fs.FileMode) error) {
		for _, root := range []string{o.Dir, logTargetDir} {
			if err := filepath.Walk(root, func(name string, info fs.FileInfo, err error) error {
				if err != nil || info.Mode()&fs.ModeSymlink != 0 {
					return err
				}
				if info.IsDir() {
					return visit(name, info, 0o750)
				}
				return visit(name, info, 0o640)
			}); err != nil {
				t.Fatal(err)
			}
		}
	}

	walk(func(name string, _ fs.FileInfo, mode fs.FileMode) error {
		return errors.Join(os.Chown(name, uid, gid), os.Chmod(name, mode))
	})
	for _, targetKind := range []string{logkind.Segments, logkind.Pebble} {
		if changed, err := Convert(o, targetKind); err != nil || !changed {
			t.Fatalf("Convert(%s) = %v, %v", targetKind, changed, err)
		}
		walk(func(name string, info fs.FileInfo, mode fs.FileMode) error {
			if gotUID, gotGID := ownerOf(info); gotUID != uid || gotGID != gid || info.Mode().Perm() != mode {
				t.Errorf("after conversion to %s: %s has owner %d:%d and mode %v, want %d:%d and %v", targetKind, name, gotUID,
					gotGID, info.Mode(), uid, gid, mode)
			}
			return nil
		})
		names, _ := vfs.Default.List(logTargetDir)
		files, _ := logkind.Files(vfs.Default.List, logTargetDir, targetKind)
		if target, _ := os.Readlink(storage.LogDir(o.Dir)); target != logTargetDir || !slices.Contains(names, "notes") ||
			len(files) == 0 || len(names) != len(files)+1 {
			t.Errorf("converted to %s: the link points to %q, and %s contains %q; want the new log and the notes file",
				targetKind, target, logTargetDir, names)
		}
	}

	l, state, err := openLogOfKind(o, logkind.Pebble)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(model.Holds(l, 1<<20), l.Close()); err != nil || !model.Is(state) {
		t.Errorf("after both conversions: got state %+v (error %v), want %v", state, err, model)
	}
}

func TestRefusedConvertChangesNothing(t *testing.T) {
	forEachLogKind(t, func(t *testing.T, kind string) {
		o, _ := newClosedLogDir(t, kind)
		if err := os.Truncate(filepath.Join(o.Dir, storage.WatermarkName), 100); err != nil {
			t.Fatal(err)
		}
		before := readTree(t, vfs.Default, o.Dir)
		_, err := Convert(o, otherKind(kind))
		if !errors.Is(err, storage.ErrCorrupt) || !maps.Equal(before, readTree(t, vfs.Default, o.Dir)) {
			t.Errorf("Convert() = %v, want ErrCorrupt and an unchanged directory", err)
		}
	})
}

// With a Kubernetes fsGroup, the volume's directory belongs to root, and the node's user cannot chown a directory to
// root. New directories must therefore get the owner of the log files, not the owner of the parent directory.
func TestNewDirectoriesGetTheOwnerOfTheLogFiles(t *testing.T) {
	o, _ := newClosedLogDir(t, logkind.Segments)
	disk, err := newOwnerFS(vfs.Default, o.Dir)
	if err != nil {
		t.Fatal(err)
	}

	uid, gid := ownerOf(disk.file)
	disk.dir = otherOwnerFileInfo{disk.dir}
	staging := logkind.StagingDir(o.Dir)
	if err := disk.MkdirAll(staging, 0o700); err != nil {
		t.Fatal(err)
	}

	info, err := os.Stat(staging)
	if err != nil {
		t.Fatal(err)
	}
	if u, g := ownerOf(info); u != uid || g != gid || info.Mode() != disk.dir.Mode() {
		t.Errorf("the new directory has owner %d:%d and mode %v, want %d:%d and %v", u, g, info.Mode(), uid, gid,
			disk.dir.Mode())
	}
}

// otherOwnerFileInfo is a FileInfo that reports a different user and group.
type otherOwnerFileInfo struct{ fs.FileInfo }

func (otherOwnerFileInfo) Sys() any { return &syscall.Stat_t{Uid: 4321, Gid: 8765} }

func TestOpenRemovesFilesOfInterruptedConversion(t *testing.T) {
	forEachLogKind(t, func(t *testing.T, kind string) {
		o, model := newClosedLogDir(t, kind)
		c := conversion{o.WithDefaults(), pebble.SystemFS()}
		claim, err := storage.NewClaim(o)
		if err = errors.Join(err, c.stage(kind, otherKind(kind))); err != nil {
			t.Fatal(err)
		}

		_, _, err = openLogOfKind(o, kind)
		if found, _ := c.exists(c.staging()); err == nil || !found {
			t.Fatalf("open during a conversion: err = %v, staging directory exists = %v; want an error, exists = true",
				err, found)
		}
		if err := claim.Close(); err != nil {
			t.Fatal(err)
		}

		l, state, err := openLogOfKind(o, kind)
		if err != nil {
			t.Fatal(err)
		}
		if found, err := c.exists(c.staging()); errors.Join(err, l.Close()) != nil || found || !model.Is(state) {
			t.Errorf("after opening: staging directory exists = %v (error %v), state = %+v; want exists = false, state = %v",
				found, err, state, model)
		}
	})
}
