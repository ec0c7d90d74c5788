package plot

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/stat"
)

// A single 30 s outage must not squeeze the 250 ms outages against the edge of the chart.
func TestOutageCDFUsesLogAxisForWideRange(t *testing.T) {
	shortOutages := []float64{150, 180, 200, 210, 250, 300}
	for _, c := range []struct {
		longestMs    float64
		wantLogScale bool
	}{{400, false}, {1500, false}, {32_000, true}} {
		arms := []CDFArm{{Label: "a", Outages: stat.Sorted(append([]float64{c.longestMs}, shortOutages...))},
			{Label: "noop", Outages: stat.Sorted([]float64{9}), Control: true}}
		svg := string(OutageCDF("cdf", "leader-kill", arms, 150).SVG())
		if strings.Contains(svg, "log scale") != c.wantLogScale || strings.Contains(svg, "(log)") != c.wantLogScale {
			t.Errorf("longest outage of %g ms: the axis is labeled wrongly, want log scale = %t", c.longestMs, c.wantLogScale)
		}
	}
}
