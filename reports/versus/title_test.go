package versus_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/versus"
)

func TestComparisonTitleAndLeadParagraph(t *testing.T) {
	gen := newResultGenerator(t)
	r := gen.result(1, 12, 1)
	r.Summary.Arms[1].SteadyRuns = gen.result(2, 12, 2).Summary.Arms[1].SteadyRuns
	c, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	const want = "QUIC compared with TCP: worse in 2 and inconclusive in 3 of 5 metrics"
	if d, _ := c.Document(); d.Title != want {
		t.Errorf("got %q, want %q", d.Title, want)
	}
	r.Manifest.Commit = strings.Repeat("c0ffee1", 5)
	r.Manifest.Environment.GOMAXPROCS = 7
	d, _ := compare(t, versus.Options{Anyway: true}, gen.result(3, 12, 1), r).Document()
	if !strings.Contains(d.Lead, "commit c0ffee1") || !strings.Contains(d.Lead, "different conditions: GOMAXPROCS 7") {
		t.Errorf("the lead paragraph does not name the differing commit and GOMAXPROCS: %s", d.Lead)
	}
}
