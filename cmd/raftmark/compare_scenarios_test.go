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
	const runsMin = 3
	measured := regexp.MustCompile(`(?m)^\$ \S*raftmark\S* bench ([a-z][a-z-]*)( .*-o .*)$`)
	listed := regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\|()")
	runsFlag, found := regexp.MustCompile(`--runs (\d+)`), 0
	for page, patterns := range map[string][]*regexp.Regexp{
		"compare-configurations.md": {measured, listed}, "gate-ci.md": {measured},
	} {
		text, err := os.ReadFile(filepath.Join(repository, "docs", "how-to", page))
		if err != nil {
			t.Fatal(err)
		}
		for _, pattern := range patterns {
			for _, m := range pattern.FindAllStringSubmatch(string(text), -1) {
				s, err := bench.LoadScenario(m[1])
				if flag := runsFlag.FindStringSubmatch(m[2]); flag != nil {
					s.Runs, _ = strconv.Atoi(flag[1])
				}
				if found++; err != nil || s.Runs < runsMin {
					t.Errorf("%s recommends %s with %d runs, want at least %d: %v", page, m[1], s.Runs, runsMin, err)
				}
			}
		}
	}
	if found < 6 {
		t.Errorf("found only %d recommended scenarios in the guides, want at least 6", found)
	}
}

func TestBenchWarnsThatBaselineIgnoresLinkDelay(t *testing.T) {
	const warning = "the link settings do not apply to the system floor"
	for setting, want := range map[string]bool{"rtt=10ms": true, "link.delay=5ms": true, "nodes=5": false} {
		code, stdout, stderr := raftmarkRun(t.Context(), "bench", "closed-floor", "-L", setting, "--dry-run")
		if got := regexp.MustCompile(warning).MatchString(stdout + stderr); code != 0 || got != want {
			t.Errorf("-L %s: got exit code %d, warning printed: %t; output: %s%s", setting, code, got, stdout, stderr)
		}
	}
}
