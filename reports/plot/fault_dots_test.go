package plot

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/stat"
)

// An outage of 0 ms has no position on a log axis, but must still be drawn. The dashed line that marks the election
// timeout must be visible too, because the caption refers to it.
func TestLogAxesShowAllOutagesAndElectionTimeout(t *testing.T) {
	dashedLine := regexp.MustCompile(`stroke-dasharray="3 3" d="M([\d.]+) `)
	shortOutages := stat.Sorted([]float64{0, 0, 4, 5, 6, 7})
	longOutages := stat.Sorted([]float64{2e3, 2e3, 3e3, 3e3, 4e3, 9e4})
	for _, f := range []Figure{
		FaultDots("dots", []string{"a"}, []FaultRow{{Kind: "noop", Outages: []stat.Sample{shortOutages}, Control: true},
			{Kind: "leader-kill", Outages: []stat.Sample{longOutages}}}, 150),
		FaultDots("long", []string{"a"}, []FaultRow{{Kind: "leader-kill", Outages: []stat.Sample{longOutages}}}, 150),
		OutageCDF("cdf", "leader-kill", []CDFArm{{Label: "a", Outages: longOutages}}, 150),
		OutageCDF("control", "leader-kill", []CDFArm{{Label: "a", Outages: longOutages},
			{Outages: shortOutages, Control: true}}, 150),
	} {
		svg := string(f.SVG())
		if strings.Contains(svg, "NaN") || strings.Contains(svg, "Inf") {
			t.Errorf("%s has NaN or infinite coordinates", f.Name)
		}
		if match := dashedLine.FindStringSubmatch(svg); match == nil {
			t.Errorf("%s does not show the election timeout", f.Name)
		} else if x, err := strconv.ParseFloat(match[1], 64); err != nil || x <= 0 {
			t.Errorf("%s draws the election timeout at x = %q, want a positive coordinate", f.Name, match[1])
		}
	}
}

// The sort must be stable, and its comparison must treat equal medians as equal.
func TestFaultKindsWithEqualMediansKeepTheirOrder(t *testing.T) {
	var rows []FaultRow
	for kind := range strings.FieldsSeq("a b c d e f g h i j k l m n o p") {
		rows = append(rows, FaultRow{Kind: kind, Outages: []stat.Sample{{5}}})
	}
	kinds := ""
	for _, row := range strings.Fields(string(FaultDots("dots", []string{"arm"}, rows, 0).CSV()))[1:] {
		kinds += strings.Split(row, ",")[0]
	}
	if kinds != "abcdefghijklmnop" {
		t.Errorf("got fault kinds in the order %s, want the input order", kinds)
	}
}
