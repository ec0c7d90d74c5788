package plot

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/stat"
)

// ServerWaits charts the outages of each server. Each row is annotated with its caveats: lost writes, an invalid result
// (Void), or an outage that did not end (Endless).
func TestServerOutageChartAnnotatesRows(t *testing.T) {
	o := ServerOptions{
		Name:     "waits",
		Title:    "waits",
		Servers:  []string{"one", "two"},
		Settings: []string{"default", "tuned"},
	}

	leaderKillChart := func(rows ...ServerRow) Figure {
		return ServerWaits(o, []ServerPanel{{Kind: "leader-kill", Title: "Leader killed", Rows: rows}})
	}
	sample := stat.Sample{900, 1230, 180_000}

	for name, c := range map[string]struct {
		row                      ServerRow
		wantTexts, unwantedTexts []string
	}{
		"no caveats": {
			ServerRow{Ms: sample}, []string{">1.23 s<", "(3 trials each)", ">not measured<"}, []string{"lost", "not valid"},
		},
		"lost writes":    {ServerRow{Ms: sample, Lost: 12}, []string{">1.23 s, 12 lost<"}, nil},
		"invalid result": {ServerRow{Ms: sample, Void: true}, []string{">not valid<"}, []string{">1.23 s<"}},
		"unfinished outages": {ServerRow{Ms: sample, Endless: 2},
			[]string{"&gt; 1.23 s<", ">until the fault ended, or longer<"}, nil},
		"outages of 0 ms": {ServerRow{Ms: stat.Sample{0, 0}}, []string{"(2 trials each)"}, []string{"NaN", "Inf"}},
	} {
		f := leaderKillChart(c.row)
		for _, markup := range []string{string(f.SVG()), f.HTML()} {
			for _, want := range c.wantTexts {
				if !strings.Contains(markup, want) {
					t.Errorf("%s: the chart does not contain %q", name, want)
				}
			}
			for _, unwanted := range c.unwantedTexts {
				if strings.Contains(markup, unwanted) {
					t.Errorf("%s: the chart contains unwanted %q", name, unwanted)
				}
			}
		}
	}

	if got := string(leaderKillChart(ServerRow{Ms: sample, Endless: 1, Settings: 1}).CSV()); !strings.HasSuffix(got,
		"leader-kill,one,tuned,3,180000,false,true\n") {
		t.Errorf("got CSV data\n%s\nwant a last row that marks the 180000 ms outage as unfinished", got)
	}
}
