package site

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/tools/stored"
)

func TestTrendsContinueThroughRenamedAndShortenedArms(t *testing.T) {
	for part, renamed := range reporttest.RenamedArms() {
		f := family{entries: []*entry{
			entryOf(stored.OverviewPart(t, stored.Fourth, part)),
			entryOf(stored.OverviewPart(t, stored.Fifth, part)),
		}}
		var got, want []string
		for _, names := range renamed {
			want = append(want, names[0])
		}
		_, lines := f.lines()
		for _, l := range lines {
			if l.count() == 2 {
				got = append(got, l.arm)
			}
		}
		got = slices.Compact(got)
		if !slices.Equal(got, want) {
			t.Errorf("%s: got trends of %q, want %q", part, got, want)
		}
	}
}
