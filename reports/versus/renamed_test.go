package versus_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/versus"
	"github.com/raftmark/raftmark/tools/stored"
)

func TestRenamedArmsAreMatchedByTheirSettings(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for part, renamed := range reporttest.RenamedArms() {
		was := stored.OverviewPart(t, stored.Fourth, part)
		now := stored.OverviewPart(t, stored.Fifth, part)
		var wantForward, wantBackward []string
		for _, names := range renamed {
			wantBackward = append(wantBackward, names[0])
			wantForward = append(wantForward, names[1])
		}

		check := func(base, fresh *result.Result, want []string) {
			c, err := versus.Compare(base, []*result.Result{fresh}, versus.Options{})
			if err != nil {
				t.Fatalf("%s: %v", part, err)
			}
			var got []string
			for i := range c.Rows {
				got = append(got, c.Rows[i].Arm)
			}
			got = slices.Compact(got)
			if !slices.Equal(got, want) {
				t.Errorf("%s: compared the arms %q, want %q", part, got, want)
			}
			reporttest.Contains(t, c.Text(), "!transport quic", "!transport tcp", "!raft.")
		}

		check(was, now, wantForward)
		check(now, was, wantBackward)
		_, text := compareOverviews(t, filepath.Dir(was.Dir), filepath.Dir(now.Dir))
		reporttest.Contains(t, text, "!"+part+" is left out")
	}
}

func TestOverviewsOfTheLastTwoReleasesAreCompared(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	was := stored.OverviewPart(t, stored.Seventh, overview.Latency)
	now := stored.OverviewPart(t, stored.Eighth, overview.Latency)

	c, err := versus.CompareOverviews(filepath.Dir(was.Dir), filepath.Dir(now.Dir), "", versus.Options{Anyway: true})
	if err != nil {
		t.Fatal(err)
	}
	reporttest.Contains(t, c.Text(),
		overview.QuestionLatency, overview.QuestionThroughput, overview.QuestionBatching, overview.QuestionFailover)
}
