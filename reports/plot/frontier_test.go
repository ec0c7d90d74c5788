package plot

import (
	"strings"
	"testing"
)

// A setting with too few trials has no median and therefore no point in the chart. The axes are still drawn.
func TestFrontierWithoutPointsHasAxes(t *testing.T) {
	lines := []FrontierLine{{Label: "as in the paper"}}
	f := Frontier("frontier", "title", [2]FrontierPanel{{Title: "all", Lines: lines}, {Title: "spurious", Lines: lines}})
	if svg := f.SVG(); !strings.Contains(string(svg), "100") {
		t.Errorf("got %s, want axes with tick labels", svg)
	}
}
