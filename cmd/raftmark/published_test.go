package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

// The files that "make site" renders are not committed, but may exist in a working tree. The test therefore takes the
// list of committed files from SHA256SUMS instead of the file system.
func TestPublishedResultsNeedOnlyCommittedFiles(t *testing.T) {
	const dir = "../../docs/results"
	need.Checkout(t, "../..")
	checksums, err := os.ReadFile(filepath.Join(dir, "SHA256SUMS"))
	if err != nil {
		t.Fatal(err)
	}

	committedFiles := map[string]bool{"SHA256SUMS": true}
	for _, line := range regexp.MustCompile(`(?m)^\w+  (.+)$`).FindAllSubmatch(checksums, -1) {
		committedFiles[string(line[1])] = true
	}

	renderedFilePattern := regexp.MustCompile(`\.html$|/figures/.*\.(csv|png)$`)
	linkPattern := regexp.MustCompile(`\]\(([^)#:]+)(?:#[^)]*)?\)`)
	linkCount := 0
	for name := range committedFiles {
		if renderedFilePattern.MatchString(name) {
			t.Errorf("SHA256SUMS lists %s, which is not committed: run make publish", name)
		}
		if filepath.Ext(name) != ".md" {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range linkPattern.FindAllSubmatch(text, -1) {
			linkCount++
			if !committedFiles[filepath.Join(filepath.Dir(name), string(match[1]))] {
				t.Errorf("%s links to %s, which is not committed: run make publish", name, match[1])
			}
		}
	}

	if linkCount == 0 {
		t.Error("found no links in the published Markdown files")
	}
}
