package layout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// stealCaution is the CPU steal, in percent, from which the first screen mentions it.
const stealCaution = 10

// StealCaution returns a caution if any of the results had heavy CPU steal.
func StealCaution(all ...*model.Study) []string {
	_, percent := worstWarning(all, finding.CPUSteal, "percent")
	if percent < stealCaution {
		return nil
	}

	amount := fmt.Sprintf("%.0f%% of the CPU time (steal)", percent)
	if len(format.DistinctOf(all, func(s *model.Study) string { return s.Manifest.Name })) > 1 {
		affected := format.DistinctOf(all, func(s *model.Study) string {
			if _, own := worstWarning([]*model.Study{s}, finding.CPUSteal, "percent"); own < stealCaution {
				return ""
			}
			return "`" + s.Manifest.Name + "`"
		})
		amount = "up to " + amount + " in " + format.Listed(affected)
	}
	return []string{"The hypervisor took " + amount + ", which lowers throughput and raises latency. Measure again " +
		"later, or on dedicated CPUs."}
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

// HostCautions returns one caution for each kind of interference from the host or the load generator. If several
// results or arms have the same kind, the caution describes the worst case.
func HostCautions(all ...*model.Study) (cautions []string) {
	cautions = slices.Concat(BusyCaution(all...), StealCaution(all...), delayCautions(all))
	if _, percent := worstWarning(all, finding.CPUThrottled, "percent"); percent > 0 {
		cautions = append(cautions, fmt.Sprintf("The CPU quota was exhausted in %.0f%% of its periods. It limits the "+
			"throughput, and latencies include the waits for the next period.", percent))
	}
	if _, wanted := worstWarning(all, finding.UDPBuffersCapped, "wanted_bytes"); wanted > 0 {
		cautions = append(cautions, "The kernel capped QUIC's socket buffers, which can put QUIC at a disadvantage.")
	}
	if anyHas(all, finding.HostUnobserved) {
		cautions = append(cautions, "Other processes could not be observed, so the host may have been busy.")
	}
	if anyHas(all, finding.InSlices) {
		cautions = append(cautions, "The arms took turns next to each other's idle clusters, which can raise all "+
			"latencies and lower all throughputs. For absolute numbers, use --interleave runs.")
	}
	if anyHas(all, finding.LeaderVaried) {
		cautions = append(cautions, "The leader's place varied or was not as requested, which can explain differences "+
			"between runs and arms. The scenario key leader fixes the place.")
	}

	if _, us := worstWarning(all, finding.GeneratorLate, "lag_us"); us > 0 {
		cautions = append(cautions, "The load generator sent up to "+format.Time(us)+" late (p99). Latencies include "+
			"that delay.")
	}
	if _, clients := worstWarning(all, finding.ConcurrencyLimit, "clients"); clients > 0 {
		cautions = append(cautions, "The number of clients may limit the throughput of some arms.")
	}
	return cautions
}

// TailCautions returns the [HostCautions] about delays, if those are too rare and short to change a median or a
// throughput materially.
func TailCautions(all ...*model.Study) []string {
	const pausedPercentMax, stalledMsMax = 10, 1000
	_, paused := worstWarning(all, finding.HostPaused, "percent")
	_, stalled := worstWarning(all, finding.DiskStalled, "max_ms")
	inflatesMedian := slices.ContainsFunc(all, func(s *model.Study) bool {
		return slices.ContainsFunc(s.Summary.Findings, func(f result.Finding) bool { return f.Values["quantile"] == "p50" })
	})
	if paused >= pausedPercentMax || stalled >= stalledMsMax || inflatesMedian {
		return nil
	}
	return delayCautions(all)
}

// delayCautions describes the pauses, disk stalls and late sends that latencies include.
func delayCautions(all []*model.Study) (cautions []string) {
	if f, percent := worstWarning(all, finding.HostPaused, "percent"); percent > 0 {
		us := func(name string) float64 { ms, _ := f.Values[name].(float64); return 1000 * ms }
		text := fmt.Sprintf("The host paused all processes for up to %.1f%% of the time: typically %s at once, at most %s",
			percent, format.Time(us("median_ms")), format.Time(us("max_ms")))
		if us("period_ms") > 0 {
			text += ", on a " + format.Time(us("period_ms")) + " cycle"
		}
		cautions = append(cautions, text+". Latencies include these pauses.")
	}

	if _, ms := worstWarning(all, finding.DiskStalled, "max_ms"); ms > 0 {
		cautions = append(cautions, "A disk of the host stalled for up to "+format.Time(1000*ms)+" during the measured time.")
	}
	if _, us := worstWarning(all, finding.LatencyInflated, "added_us"); us > 0 {
		cautions = append(cautions, "Send lag added up to "+format.Time(us)+" to some latency quantiles, which are upper "+
			"bounds. Validity lists them.")
	}
	if _, us := worstWarning(all, finding.WireInflated, "added_us"); us > 0 {
		cautions = append(cautions, "Late packets in the network lab added up to "+format.Time(us)+" to some latency "+
			"quantiles, which are upper bounds. Validity lists them.")
	}

	return cautions
}

// unquotable reports whether a result is invalid or unsafe.
func unquotable(s *model.Study) bool {
	stamp, _ := Judge(s)
	return stamp == StampInvalid || stamp == StampUnsafe
}

// BusyCaution says what else ran on the host, and what that means for the numbers.
func BusyCaution(all ...*model.Study) []string {
	var busy, observed float64
	var processes, bounds []string
	omitted := false
	for _, s := range all {
		if f, seconds := worstWarning([]*model.Study{s}, finding.HostBusy, "busy_s"); seconds > 0 {
			length, _ := f.Values["observed_s"].(float64)
			name, _ := f.Values["process"].(string)
			busy, observed, processes = busy+seconds, observed+max(seconds, length), append(processes, name)
		}
		for _, f := range s.Summary.Findings {
			if what, _ := f.Values["what"].(string); f.Code == finding.OnlyBounds {
				bounds = append(bounds, what)
			}
		}
		omitted = omitted || slices.ContainsFunc(s.Arms, func(a *model.Arm) bool {
			return a.Steady != nil && a.Steady.DisturbedS > 0 && !a.Steady.Disturbed
		})
	}

	text := "The host was disturbed at times."
	if busy > 0 {
		text = "Other processes"
		if names := format.Distinct(processes...); len(names) > 0 {
			text += ", mostly “" + strings.Join(names, "”, “") + "”,"
		}
		text += fmt.Sprintf(" kept the host busy for %.0f%% of the measured time.", 100*busy/observed)
	}

	if omitted {
		text += " Steady-state latencies omit that time, but ratios and stalls include it."
	}

	bounds = format.Distinct(bounds...)
	if len(bounds) > 0 {
		text += " Too little undisturbed time remained, so some or all " + format.Listed(bounds) +
			" values are only bounds: an idle host may do better."
		if !slices.ContainsFunc(all, unquotable) && SidesOf(all...) == nil { // contention slows systems unequally
			text += " Ratios remain valid."
		}
	}

	both := divergences(all)
	if busy == 0 && len(bounds) == 0 && both == "" {
		return nil
	}
	return []string{text + both}
}
