package tidy

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/tools/stored"
)

func TestEveryReleaseHasNumberAndChangelogSection(t *testing.T) {
	changelog, err := os.ReadFile(filepath.Join(root, "CHANGELOG.md"))
	if err != nil {
		t.Fatal(err)
	}

	for _, commit := range stored.All() {
		row := regexp.MustCompile(`(?m)^\| (\d+\.\d+\.\d+) \| ` + "`" + commit + "`").FindSubmatch(changelog)
		if row == nil {
			t.Errorf("the table in CHANGELOG.md has no number for the release %s", commit)
			continue
		}

		heading := `(?m)^## ` + regexp.QuoteMeta(string(row[1])) + ` \(\d{4}-\d\d-\d\d\)$`
		if !regexp.MustCompile(heading).Match(changelog) {
			t.Errorf("CHANGELOG.md has no heading \"## %s (YYYY-MM-DD)\"", row[1])
		}
	}
}

// The table decides the version of make package, so it must not lag behind the sections. The first section needs no
// row: it is either Unreleased, or a release whose commit does not exist yet.
func TestChangelogTableListsTheReleasedSections(t *testing.T) {
	changelog, err := os.ReadFile(filepath.Join(root, "CHANGELOG.md"))
	if err != nil {
		t.Fatal(err)
	}

	sections := regexp.MustCompile(`(?m)^## (\S+)`).FindAllStringSubmatch(string(changelog), -1)
	if len(sections) < 2 {
		t.Fatalf("found %d sections in CHANGELOG.md, want at least 2", len(sections))
	}

	for _, section := range sections[1:] {
		if !strings.Contains(string(changelog), "\n| "+section[1]+" | `") {
			t.Errorf("the table in CHANGELOG.md has no row for the release %s", section[1])
		}
	}
}
