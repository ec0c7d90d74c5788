package watermark

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

const (
	// SalvageName is the subdirectory of the log directory that holds the files saved by Verify.
	SalvageName = "salvage"
	// SalvagesMax is the maximum number of salvage sets. A set holds the files that were saved after one loss of the log's
	// tail. There are several only if the log loses its tail again before the node has recovered.
	SalvagesMax = 4

	// incompleteName is the temporary directory name of a salvage set that is not durable yet.
	incompleteName = "incomplete"
)

// Verify compares the log with its watermark as [Open] does, but modifies neither. A log calls Verify before it
// modifies any file. If the log ends before the position that the watermark records as durable, Verify saves the named
// log files and a copy of the watermark in a new subdirectory of SalvageName, and returns true. The saved files are
// hard links where possible, so the caller may remove or replace the originals but must not write to them in place.
//
// Verify uses neither o.Failure nor o.Lose. o.FS must return errors instead of making them sticky, because Verify
// tolerates a file system without hard links.
func Verify(o Options, end End, hs raft.HardState, names []string) (lost bool, err error) {
	durable, err := o.read(end.Seq > 0 || o.Created)
	if err != nil {
		return false, err
	}
	if err := checkHistory(NewMark(end, hs), durable); err != nil {
		return false, err
	}

	s := salvage{fs: o.FS, log: storage.LogDir(o.Log.Dir)}
	if err := s.list(); err != nil {
		return false, fmt.Errorf("list saved log files: %w", err)
	}

	lost = end.Seq < durable.Seq
	if lost {
		if err := s.save(end, durable, names, o.FS.PathJoin(o.Log.Dir, storage.WatermarkName)); err != nil {
			return true, fmt.Errorf("the log lost its end; save its files in %s: %w", s.path(), err)
		}
	}

	for _, set := range s.sets {
		o.Log.Logger.Warn("files of a corrupt raft log are saved; delete them after the node has recovered",
			slog.Uint64("node", uint64(o.Log.Node)), slog.String("salvage", s.path(set)))
	}
	return lost, nil
}

// read returns the newest mark without writing. If the log was never written to, the file may be missing.
func (o Options) read(written bool) (Mark, error) {
	path := o.FS.PathJoin(o.Log.Dir, storage.WatermarkName)
	f, err := o.FS.Open(path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && written:
		return Mark{}, missing(path)
	case errors.Is(err, fs.ErrNotExist):
		return Mark{}, nil
	case err != nil:
		return Mark{}, fmt.Errorf("open watermark: %w", err)
	}

	found, err := readFile(f)
	if err = errors.Join(err, f.Close()); err != nil {
		return Mark{}, fmt.Errorf("%s: %w", path, err)
	}
	return found.newest, nil
}

// salvage is the directory of salvage sets. Each set is named NUMBER-batch-FOUND-of-DURABLE, where FOUND and DURABLE
// are the last sequence numbers in the log and in the watermark.
type salvage struct {
	fs   vfs.FS
	log  string
	sets []string // oldest first
}

func (s *salvage) path(names ...string) string {
	return s.fs.PathJoin(append([]string{s.log, SalvageName}, names...)...)
}

// setNumber returns the number of a set, or 0 if name is not the name of a set.
func setNumber(name string) int {
	text, _, ok := strings.Cut(name, "-batch-")
	if n, err := strconv.Atoi(text); ok && err == nil {
		return max(n, 0)
	}
	return 0
}

func (s *salvage) list() error {
	names, err := s.fs.List(s.path())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	s.sets = slices.DeleteFunc(names, func(name string) bool { return setNumber(name) == 0 })
	slices.SortFunc(s.sets, func(a, b string) int { return setNumber(a) - setNumber(b) })
	return nil
}

// save atomically adds a salvage set. It adds none if an earlier process saved the files for the same loss, but stopped
// before it recorded the loss in the log.
func (s *salvage) save(found End, durable Mark, names []string, watermark string) error {
	loss := fmt.Sprintf("-batch-%d-of-%d", found.Seq, durable.Seq)
	number := 1
	if len(s.sets) > 0 {
		newest := s.sets[len(s.sets)-1]
		if strings.HasSuffix(newest, loss) {
			return syncDir(s.fs, s.path())
		}
		number = setNumber(newest) + 1
	}

	if err := s.prune(durable); err != nil {
		return err
	}
	if err := s.fill(names, watermark); err != nil {
		return err
	}

	set := strconv.Itoa(number) + loss
	if err := s.fs.Rename(s.path(incompleteName), s.path(set)); err != nil {
		return err
	}
	s.sets = append(s.sets, set)
	return syncDir(s.fs, s.path())
}

// prune removes the earlier sets if the node has since caught up with a leader, because they then hold no committed
// entry that the cluster lacks. Otherwise it removes nothing.
func (s *salvage) prune(durable Mark) error {
	// After a crash, the watermark may not have been updated since the last loss.
	unmoved := len(s.sets) > 0 && strings.HasSuffix(s.sets[len(s.sets)-1], fmt.Sprintf("-of-%d", durable.Seq))
	if unmoved || durable.Lost != (raft.EntryID{}) {
		if len(s.sets) >= SalvagesMax {
			return corrupt("%d sets from unrecovered losses exist, the maximum is %d: move them elsewhere, and check the disk",
				len(s.sets), SalvagesMax)
		}
		return nil
	}

	for _, set := range s.sets {
		if err := s.fs.RemoveAll(s.path(set)); err != nil {
			return err
		}
	}

	s.sets = nil
	return nil
}

// fill saves the files in the directory incompleteName and makes them durable.
func (s *salvage) fill(names []string, watermark string) error {
	dir := s.path(incompleteName)
	if err := s.fs.RemoveAll(dir); err != nil {
		return err
	}
	if err := s.fs.MkdirAll(dir, 0o755); err != nil {
		return err
	}

	for _, name := range names {
		if err := linkOrCopy(s.fs, s.fs.PathJoin(s.log, name), s.fs.PathJoin(dir, name)); err != nil {
			return err
		}
	}

	if err := vfs.Copy(s.fs, watermark, s.fs.PathJoin(dir, storage.WatermarkName)); err != nil {
		return err
	}
	return errors.Join(syncDir(s.fs, dir), syncDir(s.fs, s.log))
}

// linkOrCopy creates a hard link, or copies the file if the file system does not support hard links.
func linkOrCopy(fsys vfs.FS, from, to string) error {
	err := fsys.Link(from, to)
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EXDEV) {
		return vfs.Copy(fsys, from, to)
	}
	return err
}
