package kv

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/storage"
)

const blobDir = "/kv"

func mustSucceed(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openOn opens a state machine with flushes of 1 MiB. The test may close it.
func openOn(t *testing.T, disk vfs.FS) *Pebble {
	t.Helper()
	m, err := OpenPebble(Options{Dir: blobDir, FS: disk, MemTableBytes: MemTableBytesMin, KeepFreeBytes: 1})
	mustSucceed(t, err)
	t.Cleanup(func() { _ = m.Close() })
	return m
}

func setLarge(key, valueBytes int, fill byte) []byte {
	return AppendSet(nil, fmt.Appendf(nil, "key%06d", key), bytes.Repeat([]byte{fill}, valueBytes), 0)
}

func filesIn(t *testing.T, disk vfs.FS, dir, suffix string) []string {
	t.Helper()
	names, err := disk.List(dir)
	mustSucceed(t, err)
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return name == "LOCK" || !strings.HasSuffix(name, suffix) })
}

func contentOf(t *testing.T, disk vfs.FS, path string) []byte {
	t.Helper()
	file, err := disk.Open(path)
	mustSucceed(t, err)
	content, err := io.ReadAll(file)
	mustSucceed(t, errors.Join(err, file.Close()))
	return content
}

func replaceFile(t *testing.T, disk vfs.FS, path string, content []byte) {
	t.Helper()
	file, err := disk.Create(path, vfs.WriteCategoryUnspecified)
	mustSucceed(t, err)
	_, err = file.Write(content)
	mustSucceed(t, errors.Join(err, file.Close()))
}

// meteredFS counts the bytes that are written, and reports the free space that a test sets.
type meteredFS struct {
	vfs.FS
	written, free atomic.Int64
}

func newMeteredFS() *meteredFS {
	disk := &meteredFS{FS: vfs.NewMem()}
	disk.free.Store(1 << 40)
	return disk
}

func (fs *meteredFS) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: uint64(fs.free.Load())}, nil
}

func (fs *meteredFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := fs.FS.Create(name, category)
	return meteredFile{file, &fs.written}, err
}

type meteredFile struct {
	vfs.File
	written *atomic.Int64
}

func (f meteredFile) Write(p []byte) (int, error) {
	f.written.Add(int64(len(p)))
	return f.File.Write(p)
}

func unlimited() uint64 { return 1 << 40 }

func TestCompactionsDoNotCopyLargeValues(t *testing.T) {
	const keys, valueBytes = 1000, 16 << 10
	disk := newMeteredFS()
	m := openOn(t, disk)
	for _, key := range rand.New(rand.NewPCG(1, 2)).Perm(keys) {
		mustApply(t, m, setLarge(key, valueBytes, byte(key)))
	}
	_, err := m.Reclaim(t.Context(), unlimited) // moves every key to the last level
	mustSucceed(t, err)

	if perByte := float64(disk.written.Load()) / (keys * valueBytes); perByte < 1 || perByte > 1.1 {
		t.Errorf("the state machine wrote %.2f bytes per byte of its values, want 1 to 1.1", perByte)
	}
	if total := m.DiskUsage().Total; total < keys*valueBytes {
		t.Errorf("DiskUsage reports %d bytes, want at least the %d of the values", total, keys*valueBytes)
	}
}

// Without Reclaim, overwritten values must not fill the disk. The rewritten files must open again.
func TestOverwrittenLargeValuesAreDropped(t *testing.T) {
	need.FullSuite(t)
	const keys, valueBytes = 2000, 4 << 10
	disk := newMeteredFS()
	m := openOn(t, disk)
	want := NewMem()
	rng := rand.New(rand.NewPCG(3, 4))
	for i := range 10 * keys {
		command := setLarge(rng.IntN(keys), valueBytes, byte(i))
		mustApply(t, m, command)
		mustApply(t, want, command)
	}
	mustSucceed(t, m.flush())

	poll.Until(t, "the garbage is within its limit", func() bool {
		usage := m.DiskUsage()
		return float64(usage.Garbage) <= garbageShareMax*float64(usage.Total) && usage.Total < 3*keys*valueBytes
	})
	if m.blobs.freed.Load() == 0 {
		t.Error("no blob file was rewritten")
	}

	mustSucceed(t, m.Close())
	_, got, err := openOn(t, disk).Hash()
	if _, wantHash, _ := want.Hash(); err != nil || got != wantHash {
		t.Errorf("after a restart, Hash() = %v, %v; want %v", got, err, wantHash)
	}
}

// withGarbage returns a state machine with one blob file of 480 KiB, of which a tenth is overwritten.
func withGarbage(t *testing.T, disk vfs.FS) *Pebble {
	t.Helper()
	m := openOn(t, disk)
	for key := range 30 {
		mustApply(t, m, setLarge(key, 16<<10, 1))
	}
	mustSucceed(t, m.flush())
	for key := range 3 {
		mustApply(t, m, setLarge(10*key, 1, 2))
	}
	return m
}

func TestRewriteWithoutSpaceLeavesNoFileAndIsRetried(t *testing.T) {
	disk := newMeteredFS()
	m := withGarbage(t, disk)
	before := filesIn(t, disk, blobDir, blobSuffix)

	disk.free.Store(100 << 10)
	lacking, err := m.Reclaim(t.Context(), unlimited)
	if after := filesIn(t, disk, blobDir, blobSuffix); err != nil || lacking < 480<<10 || !slices.Equal(after, before) {
		t.Fatalf("full disk: Reclaim() = %d, %v, and left %q; want the size of the blob file, and only %q",
			lacking, err, after, before)
	}
	if garbage := m.DiskUsage().Garbage; garbage != 3*16<<10 {
		t.Errorf("full disk: %d bytes of garbage, want three values", garbage)
	}

	disk.free.Store(1 << 40)
	lacking, err = m.Reclaim(t.Context(), unlimited)
	if usage := m.DiskUsage(); err != nil || lacking != 0 || usage.Garbage != 0 || usage.Total > 28*16<<10 {
		t.Errorf("with space: Reclaim() = %d, %v, and left %+v; want only the 27 live values", lacking, err, usage)
	}
}

// The engine retries a compaction of level 0 indefinitely, and starts no rewrite meanwhile.
func TestReclaimReturnsIfCompactionWithoutSpaceBlocksRewrites(t *testing.T) {
	disk := newMeteredFS()
	m := withGarbage(t, disk)
	disk.free.Store(100 << 10)
	_, err := m.Reclaim(t.Context(), unlimited) // turns the overwritten values into garbage
	mustSucceed(t, err)

	for range sublevelsToCompact {
		for key := range 1000 {
			mustApply(t, m, setLarge(1000+key, separatedBytesMin-1, 3))
		}
		mustSucceed(t, m.flush())
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if lacking, err := m.Reclaim(ctx, unlimited); err != nil || lacking == 0 {
		t.Errorf("Reclaim() = %d, %v; want a lack of space and no error", lacking, err)
	}
}

// Reclaim's estimate ignores the open view, which makes the output as large as the state.
func TestCompactionWithoutSpaceIsAbortedAndLeavesNoFile(t *testing.T) {
	disk := newMeteredFS()
	m := openOn(t, disk)
	source := NewMem()
	var keys [][]byte
	for key := range 30 {
		keys = append(keys, fmt.Appendf(nil, "key%06d", key))
		mustApply(t, source, setLarge(key, 32<<10, 1))
	}
	mustSucceed(t, m.Restore(30, bytes.NewReader(snapshotBytes(t, source)))) // the values are in a table
	view, err := m.Snapshot()
	mustSucceed(t, err)
	defer view.Close()

	disk.free.Store(100 << 10)
	mustApply(t, m, AppendDel(nil, keys[1:]...))
	if lacking, err := m.Reclaim(t.Context(), unlimited); err != nil || lacking == 0 {
		t.Errorf("Reclaim() = %d, %v; want a lack of space and no error", lacking, err)
	}
	mustSucceed(t, m.Close())
	if left := filesIn(t, disk, blobDir, blobSuffix); len(left) > 0 {
		t.Errorf("the aborted compaction left %q", left)
	}
}

// Pebble reports this error to no listener of background errors, and would retry forever.
func TestReadErrorInRewriteStopsTheStateMachine(t *testing.T) {
	var broken atomic.Bool
	disk := errorfs.Wrap(newMeteredFS(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if broken.Load() && op.Kind == errorfs.OpFileReadAt && isBlobFile(op.Path) {
			return errorfs.ErrInjected
		}
		return nil
	}))
	m := withGarbage(t, disk)

	broken.Store(true)
	if _, err := m.Reclaim(t.Context(), unlimited); !errors.Is(err, errorfs.ErrInjected) {
		t.Errorf("Reclaim() = %v, want the read error", err)
	}
}

// Pebble would panic on its own goroutine in a rewrite, and would not name the file in a read.
func TestBlobFileThatBreaksWhileOpenStopsTheStateMachine(t *testing.T) {
	flipAt := func(offset func(size int) int) func(*testing.T, vfs.FS, string) {
		return func(t *testing.T, disk vfs.FS, path string) {
			content := contentOf(t, disk, path)
			content[offset(len(content))] ^= 1
			replaceFile(t, disk, path, content)
		}
	}
	breakages := map[string]func(*testing.T, vfs.FS, string){
		"corrupt value":  flipAt(func(int) int { return 24 << 10 }), // the second
		"corrupt footer": flipAt(func(size int) int { return size - 30 }),
		"removed":        func(t *testing.T, disk vfs.FS, path string) { mustSucceed(t, disk.Remove(path)) },
		"truncated":      func(t *testing.T, disk vfs.FS, path string) { replaceFile(t, disk, path, []byte("short")) },
	}
	uses := map[string]func(*Pebble) error{
		"rewrite": func(m *Pebble) error { _, err := m.Reclaim(t.Context(), unlimited); return err },
		"stream":  func(m *Pebble) error { _, _, err := m.Hash(); return err },
	}

	for breakage, breakFile := range breakages {
		for use, useFile := range uses {
			t.Run(breakage+", "+use, func(t *testing.T) {
				disk := newMeteredFS()
				m := withGarbage(t, disk)
				path := disk.PathJoin(blobDir, filesIn(t, disk, blobDir, blobSuffix)[0])
				breakFile(t, disk, path)

				err := useFile(m)
				if !errors.Is(err, storage.ErrCorrupt) || !strings.Contains(err.Error(), path) || m.Failure().Get() == nil {
					t.Errorf("got %v, want a sticky ErrCorrupt for %s", err, path)
				}
			})
		}
	}
}

// Pebble panics if it cannot complete a blob file whose other writes have succeeded.
func TestLastWriteToBlobFileIsNeverRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := sizedFS{vfs.NewMem(), 1 << 20}
		fs := &compactionSpaceFS{FS: disk, disk: disk, keep: 1 << 20}
		for last, refused := range map[string]bool{"footer" + blobMagic: false, blobMagic[5:]: false, "more values": true} {
			file, err := fs.Create("1.blob", rewriteCategory)
			mustSucceed(t, err)
			_, err = file.Write(make([]byte, spaceCheckBytes))
			mustSucceed(t, err)

			if _, err := file.Write([]byte(last)); errors.Is(err, errCompactionSpace) != refused {
				t.Errorf("Write(%q) = %v; want it refused: %v", last, err, refused)
			}
			mustSucceed(t, file.Close())
		}
	})
}

// threeBlobFiles returns the disk of a closed state machine with three blob files of equal size, and their paths.
func threeBlobFiles(t *testing.T) (disk *vfs.MemFS, paths []string) {
	t.Helper()
	disk = vfs.NewCrashableMem()
	m := openOn(t, disk)
	for key := range 3 {
		mustApply(t, m, setLarge(key, 2<<10, byte(key)))
		mustSucceed(t, m.flush())
	}
	mustSucceed(t, m.Close())

	for _, name := range filesIn(t, disk, blobDir, blobSuffix) {
		paths = append(paths, disk.PathJoin(blobDir, name))
	}
	if len(paths) != 3 {
		t.Fatalf("got the blob files %q, want three", paths)
	}
	return disk, paths
}

func TestLostOrMisplacedBlobFilesAreRefused(t *testing.T) {
	intact, paths := threeBlobFiles(t)
	content := contentOf(t, intact, paths[0])
	for name, corrupt := range map[string]func(vfs.FS){
		"removed":   func(disk vfs.FS) { mustSucceed(t, disk.Remove(paths[0])) },
		"truncated": func(disk vfs.FS) { replaceFile(t, disk, paths[0], content[:100]) },
		"zeroed":    func(disk vfs.FS) { replaceFile(t, disk, paths[0], make([]byte, len(content))) },
		"misplaced": func(disk vfs.FS) { mustSucceed(t, vfs.Copy(disk, paths[1], paths[0])) },
	} {
		disk := intact.CrashClone(vfs.CrashCloneCfg{})
		corrupt(disk)
		before := filesIn(t, disk, blobDir, "")

		m, err := OpenPebble(Options{Dir: blobDir, FS: disk})
		if err == nil {
			mustSucceed(t, m.Close())
		}
		if !errors.Is(err, storage.ErrCorrupt) || !strings.Contains(err.Error(), paths[0]) {
			t.Errorf("%s: OpenPebble() = %v, want ErrCorrupt for %s", name, err, paths[0])
		}
		if after := filesIn(t, disk, blobDir, ""); !slices.Equal(after, before) {
			t.Errorf("%s: the files changed from %q to %q", name, before, after)
		}
	}
}

func TestBlobFilesMissingFromManifestAreSalvaged(t *testing.T) {
	disk := vfs.NewMem()
	m := openOn(t, disk)
	for key := range 2 {
		mustApply(t, m, setLarge(key, 2<<10, 1))
		mustSucceed(t, m.flush())
	}
	mustSucceed(t, m.Close())
	blobs := filesIn(t, disk, blobDir, blobSuffix)

	manifests := slices.DeleteFunc(filesIn(t, disk, blobDir, ""), func(name string) bool {
		return !strings.HasPrefix(name, "MANIFEST-")
	})
	path := disk.PathJoin(blobDir, slices.Max(manifests))
	manifest := contentOf(t, disk, path)
	manifest[len(manifest)-2] ^= 1 // in the record of the second flush
	replaceFile(t, disk, path, manifest)

	openOn(t, disk)
	kept := filesIn(t, disk, blobDir, blobSuffix)
	saved := filesIn(t, disk, blobDir+"/salvage/1", blobSuffix)
	if !slices.Equal(kept, blobs[:1]) || !slices.Equal(saved, blobs[1:]) {
		t.Errorf("of the blob files %q, %q were kept and %q saved; want the first and the second", blobs, kept, saved)
	}
}

// Release 0.5.0 refuses version 2, and cannot read blob files. No crash may leave such a file without the version.
func TestVersionIsDurableBeforeTheFirstBlobFile(t *testing.T) {
	disk := vfs.NewCrashableMem()
	var atFirstBlob atomic.Pointer[vfs.MemFS]
	m := openOn(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpCreate && isBlobFile(op.Path) {
			atFirstBlob.CompareAndSwap(nil, disk.CrashClone(vfs.CrashCloneCfg{}))
		}
		return nil
	})))

	mustApply(t, m, setLarge(1, separatedBytesMin-1, 1))
	_, err := m.Reclaim(t.Context(), unlimited)
	mustSucceed(t, err)
	if names := filesIn(t, disk, blobDir, versionName); len(names) > 0 {
		t.Fatalf("small values created %q, want a directory of version 1", names)
	}

	mustApply(t, m, setLarge(2, separatedBytesMin, 1))
	mustSucceed(t, m.flush())
	if atFirstBlob.Load() == nil {
		t.Fatal("the large value created no blob file")
	}
	if got := contentOf(t, atFirstBlob.Load(), blobDir+"/VERSION"); string(got) != "raftmark-machine 2\n" {
		t.Errorf("VERSION has %q, want version 2", got)
	}
	mustSucceed(t, CheckFormats(Options{Dir: blobDir, FS: disk}))
}
