package advise

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// windowBytes is the default of inflight_bytes_max.
const windowBytes = 8 << 20

// defaultStack is the finding of the network study. It applies if the loss is unknown, and the lab's load is light.
const defaultStack = "For a heavy load on a long link, use tls with congestion: bbr by default."

// String renders the measured round trips, the advice, the settings, the table of estimates and the assumptions.
func (a Answer) String() string {
	var b strings.Builder
	for _, m := range a.Options.Measured {
		fmt.Fprintln(&b, m)
	}

	if len(a.Options.Measured) > 0 {
		b.WriteString("The advice is for the slowest host. Loss and bandwidth were not measured.\n\n")
	}

	fmt.Fprintf(&b, "%s\n%s %s\n%s\n\n", a.elections(), a.transports(), defaultStack, a.window())
	if a.Best >= 0 {
		best := a.Prices[a.Best]
		b.WriteString("Add this to the configuration of each node:\n\n")
		fmt.Fprintf(&b, "  heartbeat: %v\n  election_min: %v\n  election_max: %v\n",
			best.Heartbeat(), best.Min, best.Max)
		if t, outcome := a.transport(); outcome == stats.Better {
			fmt.Fprintf(&b, "  transport: %s\n", t.Name)
		}
		b.WriteString("\n")
	}

	t := format.Table("", 4, "election timeout", "median outage, s", "p95 outage, s", "spurious elections per day")
	events := 0
	for i, p := range a.Prices {
		mark := ""
		if i == a.Best {
			mark = "  ←"
		}
		t.Add(table.Of(p.Timeouts.String()), table.Of(p.OutageP50.format(seconds)), table.Of(p.OutageP95.format(seconds)),
			table.Of(p.perDay()+mark))
		events += p.Events
	}

	b.WriteString(t.Text())
	fmt.Fprintf(&b, "\nSimulated: %d host failures per row, and %d pauses and losses in total.\n"+
		"The brackets are 95%% confidence intervals. They do not cover errors in these assumptions:\n\n%s",
		a.Options.Trials, events, a.assumptions())
	return b.String()
}

func (a Answer) assumptions() string {
	o := a.Options
	n := a.Options.Network
	text := fmt.Sprintf("  cluster      3 nodes, fsync in %v\n  network      round trip %v ± %v, %.4g%% loss", o.Sync,
		n.RoundTrip, n.Jitter, 100*n.Loss)
	if n.Loss > 0 {
		text += fmt.Sprintf("; a retransmission takes %v, and doubles if it is lost", a.lossDelay())
	}
	pauses := "none"
	if len(o.Pauses.Classes) > 0 {
		pauses = o.Pauses.String() + " (length/mean interval)"
	}
	return text + fmt.Sprintf("\n  host pauses  %s\n               %s\n\n", pauses, o.Pauses.Source) +
		"Pauses decide the result on a fast network. Measure yours on a loaded node with --measure-pauses 1h, or set\n" +
		"them with --pauses.\n"
}

func (e Estimate) format(number func(float64) string) string {
	return fmt.Sprintf("%s [%s, %s]", number(e.Value), number(e.Low), number(e.High))
}

// perDay formats the rate of spurious elections.
func (p Price) perDay() string {
	switch e := p.Spurious; {
	case e.Low > rateMax:
		return fmt.Sprintf("more than %d", rateMax)
	case e.High > 0 && e.High < 0.01:
		return "below 0.01"
	case e.High == 0:
		return "0 (all assumed pauses and losses are too short)"
	default:
		return e.format(rate)
	}
}

func rate(perDay float64) string {
	switch {
	case perDay >= 9.95:
		return fmt.Sprintf("%.0f", perDay)
	case perDay >= 0.995:
		return fmt.Sprintf("%.1f", perDay)
	case perDay > 0 && perDay < 0.005:
		return "<0.01"
	}
	return fmt.Sprintf("%.2f", perDay)
}

func seconds(s float64) string {
	if math.IsInf(s, 1) {
		return "no leader"
	}
	return fmt.Sprintf("%.3f", s)
}

func (a Answer) elections() string {
	if a.Best < 0 {
		return fmt.Sprintf("Elections: no timeout below is shown to stay within %g spurious elections per day. The host "+
			"pauses are too long, or the network loses too many packets.", a.Options.SpuriousPerDay)
	}
	p := a.Prices[a.Best]
	return fmt.Sprintf("Elections: timeouts of %s with a heartbeat every %v are the shortest that stay within the limit "+
		"of spurious elections (%g per day). A leader that falls silent then causes a median outage of %.2f s (p95: "+
		"%.2f s). After a crash of its process, disconnect hints skip the timeout.",
		p.Timeouts, p.Heartbeat(), a.Options.SpuriousPerDay, p.OutageP50.Value, p.OutageP95.Value)
}

// transport returns the transport with the lowest p99, and the outcome of comparing it with the others by [stats.Rule].
// The outcome is inconclusive unless all comparisons agree. The rule corrects for all pairs, because the best transport
// is selected from the same data.
func (a Answer) transport() (best Transport, outcome stats.Outcome) {
	n := len(a.Transports)
	if n < 2 || slices.ContainsFunc(a.Transports, func(t Transport) bool { return t.Invalid }) {
		return Transport{}, stats.Inconclusive
	}
	ranked := slices.SortedFunc(slices.Values(a.Transports), func(a, b Transport) int { return cmp.Compare(a.P99, b.P99) })
	best = ranked[0]
	for i, t := range ranked[1:] {
		c := stats.Rule{Comparisons: n * (n - 1) / 2}.Compare(stats.Group{Values: t.Runs}, stats.Group{Values: best.Runs})
		if i > 0 && c.Outcome != outcome {
			return best, stats.Inconclusive
		}
		outcome = c.Outcome
	}
	return best, outcome
}

func (a Answer) transports() string {
	if len(a.Transports) == 0 {
		return fmt.Sprintf("Transport: not measured (%v).", a.NoLab)
	}

	var parts []string
	for _, t := range a.Transports {
		parts = append(parts, fmt.Sprintf("%.0f ms over %s", t.P99, t.Name))
	}

	measured := "the p99 commit latency was " + strings.Join(parts, ", ")
	switch best, outcome := a.transport(); {
	case outcome == stats.Better:
		return fmt.Sprintf("Transport: %s; %s.", best.Name, measured)
	case outcome == stats.Equivalent:
		return fmt.Sprintf("Transport: equivalent within %s; %s.", format.Percent(stats.DefaultMargin), measured)
	case a.Transports[0].Invalid:
		return fmt.Sprintf("Transport: the measurement is invalid, so repeat it on an idle host; %s.", measured)
	}
	return fmt.Sprintf("Transport: inconclusive; %s.", measured)
}

func (a Answer) window() string {
	n := a.Options.Network
	carried := float64(windowBytes) / n.RoundTrip.Seconds()
	narrow, product := float64(n.Bandwidth) > carried, int64(float64(n.Bandwidth)*n.RoundTrip.Seconds())
	switch congestion := n.congestion(); {
	case congestion != "" && narrow:
		return fmt.Sprintf("%s\nWindow: only after that, set raft.inflight_bytes_max: %d, the bandwidth-delay product of "+
			"this link.", congestion, product)
	case congestion != "":
		return congestion + "\nWindow: keep the default. The congestion window limits the rate first."
	case narrow:
		return fmt.Sprintf("Window: set raft.inflight_bytes_max: %d, the bandwidth-delay product of this link. The "+
			"default of 8 MiB allows only %.0f MB/s.", product, carried/1e6)
	}

	return fmt.Sprintf("Window: keep the default. With 8 MiB in flight, each follower can receive up to %.0f MB/s at "+
		"this round-trip time.", carried/1e6)
}
