package overview

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/table"
)

func TestTableOfRegionsFitsOrIsDividedByTopic(t *testing.T) {
	for _, c := range []struct {
		row    string
		blocks []string // the last line of each
	}{
		{"virginia|14.0 ms|13 ms|18.4 ms|≤ 37.8 ms|65.9 ms|64 ms|virginia", []string{
			"virginia 14.0 ms 13 ms 18.4 ms ≤ 37.8 ms 65.9 ms 64 ms virginia",
		}},
		{"eu-central-1|≤ 39.1 ms|24.1 ms|≤ 160 ms|≤ 387 ms|≤ 75.0 ms|66 ms|eu-west-1", []string{
			"eu-central-1 ≤ 39.1 ms 24.1 ms ≤ 160 ms", "eu-central-1 ≤ 387 ms ≤ 75.0 ms 66 ms eu-west-1",
		}},
	} {
		places := &table.Table{Columns: []table.Column{
			{Name: "region", Text: true}, {Name: "leader here: p50"}, {Name: "round trips alone"},
			{Name: "leader here: p99"}, {Name: outageColumn}, {Name: "lost: p50"}, {Name: lostTripsColumn},
			{Name: "new leader"},
		}}
		var cells []table.Cell
		for text := range strings.SplitSeq(c.row, "|") {
			cells = append(cells, table.Of(text))
		}
		places.Add(cells...)

		text := placesText(places)
		blocks := strings.Split(strings.TrimSpace(text), "\n\n")
		if len(blocks) != len(c.blocks) {
			t.Fatalf("want %d blocks, got\n%s", len(c.blocks), text)
		}
		for i, want := range c.blocks {
			if !strings.HasSuffix(strings.Join(strings.Fields(blocks[i]), " "), want) {
				t.Errorf("want the row %q, got\n%s", want, text)
			}
		}
	}
}
