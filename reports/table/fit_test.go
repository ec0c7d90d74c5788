package table

import "testing"

func TestFitKeepsEveryCellWithinTheWidth(t *testing.T) {
	table := &Table{Columns: []Column{{"arm", true}, {"p50", false}, {"p99", false}, {"example", true}}}
	table.Add(Cell{Text: "tcp"}, Cell{Text: "1.25 ms"}, Cell{Text: "12.5 ms"},
		Cell{Text: "the connection was reset by peer"})
	if got := table.Fit("", 80); got != table.Text() {
		t.Errorf("got\n%swant the plain text of a table that fits", got)
	}
	const want = `  arm      p50      p99
  ---  -------  -------
  tcp  1.25 ms  12.5 ms

  arm  example
  ---  ------------------
  tcp  the connection was
       reset by peer
`
	if got := table.Fit("  ", 26); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestFitPutsIntervalsBelowTheirNumbers(t *testing.T) {
	table := &Table{Columns: []Column{{"arm", true}, {"p50", false}}}
	table.Add(Cell{Text: "tcp"}, Cell{Text: "1.2 ms [1.1, 1.3]"})
	const want = "arm         p50\n---  ----------\ntcp      1.2 ms\n     [1.1, 1.3]\n"
	if got := table.Fit("", 16); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestFitWrapsNamesBeforeItSplitsTheTable(t *testing.T) {
	table := &Table{Columns: []Column{{Name: "setting", Text: true}, {Name: "p50 latency"}, {Name: "ratio"}}}
	table.Add(Of("batching off, pipelining on"), Of("14.3 ms"), Of("1.28 [1.16, 1.40]"))

	const want = `                   p50
setting        latency         ratio
-------------  -------  ------------
batching off,  14.3 ms          1.28
pipelining on           [1.16, 1.40]
`
	if got := table.Fit("", 37); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
