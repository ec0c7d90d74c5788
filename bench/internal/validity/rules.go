package validity

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/series"
	"github.com/raftmark/raftmark/internal/finding"
)

// Rules returns the rules in the order in which they apply.
func Rules() []Rule {
	return []Rule{
		{"safety search", "A safety search drops the findings that concern only timing.", dropTiming},
		{"incomplete check", "Outside a safety search, `keys-skipped` and `linearizability-undecided` are warnings.",
			set(result.SeverityWarning, incompleteCheck)},
		{"maintenance", "A maintenance task that fails after a fault was injected is a warning.",
			set(result.SeverityWarning, maintenanceDuringFault)},
		{"stable storage", "With `require_stable`, a warning about durability is invalid.", requireStable},
		{"optional recovery", "With `trial.recovery_optional`, a missed recovery and latency drift are warnings once " +
			"a trial has run.", set(result.SeverityWarning, optionalRecovery)},
		{"long run", "Latency drift in a steady phase of five minutes or more is a result, and only a warning.",
			set(result.SeverityWarning, longRunDrift)},
		{"rounds", "With a budget, drift in one short run, or in up to a quarter of them, is a warning.", rareDrift},
		{"outage", "If the experiment measures outages, send lag is invalid only if it is material for the median " +
			"outage, or if its run has another failure.", weighLag},
		{"lag tolerance", "Send lag within `load.lag_tolerance` is a warning.", tolerateLag},
		{"overload", "If operations queued up and the generator was on time, the symptoms are overload.", overload},
	}
}

func dropTiming(findings []result.Finding, c Conditions) []result.Finding {
	return slices.DeleteFunc(findings, func(f result.Finding) bool {
		return c.Scenario.Safety != nil && (f.Noise() || is(f,
			finding.WireLoss, finding.EventsDropped, finding.CPUQuotaExhausted, finding.ClientLimit,
			finding.StagesDisordered, finding.StagesPartial, finding.UDPBuffersCapped, finding.UDPOffloadMissing))
	})
}

func incompleteCheck(f result.Finding, c Conditions) bool {
	return c.Scenario.Safety == nil && is(f, finding.KeysSkipped, finding.LinearizabilityUndecided)
}

func maintenanceDuringFault(f result.Finding, _ Conditions) bool {
	return f.Code == finding.MaintenanceFailed && f.Values[finding.AfterFault] == true
}

func requireStable(findings []result.Finding, c Conditions) []result.Finding {
	for i, f := range findings {
		if c.Scenario.RequireStable && is(f, finding.DurabilityNone, finding.DurabilityMem, finding.StorageUnstable) {
			findings[i].Severity = result.SeverityInvalid
			f.Values[finding.Detail] = "the scenario sets require_stable"
		}
	}
	return findings
}

// optionalRecovery applies to a heavy load, under which a single flush or compaction can cause drift.
func optionalRecovery(f result.Finding, c Conditions) bool {
	if !c.Scenario.Trial.RecoveryOptional || !c.trials() {
		return false
	}
	done, _ := f.Values["done"].(float64)
	tried := slices.ContainsFunc(c.Faults, func(s result.FaultSummary) bool { return s.Trials > 0 })
	return f.Code == finding.NotRecovered || f.Code == finding.NotSettled && done > 0 ||
		f.Code == finding.LatencyDrift && tried
}

func longRunDrift(f result.Finding, c Conditions) bool {
	return f.Code == finding.LatencyDrift && c.trials() && time.Duration(c.Scenario.Steady) >= series.LongRun
}

// In a run shorter than shortRun, one slow second of the host can determine the median of a half.
const shortRun = 6 * time.Second

// rareDrift keeps runs that drift by chance in the sample, because selecting runs by latency would bias it. In the
// network lab, rare drift can be a transport falling behind.
func rareDrift(findings []result.Finding, c Conditions) []result.Finding {
	drifts := 0
	for _, f := range findings {
		if f.Code == finding.LatencyDrift {
			drifts++
		}
	}
	s := c.Scenario
	rare := c.trials() && s.Budget > 0 && !scenario.InLab(s) && drifts <= max(1, len(c.Runs)/4)
	return set(result.SeverityWarning, func(f result.Finding, _ Conditions) bool {
		return rare && f.Code == finding.LatencyDrift && slices.ContainsFunc(c.Runs, func(r result.SteadyRun) bool {
			return r.Run == f.Run && float64(r.ResponseUs.N) < r.OfferedPerS*shortRun.Seconds()
		})
	})(findings, c)
}

// weighLag sets the severity of send lag in an experiment that measures outages. Send lag invalidates the result if it
// is significant relative to a median outage. Otherwise it is only a warning that some latencies are upper bounds,
// unless the same run has another failure, which the lag may have caused.
func weighLag(findings []result.Finding, c Conditions) []result.Finding {
	if !c.trials() {
		return findings
	}
	outageUs := math.Inf(1)
	for _, f := range c.Faults {
		if ms := cmp.Or(f.OutageMs.P50, f.OutageMs.Min); ms != nil && f.Kind != result.KindNoOp && !result.Survived(f.Kind) {
			outageUs = min(outageUs, 1000**ms)
		}
	}
	for i, f := range findings {
		lag, late := f.Values["lag_us"].(float64)
		failed := func(o result.Finding) bool { return o.Run == f.Run && o.Severity.Fails() && o.Code != f.Code }
		switch {
		case !late || math.IsInf(outageUs, 1) && f.Values[finding.Fault] == nil:
		case f.Values[finding.Fault] == nil && finding.Material(lag, outageUs):
			f.Values[finding.Detail] = "that is also a material part of the median outage"
			findings[i] = result.NewFinding(finding.GeneratorLate, f.Run, f.Values)
		case !slices.ContainsFunc(findings, failed):
			findings[i] = result.NewFinding(finding.LatencyInflated, f.Run, f.Values)
		}
	}
	return findings
}

// tolerateLag leaves out the findings about a load level or a step, which their experiment has judged.
func tolerateLag(findings []result.Finding, c Conditions) []result.Finding {
	for i, f := range findings {
		if f.Values[finding.At] == nil {
			observe.Tolerate(findings[i:i+1], time.Duration(c.Scenario.Load.LagTolerance))
		}
	}
	return findings
}

func overload(findings []result.Finding, _ Conditions) []result.Finding {
	result.AttributeOverload(findings)
	return findings
}
