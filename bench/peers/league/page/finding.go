package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/internal/stats"
	show "github.com/raftmark/raftmark/reports/format"
)

// under returns the rows for one fault kind.
func (l *League) under(kind string) []*Row {
	return slices.DeleteFunc(slices.Clone(l.rows), func(r *Row) bool { return r.Fault != kind })
}

// faults returns the measured fault kinds, starting with the leader kill.
func (l *League) faults() []string {
	return show.DistinctOf(l.rows, func(r *Row) string { return r.Fault })
}

// servers returns the measured servers: first those in the page's headline, sorted by median outage, then the others.
func (l *League) servers() []string {
	first := l.rows[0].Fault
	rows := slices.Concat(l.equalRows(first), l.ranked(first, byDefault.has), l.rows)
	return show.DistinctOf(rows, func(r *Row) string { return r.Server })
}

// equalTimeout reports whether the row was measured with the failure-detection timeout common to all servers.
func (l *League) equalTimeout(r *Row) bool {
	return tuned.has(r) && l.timeout(r.Server) == league.Election
}

// timeout returns the failure-detection timeout that the benchmark configures for a server.
func (l *League) timeout(server string) time.Duration {
	return max(league.Election, l.of(server).TimeoutMin)
}

// ranked returns the valid rows of a fault kind that satisfy the predicate, sorted by median outage.
func (l *League) ranked(kind string, wanted func(*Row) bool) []*Row {
	rows := slices.DeleteFunc(l.under(kind), func(r *Row) bool { return !wanted(r) || !r.valid() })
	slices.SortStableFunc(rows, func(a, b *Row) int { return cmp.Compare(a.median(), b.median()) })
	return rows
}

// equalRows returns the rows that ran with the common timeout, sorted by median outage. It takes them from the
// methodology version that has the most such rows, preferring the newer version in a tie.
func (l *League) equalRows(kind string) (ranked []*Row) {
	for e := l; e != nil; e = e.earlier {
		if rows := e.ranked(kind, l.equalTimeout); len(rows) > len(ranked) {
			ranked = rows
		}
	}
	return ranked
}

// headlineRows returns the sorted rows that the headline compares, and a phrase that describes their settings.
func (l *League) headlineRows() (ranked []*Row, condition string) {
	if ranked = l.equalRows(l.rows[0].Fault); len(ranked) > 0 {
		return ranked, "With failure detection set to " + show.Timeout(league.Election)
	}
	for _, c := range []struct {
		wanted    func(*Row) bool
		condition string
	}{
		{short.has, "With failure detection set to " + show.Timeout(league.ShortElection)},
		{byDefault.has, "With default timeouts, which differ by server"},
		{shipped.has, "With shipped settings, which differ by server"},
		{tuned.has, "With failure detection set to the server's minimum"},
	} {
		if ranked = l.ranked(l.rows[0].Fault, c.wanted); len(ranked) > 0 {
			return ranked, c.condition
		}
	}
	return nil, ""
}

// Finding returns the page's headline. It compares the outages at the common timeout, or at default timeouts if no row
// used the common one. It returns "" if there is no valid row.
func (l *League) Finding() string {
	kind := l.rows[0].Fault
	ranked, condition := l.headlineRows()
	if len(ranked) == 0 {
		return ""
	}
	text := fmt.Sprintf("%s%s, the median outage %s is ", condition, l.mark(ranked[0]), wordsOf(kind).when)
	first, last := ranked[0], ranked[len(ranked)-1]
	switch {
	case first == last:
		return text + first.spoken() + " (" + l.level(ranked, stats.Worse) + ")"
	case compareRows(ranked, first, last).Outcome == stats.Equivalent:
		return text + first.spoken() + " to " + last.spoken() + "; these two are equivalent within 10%"
	case compareRows(ranked, first, last).Outcome != stats.Worse:
		return text + first.spoken() + " to " + last.spoken() + "; the ranking is inconclusive"
	}
	text += first.spoken() + " (" + l.level(ranked, stats.Worse) + ") to "
	slices.Reverse(ranked)
	return text + last.spoken() + " (" + l.level(ranked, stats.Better) + ")"
}

// level returns the name of the first server in ranked, followed by the servers that do not differ significantly from
// it.
func (l *League) level(ranked []*Row, expected stats.Outcome) string {
	var equivalent, inconclusive []string
	for _, r := range ranked[1:] {
		if outcome := compareRows(ranked, ranked[0], r).Outcome; outcome == stats.Equivalent {
			equivalent = append(equivalent, l.of(r.Server).Title)
		} else if outcome != expected {
			inconclusive = append(inconclusive, l.of(r.Server).Title)
		}
	}
	name := l.of(ranked[0].Server).Title
	if len(equivalent) > 0 {
		name += "; equivalent within 10% to " + show.Listed(equivalent)
	}
	if len(inconclusive) > 0 {
		name += "; inconclusive against " + show.Listed(inconclusive)
	}
	return name
}

// compareRows compares the outages of b with those of a. It applies a multiple-comparison correction for all pairs of
// ranked rows, because the best and worst rows are selected after measuring.
func compareRows(ranked []*Row, a, b *Row) stats.Comparison {
	group := func(r *Row) stats.Group { return stats.Group{Values: r.WaitsMs, LowerBound: len(r.Endless) > 0} }
	return stats.Rule{Comparisons: len(ranked) * (len(ranked) - 1) / 2}.Compare(group(a), group(b))
}

func (r *Row) spoken() string {
	if strings.HasPrefix(r.wait(), ">") {
		return "more than " + show.Outage(r.median())
	}
	return show.Outage(r.median())
}

// spread returns the range of the medians of ranked rows.
func spread(ranked []*Row) string {
	if len(ranked) == 1 {
		return ranked[0].spoken()
	}
	return ranked[0].spoken() + " to " + ranked[len(ranked)-1].spoken()
}

// lead returns the paragraph below the headline. It gives the outages after a leader pause, and lists the servers that
// the comparison omits.
func (l *League) lead() string {
	compared := l.equalRows(l.rows[0].Fault)
	if len(compared) == 0 {
		return ""
	}
	var parts []string
	if frozen := l.equalRows(faultkind.LeaderPause); len(frozen) > 0 && l.rows[0].Fault != faultkind.LeaderPause {
		parts = append(parts, "When the leader is frozen, so that only a timeout can detect the failure, it is "+
			spread(frozen)+l.mark(frozen[0])+".")
	}
	var unequal []string
	for _, name := range l.servers() {
		if p := l.of(name); p.Tuned == "" {
			unequal = append(unequal, p.Title+" (timeout not configurable)")
		} else if l.timeout(name) != league.Election {
			unequal = append(unequal, p.Title+" (minimum "+show.Timeout(p.TimeoutMin)+")")
		} else if !slices.ContainsFunc(compared, func(r *Row) bool { return r.Server == name }) {
			unequal = append(unequal, p.Title+" (no valid row)")
		}
	}
	if len(unequal) > 0 {
		parts = append(parts, "Left out of this comparison: "+show.Listed(unequal)+".")
	}
	return strings.Join(parts, " ")
}

// durability returns a paragraph that lists the servers that lost acknowledged writes, and those that ran with hardened
// durability settings.
func (l *League) durability() string {
	var hardened []string
	for _, name := range l.servers() {
		if p := l.of(name); p.Hardened != "" {
			hardened = append(hardened, p.Title)
		}
	}
	text := l.losses()
	for _, line := range l.lossLines(func(r *Row) bool { return !r.Shipped && r.method() != l.method() }) {
		text += " " + line + "."
	}
	if len(hardened) == 0 {
		return text
	}
	text = fmt.Sprintf("%d of %s ran with stricter durability settings than they ship with: %s. %s", len(hardened),
		show.Plural(len(l.servers()), "server"), show.Listed(hardened), text)
	switch stock := l.shippedText(); {
	case stock == "":
		return text + " The rows of those servers say nothing about their shipped settings, with which they can lose " +
			"acknowledged writes."
	case slices.ContainsFunc(l.rows, func(r *Row) bool { return !r.Shipped }):
		return stock + " In all other rows, " + text
	default:
		return stock
	}
}

// Losses returns a line for each row that lost acknowledged writes, whether or not its outages are valid. It omits the
// rows of [League.ShippedLosses].
func (l *League) Losses() []string { return l.lossLines(func(r *Row) bool { return !r.Shipped }) }

// losses returns a sentence that lists the servers that lost acknowledged writes.
func (l *League) losses() string {
	var lost, unsure []string
	for _, name := range l.servers() {
		if k := l.kept(name); k.lost > 0 {
			lost = append(lost, l.of(name).Title+" "+k.String())
		} else if k.unsure {
			unsure = append(unsure, l.of(name).Title)
		}
	}
	text := "In these trials no acknowledged write was lost"
	if len(lost) > 0 {
		text = "Of the writes that they had acknowledged, " + show.Listed(lost)
		if len(lost) < len(l.servers()) {
			text += "; the others lost none in these rows"
		}
	}
	if len(unsure) > 0 {
		text += ", as far as it could be checked with " + show.Listed(unsure)
	}
	return text + "."
}

// kept summarizes a server's acknowledged and lost writes over all faults. It omits rows that were measured with the
// server's default durability settings.
type kept struct {
	acked, lost int64
	under       []string // descriptions of the faults that lost writes
	faults      int
	unsure      bool // not all writes could be checked
}

func (l *League) kept(server string) (k kept) {
	faults := map[string]bool{}
	for _, r := range l.rows {
		if r.Server != server || r.Shipped {
			continue
		}
		k.acked, k.lost, k.unsure = k.acked+r.Acked, k.lost+r.Lost, k.unsure || r.Unsure
		faults[r.Fault] = true
		if when := wordsOf(r.Fault).when; r.Lost > 0 && !slices.Contains(k.under, when) {
			k.under = append(k.under, when)
		}
	}
	k.faults = len(faults)
	return k
}

// String returns a summary for use in a sentence.
func (k kept) String() string {
	switch {
	case k.lost > 0:
		under := show.Listed(k.under)
		if len(k.under) > 2 {
			under = fmt.Sprintf("under %d of %d faults", len(k.under), k.faults)
		}
		return fmt.Sprintf("lost %s of %s (all losses %s)", show.Grouped(k.lost), show.Grouped(k.acked), under)
	case k.unsure:
		return "not all could be checked"
	default:
		return "all " + show.Grouped(k.acked)
	}
}
