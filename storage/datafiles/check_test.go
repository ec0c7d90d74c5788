package datafiles

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// watchedFile returns an FS that watches a new directory, and an open file with data in that directory.
func watchedFile(t *testing.T, name string) (f *FS, path string, handle vfs.File) {
	t.Helper()
	f, path = New(vfs.Default), filepath.Join(t.TempDir(), name)
	if err := f.Watch(filepath.Dir(path)); err != nil {
		t.Fatal(err)
	}
	handle, err := f.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = handle.Close() })
	if _, err := fmt.Fprintf(handle, "%100s", "data"); err != nil {
		t.Fatal(err)
	}
	return f, path, handle
}

func TestTruncationIsFoundAfterMoreWritesAndClose(t *testing.T) {
	f, path, handle := watchedFile(t, "STATE")
	err := errors.Join(f.Check(), os.Truncate(path, 0))
	_, writeErr := handle.Write([]byte("more"))
	if err := errors.Join(err, writeErr, handle.Close()); err != nil {
		t.Fatal(err)
	}
	if f.Check() == nil {
		t.Error("got no error for a file that begins with a hole")
	}
}

func TestLostBlobFileIsFoundButEmptyOneIsNot(t *testing.T) {
	for loss, lose := range map[Loss]func(string) error{
		Removed:   os.Remove,
		Truncated: func(path string) error { return os.Truncate(path, 0) },
	} {
		f, path, handle := watchedFile(t, "000007.blob")
		newPath := filepath.Join(filepath.Dir(path), "000008.blob")
		unwritten, err := f.Create(newPath, vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		withoutFiller := os.Truncate(newPath, 0) // as on a full disk
		if err := errors.Join(withoutFiller, handle.Close(), f.Check(), unwritten.Close(), lose(path)); err != nil {
			t.Fatal(err)
		}
		if err, want := f.Check(), loss.At(path); err == nil || err.Error() != want.Error() {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

func TestClosedManifestMayBeRemoved(t *testing.T) {
	f, path, handle := watchedFile(t, "MANIFEST-000001")
	if err := errors.Join(f.Check(), handle.Close(), os.Remove(path), f.Check()); err != nil {
		t.Error(err)
	}
}

func TestEngineMayWriteAndRemoveASegmentDuringACheck(t *testing.T) {
	for _, remove := range []bool{false, true} {
		f, path, handle := watchedFile(t, "1.segment")
		_, err := handle.WriteAt(make([]byte, headBytes), 0)
		engineErr := errors.New("the engine was not asked")
		Register(f, filepath.Dir(path), Engine{Needed: func() map[string]bool {
			_, engineErr = handle.WriteAt([]byte("record"), 0)
			if remove {
				engineErr = errors.Join(engineErr, f.Remove(path))
			}
			return map[string]bool{"1.segment": true}
		}})
		checkErr := f.Check()
		if err := errors.Join(err, checkErr, engineErr); err != nil {
			t.Errorf("remove %v: %v", remove, err)
		}
	}
}

func TestClosedFilesAreCheckedInTurns(t *testing.T) {
	const turns = 8
	f, path, _ := watchedFile(t, "source")
	f.forget(path)
	for i := range turns * roundFiles {
		if err := f.Link(path, fmt.Sprintf("%s%d.sst", path, i)); err != nil {
			t.Fatal(err)
		}
	}

	for range turns {
		f.findLost()
	}
	if err := os.RemoveAll(filepath.Dir(path)); err != nil {
		t.Fatal(err)
	}

	for turn := 1; turn <= turns; turn++ {
		if got := len(f.findLost()); got != turn*roundFiles {
			t.Fatalf("check %d found %d lost files, want %d", turn, got, turn*roundFiles)
		}
	}
}

func TestWatermarkMayBeginWithZeros(t *testing.T) {
	f, _, handle := watchedFile(t, "WATERMARK")
	_, err := handle.WriteAt(make([]byte, headBytes), 0)
	if err := errors.Join(err, f.Check()); err != nil {
		t.Error(err)
	}
}
