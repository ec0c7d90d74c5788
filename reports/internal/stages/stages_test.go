package stages_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// The report's section on latency stages shows where slow operations wait, and the stages add up to the total latency.
func TestStagesExplainSlowOperations(t *testing.T) {
	dir := reporttest.WriteTrials(t, reporttest.Small())
	text := reporttest.Read(t, reporttest.Render(t, dir).Markdown)
	for _, want := range []string{
		"827 µs", "5.52 ms", "3.20 ms", "unexplained", "an error of at most 0.25 µs", "1.86",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the report does not contain %q", want)
		}
	}
	data := reporttest.Read(t, dir, "report", "figures", "waterfall.csv")
	if !strings.Contains(data, "p99 and above,7,leader: wait for disk,15,3215") {
		t.Errorf("for operations at p99 and above, the disk wait does not start where the append stage ends:\n%s", data)
	}
}
