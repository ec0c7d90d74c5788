package plot

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// For randomly placed event marks, no label overlaps another label or the vertical line of a later mark.
func TestMarkLabelsDoNotOverlap(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 1))
		timeAxis := axis{length: 40}
		var marks []CourseMark
		markTimeS := 0.0
		for i := range 2 + random.IntN(12) {
			markTimeS += random.ExpFloat64() * 3
			if markTimeS > 39 {
				break
			}
			text := fmt.Sprintf("step %d of some length", i)
			marks = append(marks, CourseMark{AtS: markTimeS, Text: text, Order: random.IntN(2) == 0})
		}
		s := drawing.NewSheet()
		checkLabels(t, s, groupMarks(s, timeAxis, marks))
	}
}

// checkLabels checks that the labels stay inside the chart and do not overlap.
func checkLabels(t *testing.T, s *drawing.Sheet, groups []*markGroup) {
	t.Helper()
	for i, g := range groups {
		if right := g.left + g.width; right > s.Width-2*drawing.Margin-markLeft+1 {
			t.Errorf("label %q extends beyond the chart, to x = %v", g.text, right)
		}
		for _, laterGroup := range groups[i+1:] {
			if laterGroup.left > g.left+g.width {
				continue // the later label starts to the right of this one
			}
			if top := laterGroup.lane + len(laterGroup.lines); g.lane < top {
				t.Errorf("label %q (row %d) overlaps label %q (up to row %d)", g.text, g.lane, laterGroup.text, top)
			}
		}
	}
}

func TestTimeAxisSkipsOmittedSpan(t *testing.T) {
	a := newAxis(CourseRun{LengthS: 110, Cut: &NamedSpan{FromS: 5, ToS: 95}})
	if a.length != 21 || a.at(5) != 5 || a.at(95) != 6 || a.at(110) != 21 {
		t.Errorf("got axis length %v and positions %v, %v, %v for 5, 95 and 110 s; want 21 and 5, 6, 21", a.length,
			a.at(5),
			a.at(95), a.at(110))
	}
	for _, tick := range a.ticks(10).Ticks(0, 21) {
		if tick.Label == "50" {
			t.Error("got a tick at 50 s, inside the omitted time span")
		}
	}
}
