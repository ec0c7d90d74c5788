package result

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/internal/checksum"
)

// ChecksumsFile lists the SHA-256 of each written file, in the format of sha256sum(1).
const ChecksumsFile = "SHA256SUMS"

func writeChecksums(dir string, sums checksum.List) error {
	_, err := writeFile(dir, ChecksumsFile, sums.Write)
	return err
}

// readChecksums returns the checksums that dir lists, or nil if it has no SHA256SUMS.
func readChecksums(dir string) (checksum.List, error) {
	sums, line, err := checksum.Read(filepath.Join(dir, ChecksumsFile),
		func(name string) bool { return name == filepath.Base(name) })
	switch {
	case line > 0:
		return nil, fileErrorf(ChecksumsFile, line, "", "%v", err)
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	}
	return sums, err
}

// writeDirChecksums writes the checksums of all files in dir.
func writeDirChecksums(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	sums := map[string]string{}
	for _, e := range entries {
		if e.Name() == ChecksumsFile {
			continue
		}
		if sums[e.Name()], err = checksum.File(filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	return writeChecksums(dir, sums)
}

// verifyChecksums checks the files in dir against SHA256SUMS. It succeeds if SHA256SUMS does not exist.
func verifyChecksums(dir string) error {
	sums, err := readChecksums(dir)
	if err != nil {
		return err
	}

	for _, name := range slices.Sorted(maps.Keys(sums)) {
		got, err := checksum.File(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			return fileErrorf(name, 0, "", "missing, but listed in %s", ChecksumsFile)
		}
		if err != nil {
			return err
		}
		if want := sums[name]; got != want {
			return fileErrorf(name, 0, "", "truncated or changed since it was written (SHA-256 %.12s…, %s says %.12s…)",
				got, ChecksumsFile, want)
		}
	}

	return nil
}
