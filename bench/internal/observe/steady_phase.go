package observe

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// SteadyPhase is the steady phase of one run, [From, To), with the evidence about its host. Only that evidence decides
// which time is disturbed, because selecting operations by their latency would favor the system.
type SteadyPhase struct {
	Ops      Ops
	Regions  ClientRegions
	From, To time.Duration
	Self     *loadgen.Self // the load generator's process; nil if the run did not finish
	hostwatch.Interference
	// OneOfRounds is set for one of several paired rounds. Its drift is tested even if it is shorter than two seconds,
	// because one unsteady round does not invalidate the arm.
	OneOfRounds bool
	// Moves is set if the rate varies. The drift is then not tested.
	Moves bool
	// Drained is the time after From by which the backlog of a burst must have been served, or 0 if the load has none.
	Drained time.Duration
}

// withoutFinalBacklog returns the statistics by which the achieved rate is judged. A phase that ends during a burst
// leaves a backlog, which is no overload if that of the earlier bursts has drained.
func (p SteadyPhase) withoutFinalBacklog(whole loadgen.Stats) loadgen.Stats {
	if p.Drained == 0 {
		return whole
	}
	if earlier := p.Ops.Stats(p.From, p.From+p.Drained); earlier.OfferedPerS > 0 {
		whole.AchievedPerS = max(whole.AchievedPerS, whole.OfferedPerS*earlier.AchievedPerS/earlier.OfferedPerS)
	}
	return whole
}

// Disturbed reports whether too little undisturbed time remains for absolute numbers.
func (p SteadyPhase) Disturbed() bool { return !p.enoughOutside(p.Foreign) }

func (p SteadyPhase) enoughOutside(spans hostwatch.Spans) bool {
	return hostwatch.Enough(hostwatch.Total(spans.Gaps(p.From, p.To)), p.To-p.From)
}

// outside returns the operations that were not due in the spans.
func (p SteadyPhase) outside(spans hostwatch.Spans) Ops {
	return p.Ops.Where(func(e *loadgen.Entry) bool { return !spans.Contain(e.Intended) })
}

func (p SteadyPhase) latencies(ops Ops, s loadgen.Stats, waited distribution) result.RunLatencies {
	return result.RunLatencies{
		ResponseUs:      result.Quantiles(s.ResponseUs),
		ReadResponseUs:  result.Quantiles(s.ReadResponseUs),
		WriteResponseUs: result.Quantiles(s.WriteResponseUs),
		TailMeanUs:      tailMeanUs(waited),
		SlowestOf100Us:  slowestOf100Us(ops, p.From, p.To),
		Regions:         p.Regions.Latencies(ops, p.From, p.To),
	}
}

// Check is [hostwatch.Meter.Check] for a phase with the given statistics, which the host may have disturbed. A symptom
// of overload is tested again in the undisturbed time. Send lag counts only in the time that absolute numbers cover,
// unless it may have made operations fail.
func (p SteadyPhase) Check(host *hostwatch.Meter, whole loadgen.Stats) []result.Finding {
	whole.Self = p.Self
	findings := host.Check(whole)
	if len(p.Foreign.Within(p.From, p.To)) > 0 && whole.NotOK() == 0 {
		findings = slices.DeleteFunc(findings, IsLag)
		if !p.Disturbed() {
			kept := p.outside(p.Foreign).Stats(p.From, p.To)
			kept.AchievedPerS = kept.OfferedPerS // the rate is tested below
			findings = append(findings, slices.DeleteFunc(host.Check(kept), func(f result.Finding) bool { return !IsLag(f) })...)
		}
	}

	for _, f := range findings {
		if finding.Of(string(f.Code)).Symptom && f.Values[finding.Refused] == nil {
			p.retest(f, p.fallsBehind)
		}
		// Other processes cannot have taken a larger share of the throughput than of the CPUs.
		if f.Values[finding.Undisturbed] == finding.Unknown && whole.AchievedPerS < (1-p.Others)*whole.OfferedPerS {
			f.Values[finding.Undisturbed] = finding.Suspect
		}
	}
	return findings
}

// drift returns the finding about latency drift, if there is one. A queue that grows throughout the phase is the
// system's own, whatever the host did. In the undisturbed time only a rise counts, because latency falls after a
// disturbance.
func (p SteadyPhase) drift() []result.Finding {
	p.Ops = p.Regions.largest(p.Ops)
	findings := DriftOf(p.Ops, p.From, p.To)
	if length := p.To - p.From; p.OneOfRounds && length < 2*time.Second {
		period := length / 4
		findings = driftOf(p.Ops, p.From, p.From+4*period, period)
	}

	for _, f := range findings {
		if p.risesThroughout() {
			f.Values[finding.Backlog] = true
			continue
		}
		p.retest(f, func(disturbed hostwatch.Spans) bool {
			again := driftOf(p.outside(disturbed), p.From, p.To, hostwatch.Margin)
			return len(again) > 0 && again[0].Values["second_ms"].(float64) > again[0].Values["first_ms"].(float64)
		})
	}
	return findings
}

// risesThroughout reports whether the median latency rises in each eighth of the phase.
func (p SteadyPhase) risesThroughout() bool {
	const parts = 8
	length, before := (p.To-p.From)/parts, time.Duration(0)
	for from := p.From; from+length <= p.To; from += length {
		median := BaselineOf(p.Ops, from, from+length).P50
		if median <= before {
			return false
		}
		before = median
	}
	return true
}

// retest sets [finding.Undisturbed] unless the symptom also shows outside of the disturbed time.
func (p SteadyPhase) retest(symptom result.Finding, shows func(disturbed hostwatch.Spans) bool) {
	absent := func(disturbed hostwatch.Spans) bool {
		return len(disturbed.Within(p.From, p.To)) > 0 && p.enoughOutside(disturbed) && !shows(disturbed)
	}
	switch {
	case p.Disturbed():
		symptom.Values[finding.Undisturbed] = finding.Unknown
	case absent(p.Foreign):
		symptom.Values[finding.Undisturbed] = finding.Absent
	case absent(p.Suspect):
		symptom.Values[finding.Undisturbed] = finding.Suspect
	}
}

// fallsBehind reports whether operations failed in the undisturbed time, or the backlog grew in it by over 1% of its
// operations. A backlog that the host caused shrinks there.
func (p SteadyPhase) fallsBehind(disturbed hostwatch.Spans) bool {
	var due, completed int
	gaps := disturbed.Gaps(p.From, p.To)
	for e := range p.Ops.InFlight(p.From, p.To) {
		if gaps.Contain(e.Intended) {
			if e.Outcome != loadgen.OK {
				return true
			}
			due++
		}
		if e.Outcome == loadgen.OK && gaps.Contain(e.Done) {
			completed++
		}
	}
	return 100*completed < 99*due
}
