package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// The files that "make site" renders are not committed, but may exist in a working tree. The test therefore takes the
// list of committed files from SHA256SUMS instead of the file system.
func TestPublishedResultsNeedOnlyCommittedFiles(t *testing.T) {
	const dir = "../../docs/results"
	sums, err := os.ReadFile(filepath.Join(dir, "SHA256SUMS"))
	if _, checkout := os.Lstat("../../.git"); checkout != nil && errors.Is(err, fs.ErrNotExist) {
		t.Skip("a downloaded module has no published results")
	}
	if err != nil {
		t.Fatal(err)
	}
	committed := map[string]bool{"SHA256SUMS": true}
	for _, line := range regexp.MustCompile(`(?m)^\w+  (.+)$`).FindAllSubmatch(sums, -1) {
		committed[string(line[1])] = true
	}
	rendered := regexp.MustCompile(`\.html$|/figures/.*\.(csv|png)$`)
	link := regexp.MustCompile(`\]\(([^)#:]+)(?:#[^)]*)?\)`)
	links := 0
	for name := range committed {
		if rendered.MatchString(name) {
			t.Errorf("SHA256SUMS lists %s, which is not committed: run make publish", name)
		}
		if filepath.Ext(name) != ".md" {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range link.FindAllSubmatch(text, -1) {
			links++
			if !committed[filepath.Join(filepath.Dir(name), string(match[1]))] {
				t.Errorf("%s links to %s, which is not committed: run make publish", name, match[1])
			}
		}
	}
	if links == 0 {
		t.Error("found no links in the published Markdown files")
	}
}
