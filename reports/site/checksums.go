package site

import (
	"bufio"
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

	names, err := dataDirs(dir)
	for _, name := range names {
		if path := filepath.Join(dir, name); looksLikeResult(path) {
			if _, err := openFully(path); err != nil {
				problems = append(problems, name+": "+err.Error())
			}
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

// writeSums writes the checksums of the site, and returns its size. It hashes only the index and the trends. The other
// files keep the checksums in their digests, so Check still finds a change that Publish did not notice.
func (s *pages) writeSums() (size int64, err error) {
	own, err := hashFiles(s.stage.root, indexFiles(s.stage.root))
	if err != nil {
		return 0, err
	}

	// A group has the files whose paths begin with its prefix. No prefix begins with another.
	type group struct {
		prefix string
		entry  *entry
		file   file
	}
	var groups []group
	for _, f := range own {
		groups = append(groups, group{prefix: f.Name, file: file{Size: f.Size, Sum: f.Sum}})
	}
	for _, e := range slices.Concat(s.entries, s.overviews, s.comparisons) {
		groups = append(groups, group{e.name + "/", e, e.stored})
	}
	slices.SortFunc(groups, func(a, b group) int { return strings.Compare(a.prefix, b.prefix) })

	sums, err := atomicfile.Create(filepath.Join(s.stage.root, checksumsFile), atomicfile.Options{Mode: 0o644})
	if err != nil {
		return 0, err
	}
	defer sums.Abort()

	w := bufio.NewWriter(sums)
	for _, g := range groups {
		files := []file{g.file}
		if g.entry != nil {
			files = append(files, g.entry.Files...)
		}
		list := checksum.List{}
		for _, f := range files {
			list[g.prefix+f.Name] = f.Sum
			size += f.Size
		}
		_ = list.Write(w) // Flush returns the error
	}

	if err := w.Flush(); err != nil || s.unlessForeign(checksumsFile, "the site cannot be verified") == "" {
		return size, err
	}
	return size, sums.Commit()
}

// hashFiles returns the sizes and checksums of the named files in dir.
func hashFiles(dir string, names []string) (files []file, err error) {
	for _, name := range names {
		path := filepath.Join(dir, name)
		info, err := os.Stat(path)
		if err != nil {
			return nil, err
		}
		sum, err := checksum.File(path)
		if err != nil {
			return nil, err
		}
		files = append(files, file{Name: filepath.ToSlash(name), Size: info.Size(), Sum: sum})
	}
	return files, nil
}

// indexFiles returns the generated files of the index and the trends, relative to the site.
func indexFiles(site string) []string {
	names := slices.Concat(pageFiles(site, ".", markdownFile), pageFiles(site, trendsDir, markdownFile))
	if outdir.Generated(filepath.Join(site, listFile)) {
		names = append(names, listFile)
	}
	return names
}

// pageFiles returns the generated files of the page in a directory of the site, relative to the site.
func pageFiles(site, dir, markdown string) (names []string) {
	for _, name := range outdir.Files(filepath.Join(site, dir), markdown) {
		names = append(names, filepath.ToSlash(filepath.Join(dir, name)))
	}
	return names
}

// covered returns the sorted, slash-separated paths of the files that the checksums of a site cover: the generated
// pages, and the contents of the results and overviews.
func covered(site string) (names []string, err error) {
	names = indexFiles(site)
	for _, pair := range pairsIn(site) {
		names = append(names, pageFiles(site, pairDir(pair), compareFile)...)
	}

	dirs, err := dataDirs(site)
	for _, dir := range dirs {
		err = errors.Join(err, walkFiles(filepath.Join(site, dir), func(name string, _ fs.DirEntry) error {
			names = append(names, dir+"/"+name)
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
