package versus_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/versus"
)

// A comparison sentence states the new value before the base value, so it must list the sample sizes in that order.
func TestSentenceListsSampleSizesInValueOrder(t *testing.T) {
	c := versus.Comparison{
		Base: "base",
		News: []string{"new"},
		Rows: []versus.Row{{
			New:        "new",
			Arm:        "tcp",
			Metric:     "p50",
			Verdict:    versus.Worse,
			Ratio:      2,
			Low:        1.5,
			High:       2.5,
			BaseValues: stat.Sample{100, 100, 100, 100},
			NewValues:  stat.Sample{200, 200, 200, 200, 200},
		}},
	}
	if got := c.Sentences()[0]; !strings.Contains(got, "(n = 5 and 4)") {
		t.Errorf("got %q, want the new sample size (5) before the base sample size (4)", got)
	}
}
