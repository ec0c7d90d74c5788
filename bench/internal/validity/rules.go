package validity

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

// Rules returns the rules in the order in which they apply.
func Rules() []Rule {
	return []Rule{
		{"safety search", "Findings about timing are dropped.", dropTiming},
		{"no partition", "`deposed-untested` is a warning if the scenario asks for no partition of the leader.",
			set(result.SeverityWarning, partitionNotAsked)},
		{"incomplete check", "Outside a safety search, `keys-skipped`, `keys-evicted` and `linearizability-undecided` " +
			"are warnings. The exit code is still 5.", set(result.SeverityWarning, incompleteCheck)},
		{"maintenance", "`maintenance-failed` after a fault is a warning.",
			set(result.SeverityWarning, maintenanceDuringFault)},
		{"`require_stable`", "Warnings about durability are invalid.", requireStable},
		{"missed fault", "With `processes-unknown`, `old-leader-returned` is invalid, and so is a safety search: the " +
			"fault may have missed the server.", missedFault},
		{"error rate", "If the arm meets its thresholds on `errors`, `not-acknowledged` is a warning, and so is a missed " +
			"rate that the errors account for.", tolerateErrors},
		{"unwritten keys", "If operations were not acknowledged, and no threshold allows that, `reads-missed` is a " +
			"warning: the reads look for their keys.", missesOfUnwrittenKeys},
		{"`trial.recovery_optional`", "After the first trial, a missed recovery and drift are warnings.",
			set(result.SeverityWarning, optionalRecovery)},
		{"long run", "From five minutes on, drift is a warning.", set(result.SeverityWarning, longRunDrift)},
		{"busy host", "Drift and a missed rate are warnings unless the undisturbed time shows them. Without such time, a " +
			"growing queue or under 90% of the rate is invalid if other processes can explain it, as are failed operations.",
			busyHost},
		{"paired rounds", "Outside the network lab, drift and a rate above 90% are warnings in one round, or a quarter " +
			"of them, unless a queue grew throughout.", fewRounds},
		{"outage", "With faults, send lag is invalid only if its run has another failure. If it is material for a " +
			"median outage, that outage is an upper bound.", weighLag},
		{"`load.lag_tolerance`", "Send lag within it is a warning.", tolerateLag},
		{"lost host", "If a host is lost, the invalid findings of that run are warnings, as are symptoms that belong " +
			"to no single run. `ended-early` invalidates the result.", set(result.SeverityWarning, symptomOfLostHost)},
		{"load's limit", "`load-limited` is invalid if operations failed or queued up in its run, or if under 90% of " +
			"the steady phase's operations were answered within it. Its symptoms are warnings.", loadLimit},
		{"overload", "If operations queued up and the generator was on time, the symptoms are overload.", overload},
		{"full disk", "If operations failed or queued up in a run with `disk-full`, that finding is invalid, and its " +
			"symptoms are warnings.", fullDisk},
	}
}

func dropTiming(findings []result.Finding, c Conditions) []result.Finding {
	return slices.DeleteFunc(findings, func(f result.Finding) bool {
		return c.Scenario.Safety != nil && (f.Noise() || is(f,
			finding.WireLoss, finding.EventsDropped, finding.CPUQuotaExhausted, finding.ClientLimit,
			finding.StagesDisordered, finding.StagesPartial, finding.UDPBuffersCapped, finding.UDPOffloadMissing))
	})
}

func partitionNotAsked(f result.Finding, c Conditions) bool {
	return f.Code == finding.DeposedUntested && scenario.DeposingFault(c.Scenario) == ""
}

func incompleteCheck(f result.Finding, c Conditions) bool {
	return c.Scenario.Safety == nil && is(f, finding.KeysSkipped, finding.KeysEvicted, finding.LinearizabilityUndecided)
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

// missedFault keeps the short outage of a leader that never stopped, such as one in a container, from passing a gate.
// Such a server would also pass a safety search.
func missedFault(findings []result.Finding, c Conditions) []result.Finding {
	outside := slices.ContainsFunc(findings, func(f result.Finding) bool { return f.Code == finding.ProcessesUnknown })
	for i, f := range findings {
		if outside && f.Code == finding.OldLeaderReturned {
			findings[i].Severity = result.SeverityInvalid
			f.Values[finding.Detail] = "the fault may have missed the server, which runs outside of raftmark's processes"
		}
		if c.Scenario.Safety != nil && f.Code == finding.ProcessesUnknown {
			findings[i].Severity = result.SeverityInvalid
		}
	}
	return findings
}

func tolerateErrors(findings []result.Finding, c Conditions) []result.Finding {
	result.TolerateErrors(findings, c.ToleratedErrors)
	return findings
}

// missesOfUnwrittenKeys leaves the verdict to the cause, such as an overload that has shed the writes.
func missesOfUnwrittenKeys(findings []result.Finding, c Conditions) []result.Finding {
	unwritten := slices.ContainsFunc(findings, func(f result.Finding) bool {
		return is(f, finding.NotAcknowledged, finding.NoneAcknowledged) && f.Severity.Fails()
	})
	return set(result.SeverityWarning, func(f result.Finding, _ Conditions) bool {
		return unwritten && f.Code == finding.ReadsMissed
	})(findings, c)
}

// optionalRecovery applies to a heavy load, under which a single flush or compaction can cause drift.
func optionalRecovery(f result.Finding, c Conditions) bool {
	if !c.Scenario.Trial.RecoveryOptional || !c.trials() {
		return false
	}
	done, _ := f.Values["done"].(float64)
	tried := slices.ContainsFunc(c.Faults, func(s result.FaultSummary) bool { return s.Trials > 0 })
	return f.Code == finding.NotRecovered || (f.Code == finding.NotSettled && done > 0) ||
		(f.Code == finding.LatencyDrift && tried)
}

func longRunDrift(f result.Finding, c Conditions) bool {
	return f.Code == finding.LatencyDrift && c.trials() && time.Duration(c.Scenario.Steady) >= series.LongRun
}

// servedMin is the share of the load below which a backlog is more than a passing one.
const servedMin = 0.9

// slight reports whether a symptom can come from a passing backlog: the system served nearly all of the load, and no
// queue grew throughout the run.
func slight(f result.Finding, all []result.Finding) bool {
	achieved, _ := f.Values["achieved_per_s"].(float64)
	offered, _ := f.Values["offered_per_s"].(float64)
	growing := func(o result.Finding) bool {
		return o.Run == f.Run && o.Code == finding.LatencyDrift && o.Values[finding.Backlog] == true
	}
	return (f.Code == finding.LatencyDrift || (f.Code == finding.RateNotAchieved && achieved > servedMin*offered)) &&
		!slices.ContainsFunc(all, growing)
}

// busyHost keeps a system from being called overloaded for what the host did.
func busyHost(findings []result.Finding, _ Conditions) []result.Finding {
	own := slices.ContainsFunc(findings, func(f result.Finding) bool { // it also fell behind on an undisturbed host
		return is(f, finding.RateNotAchieved, finding.NotAcknowledged, finding.NoneAcknowledged) &&
			f.Severity.Fails() && f.Values[finding.Undisturbed] == nil && !slight(f, findings)
	})
	for i, f := range findings {
		switch retest := f.Values[finding.Undisturbed]; {
		case retest == nil || !f.Severity.Fails():
		case slight(f, findings), retest == finding.Absent && f.Code == finding.RateNotAchieved:
			findings[i].Severity = result.SeverityWarning
		case retest != finding.Suspect && !own:
			f.Values[finding.Noisy] = true
		}
	}
	return findings
}

// OnBusyHost is the rule "busy host" for a disturbed load point, which is too short to have undisturbed time. If send
// lag and slight symptoms are all that failed, it returns nothing, because the latencies are upper bounds anyway.
func OnBusyHost(findings []result.Finding) []result.Finding {
	if slices.ContainsFunc(findings, func(f result.Finding) bool { return !slight(f, findings) && !observe.IsLag(f) }) {
		return findings
	}
	return nil
}

// fewRounds keeps rounds that are unsteady by chance in the sample, because selecting rounds by latency would bias it.
// A short warm-up shows in most rounds. In the network lab, a transport may fall behind in only some.
func fewRounds(findings []result.Finding, c Conditions) []result.Finding {
	unsteady := map[int]bool{}
	for _, f := range findings {
		if is(f, finding.LatencyDrift, finding.RateNotAchieved) && f.Severity.Fails() {
			unsteady[f.Run] = true
		}
	}

	few := c.Rounds > 1 && len(unsteady) <= max(1, c.Rounds/4)
	if !few || !c.trials() || !scenario.Paired(c.Scenario) || scenario.InLab(c.Scenario) {
		return findings
	}

	for i, f := range findings {
		if slight(f, findings) {
			findings[i].Severity = result.SeverityWarning
		}
	}
	return findings
}

// weighLag sets the severity of send lag in an experiment that measures outages. It is only a warning that some
// latencies are upper bounds, as is a median outage for which the lag is material. That does not apply if the same run
// has another failure, which the lag may have caused.
func weighLag(findings []result.Finding, c Conditions) []result.Finding {
	if !c.trials() {
		return findings
	}

	outageUs := math.Inf(1)
	for _, f := range c.Faults {
		if ms := cmp.Or(f.OutageMs.P50, f.OutageMs.Min); ms != nil && f.Kind != faultkind.NoOp &&
			!leaderSurvives(f.Kind, c.Scenario) {
			outageUs = min(outageUs, 1000**ms)
		}
	}

	for i, f := range findings {
		lag, late := f.Values["lag_us"].(float64)
		failed := func(o result.Finding) bool { return o.Run == f.Run && o.Severity.Fails() && o.Code != f.Code }
		material := f.Values[finding.Fault] == nil && finding.Material(lag, outageUs)
		switch {
		case !late || (math.IsInf(outageUs, 1) && f.Values[finding.Fault] == nil):
		case !slices.ContainsFunc(findings, failed):
			if material {
				f.Values[finding.Detail] = "the lag is also a material part of the median outage"
				f.Values[finding.BoundsOutage] = true
			}
			findings[i] = result.NewFinding(finding.LatencyInflated, f.Run, f.Values)
		case material:
			f.Values[finding.Detail] = "that is also a material part of the median outage"
			findings[i] = result.NewFinding(finding.GeneratorLate, f.Run, f.Values)
		}
	}

	return findings
}

// leaderSurvives reports whether a kind of fault leaves the leader in place, so that its outage is no failover.
func leaderSurvives(kind string, s scenario.Scenario) bool {
	if !faultkind.TraitsOf(kind).Region {
		return faultkind.Survived(kind)
	}
	leaders := scenario.NodesAt(s, s.Leader)
	return len(leaders) > 0 && !slices.Contains(scenario.NodesAt(s, s.LostRegion), leaders[0])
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

func symptomOfLostHost(f result.Finding, c Conditions) bool {
	ofRun := f.Run == c.HostLostIn || (f.Run == 0 && finding.Of(string(f.Code)).Symptom)
	return c.HostLostIn > 0 && ofRun && f.Severity == result.SeverityInvalid
}

// loadLimit keeps a system from being called overloaded for a load that could not reach it.
func loadLimit(findings []result.Finding, _ Conditions) []result.Finding {
	for i, f := range findings {
		// Connections share a full link, so its queue can grow without a trend in the latency.
		if answered, known := f.Values[finding.Answered].(float64); known && answered < servedMin {
			findings[i].Severity = result.SeverityInvalid
		}

		cause := slices.IndexFunc(findings, func(limit result.Finding) bool {
			at := limit.Values[finding.At]
			otherLoad := at != nil && f.Values[finding.At] != nil && at != f.Values[finding.At]
			return limit.Code == finding.LoadLimited && (limit.Run == f.Run || f.Run == 0) && !otherLoad
		})
		if cause >= 0 && f.Severity.Fails() && finding.Of(string(f.Code)).Symptom {
			findings[i].Severity = result.SeverityWarning
			findings[cause].Severity = result.SeverityInvalid
		}
	}
	return findings
}

func overload(findings []result.Finding, _ Conditions) []result.Finding {
	result.AttributeOverload(findings)
	return findings
}

// fullDisk makes a full disk the reason for the verdict, in place of symptoms whose advice is to change the load.
func fullDisk(findings []result.Finding, _ Conditions) []result.Finding {
	for i, f := range findings {
		cause := slices.IndexFunc(findings, func(full result.Finding) bool {
			return full.Code == finding.DiskFull && (full.Run == f.Run || full.Run == 0 || f.Run == 0)
		})
		if cause < 0 || !f.Severity.Fails() {
			continue
		}

		symptom := finding.Of(string(f.Code)).Symptom || is(f, finding.FirstRateMissed, finding.RateNotSustained,
			finding.ClosedLoopStalled, finding.SearchStopped, finding.SearchNotSettled, finding.NotSettled)
		if symptom {
			findings[i].Severity = result.SeverityWarning
		}
		if symptom || is(f, finding.EndedEarly, finding.ReplicasBehind) {
			findings[cause].Severity = result.SeverityInvalid
		}
	}
	return findings
}
