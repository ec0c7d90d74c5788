package experiment

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
)

// DataDirName is the subdirectory of the result that holds the nodes' data directories during the runs.
const DataDirName = "data"

// BootMax bounds the time until a new cluster or a restarted node serves requests. It is long because a busy host
// delays them.
const BootMax = 3 * time.Minute

// Experiment holds the state of a running scenario that all kinds of experiment share.
type Experiment struct {
	Scenario   scenario.Scenario // including its axes
	Arms       []*Arm
	Clock      clock.Clock
	Progress   *Progress
	Dir        string    // the result directory
	Executable string    // the program that runs a node
	Profile    bool      // store CPU profiles of the nodes
	Dashboard  Dashboard // nil if there is none

	Hosts   *hosts.Hosts   // remote hosts of the nodes; nil for local nodes
	Service system.Service // external cluster; nil if the benchmark starts the nodes

	Writer    *result.Writer
	Ops       *result.OpsWriter
	Intervals *result.IntervalsWriter

	// Runs is the total number of runs, for progress reports. Each arm's runs count separately, unless a single run
	// measures all arms.
	Runs int
	// RepeatsLeft is the number of runs that may still be repeated because of host interference.
	// A round in slices counts once.
	RepeatsLeft int
	// Host monitors the hosts. It is nil unless the benchmark starts the nodes.
	Host *hostwatch.Meter
	// Measured holds the host monitor's samples for the measurements that were not discarded.
	Measured hostwatch.Window
	// Round is the number of the last round that this process has begun.
	Round int

	// Pairs returns the current state of the comparisons. It is set if the scenario has a budget and several arms.
	Pairs func() []result.Pair
	// Deadline is the end of the budget, on Clock.
	Deadline time.Duration
	// Final lists the arms that were still being measured when the budget ran out.
	Final []string
	// Last is the last complete round of a comparison. It is nil before the first.
	Last *Checkpoint
	// Idle, if set, is called before a run, while no load runs and the arms hold only runs that will be kept.
	Idle func()

	tracked  []tracked
	deleting sync.WaitGroup // see DeleteSoon
}

// Paired reports whether the arms are compared round by round. A disturbed round then stays in the sample.
func (e *Experiment) Paired() bool { return len(e.Arms) > 1 && scenario.Paired(e.Scenario) }

// ErrAgain is returned by a run that recorded nothing and must be repeated.
var ErrAgain = errors.New("the run will be repeated")

// Replace reports whether a run should be repeated because of host interference, which the parameter why describes. If
// so, it decrements e.RepeatsLeft and adds a note to the arm. summary describes the discarded measurements, for
// that note. Runs that took turns in slices are repeated together, and record one after another once Replace returns.
func (e *Experiment) Replace(arm *Arm, run int, why []result.Finding, summary string, values finding.Values) bool {
	if s := arm.Participant; s != nil {
		s.leave(why, false, false)
		if s.group.abandoned() {
			return true
		}
		why = s.group.disturbed
	} else if !e.spendRepeat(why) {
		why = nil
	}

	if len(why) == 0 {
		return false
	}

	values["replaced_run"] = run
	values[finding.Detail] = fmt.Sprintf("run %d: %s; it had measured %s", run, observe.Messages(why), summary)
	arm.Report(finding.MeasuredAgain, 0, values)
	return true
}

// spendRepeat reports whether there is a reason to repeat a run, and a repeat left for it.
func (e *Experiment) spendRepeat(why []result.Finding) bool {
	if e.RepeatsLeft == 0 || len(why) == 0 {
		return false
	}
	e.RepeatsLeft--
	e.Progress.Note("repeating the run: %s", observe.Messages(why))
	return true
}

// AddMeasured adds host samples to e.Measured. Runs in slices share their samples, which count once.
func (e *Experiment) AddMeasured(w hostwatch.Window) {
	until := map[int]time.Duration{}
	for _, s := range e.Measured {
		until[s.Host.Node] = s.To
	}

	for _, s := range w {
		if s.From >= until[s.Host.Node] {
			e.Measured = append(e.Measured, s)
		}
	}
}

// Note reports a message about an arm's current run.
func (e *Experiment) Note(arm *Arm, format string, args ...any) {
	arm.Participant.Note(e.Progress, fmt.Sprintf(format, args...))
}

// DataDir returns the directory for the nodes' data. It exists only while runs need it.
func (e *Experiment) DataDir() string { return filepath.Join(e.Dir, DataDirName) }

// InDir calls do with a data directory for one run, and removes the directory if do reports success.
func (e *Experiment) InDir(name string, do func(dir string) (succeeded bool, err error)) error {
	dir := filepath.Join(e.DataDir(), name)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("create the run's data directory: %w", err)
	}

	succeeded, err := do(dir)
	if e.Service != nil { // a service stores its data elsewhere
		return errors.Join(err, os.RemoveAll(dir))
	}
	if err != nil || !succeeded {
		return err
	}

	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("remove the run's data directory: %w", err)
	}
	return nil
}

// leaveHosts keeps or removes the data of a run on the remote hosts, if there are any. It adds its errors to runErr,
// unless runErr already reports a lost host.
func (e *Experiment) leaveHosts(name string, keep bool, runErr error) error {
	if e.Hosts == nil {
		return runErr
	}
	if keep {
		return errors.Join(runErr, e.Hosts.Keep())
	}
	if err := e.Hosts.Remove(name); err != nil && !errors.Is(runErr, product.ErrHostLost) {
		return errors.Join(runErr, fmt.Errorf("remove the run's data directory: %w", err))
	}
	return runErr
}

// Arm is one of the configurations that an experiment measures.
type Arm struct {
	scenario.Arm
	// Product is the system under test that the arm's system file defines, or nil if there is no system file.
	Product *product.Product

	Records
	plan

	suffix string // makes the file name unique

	Clock observe.Clock // for the current run
	// KeepData is set by a run to keep the nodes' logs and data in the result directory.
	KeepData bool
	// HostLostIn is the run that failed after a host was lost, or 0.
	HostLostIn int
	// Participant is set during a run that takes turns with those of other arms.
	Participant *Participant
}

// Records holds what the runs of an arm append to the result files that several kinds of experiment share. Timestamps
// use the arm's clock; see [observe.Clock].
type Records struct {
	Trials    []result.Trial
	Timeline  []result.TimelineBin
	Events    []result.Event
	Stages    []result.StageRow
	Followers []result.FollowerStageRow
	Chains    []result.LogChain
	Findings  []result.Finding // Finding.Arm is filled in later

	End time.Duration // of the last run
	// Disturbed is set if too little undisturbed time remains in the steady phases, so that absolute numbers cover all of
	// it.
	Disturbed bool
	Placing   Placing
}

// plan is what the earlier rounds have decided about an arm's next run.
type plan struct {
	// Sliced is what the rounds in slices have shown.
	Sliced sliceHistory
	// Long makes the run long enough to show rare stalls; see [analysis.LongRunOperations].
	Long bool
	// SteadyOnly tells the run to skip its fault trials.
	SteadyOnly bool
	// Took and TookSteadyOnly are the lengths of the last run of each sort, or 0 before the first run.
	Took, TookSteadyOnly time.Duration
}

// took returns the length of the last run that was like the next one.
func (p *plan) took() *time.Duration {
	if p.SteadyOnly {
		return &p.TookSteadyOnly
	}
	return &p.Took
}

// QuotableStages returns the stage traces, in which those of the steady phase are the ones that absolute numbers cover.
func (a *Arm) QuotableStages() []result.StageRow {
	if a.Disturbed {
		return observe.Unmarked(a.Stages)
	}
	return a.Stages
}

// ScenarioOfRun returns the scenario of the arm's next run.
func (a *Arm) ScenarioOfRun() scenario.Scenario {
	s := a.Scenario
	if a.Long {
		const margin = 1.05 // for random arrivals
		seconds := margin * analysis.LongRunOperations / float64(s.Load.Rate)
		s.Steady = max(s.Steady, scenario.Duration(seconds*float64(time.Second)))
	}
	return s
}

// expected estimates the length of the arm's next run.
func (a *Arm) expected() time.Duration {
	leadIns := 1 + 2.0/sliceLeads
	if scenario.Pausable(a.Scenario) {
		leadIns = 1 + 2.0/shortSliceLeads
	}
	return *a.took() + time.Duration(leadIns*float64(a.ScenarioOfRun().Steady-a.Scenario.Steady))
}

// Report adds a finding with the default severity for its code.
func (a *Arm) Report(code result.FindingCode, run int, values finding.Values) {
	a.Findings = append(a.Findings, result.NewFinding(code, run, values))
}

// ReportOnce adds a finding about all runs, unless the arm has one with that code.
func (a *Arm) ReportOnce(code result.FindingCode, values finding.Values) {
	if !slices.ContainsFunc(a.Findings, func(f result.Finding) bool { return f.Code == code }) {
		a.Report(code, 0, values)
	}
}

// Unsafe reports whether a finding is a safety violation.
func Unsafe(f result.Finding) bool { return f.Severity == result.SeverityUnsafe }

// NewArm returns an arm without runs.
func NewArm(a scenario.Arm) *Arm {
	return &Arm{Arm: a, Clock: observe.Clock{Name: a.Name}}
}

// Each returns a map from each arm to of(arm).
func Each[T any](e *Experiment, of func(*Arm) T) map[*Arm]T {
	all := map[*Arm]T{}
	for _, arm := range e.Arms {
		all[arm] = of(arm)
	}
	return all
}

// Follow appends a run to the arm's timeline. from is the start of the run on the host's clock.
func (a *Arm) Follow(from, length time.Duration) {
	a.Clock = a.Clock.Next(from, a.End)
	a.End += length
}

// AddArm adds an arm without runs. Its file name differs from those of the others, even if case is ignored.
func (e *Experiment) AddArm(a scenario.Arm) {
	arm := NewArm(a)
	taken := func(other *Arm) bool { return strings.EqualFold(other.FileName(), arm.FileName()) }
	for n := 2; slices.ContainsFunc(e.Arms, taken); n++ {
		arm.suffix = fmt.Sprintf("-%d", n)
	}
	e.Arms = append(e.Arms, arm)

	Track(e, &arm.Records)
	Track(e, &arm.plan)
	Track(e, &arm.Scenario.Runs)
}

// fileNameMax leaves space for a prefix and an extension within the 255 bytes that file systems allow.
const fileNameMax = 200

// FileName returns the arm's name, sanitized for use in a file name.
func (a *Arm) FileName() string {
	name := strings.Map(func(c rune) rune {
		switch {
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c >= '0' && c <= '9', c == '-', c == '.', c == '_':
			return c
		case c == '=':
			return '-'
		default:
			return '_'
		}
	}, a.Name)
	return name[:min(len(name), fileNameMax)] + a.suffix
}

// WriteArms writes the result files that several kinds of experiment share.
func (e *Experiment) WriteArms() error {
	var trials []result.Trial
	var bins []result.TimelineBin
	var events []result.Event
	var stages []result.StageRow
	var followers []result.FollowerStageRow
	var chains []result.LogChain
	for _, arm := range e.Arms {
		chains = append(chains, arm.Chains...)
		trials = append(trials, arm.Trials...)
		bins = append(bins, arm.Timeline...)
		events = append(events, arm.Events...)
		stages = append(stages, arm.QuotableStages()...)
		followers = append(followers, arm.Followers...)
	}

	err := errors.Join(e.Writer.WriteTrials(trials), e.Writer.WriteTimeline(bins), e.Writer.WriteEvents(events))
	if len(stages) > 0 {
		err = errors.Join(err, e.Writer.WriteStages(stages), e.Writer.WriteFollowerStages(followers))
	}
	if len(chains) > 0 {
		err = errors.Join(err, e.Writer.WriteLogChains(chains))
	}
	return err
}
