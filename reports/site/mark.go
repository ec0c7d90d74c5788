package site

import (
	"bytes"
	"encoding/json"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/checksum"
)

// The mark of a copy is the key "published" in its manifest.json or overview.json. A file of its own would not do: it
// would stay if the user copied the original over the copy. The checksums of a result extend the mark to the files that
// they list. The histories have their own checksums, which list historyMark.
const historyMark = "PUBLISHED"

// writtenFiles returns the data files that Publish wrote into dir, with slash-separated paths relative to dir. It
// returns nil if dir is not a copy.
func writtenFiles(dir string) []string {
	if isMarked(filepath.Join(dir, overview.File)) {
		return []string{overview.File}
	}
	if !isMarked(filepath.Join(dir, result.ManifestFile)) {
		return sealedFiles(dir)
	}

	sums, err := readSums(dir)
	if err != nil {
		return nil
	}
	names := []string{checksumsFile}
	for name := range sums {
		names = append(names, name)
	}

	if histories, _ := readSums(filepath.Join(dir, result.HistoryDir)); histories[historyMark] != "" {
		for name := range histories {
			names = append(names, path.Join(result.HistoryDir, name))
		}
		names = append(names, path.Join(result.HistoryDir, checksumsFile))
	}
	return names
}

func isMarked(file string) bool {
	var mark struct {
		Published bool `json:"published"`
	}
	data, err := os.ReadFile(file)
	return err == nil && json.Unmarshal(data, &mark) == nil && mark.Published
}

// isPublishedPage reports whether a page has the link to the index, or the index's command. Only Publish writes those.
func isPublishedPage(page []byte) bool {
	linksToIndex := bytes.Contains(page, []byte(`<p class="back">`)) || bytes.Contains(page, []byte("[← All results]("))
	return linksToIndex || bytes.Contains(page, []byte(checkCommand))
}

// sealedFiles reads the mark that 0.6.0 left: a digest of version 1 that calls its result a copy, and that still has
// the checksum of every file, including the pages. An overview is a copy if its parts are.
func sealedFiles(dir string) (names []string) {
	d := firstDigest(dir)
	isCopy := d.Copy
	for _, part := range d.Parts {
		if part := filepath.Join(dir, "..", part); exists(part) {
			if isCopy = firstDigest(part).Copy; !isCopy {
				break
			}
		}
	}
	if !isCopy {
		return nil
	}

	e := entry{dir: dir, digestName: dataDigest}
	if found, err := e.hash(); err != nil || !slices.Equal(found, d.Files) {
		return nil
	}
	if d.Parts != nil {
		return []string{overview.File}
	}
	names, _ = filesWithHistories(dir) // nil after an error
	return names
}

// markCopy leaves the mark in the copy of a result, unless it has one.
func markCopy(dir string) error {
	histories := filepath.Join(dir, result.HistoryDir)
	if sums, _ := readSums(histories); exists(histories) && sums[historyMark] == "" {
		const text = "raftmark publish copied these histories, and --keep-raw may delete them.\n"
		if err := writeListed(histories, historyMark, []byte(text)); err != nil {
			return err
		}
	}

	file := filepath.Join(dir, result.ManifestFile)
	marked := isMarked(file)
	if marked && exists(filepath.Join(dir, checksumsFile)) {
		return nil
	}

	manifest, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if !marked { // all other bytes stay, as any release stored them
		manifest = bytes.Replace(manifest, []byte("{"), []byte("{\n  \"published\": true,"), 1)
	}
	return writeListed(dir, result.ManifestFile, manifest)
}

// writeListed writes a file of a copy, and the checksums of its directory.
func writeListed(dir, name string, data []byte) error {
	names, err := filesOf(dir)
	if err != nil {
		return err
	}
	if err := writeFile(filepath.Join(dir, name), data); err != nil {
		return err
	}
	return writeSumsOf(dir, append(names, name))
}

// writeSumsOf replaces the checksums of a directory with those of the named files.
func writeSumsOf(dir string, names []string) (err error) {
	sums := checksum.List{}
	for _, name := range names {
		if name == checksumsFile {
			continue
		}
		if sums[name], err = checksum.File(filepath.Join(dir, name)); err != nil {
			return err
		}
	}

	var list bytes.Buffer
	_ = sums.Write(&list) // writes to a bytes.Buffer cannot fail
	return writeFile(filepath.Join(dir, checksumsFile), list.Bytes())
}
