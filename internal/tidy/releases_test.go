package tidy

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Each release has a recorded contract, whose file name is its commit.
func TestEveryReleaseHasNumberAndChangelogSection(t *testing.T) {
	changelog, err := os.ReadFile(filepath.Join(root, "CHANGELOG.md"))
	if err != nil {
		t.Fatal(err)
	}
	contracts, err := os.ReadDir(filepath.Join(root, "internal", "testkit", "contract", "testdata"))
	if err != nil {
		t.Fatal(err)
	}

	isCommit := regexp.MustCompile(`^[0-9a-f]{7,}$`).MatchString
	for _, file := range contracts {
		commit := strings.TrimSuffix(file.Name(), ".txt")
		if !isCommit(commit) {
			continue
		}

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
