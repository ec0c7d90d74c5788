package table_test

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func sampleTable() *table.Table {
	t := format.Table("Times & counts", 1, "arm", "p50", "p99", "lost")
	t.Add(table.Of("transport=tcp"), format.TimeCell(812.34567), table.Cell{
		Text: "n/a (n=10 < " +
			"368)",
		Tone: table.Missing,
	},
		table.Of("0"))
	t.Add(table.Cell{Text: "a|b <c>", Href: "a&b.html"}, format.TimeCell(1_234_567), format.RateCell(2), table.Cell{
		Text: "3 " +
			"LOST",
		Tone: table.Bad,
	})
	return t
}

func TestTableGolden(t *testing.T) {
	for name, got := range map[string]string{
		"table.golden.txt":  sampleTable().Text(),
		"table.golden.md":   sampleTable().Markdown(),
		"table.golden.html": sampleTable().HTML(sampleTable().Caption),
	} {
		path := filepath.Join("testdata", name)
		if *update {
			if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if got != string(want) {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
		}
	}
}
