package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/raftmark/raftmark/bench"
)

// The how-to guides recommend scenarios for raftmark compare, in tables and in example commands. Each of those
// scenarios must have enough runs for a confidence interval.
func TestRecommendedScenariosHaveEnoughRuns(t *testing.T) {
	const minRuns = 3
	commandPattern := regexp.MustCompile(`(?m)^\$ \S*raftmark\S* bench ([a-z][a-z-]*)( .*-o .*)$`)
	tableRowPattern := regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\|()")
	runsFlagPattern := regexp.MustCompile(`--runs (\d+)`)
	scenarioCount := 0

	for page, patterns := range map[string][]*regexp.Regexp{
		"compare-configurations.md": {commandPattern, tableRowPattern},
		"gate-ci.md":                {commandPattern},
	} {
		text, err := os.ReadFile(filepath.Join(repoRoot, "docs", "how-to", page))
		if err != nil {
			t.Fatal(err)
		}
		for _, pattern := range patterns {
			for _, m := range pattern.FindAllStringSubmatch(string(text), -1) {
				s, err := bench.LoadScenario(m[1])
				if flag := runsFlagPattern.FindStringSubmatch(m[2]); flag != nil {
					s.Runs, _ = strconv.Atoi(flag[1])
				}
				scenarioCount++
				if err != nil || s.Runs < minRuns {
					t.Errorf("%s recommends scenario %s with %d runs, want at least %d runs (load error %v)", page, m[1], s.Runs,
						minRuns, err)
				}
			}
		}
	}

	if scenarioCount < 6 {
		t.Errorf("found only %d recommended scenarios in the guides, want at least 6", scenarioCount)
	}
}
