package contract

import (
	"maps"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/testkit/stored"
)

func TestEveryReleaseIsRecorded(t *testing.T) {
	releases := slices.Collect(maps.Values(released(t, lists)))
	for _, release := range stored.All() {
		if !slices.Contains(releases, release) {
			t.Errorf("release %s has no contract: see the package comment", release)
		}
	}
}

func TestEveryRetiredNameWasReleased(t *testing.T) {
	all := slices.Collect(maps.Keys(released(t, lists)))
	for _, pattern := range lines(t, lists, retiredFile) {
		if !slices.ContainsFunc(all, wholeLine(pattern).MatchString) {
			t.Errorf("%s: %s matches no released name", retiredFile, pattern)
		}
	}
}

type errorCounter struct {
	testing.TB
	errors int
}

func (c *errorCounter) Errorf(string, ...any) { c.errors++ }

func TestMissingNamesAndUnknownSubjectsFail(t *testing.T) {
	for _, subject := range []string{"plan", "no such subject"} {
		counter := &errorCounter{TB: t}
		Check(counter, subject)
		if counter.errors == 0 {
			t.Errorf("%s: an empty output passed", subject)
		}
	}
}
