package spill

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func fill(s *Store, blocks int) (gets []func() []byte) {
	for i := range blocks {
		gets = append(gets, s.Put(bytes.Repeat([]byte{byte(i)}, 100+i)))
	}
	return gets
}

func wantBlocks(t *testing.T, gets []func() []byte) {
	t.Helper()
	for i, get := range gets {
		if got := get(); !bytes.Equal(got, bytes.Repeat([]byte{byte(i)}, 100+i)) {
			t.Fatalf("block %d: got %d bytes that differ from those stored", i, len(got))
		}
	}
}

func TestBlocksMoveToFileThatLeavesNoName(t *testing.T) {
	dir := t.TempDir()
	s := New(dir, 1000, nil)
	gets := fill(s, 2*queuedMax) // more than the queue holds, so the early ones are in the file
	wantBlocks(t, gets)
	if names, _ := os.ReadDir(dir); len(names) > 0 {
		t.Errorf("got files %v, want none", names)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if gets[0]() == nil || gets[100]() != nil {
		t.Error("after Close, want only the blocks in memory to be readable")
	}
}

func TestOnlyLargeStoreNeedsDiskAndFailureLosesNothing(t *testing.T) {
	for blocks, want := range map[int]error{3: nil, 100: fs.ErrNotExist} {
		var reported error
		s := New(filepath.Join(t.TempDir(), "missing"), 1000, func(err error) { reported = err })
		gets := fill(s, blocks)
		if err := s.Close(); !errors.Is(err, want) || !errors.Is(reported, want) {
			t.Errorf("%d blocks: got %v from Close and %v reported, want %v", blocks, err, reported, want)
		}
		wantBlocks(t, gets)
	}
}

func TestWriteErrorDoesNotHideReadError(t *testing.T) {
	var reported []error
	s := New(t.TempDir(), 0, func(err error) { reported = append(reported, err) })
	get := s.Put([]byte{1})
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s.fail(ErrWrite, fs.ErrPermission)
	get()
	if len(reported) != 2 || errors.Is(reported[1], ErrWrite) {
		t.Errorf("got %v, want a write error and then a read error", reported)
	}
}
