package storage

import (
	"os"
	"path/filepath"
	"testing"
)

func TestMeasureSpaceOfMissingDirectoryUsesParent(t *testing.T) {
	dir := t.TempDir()
	parentSpace, err := MeasureSpace(dir)
	if err != nil || parentSpace.FreeBytes == 0 || parentSpace.TotalBytes < parentSpace.FreeBytes {
		t.Fatalf("MeasureSpace() = %+v, %v, want nonzero free space that does not exceed the total", parentSpace, err)
	}
	missingDirSpace, err := MeasureSpace(filepath.Join(dir, "a", "b"))
	if err != nil || missingDirSpace.TotalBytes != parentSpace.TotalBytes {
		t.Errorf("MeasureSpace() of a missing directory = %+v, %v, want the same total size as its parent, %+v",
			missingDirSpace, err, parentSpace)
	}
}

func TestMeasureSpaceFailsIfParentIsAFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if s, err := MeasureSpace(filepath.Join(file, "dir")); err == nil {
		t.Errorf("MeasureSpace() of a path below a regular file = %+v, want an error", s)
	}
}
