package page

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/peers/league"
	show "github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// rowsTable returns the table of the given rows.
func (l *League) rowsTable(rows []*Row) *table.Table {
	t := show.Table("", 3, "server", "settings", "fault", "trials", "median outage", "95% CI", "range", "acknowledged",
		"lost")
	for _, r := range rows {
		trials := fmt.Sprint(len(r.WaitsMs))
		if len(r.WaitsMs) != r.Planned {
			trials += fmt.Sprintf(" of %d", r.Planned)
		}
		median, span, interval := table.Cell{Text: "invalid", Tone: table.Bad}, "", ""
		if r.valid() {
			median, interval = table.Of(r.wait()), r.interval()
		}
		if len(r.WaitsMs) > 0 {
			span = r.span()
		}
		lost := show.Bad(r.Lost)
		if r.Lost == 0 && r.Unsure {
			lost.Text = "unknown"
		}
		t.Add(table.Of(l.of(r.Server).Title+" "+r.Version), table.Of(l.settings(r)), table.Of(wordsOf(r.Fault).head),
			table.Of(trials), median, table.Of(interval), table.Of(span), show.Count(r.Acked), lost)
	}
	const intervals = 5 // index of the CI column, which is dropped if empty
	if !slices.ContainsFunc(t.Rows, func(row []table.Cell) bool { return row[intervals].Text != "" }) {
		t.Columns = slices.Delete(t.Columns, intervals, intervals+1)
		for i := range t.Rows {
			t.Rows[i] = slices.Delete(t.Rows[i], intervals, intervals+1)
		}
	}
	return t
}

// promises returns the table of each server's documented and observed durability, with the command to reproduce it.
func (l *League) promises(link func(server string) string) *table.Table {
	t := show.Table("", 5, "server", "as configured here, an acknowledged write is", "writes kept", "timeout set by",
		"command")
	for _, name := range l.servers() {
		p := l.of(name)
		k := l.kept(name)
		if k.faults == 0 { // measured only with an older methodology or default durability settings
			continue
		}
		t.Add(table.Cell{Text: p.Title + " " + show.Listed(l.versions(name)), Href: link(name)}, table.Of(p.Promise),
			show.BadIf(k.lost > 0, k.String()), table.Of(cmp.Or(p.Tuned, "not configurable")),
			table.Of("`"+l.command(name)+"`"))
	}
	return t
}

// command returns the command line that reruns a server's measurements for the first fault kind.
func (l *League) command(server string) string {
	trials := 0
	for _, r := range l.all() {
		if r.Server == server && r.Fault == l.rows[0].Fault {
			trials = max(trials, r.Planned)
		}
	}
	flag := "--trials"
	if l.rows[0].Fault != league.Faults()[0] {
		flag = "--other-trials"
	}
	return fmt.Sprintf("raftmark-peers league --servers %s --faults %s %s %d", server, l.rows[0].Fault, flag, max(1, trials))
}

// versions returns the measured versions of a server.
func (l *League) versions(server string) (all []string) {
	for _, r := range l.rows {
		if r.Server == server && !slices.Contains(all, r.Version) {
			all = append(all, r.Version)
		}
	}
	return all
}

// ownPage returns the file name of a server's page in the results directory, or "" if there is none.
func (l *League) ownPage(server string) string {
	if _, err := os.Stat(filepath.Join(l.dir, server+".md")); err != nil {
		return ""
	}
	return server + ".md"
}

// absent lists the combinations of server and fault that have no result, with the reasons.
func (l *League) absent() (items []string) {
	for _, p := range l.products {
		if !slices.ContainsFunc(l.all(), func(r *Row) bool { return r.Server == p.Name }) {
			items = append(items, because(p.Title, l.missing[p.Name]))
		}
	}
	type gap struct{ rows, why string }
	var gaps []gap
	under := map[gap][]string{}
	for _, c := range league.Of(l.products, l.faults(), 1, 1) {
		same := func(r *Row) bool { return r.Server == c.Product.Name }
		name, s := c.Name(), settingsOf(c)
		if l.method() == 1 {
			if name = methodSuffix.ReplaceAllString(name, ""); s > tuned {
				continue
			}
		}
		r, mark := l.find(c.Product.Name, s, c.Fault)
		if !slices.ContainsFunc(l.all(), same) || r != nil && (mark == "" || l.missing[name] == "") {
			continue
		}
		g := gap{c.Product.Title + ", " + s.text(l.timeout(c.Product.Name)), l.missing[name]}
		if under[g] == nil {
			gaps = append(gaps, g)
		}
		under[g] = append(under[g], wordsOf(c.Fault).when)
	}
	first, others := wordsOf(l.rows[0].Fault).when, len(l.faults())-1
	for _, g := range gaps {
		when := show.Listed(under[g])
		if others > 1 && len(under[g]) == others && under[g][0] != first {
			when = "under all other faults"
		}
		items = append(items, because(g.rows+", "+when, g.why))
	}
	return items
}

func because(what, why string) string {
	if why == "" {
		return what + "."
	}
	return what + ": " + strings.TrimSuffix(why, ".") + "."
}

// void lists the invalid rows with their reasons.
func (l *League) void() (items []string) {
	for _, r := range l.rows {
		if !r.valid() {
			items = append(items, l.called(r)+": "+r.Void+".")
		}
	}
	return items
}

// warnings lists the benchmark's validity warnings for each row.
func (l *League) warnings() (items []string) {
	for _, r := range l.rows {
		if len(r.Notes) > 0 {
			items = append(items, l.called(r)+": "+strings.Join(r.Notes, "; ")+".")
		}
	}
	return items
}

// called returns a row's display name.
func (l *League) called(r *Row) string {
	return fmt.Sprintf("%s, %s, %s", l.of(r.Server).Title, l.settings(r), wordsOf(r.Fault).when)
}

// latest returns the start time of the most recent row.
func (l *League) latest() time.Time {
	return slices.MaxFunc(l.rows, func(a, b *Row) int { return a.Started.Compare(b.Started) }).Started
}

// machineKinds returns the number of distinct host types that the rows were measured on.
func (l *League) machineKinds() int {
	kinds := map[Machine]bool{}
	for _, r := range l.rows {
		kinds[r.Machine] = true
	}
	return len(kinds)
}

// machines returns a description of each host, including the raftmark builds used and any Row.Conditions.
func (l *League) machines() (items []string) {
	builds, conditions := map[string][]string{}, map[string][]string{}
	for _, r := range l.rows {
		machine := fmt.Sprintf("%s, %s", r.Machine, r.Started.UTC().Format("January 2006"))
		if builds[machine] == nil {
			items = append(items, machine)
		}
		if !slices.Contains(builds[machine], r.Build) {
			builds[machine] = append(builds[machine], r.Build)
		}
		if r.Conditions != "" && !slices.Contains(conditions[machine], r.Conditions) {
			conditions[machine] = append(conditions[machine], r.Conditions)
		}
	}
	for i, machine := range items {
		items[i] = strings.Join(append([]string{machine + ", by raftmark " + show.Listed(builds[machine]) + "."},
			conditions[machine]...), " ")
	}
	return items
}
