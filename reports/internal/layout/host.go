package layout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/hosts"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// stealCaution is the CPU steal, in percent, from which the first screen mentions it.
const stealCaution = 10

// stealCaveat returns a caveat if any of the results had heavy CPU steal.
func stealCaveat(all []*model.Study) Caveats {
	worst, percent := worstWarning(all, finding.CPUSteal, "percent")
	if percent < stealCaution {
		return nil
	}

	amount := fmt.Sprintf("%.0f%% of the CPU time (steal)", percent) + onHost(worst)
	if len(format.DistinctOf(all, func(s *model.Study) string { return s.Manifest.Name })) > 1 {
		affected := format.DistinctOf(all, func(s *model.Study) string {
			if _, own := worstWarning([]*model.Study{s}, finding.CPUSteal, "percent"); own < stealCaution {
				return ""
			}
			return "`" + s.Manifest.Name + "`"
		})
		amount = "up to " + amount + " in " + format.Listed(affected)
	}
	return Caveats{{
		Rank:   RankSkew,
		Code:   finding.CPUSteal,
		Text:   "The hypervisor took " + amount + ", which lowers throughput and raises latency.",
		Detail: "Measure again later, or on dedicated CPUs.",
	}}
}

// hostOf returns the [hosts.Phrase] for the host that a finding names, or else "".
func hostOf(f result.Finding) string {
	if name, ok := f.Values[finding.Host].(string); ok {
		return hosts.Phrase(name)
	}
	return ""
}

// onHost returns " on host NAME" for a finding that names one, or else "".
func onHost(f result.Finding) string {
	if host := hostOf(f); host != "" {
		return " on " + host
	}
	return ""
}

// worstWarning returns the warning with the given code whose named value is the largest.
func worstWarning(all []*model.Study, code result.FindingCode, by string) (found result.Finding, value float64) {
	for _, s := range all {
		for _, f := range s.Summary.Findings {
			if v, _ := f.Values[by].(float64); f.Code == code && f.Severity == result.SeverityWarning && v > value {
				found = f
				value = v
			}
		}
	}
	return found, value
}

// anyHas reports whether any of the results has a finding with the given code.
func anyHas(all []*model.Study, code result.FindingCode) bool {
	return slices.ContainsFunc(all, func(s *model.Study) bool {
		return slices.ContainsFunc(s.Summary.Findings, func(f result.Finding) bool { return f.Code == code })
	})
}

// HostCaveats returns one caveat for each kind of interference from the host or the load generator. If several results
// or arms have the same kind, the caveat describes the worst case.
func HostCaveats(all ...*model.Study) Caveats {
	caveats := slices.Concat(busyCaveat(all), stealCaveat(all), delayCaveat(all), leaderCaveat(all))
	add := func(rank Rank, code result.FindingCode, text, detail string) {
		caveats = append(caveats, Caveat{Rank: rank, Code: code, Text: text, Detail: detail})
	}

	if f, percent := worstWarning(all, finding.CPUThrottled, "percent"); percent > 0 {
		add(RankSkew, finding.CPUThrottled,
			fmt.Sprintf("The CPU quota%s was exhausted in %.0f%% of its periods, which limits the throughput.", onHost(f),
				percent),
			"Latencies include the waits for the next period.")
	}
	if _, wanted := worstWarning(all, finding.UDPBuffersCapped, "wanted_bytes"); wanted > 0 {
		add(RankUnfair, finding.UDPBuffersCapped,
			"The kernel capped QUIC's socket buffers, which can put QUIC at a disadvantage.", "")
	}
	if anyHas(all, finding.HostUnobserved) {
		add(RankScope, finding.HostUnobserved, "Other processes could not be observed, so the host may have been busy.", "")
	}
	if slices.ContainsFunc(all, func(s *model.Study) bool { return analysis.NextToIdleClusters(s.Result) }) {
		add(RankScope, finding.InSlices, "The arms took turns next to each other's idle clusters, which can raise all "+
			"latencies and lower all throughputs.", "For absolute numbers, use --interleave runs.")
	}

	if _, us := worstWarning(all, finding.GeneratorLate, "lag_us"); us > 0 {
		add(RankSkew, finding.GeneratorLate, "The load generator sent up to "+format.Time(us)+" late (p99), and "+
			"latencies include that delay.", "")
	}
	if _, clients := worstWarning(all, finding.ConcurrencyLimit, "clients"); clients > 0 {
		add(RankBound, finding.ConcurrencyLimit, "The number of clients may limit the throughput of some arms.", "")
	}
	return caveats
}

// leaderCaveat says how the leader's place differed from the request, or between the runs.
func leaderCaveat(all []*model.Study) Caveats {
	for _, s := range all {
		for _, a := range s.Arms {
			for _, f := range s.Summary.FindingsOf(a.Name) {
				if f.Code != finding.LeaderVaried {
					continue
				}

				c := Caveat{Rank: RankUnfair, Code: f.Code, Text: "The leader's place varied on unequal links"}
				if node := a.Settings()["leader"]; node != "" && node != "0" {
					c.Text = "An election moved the leader away from the requested node " + node
				} else if s.Hosts.Topology() != nil {
					c.Text = "An election moved the leader away from its default host"
				} else {
					c.Detail = "The scenario key leader fixes the place."
				}
				c.Text += ", which can explain differences between runs and arms."
				return Caveats{c}
			}
		}
	}
	return nil
}

// delayCaveat describes the pauses, disk stalls and late sends that latencies include. It has RankTail if they are too
// rare and short to change a median or a throughput materially.
func delayCaveat(all []*model.Study) Caveats {
	const pausedPercentMax, stalledMsMax = 10, 1000
	var causes, details []string

	pause, paused := worstWarning(all, finding.HostPaused, "percent")
	if paused > 0 {
		us := func(name string) float64 { ms, _ := pause.Values[name].(float64); return 1000 * ms }
		host := format.Titled(cmp.Or(hostOf(pause), "the host"))
		text := fmt.Sprintf("%s paused all processes for up to %.1f%% of the time: typically %s at once, at most %s",
			host, paused, format.Time(us("median_ms")), format.Time(us("max_ms")))
		if us("period_ms") > 0 {
			text += ", on a " + format.Time(us("period_ms")) + " cycle"
		}
		causes = append(causes,
			fmt.Sprintf("host pauses of up to %s%s (%.1f%% of the time)", format.Time(us("max_ms")), onHost(pause), paused))
		details = append(details, text+".")
	}

	stall, stalled := worstWarning(all, finding.DiskStalled, "max_ms")
	if stalled > 0 {
		causes = append(causes, "disk stalls of up to "+format.Time(1000*stalled)+onHost(stall))
	}

	const bounds = "The affected quantiles are upper bounds, and Validity lists them."
	if _, us := worstWarning(all, finding.LatencyInflated, "added_us"); us > 0 {
		causes = append(causes, "up to "+format.Time(us)+" of send lag")
		details = append(details, bounds)
	}
	if _, us := worstWarning(all, finding.WireInflated, "added_us"); us > 0 {
		causes = append(causes, "up to "+format.Time(us)+" from late packets in the network lab")
		details = append(details, bounds)
	}
	if len(causes) == 0 {
		return nil
	}

	inflatesMedian := slices.ContainsFunc(all, func(s *model.Study) bool {
		return slices.ContainsFunc(s.Summary.Findings, func(f result.Finding) bool { return f.Values["quantile"] == "p50" })
	})
	c := Caveat{Rank: RankTail, Text: "Tail latencies", Detail: strings.Join(format.Distinct(details...), " ")}
	if paused >= pausedPercentMax || stalled >= stalledMsMax || inflatesMedian {
		c.Rank = RankSkew
		c.Text = "Latencies"
	}
	c.Text += " include " + format.Listed(causes) + "."
	return Caveats{c}
}

// unquotable reports whether a result is invalid or unsafe.
func unquotable(s *model.Study) bool { return !s.Status().Quotable() }

// busyCaveat says what else ran on the host, and what that means for the numbers.
func busyCaveat(all []*model.Study) Caveats {
	var busy, observed float64
	var processes, bounds, busyHosts []string
	for _, s := range all {
		if f, seconds := worstWarning([]*model.Study{s}, finding.HostBusy, "busy_s"); seconds > 0 {
			length, _ := f.Values["observed_s"].(float64)
			name, _ := f.Values["process"].(string)
			busy, observed, processes = busy+seconds, observed+max(seconds, length), append(processes, name)
			busyHosts = append(busyHosts, hostOf(f))
		}
		for _, f := range s.Summary.Findings {
			if what, _ := f.Values["what"].(string); f.Code == finding.OnlyBounds {
				bounds = append(bounds, what)
			}
		}
	}

	bounds = format.Distinct(bounds...)
	if busy == 0 && len(bounds) == 0 {
		return nil
	}

	c := Caveat{Rank: RankSkew, Code: finding.HostBusy, Text: "The host was disturbed at times"}
	if busy > 0 {
		c.Text = "Other processes"
		if names := format.Distinct(processes...); len(names) > 0 {
			c.Text += ", mostly “" + strings.Join(names, "”, “") + "”,"
		}
		host := "the host"
		if names := format.Distinct(busyHosts...); len(names) > 0 {
			host = format.Listed(names)
		}
		c.Text += fmt.Sprintf(" kept %s busy for %.0f%% of the measured time", host, 100*busy/observed)
	}

	var details []string
	if len(bounds) > 0 {
		c.Rank = RankBound
		c.Text += ", so some or all " + format.Listed(bounds) + " values are only bounds"
		details = append(details, "Too little undisturbed time remained: an idle host may do better.")
		quotable := !slices.ContainsFunc(all, unquotable) && !slices.ContainsFunc(all, lacksInterval)
		if quotable && SidesOf(all...) == nil { // contention slows systems unequally
			details = append(details, "The arms can still be compared.")
		}
	}

	c.Text += "."
	c.Detail = strings.Join(details, " ")
	return Caveats{c}
}

// lacksInterval reports whether a ratio of the result has too few runs for a confidence interval.
func lacksInterval(s *model.Study) bool {
	return slices.ContainsFunc(s.Results.Ratios, func(r result.Ratio) bool { return r.Low == nil && r.High == nil })
}
