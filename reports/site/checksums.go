package site

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/checksum"
)

// moduleFile excludes a site from the enclosing Go module. It is not part of the site.
const moduleFile = "go.mod"

// checksumsFile lists the checksums of all other files of a site.
const checksumsFile = result.ChecksumsFile

// Check lists the changed, missing and unlisted files of a site, and its unreadable results. It returns an error if it
// cannot read the site.
func Check(dir string) (problems []string, err error) {
	listed, err := readSums(dir)
	if err != nil {
		return nil, err
	}
	found, err := sums(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		switch sum, ok := found[name]; {
		case !ok:
			problems = append(problems, name+": missing, but listed in "+checksumsFile)
		case sum != listed[name]:
			problems = append(problems, name+": changed since it was published")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if _, ok := listed[name]; !ok {
			problems = append(problems, name+": not listed in "+checksumsFile)
		}
	}
	entries, err := read(dir)
	for _, e := range entries {
		if e.err != nil {
			problems = append(problems, e.name+": "+e.err.Error())
		}
	}
	return problems, err
}

// Vouch returns an error unless the file at path is part of the site in dir and is unchanged.
func Vouch(dir, path string) error {
	listed, err := readSums(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s does not belong to a published site: %s has no %s", path, dir, checksumsFile)
	}
	if err != nil {
		return err
	}
	name, err := filepath.Rel(dir, path)
	if err != nil {
		return err
	}
	want, ok := listed[filepath.ToSlash(name)]
	if !ok {
		return fmt.Errorf("%s is not listed in the %s of its site: publish it", path, checksumsFile)
	}
	got, err := checksum.File(path)
	if err == nil && got != want {
		err = fmt.Errorf("%s changed since it was published", path)
	}
	return err
}

func readSums(dir string) (checksum.List, error) {
	listed, line, err := checksum.Read(filepath.Join(dir, checksumsFile),
		func(name string) bool { return filepath.IsLocal(filepath.FromSlash(name)) })
	switch {
	case line > 0:
		return nil, fmt.Errorf("%s line %d: %w", checksumsFile, line, err)
	case err != nil:
		return nil, fmt.Errorf("read site checksums: %w", err)
	}
	return listed, nil
}

func writeSums(dir string) error {
	all, err := sums(dir)
	if err != nil {
		return err
	}
	var b bytes.Buffer
	_ = all.Write(&b) // writes to a bytes.Buffer cannot fail
	return writeFile(filepath.Join(dir, checksumsFile), b.Bytes())
}

// sums returns the checksums of the files below dir, except SHA256SUMS itself, by slash-separated path.
func sums(dir string) (checksum.List, error) {
	all := checksum.List{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		name, err := filepath.Rel(dir, path)
		if err != nil || name == checksumsFile || name == moduleFile {
			return err
		}
		if !entry.Type().IsRegular() {
			return fmt.Errorf("%s is not a regular file", path)
		}
		all[filepath.ToSlash(name)], err = checksum.File(path)
		return err
	})
	return all, err
}

// writeFile replaces a file atomically, unless it already has that content.
func writeFile(path string, data []byte) error {
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, data) {
		return nil
	}
	return atomicfile.Write(path, data, atomicfile.Options{Mode: 0o644})
}
