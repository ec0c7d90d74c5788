package versus

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/label"
)

// title says what was compared and what came out: "With QUIC requests take 1.3 times as long; no significant
// difference detected in outages".
func (c *Comparison) title() string {
	if len(c.News) > 1 {
		return c.titleOfMany()
	}
	who := c.News[0]
	var found, quiet []string
	for _, s := range c.subjects(who) {
		if times := s.times(); times != "" {
			found = append(found, fmt.Sprintf("%s %s %s%s", s.which(), s.does(), times, s.seen()))
		} else if !s.partOfAnother {
			quiet = append(quiet, s.name)
		}
	}
	with, instead := c.with(who)
	if len(found) == 0 && instead != "" {
		return show.Titled(instead) + ": no significant difference detected"
	}
	if len(quiet) > 0 {
		found = append(found, "no significant difference detected in "+show.Listed(quiet))
	}
	return with + strings.Join(found, "; ")
}

// titleOfMany is of several that are compared with the same: how far the first thing that differs goes.
func (c *Comparison) titleOfMany() string {
	var all []*subject
	var parts []string
	for _, who := range c.News {
		for _, s := range c.subjects(who) {
			if times := s.times(); times != "" && (len(all) == 0 || all[0].name == s.name) {
				if all = append(all, s); len(all) > 1 {
					times = strings.TrimSuffix(times, " as long")
				}
				parts = append(parts, times+" with "+c.contender(who))
				break
			}
		}
	}
	base := c.contender(c.Base)
	if len(all) == 0 {
		return fmt.Sprintf("No significant difference detected between %s and %d others", base, len(c.News))
	}
	first := all[0]
	if len(parts) > 2 {
		whole := *first
		whole.rows = nil
		for _, s := range all {
			whole.rows = append(whole.rows, s.rows...)
		}
		parts = []string{fmt.Sprintf("%s with %d others", whole.times(), len(parts))}
	}
	return fmt.Sprintf("Compared with %s, %s %s %s%s", base, first.name, first.does(), show.Listed(parts), first.seen())
}

// against says what is compared with what.
func (c *Comparison) against() string {
	var all []string
	for _, name := range c.News {
		all = append(all, c.contender(name))
	}
	return show.Listed(all) + " against " + c.contender(c.Base)
}

// contender is what the title calls a result or an arm.
func (c *Comparison) contender(name string) string {
	if !c.interleaved {
		return name
	}
	return show.Arm(label.Of(append([]string{c.Base}, c.News...)).Of(name))
}

// with begins a title by what differs between base and a contender: "With QUIC ". Where that is one thing, instead is
// "QUIC instead of TCP".
func (c *Comparison) with(name string) (with, instead string) {
	if c.interleaved {
		return "With " + c.contender(name) + " ", c.contender(name) + " instead of " + c.contender(c.Base)
	}
	all := c.changed[name]
	switch len(all) {
	case 0:
		return "Measured again, ", ""
	case 1:
		return "With " + all[0].what + " " + all[0].now + " ", all[0].what + " " + all[0].now + " instead of " + all[0].was
	case 2:
		return fmt.Sprintf("With %s %s and %s %s ", all[0].what, all[0].now, all[1].what, all[1].now), ""
	default:
		return fmt.Sprintf("With %s %s and %d other changes ", all[0].what, all[0].now, len(all)-1), ""
	}
}

// subject is what a title speaks of: the rows of metrics that are of one thing.
type subject struct {
	name          string
	partOfAnother bool // it is worth a word only where that other one says nothing
	rows          []*Row
}

// subjects are in the order of the table.
func (c *Comparison) subjects(who string) []*subject {
	var all []*subject
	for i := range c.Rows {
		r := &c.Rows[i]
		if (c.interleaved && r.Arm != who) || (!c.interleaved && r.New != who) {
			continue
		}
		s := subject{name: "commits"}
		switch {
		case strings.HasPrefix(r.Metric, "response "):
			s.name = "requests"
		case strings.HasPrefix(r.Metric, "outage "):
			s = subject{name: "outages"}
		case strings.HasPrefix(r.Metric, "leaderless "):
			s = subject{name: "elections", partOfAnother: true}
		}
		at := slices.IndexFunc(all, func(other *subject) bool { return other.name == s.name })
		if at < 0 {
			at, all = len(all), append(all, &s)
		}
		all[at].rows = append(all[at].rows, r)
	}
	outages := slices.IndexFunc(all, func(s *subject) bool { return s.name == "outages" && s.times() != "" })
	return slices.DeleteFunc(all, func(s *subject) bool { return s.partOfAnother && outages >= 0 })
}

// few says that there were too few runs or trials to say more than what was seen in them.
func (s *subject) few() bool {
	return !slices.ContainsFunc(s.rows, func(r *Row) bool { return !math.IsNaN(r.Low) })
}

func (s *subject) does() string {
	verbs := [2]string{"take", "took"}
	if s.name == "outages" {
		verbs = [2]string{"last", "lasted"}
	}
	if s.few() {
		return verbs[1]
	}
	return verbs[0]
}

// seen says of how few runs or trials it is.
func (s *subject) seen() string {
	if !s.few() {
		return ""
	}
	what := "run"
	if s.name == "outages" || s.name == "elections" {
		what = "trial"
	}
	n := min(len(s.rows[0].BaseValues), len(s.rows[0].NewValues))
	if n != 1 {
		what += "s"
	}
	return fmt.Sprintf(" in %d %s", n, what)
}

// told says whether the title speaks of the row: one that is sure, or all where there were too few.
func (s *subject) told(r *Row) bool { return r.Verdict == Better || r.Verdict == Worse || s.few() }

// factors are how many times as long it takes.
func (s *subject) factors() (low, high float64, found bool) {
	for _, r := range s.rows {
		if !s.told(r) {
			continue
		}
		f := r.factor()
		if !found {
			low, high, found = f, f, true
		}
		low, high = min(low, f), max(high, f)
	}
	return low, high, found
}

// times is "1.2 to 1.5 times as long", and empty where nothing shows.
func (s *subject) times() string {
	low, high, found := s.factors()
	if !found {
		return ""
	}
	if s.few() && low > 1/(1+driftAssumed) && high < 1+driftAssumed {
		return "as long"
	}
	text := twoDigits(low)
	if last := twoDigits(high); last != text {
		text += " to " + last
	}
	return text + " times as long"
}

// which narrows the subject down to what the difference was seen in.
func (s *subject) which() string {
	var metrics, seen, arms, in []string
	add := func(all *[]string, one string) {
		if !slices.Contains(*all, one) {
			*all = append(*all, one)
		}
	}
	for _, r := range s.rows {
		add(&metrics, r.Metric)
		add(&arms, r.Arm)
		if s.told(r) {
			add(&seen, r.Metric)
			add(&in, r.Arm)
		}
	}
	name := s.name
	switch {
	case len(seen) == len(metrics) || len(metrics) == 1:
	case s.name == "requests" && seen[0] == "response p99":
		name = "the slowest requests"
	case s.name == "requests":
		name = "typical requests"
	default:
		name = "some " + s.name
	}
	if len(in) < len(arms) {
		called := label.Of(arms)
		for i := range in {
			in[i] = show.Arm(called.Of(in[i]))
		}
		name += " of " + show.Listed(in)
	}
	return name
}

// factor is how many times as much NEW is: by the medians, which a reader has before him.
func (r *Row) factor() float64 {
	f := middle(r.NewValues) / middle(r.BaseValues)
	if (r.Verdict == Worse && f <= 1) || (r.Verdict == Better && f >= 1) {
		return r.Ratio
	}
	return f
}

// twoDigits writes a factor as people say it, and one next to 1 so that it is not 1.
func twoDigits(factor float64) string {
	switch {
	case factor >= 9.95:
		return fmt.Sprintf("%.0f", factor)
	case factor >= 1.05:
		return strings.TrimSuffix(fmt.Sprintf("%.1f", factor), ".0")
	default:
		return fmt.Sprintf("%.2f", factor)
	}
}
