package plot

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/internal/view/chart"
)

// For random marks, no label overlaps another label or the line of a later mark.
func TestMarkLabelsDoNotOverlap(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 1))
		a := axis{length: 40}
		var marks []CourseMark
		at := 0.0
		for i := range 2 + random.IntN(12) {
			if at += random.ExpFloat64() * 3; at > 39 {
				break
			}
			text := fmt.Sprintf("step %d of some length", i)
			marks = append(marks, CourseMark{AtS: at, Text: text, Order: random.IntN(2) == 0})
		}
		s := chart.NewSheet()
		checkLabels(t, s, groupMarks(s, a, marks))
	}
}

func checkLabels(t *testing.T, s *chart.Sheet, groups []*markGroup) {
	t.Helper()
	for i, g := range groups {
		if right := g.left + g.width; right > s.Width-2*chart.Margin-markLeft+1 {
			t.Errorf("%q extends beyond the chart, to %v", g.text, right)
		}
		for _, later := range groups[i+1:] {
			if later.left > g.left+g.width {
				continue // the later label starts to the right of this one
			}
			if top := later.lane + len(later.lines); g.lane < top {
				t.Errorf("%q (lane %d) overlaps %q (up to lane %d)", g.text, g.lane, later.text, top)
			}
		}
	}
}

func TestAxisSkipsCutSpan(t *testing.T) {
	a := newAxis(CourseRun{LengthS: 110, Cut: &NamedSpan{Span: Span{FromS: 5, ToS: 95}}})
	if a.length != 21 || a.at(5) != 5 || a.at(95) != 6 || a.at(110) != 21 {
		t.Errorf("got length %v, %v %v %v; want 21, 5 6 21", a.length, a.at(5), a.at(95), a.at(110))
	}
	for _, tick := range a.ticks(10).Ticks(0, 21) {
		if tick.Label == "50" {
			t.Error("got a tick inside the cut")
		}
	}
}
