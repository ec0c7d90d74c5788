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
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/outdir"
)

// checksumsFile lists the checksums of the other files of a site; see covered.
const checksumsFile = result.ChecksumsFile

// Check lists the changed, missing and unlisted files of a site, and its unreadable results. It ignores the user's
// files outside the results. It returns an error if it cannot read the site.
func Check(dir string) (problems []string, err error) {
	listed, err := readSums(dir)
	if err != nil {
		return nil, err
	}

	found, err := covered(dir)
	if err != nil {
		return nil, err
	}

	for _, name := range slices.Sorted(maps.Keys(listed)) {
		if hidden(name) { // earlier releases also listed the files of .git
			continue
		}
		switch sum, err := checksum.File(filepath.Join(dir, filepath.FromSlash(name))); {
		case errors.Is(err, fs.ErrNotExist):
			problems = append(problems, name+": missing, but listed in "+checksumsFile)
		case err != nil:
			return nil, err
		case sum != listed[name]:
			problems = append(problems, name+": changed since it was published")
		}
	}

	for _, name := range found {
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
	names, err := covered(dir)
	if err != nil {
		return err
	}
	all := checksum.List{}
	for _, name := range names {
		if all[name], err = checksum.File(filepath.Join(dir, filepath.FromSlash(name))); err != nil {
			return err
		}
	}
	var b bytes.Buffer
	_ = all.Write(&b) // writes to a bytes.Buffer cannot fail
	return writeFile(filepath.Join(dir, checksumsFile), b.Bytes())
}

// covered returns the sorted, slash-separated paths of the files that the checksums of a site cover: the generated
// pages, and the contents of the results and overviews.
func covered(site string) (names []string, err error) {
	addPage := func(dir, markdown string) {
		for _, name := range outdir.Files(filepath.Join(site, dir), markdown) {
			names = append(names, filepath.ToSlash(filepath.Join(dir, name)))
		}
	}
	addPage(".", markdownFile)
	addPage(trendsDir, markdownFile)
	for _, pair := range pairsIn(site) {
		addPage(pairDir(pair), compareFile)
	}

	dirs, err := dataDirs(site)
	for _, dir := range dirs {
		err = errors.Join(err, fs.WalkDir(os.DirFS(site), dir, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || hidden(name) {
				return err
			}
			if !entry.Type().IsRegular() {
				return fmt.Errorf("%s is not a regular file", filepath.Join(site, name))
			}
			names = append(names, name)
			return nil
		}))
	}

	slices.Sort(names)
	return names, err
}

// hidden reports whether any element of a slash-separated path starts with a dot.
func hidden(name string) bool { return strings.Contains("/"+name, "/.") }

// writeFile replaces a file atomically, unless it already has that content.
func writeFile(path string, data []byte) error {
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, data) {
		return nil
	}
	return atomicfile.Write(path, data, atomicfile.Options{Mode: 0o644})
}
