package overview

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// respect is one of the two metrics by which a transport is faster than another.
type respect struct {
	contrast
	measured bool   // the ratio exists
	absent   string // otherwise, what is said of the metric; empty if the overview does not include its part
}

// respects returns the latency and the peak of a pair.
func (h *headline) respects(x pair) (latency, peak respect) {
	of := func(p Part, name, label string) respect {
		r := respect{contrast: contrast{key: analysis.Key{Name: name}, label: label}}
		r.Comparison, r.measured = p.ratio(name, x)
		switch {
		case r.measured:
			r.unranked = p.unranked(name, r.Comparison, p.arm(x.base), p.arm(x.side))
		case p.Pending:
			r.absent = "is not measured yet"
		case p.Name != "":
			r.absent = "could not be compared"
		}
		return r
	}

	label := map[string]string{metric.CommitP50: "median commit latency", metric.ResponseP50: "median response time"}
	return of(h.light, h.p50, label[h.p50]), of(h.capacity, metric.Throughput, "peak throughput")
}

// decided reports whether the metric ranks the pair.
func (r respect) decided() bool { return r.measured && r.unranked == "" && r.Differs() }

// open says why a metric that is not decided does not rank the pair. It returns "" if the overview lacks its part.
func (r respect) open() string {
	switch {
	case !r.measured:
		return r.absent
	case r.unranked != "":
		return "is not ranked, because " + r.unranked
	case r.Outcome == stats.Equivalent:
		return "is equivalent within 10%"
	}
	return "is inconclusive"
}

// inconclusive reports whether the metric neither ranks the pair nor shows it to be equivalent.
func (r respect) inconclusive() bool {
	return r.measured && r.unranked == "" && !r.Differs() && r.Outcome != stats.Equivalent
}

// undecided describes the metrics that do not rank a pair. It returns "" if there are none.
func undecided(latency, peak respect) string {
	var clauses []string
	for _, r := range []respect{latency, peak} {
		switch {
		case r.inconclusive():
			clauses = append(clauses, "the difference in "+r.label+" "+r.open())
		case !r.decided() && r.open() != "":
			clauses = append(clauses, "the "+r.label+" "+r.open())
		}
	}

	switch {
	case latency.inconclusive() && peak.inconclusive():
		return "the differences in " + latency.label + " and " + peak.label + " are inconclusive"
	case len(clauses) == 2 && latency.open() == peak.open():
		return "the " + latency.label + " and the " + peak.label + " " + strings.Replace(latency.open(), "is ", "are ", 1)
	}
	return strings.Join(clauses, ", and ")
}

// against gives the size and the direction of a difference, such as "QUIC has 21% higher peak throughput than TLS".
func (r respect) against(x pair) string {
	if r.Ratio >= 2 && !math.IsInf(r.High, 1) { // see [contrast.change]
		return x.side + " has " + r.change() + " of " + x.base
	}
	return x.side + " has " + r.change() + " than " + x.base
}

// faster returns the transport of a pair that a decided metric favors.
func (r respect) faster(x pair) string {
	if r.Outcome == stats.Better {
		return x.side
	}
	return x.base
}

// verdict says which transport of a pair is faster, and by how much. It returns "" if the pair has no ratio. Unless it
// is the title, it makes no claim about a pair that is undecided.
func (h *headline) verdict(x pair, title bool) string {
	if text := h.overload(x); text != "" {
		return text
	}

	latency, peak := h.respects(x)
	open := undecided(latency, peak)

	var claim string
	switch {
	case !latency.measured && !peak.measured:
		return ""
	case latency.decided() && peak.decided() && latency.Outcome == peak.Outcome:
		claim = latency.against(x) + " and " + peak.change() + ", so " + latency.faster(x) + " is faster"
	case latency.decided() && peak.decided():
		claim = latency.against(x) + ", but " + peak.change()
	case latency.decided():
		claim = latency.against(x) + ", so " + latency.faster(x) + " is faster under a light load"
	case peak.decided():
		claim = peak.against(x) + ", so " + peak.faster(x) + " is faster at the peak"
	case !title:
		return "between " + x.base + " and " + x.side + ", " + open
	case latency.Outcome == stats.Equivalent && peak.Outcome == stats.Equivalent && peak.unranked == "":
		return x.base + " and " + x.side + " are about equally fast: " + open
	default:
		return "this run does not decide whether " + x.base + " or " + x.side + " is faster: " + open
	}
	return strings.Join(format.Distinct(claim, open), "; ")
}

// overload says which transports of a pair did not keep up with the light load, or returns "" if both did. The commit
// latency of such a transport omits its backlog, and must not rank it.
func (h *headline) overload(x pair) string {
	base := h.light.arm(x.base)
	side := h.light.arm(x.side)
	if base == nil || side == nil {
		return ""
	}

	rate := format.Offered(base.Rate())
	switch {
	case base.Overloaded && side.Overloaded:
		return fmt.Sprintf("neither %s nor %s kept up with %s", x.base, x.side, rate)
	case base.Overloaded:
		x.base, x.side = x.side, x.base
	case !side.Overloaded:
		return ""
	}
	return fmt.Sprintf("%s is faster than %s, which did not keep up with %s", x.base, x.side, rate)
}

// sentences returns the verdict on the last pair that has one, which is that of the encrypted transports by default.
// lead has the verdicts on the other pairs.
func (h *headline) sentences() (title, lead string) {
	var others []string
	for _, x := range slices.Backward(chain(h.transports)) {
		text := h.verdict(x, title == "")
		switch {
		case text == "":
			continue
		case title == "":
			title = text
		default:
			others = append(others, format.Titled(format.Words(text))+".")
		}
		others = append(others, x.encryption())
	}

	var arms []*model.Arm
	var failed []string
	for _, name := range h.transports {
		if a := cmp.Or(h.light.arm(name), h.capacity.arm(name)); a != nil {
			arms = append(arms, a)
		} else {
			failed = append(failed, name)
		}
	}

	title = cmp.Or(title, "the transports could not be compared")
	if len(failed) > 0 && len(arms) > 0 {
		title += "; there is no valid result for " + format.Listed(failed)
	}
	return format.Titled(format.Words(model.Under(arms, title))), strings.Join(format.Distinct(others...), " ")
}
