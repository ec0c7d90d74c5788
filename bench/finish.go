package bench

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/transports"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// finish writes the result, which may be partial. failed is the error that stopped the experiment, if any.
func (b *bench) finish(interrupted bool, failed error) (Outcome, error) {
	outcome := Outcome{Dir: b.opts.Dir, Interrupted: interrupted, Down: b.down}
	b.manifest.Finished = time.Now().UTC()
	b.manifest.Interrupted = interrupted
	b.readChanges()
	if e := b.opts.earlier; e != nil {
		e.extended = b.Last != nil && b.Last.Rounds > e.Rounds
	}

	if (interrupted && b.Pairs != nil) || errors.Is(failed, experiment.ErrDiskFull) {
		b.rewind()
	}
	if b.Hosts != nil {
		_ = b.Hosts.Busy(b.manifest.Hosts) // a disconnected host has already failed the run
		outcome.HostData = b.Hosts.Kept()
	}

	outcome.Summary = b.conclude(interrupted, failed)
	outcome.Noisy = noisy(outcome.Summary)
	err := errors.Join(
		b.write(outcome.Summary, b.Ops, b.Intervals),
		b.Writer.WriteManifest(b.manifest), // only now is a provisional result replaced
		b.trim(),
		b.writeCheckpoint(outcome.Summary),
		b.Writer.Close(),
	)
	if err != nil {
		outcome.Dir, err = b.afterWriteError(outcome.Summary, err)
	}

	data := b.DataDir()
	if entries, readErr := os.ReadDir(data); readErr == nil && len(entries) > 0 {
		outcome.DataDir = data
	} else if readErr == nil {
		err = errors.Join(err, os.Remove(data))
	}
	return outcome, err
}

// afterWriteError returns the directory that has the result, and the error to report.
func (b *bench) afterWriteError(s result.Summary, failed error) (dir string, err error) {
	// A resumed result keeps its earlier rounds, and a load host has copied its own.
	if lacksSpace(failed) && !complete(b.Dir) && b.opts.earlier == nil && b.opts.reach == nil {
		if dir, err := b.rescue(s); err == nil {
			return dir, fmt.Errorf("%s has no space for the result, so it is in %s", b.Dir, dir)
		}
	}
	return b.opts.Dir, fmt.Errorf("write the result: %w", failed)
}

// readChanges records how the host's counters have changed since the start.
func (b *bench) readChanges() {
	b.changes = hostinfo.Read("/").Since(b.before)
	if len(b.Measured) > 0 { // calibration and the safety checks can exhaust a quota without changing any number
		b.changes.ThrottledPercent = b.Measured.On(0).Throttled()
	}
	for i, h := range b.manifest.Hosts {
		b.manifest.Hosts[i].Usage = cmp.Or(b.Measured.On(int(h.Node)).Usage(), h.Usage)
	}
	if e := b.opts.earlier; e != nil {
		b.changes = e.Changes.Worst(b.changes)
	}
	b.manifest.Environment.StealPercent = b.changes.StealPercent
	b.manifest.Environment.ThrottledPercent = b.changes.ThrottledPercent
}

// storedChecksMax keeps summary.json far below the size that a reader accepts. A reader computes a larger gate again.
const storedChecksMax = 10_000

// conclude returns the summary with its comparisons and its gate, as it is stored.
func (b *bench) conclude(interrupted bool, failed error) result.Summary {
	r := b.analyze(b.summary(interrupted, failed))
	s := r.Summary
	s.Effects, s.Best = analysis.Effects(r)
	if g := gate.Check(analysis.TabulateValues(r), b.thresholds()); g != nil && len(g.Checks) <= storedChecksMax {
		s.Gate = g
	}
	return s
}

func (b *bench) thresholds() []gate.Threshold {
	thresholds, _ := gate.ParseThresholds(b.Scenario.Thresholds) // Options.Validate has checked them
	return thresholds
}

// write stores the manifest, the summary and the records, and closes the given streams. If the experiment has
// provisional results, the manifest marks this one as such too, because the files disagree until all are replaced.
func (b *bench) write(s result.Summary, streams ...io.Closer) error {
	m := b.manifest
	if b.Idle != nil {
		m.Interrupted = true
		m.Finished = time.Time{}
	}
	table := analysis.Tabulate(b.resultOf(s))
	err := errors.Join( // first, as the records may fill the disk
		b.Writer.WriteManifest(m), b.Writer.WriteSummary(s), b.Writer.WriteCI(s, table))
	for _, stream := range streams {
		err = errors.Join(err, stream.Close())
	}
	return errors.Join(err, b.WriteArms(), b.kind.Write(b.Writer),
		b.Writer.WriteSummary(s)) // again, because some summary files depend on the records
}

// summary summarizes all arms, and derives the verdict from their findings.
func (b *bench) summary(interrupted bool, failed error) result.Summary {
	s := result.Summary{Schema: result.SummarySchema, Verdict: result.VerdictOK, Calibration: b.calibration}
	thresholds := b.thresholds()
	for _, arm := range b.Arms {
		one := result.Arm{
			Name:       arm.Name,
			Workload:   b.workloadName(arm),
			Durability: scenario.DurabilityOf(arm.Scenario),
			Config:     config(b.asRun(arm.Scenario)),
			FloorUs:    scenario.FloorUs(arm.Scenario, &b.calibration),
			Topology:   scenario.TopologyOf(arm.Scenario),
			StagesUs:   map[string]result.Quantiles{},
			Safety:     result.Safety{Linearizable: result.SafetyUnknown},
			Validity:   []string{},
		}
		own := b.kind.Summarise(arm, &one)
		recordHints(arm.Scenario, &b.manifest, &one)
		findings := slices.Concat(own, b.stopped(interrupted, failed), b.storage(arm.Scenario), b.disturbances(),
			systemFindings(b.manifest.Systems, arm, &one), b.omitted, b.runtimeDifferences(s.Arms, one),
			bounds(&one, own))
		findings = slices.DeleteFunc(findings, func(f result.Finding) bool {
			return b.provisional && f.Code == finding.NothingMeasured // its first run may be in progress
		})

		conditions := validity.Conditions{Scenario: arm.Scenario, Rounds: len(one.SteadyRuns), Faults: one.Faults}
		if slices.ContainsFunc(thresholds, gate.Threshold.LimitsErrors) {
			conditions.ToleratedErrors = gate.ToleratedErrors(thresholds, analysis.Samples(&result.Result{}, &one))
		}
		if failed != nil && !b.rewound { // otherwise, nothing else would invalidate the result
			conditions.HostLostIn = arm.HostLostIn
		}
		if b.unfinished {
			conditions.Rounds = max(conditions.Rounds, validity.RoundsMin)
		}
		findings = validity.Judge(findings, conditions)
		b.nameHosts(findings)
		slices.SortStableFunc(findings, func(a, b result.Finding) int { return rank(a) - rank(b) })

		for _, f := range findings {
			switch {
			case f.Severity == result.SeverityUnsafe:
				s.Verdict = result.VerdictUnsafe
			case f.Severity.Fails() && s.Verdict == result.VerdictOK:
				s.Verdict = result.VerdictInvalid
			}
			f.Arm = arm.Name
			s.Findings = append(s.Findings, f)
		}

		s.Arms = append(s.Arms, one)
	}

	s.FillFindings()
	return s
}

// rank orders findings by decreasing severity.
func rank(f result.Finding) int {
	return slices.Index([]result.Severity{
		result.SeverityUnsafe, result.SeverityInvalid, result.SeverityOverload, result.SeverityWarning, result.SeverityNote,
	}, f.Severity)
}

// noisy reports whether the result is invalid only because of measurement noise.
func noisy(s result.Summary) bool {
	return s.Verdict == result.VerdictInvalid &&
		!slices.ContainsFunc(s.Findings, func(f result.Finding) bool { return f.Severity.Fails() && !f.Noise() })
}

// pairs returns the comparisons of an experiment with a budget, as they would be stored if it ended now.
func (b *bench) pairs() []result.Pair {
	now := *b
	now.unfinished = true
	return now.analyze(now.summary(false, nil)).Summary.Sequential.Pairs
}

// resultOf returns the part of the result that its table needs.
func (b *bench) resultOf(s result.Summary) *result.Result {
	r := &result.Result{Summary: s}
	for _, arm := range b.Arms {
		r.Trials = append(r.Trials, arm.Trials...)
	}

	if kind, ok := b.kind.(*transports.Kind); ok {
		r.Exchange = kind.Rows()
	}
	return r
}

// analyze is like resultOf. With a budget, it also compares the pairs.
func (b *bench) analyze(s result.Summary) *result.Result {
	r := b.resultOf(s)
	if b.Pairs != nil {
		r.Summary.Sequential = &result.Sequential{Final: b.Final, Metrics: analysis.DecisiveMetrics()}
		r.Summary.Sequential.Precision = cmp.Or(b.Scenario.Precision, stats.DefaultPrecision)
		if e := b.opts.earlier; e != nil {
			r.Summary.Sequential.Extensions = e.Summary.Sequential.Extensions + 1
		}
		analysis.Decide(r)
	}

	return r
}

// stopped returns the findings for an interruption, an early failure, and external servers that are still unreachable.
func (b *bench) stopped(interrupted bool, failed error) (findings []result.Finding) {
	switch {
	case b.provisional:
		findings = append(findings, result.NewFinding(finding.Unfinished, 0, nil))
	case b.rewound:
		values := finding.Values{"round": b.Last.Rounds}
		if failed != nil {
			values[finding.Detail] = failed
		}
		findings = append(findings, result.NewFinding(finding.RoundsKept, 0, values))
	case interrupted:
		findings = append(findings, result.NewFinding(finding.Interrupted, 0, nil))
	}

	if failed != nil && !b.rewound { // the failure belongs to the discarded round
		findings = append(findings, result.NewFinding(finding.EndedEarly, 0, finding.Values{finding.Detail: failed}))
	}

	for _, server := range b.down {
		findings = append(findings, result.NewFinding(finding.ServerDown, 0, finding.Values{"server": server}))
	}
	return findings
}

// disturbances returns the warnings and notes about the hosts.
func (b *bench) disturbances() (findings []result.Finding) {
	if b.Scenario.Safety != nil {
		return nil // it measures no latency
	}

	findings = b.changes.Findings()
	if b.Hosts != nil {
		findings = hostwatch.Host{Name: b.Hosts.NameOf(0)}.Named(observe.Copies(findings)...)
	}

	shared := scenario.PlacementOf(b.Scenario).Local
	for _, h := range b.manifest.Hosts {
		clients := b.manifest.Hosts[len(b.manifest.Hosts)-1]
		same := h.Name == clients.Name || (h.Machine != "" && h.Machine == clients.Machine)
		shared = shared || (h.Node != 0 && same)
	}

	findings = append(findings, b.Hosts.Findings()...)
	findings = slices.Concat(findings, hosts.Aliases(b.manifest.Hosts), b.Measured.Findings(), b.Host.Unobserved())
	findings = slices.Concat(findings, b.systems.versionWarnings(b.manifest.Hosts), b.opts.unusedHosts(),
		b.Hosts.Unmeasured())
	if shared {
		findings = append(findings, result.NewFinding(finding.SharedHost, 0, nil))
	}
	return findings
}

// bounds returns a warning for each kind of number that a busy host left only a bound of. own are the arm's findings,
// of which one may give another reason.
func bounds(arm *result.Arm, own []result.Finding) (findings []result.Finding) {
	limited := func(open bool) bool {
		return slices.ContainsFunc(own, func(f result.Finding) bool {
			return f.Code == finding.LoadLimited && open == (f.Values[finding.OpenRate] != nil)
		})
	}
	add := func(disturbed bool, what string) {
		if disturbed {
			findings = append(findings, result.NewFinding(finding.OnlyBounds, 0, finding.Values{"what": what}))
		}
	}
	add((arm.Steady != nil && arm.Steady.Disturbed) ||
		slices.ContainsFunc(arm.Open, func(p result.OpenPoint) bool { return p.Disturbed && !limited(true) }), "latency")
	add(!limited(false) && slices.ContainsFunc(arm.Closed, func(p result.ClosedPoint) bool { return p.Disturbed }),
		"throughput")
	add(slices.ContainsFunc(arm.Faults, func(f result.FaultSummary) bool {
		return f.Disturbed && f.Kind != faultkind.NoOp
	}), "outage")
	return findings
}

// runtimeDifferences warns if the nodes of an arm ran with other runtime variables than those of the first arm that
// reported any. A comparison would attribute their effect to the axes.
func (b *bench) runtimeDifferences(earlier []result.Arm, arm result.Arm) (findings []result.Finding) {
	first := slices.IndexFunc(earlier, func(a result.Arm) bool { return len(a.NodeSettings) > 0 })
	if first < 0 || b.Scenario.Safety != nil {
		return nil
	}

	_, theirs := analysis.NodeValues(earlier[first])
	_, own := analysis.NodeValues(arm)
	for _, name := range []string{"GOMAXPROCS", "GOGC", "GOMEMLIMIT", "GODEBUG"} {
		if own[name] != theirs[name] && own[name] != "" && theirs[name] != "" {
			findings = append(findings, result.NewFinding(finding.RuntimeDiffers, 0, finding.Values{
				"variable":    name,
				"value":       own[name],
				"other_value": theirs[name],
				"other_arm":   earlier[first].Name,
			}))
		}
	}

	return findings
}

// storage returns a warning if acknowledged writes might not survive a power failure.
func (b *bench) storage(s scenario.Scenario) []result.Finding {
	switch durability, disk := scenario.DurabilityOf(s), b.calibration.Storage; {
	case durability == result.DurabilityNone:
		return []result.Finding{result.NewFinding(finding.DurabilityNone, 0, nil)}
	case durability == result.DurabilityMem:
		return []result.Finding{result.NewFinding(finding.DurabilityMem, 0, nil)}
	case (durability == result.DurabilityFsync || scenario.TimesSyncs(s)) && !disk.Stable():
		return []result.Finding{result.NewFinding(finding.StorageUnstable, 0, finding.Values{"storage": disk.Verdict})}
	}
	return nil
}

// asRun returns an arm's scenario without the runs that were planned but never begun.
func (b *bench) asRun(s scenario.Scenario) scenario.Scenario {
	if b.opts.earlier == nil { // a checkpoint has the count
		s.Runs = min(s.Runs, max(1, b.Round))
	}
	if b.rewound {
		s.Runs = min(s.Runs, b.Last.Rounds)
	}
	return s
}

// workloadName returns the name of an arm's operations, or "" if they have none.
func (b *bench) workloadName(arm *experiment.Arm) string {
	if e := b.opts.earlier; e != nil { // a stored scenario has the keys of a workload, but not its name
		if i := slices.IndexFunc(e.Summary.Arms, func(a result.Arm) bool { return a.Name == arm.Name }); i >= 0 {
			return e.Summary.Arms[i].Workload
		}
	}
	return cmp.Or(b.opts.Workload, scenario.PresetOf(arm.Scenario))
}

// config returns the effective scenario of an arm as plain values, keyed as in a scenario file.
func config(s scenario.Scenario) map[string]any {
	s.Axes = nil
	s.Thresholds = nil // comparisons and trends must not depend on them
	text, err := scenario.Marshal(s)
	if err != nil {
		return map[string]any{"error": err.Error()}
	}
	var plain map[string]any
	if err := yaml.Unmarshal(text, &plain); err != nil {
		return map[string]any{"error": err.Error()}
	}
	return plain
}
