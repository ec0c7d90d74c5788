package server

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// watchedDir creates the data directory "data" and a symlink "link" to it in a new working directory. It returns a
// dataDir that watches path, which is one of these two names.
func watchedDir(t *testing.T, path string) *dataDir {
	t.Helper()
	parent := filepath.Join(t.TempDir(), "parent")
	for _, name := range []string{
		"log/000001.log", "log/lost+found/x", "kv/000002.sst", "kv/marker.format-version.1", "IDENTITY", "WATERMARK", "LOCK",
	} {
		file := filepath.Join(parent, "data", name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, nil, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(parent)
	if err := errors.Join(os.Mkdir("data/snapshot", 0o755), os.Symlink("data", "link")); err != nil {
		t.Fatal(err)
	}
	d, err := openDataDir(Config{DataDir: path}.WithDefaults())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.close)
	return d
}

func TestDataDirCheck(t *testing.T) {
	const missingText, replacedText = " was removed, renamed or unmounted", " was replaced or unmounted"
	remove := func(path string) func() error { return func() error { return os.RemoveAll(path) } }
	replace := func(path string) func() error {
		return func() error { return errors.Join(os.Rename(path, "old"), os.CopyFS(path, os.DirFS("old"))) }
	}
	for name, test := range map[string]struct {
		path   string
		change func() error
		want   string
	}{
		"removed":            {"data", remove("data"), "data" + missingText},
		"renamed":            {"data", func() error { return os.Rename("data", "old") }, "data" + missingText},
		"replaced by a copy": {"data", replace("data"), "data" + replacedText},
		"log replaced":       {"data", replace("data/log"), "log" + replacedText},
		"log emptied":        {"data", remove("data/log/000001.log"), "log was emptied"},
		"state format marker removed": {"data", remove("data/kv/marker.format-version.1"), "marker.format-version.1" +
			missingText},
		"state removed":     {"data", remove("data/kv"), "kv" + missingText},
		"snapshots removed": {"data", remove("data/snapshot"), "snapshot" + missingText},
		"identity removed":  {"data", remove("data/IDENTITY"), "IDENTITY" + missingText},
		"watermark removed": {"data", remove("data/WATERMARK"), "WATERMARK" + missingText},
		"link removed":      {"link", remove("link"), "link" + missingText},

		"link recreated": {"link", func() error { return errors.Join(os.Remove("link"), os.Symlink("./data", "link")) }, ""},
		"lock removed":   {"data", remove("data/LOCK"), ""},
		"log rotated":    {"data", func() error { return os.Rename("data/log/000001.log", "data/log/000002.log") }, ""},
		"renamed and linked": {
			"data", func() error { return errors.Join(os.Rename("data", "new"), os.Symlink("new", "data")) }, "",
		},
		"working directory renamed": {"data", func() error { return os.Rename("../parent", "../other") }, ""},
		"working directory changed": {"data", func() error { return os.Chdir("..") }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			d := watchedDir(t, test.path)
			if err := errors.Join(d.check(), test.change()); err != nil {
				t.Fatal(err)
			}
			if err := d.check(); (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
				t.Errorf("got %v, want %q", err, test.want)
			}
		})
	}
}

// The watcher fails only if a path is missing in two consecutive checks. Other errors, such as EMFILE, are
// inconclusive.
func TestDataDirWatchFailsOnlyAfterTwoConsecutiveMisses(t *testing.T) {
	d := watchedDir(t, "data")
	d.paths = d.paths[:1]
	d.paths[0].path = d.paths[0].absolute // one stat per check
	synctest.Test(t, func(t *testing.T) {
		errs := []error{
			syscall.EMFILE, syscall.EMFILE, syscall.EACCES, syscall.EACCES, syscall.EINTR, syscall.ENOMEM,
			syscall.ENOENT, nil, syscall.ENOENT, nil, syscall.ENOENT, syscall.ENOENT,
		}
		var calls atomic.Int32
		d.stat = func(path string) (fs.FileInfo, error) {
			time.Sleep(time.Minute) // a slow file system
			if err := errs[calls.Add(1)-1]; err != nil {
				return nil, err
			}
			return os.Stat(path)
		}
		if err := d.watch(nil, dataDirPoll); err == nil || int(calls.Load()) != len(errs) {
			t.Errorf("got %v after %d checks, want an error after %d", err, calls.Load(), len(errs))
		}
	})
}

func TestDataDirWatchAbandonsAHungCheck(t *testing.T) {
	d := watchedDir(t, "data")
	done, resume := make(chan struct{}), make(chan struct{})
	defer close(resume)
	d.paths = d.paths[:1]
	d.stat = func(string) (fs.FileInfo, error) {
		close(done)
		<-resume
		return nil, syscall.EIO
	}
	if err := d.watch(done, time.Millisecond); err != nil {
		t.Error(err)
	}
}

func TestDataDirIsNotWatchedWithInMemoryLog(t *testing.T) {
	n := startCluster(t, 1, nil)[1]
	if err := errors.Join(os.RemoveAll(n.config.DataDir), n.dataDir.check()); err != nil {
		t.Error(err)
	}
}
