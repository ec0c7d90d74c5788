package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/internal/stats"
	show "github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// unwrappedMax is the number of outage columns that fit on the page without wrapping.
const unwrappedMax = 3

// overview returns the table at the top of the page: median outages and changed settings, one row per server.
func (l *League) overview(link func(server string) string) *table.Table {
	type column struct {
		kind string
		settings
	}
	first := l.rows[0].Fault
	measured := func(c column) bool { return slices.ContainsFunc(l.under(c.kind), c.has) }
	columns := []column{{first, tuned}}
	if c := (column{first, short}); measured(c) {
		columns = append(columns, c)
	}
	for _, c := range []column{{faultkind.LeaderPause, tuned}, {faultkind.LeaderPause, short}} {
		if first != c.kind && slices.ContainsFunc(l.all(), func(r *Row) bool { return r.Fault == c.kind && c.has(r) }) {
			columns = append(columns, c)
		}
	}
	columns = append(columns, column{first, byDefault})
	if c := (column{faultkind.LeaderPowerLoss, byDefault}); first != c.kind && measured(c) {
		columns = append(columns, c)
	}
	t := show.Table(
		"Median outage, with its 95% confidence interval in brackets, or the range of fewer than six trials in "+
			"parentheses. The ratio compares the geometric means of the rows in the headline, corrected for all pairs. The "+
			"trials of a row share one cluster, so intervals omit the variation between runs.",
		1, "server")
	wrap := len(columns) > unwrappedMax
	for _, c := range columns {
		t.Columns = append(t.Columns, table.Column{Name: wordsOf(c.kind).head + ", " + c.text(league.Election), Text: wrap})
	}
	t.Columns = slices.Insert(t.Columns, 2, table.Column{Name: "ratio to the first server", Text: true})
	withSettings := l.powerTable() == nil // otherwise powerTable lists the settings
	if withSettings {
		t.Columns = append(t.Columns, table.Column{Name: "durability settings changed", Text: true})
	}
	for _, name := range l.servers() {
		p := l.of(name)
		row := []table.Cell{{Text: p.Title, Href: link(name)}}
		for _, c := range columns {
			row = append(row, table.Of(l.outage(name, c.settings, c.kind)))
		}
		row = slices.Insert(row, 2, table.Of(l.ratio(name)))
		if withSettings {
			row = append(row, table.Of(cmp.Or(p.Hardened, "none")))
		}
		t.Add(row...)
	}
	return t
}

// ratio formats the ratio of a server's outage to that of the fastest server in the page's headline. It returns "" for
// the fastest server, and for servers that the headline omits.
func (l *League) ratio(server string) string {
	ranked, _ := l.headlineRows()
	i := slices.IndexFunc(ranked, func(r *Row) bool { return r.Server == server })
	if i < 1 {
		return ""
	}
	c := compareRows(ranked, ranked[0], ranked[i])
	if !(c.Ratio > 0) {
		return ""
	}
	return fmt.Sprintf("%.2f %s %s%s", c.Ratio, c.Bounds(), stats.Rule{}.Describe(c, "trial"), l.mark(ranked[i]))
}

// outage returns one cell of the overview table.
func (l *League) outage(server string, s settings, kind string) string {
	r, mark := l.find(server, s, kind)
	if r != nil && !r.valid() && l.earlier != nil {
		if before, _ := l.earlier.find(server, s, kind); before != nil && before.valid() {
			r, mark = before, earlierMark
		}
	}
	for _, compared := range l.equalRows(kind) { // prefer the row that the headline uses
		if compared.is(server, s, kind) {
			r, mark = compared, l.mark(compared)
		}
	}
	switch p := l.of(server); {
	case r == nil && s != byDefault && p.Tuned == "":
		return "not configurable"
	case r == nil && s == short && p.TimeoutMin > league.ShortElection:
		return "not allowed"
	case r == nil:
		return "not measured"
	case !r.valid():
		return "invalid" + mark
	}
	text := r.wait() + " (" + r.span() + ")"
	if interval := r.interval(); interval != "" {
		text = r.wait() + " [" + interval + "]"
	}
	if s == tuned && !l.equalTimeout(r) {
		text = "at " + show.Timeout(l.timeout(server)) + ": " + text
	}
	return text + mark
}

// clientTimeoutMs is how long the client of the stored leagues waited for a silent leader.
const clientTimeoutMs = 250

// A median outage is attributed to the client's timeout if it is at most clientBoundMax times that timeout.
const clientBoundMax = 1.2

// caveats returns the notes needed to interpret the overview and the chart.
func (l *League) caveats() []string {
	timeout := show.Outage(clientTimeoutMs)
	clientText := "The league's client tries other nodes after " + timeout + " without a reply, so it cannot observe a " +
		"shorter outage if the leader stops replying without closing its connections."
	var bound []string
	for _, r := range l.all() {
		silent := r.Fault == faultkind.LeaderPause || r.Fault == faultkind.HostLoss || r.Fault == faultkind.LeaderIsolate ||
			r.Fault == faultkind.LeaderPowerLoss
		if silent && r.valid() && r.median() <= clientBoundMax*clientTimeoutMs {
			bound = append(bound, l.called(r)+l.mark(r))
		}
	}
	if len(bound) > 0 {
		clientText += " These rows are limited by that timeout: " + strings.Join(bound, "; ") + "."
	}
	return append(l.provenance(),
		"Rows with default timeouts compare the projects' choices of timeout, not their implementations. A shorter timeout "+
			"fails over sooner, and replaces a leader that is only slow more often.",
		"The common timeout is a different setting in each server, and some servers wait a random multiple of it. A "+
			"server that reacts to closed connections replaces a killed leader without waiting for the timeout.",
		clientText,
	)
}
