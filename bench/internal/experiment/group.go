package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/internal/finding"
)

// Limits on the clusters that run at once. They may use half of the memory.
const (
	nodesPerCPUMax = 12 // an idle node still sends heartbeats
	nodeBytes      = 256 << 20
	fullCacheBytes = 128 << 20 // of a node under a closed loop
	operationBytes = 400       // in the load generator, until the history is checked
)

// wholeRuns explains why the arms cannot take turns in slices, or returns "".
func (e *Experiment) wholeRuns(arms []*Arm) string {
	var nodes, bytes float64
	for _, arm := range arms {
		s := arm.Scenario
		if why := scenario.NeedsWholeRuns(s); why != "" {
			return why
		}
		if s.Program != "" && !turns.KernelClocks {
			return "the background work of another build can be observed only on Linux"
		}

		state := 0.0
		if scenario.Preloads(s) {
			state = float64(scenario.LoadOptions(s).Workload.Keys) * float64(s.Load.Payload)
		}

		nodes += float64(s.Nodes)
		bytes += float64(s.Nodes) * (nodeBytes + state)
		if s.Capacity != nil {
			bytes += float64(s.Nodes) * fullCacheBytes
		} else if s.Closed == nil {
			bytes += operationBytes * scenario.PlannedOperations(s)
		}
	}

	host := hostinfo.Environment(e.Dir, "")
	memory := float64(min(host.MemoryBytes, cmp.Or(host.MemoryLimitBytes, host.MemoryBytes)))
	switch {
	case e.Profile || e.Dashboard != nil:
		return "--pprof and --live follow one cluster at a time"
	case memory > 0 && bytes > memory/2:
		return fmt.Sprintf("%.0f nodes may need %.1f GiB, and the host has %.1f GiB", nodes, bytes/(1<<30), memory/(1<<30))
	case nodes > nodesPerCPUMax*host.CPUQuota:
		return fmt.Sprintf("%.0f nodes are too many for %g CPUs", nodes, host.CPUQuota)
	}

	return lacksSpace(e.FreeBytes(), arms...)
}

// runInSlices executes one round of arms that are compared with each other, if they can take turns in slices. It
// returns the arms that need a whole run instead.
//
// If slices mislead, the round is tried once more, because the cause is often transient. After a second failure, the
// arms get whole runs for one round, and for twice as many each time that slices fail again.
func (e *Experiment) runInSlices(ctx context.Context, arms []*Arm, number int, run RunFunc) ([]*Arm, error) {
	waits := func(a *Arm) bool { return number < a.Sliced.ResumeAt }
	if !scenario.WantsSlices(e.Scenario) || len(arms) < 2 || slices.ContainsFunc(arms, waits) {
		return arms, nil
	}
	if why := e.wholeRuns(arms); why != "" {
		return e.fallBack(arms, number, why, func(*Arm) int { return scenario.RunsMax }), nil
	}

	for pending, failures := arms, 0; len(pending) > 0; {
		g := &group{e: e, random: rand.New(rand.NewPCG(e.Scenario.Seed, uint64(number))), active: len(pending)}
		g.changed.L = &g.mu
		var err error
		pending, err = e.runTogether(ctx, pending, number, func() (again []bool, err error) {
			return g.run(ctx, pending, number, run)
		})
		if err != nil {
			return nil, err
		}
		if g.misleading == nil {
			continue
		}

		why := g.culprit.Name + ": " + g.misleading.Why
		g.recordDiscard(number)
		failures++
		if failures > 1 {
			return e.fallBack(pending, number, why, func(a *Arm) int { return 1 << a.Sliced.Fallbacks }), nil
		}
		e.Progress.Round("repeating round %d, because slices would mislead: %s", number, why)
	}

	for _, arm := range arms {
		arm.Sliced.Fallbacks = 0
	}
	return nil, nil
}

// fallBack changes the arms to whole runs for a number of rounds, and returns them.
func (e *Experiment) fallBack(arms []*Arm, number int, why string, rounds func(*Arm) int) []*Arm {
	for _, arm := range arms {
		arm.Sliced.ResumeAt = number + rounds(arm)
		arm.Sliced.Fallbacks++
		arm.Report(finding.WholeRuns, 0, finding.Values{"round": number, finding.Detail: why})
	}
	if len(arms) > 0 {
		e.Progress.Round("measuring in whole runs, because slices would mislead: %s", why)
	}
	return arms
}

// recordDiscard records why the round was abandoned. A stall counts against its arm whatever the host did, because a
// disk stall or steal can be the system's own.
func (g *group) recordDiscard(number int) {
	code := result.FindingCode(finding.MeasuredAgain)
	values := finding.Values{"replaced_run": number}
	if g.misleading.Stalled {
		code = finding.StallDiscarded
	}
	values[finding.Detail] = fmt.Sprintf("run %d: %s", number, g.misleading.Why)
	g.culprit.Report(code, 0, values)
}

// has returns a function that reports whether an arm has a finding with the given code.
func has(code result.FindingCode) func(*Arm) bool {
	return func(a *Arm) bool {
		return slices.ContainsFunc(a.Findings, func(f result.Finding) bool { return f.Code == code })
	}
}

// group coordinates the concurrent runs of one round. They start their clusters and check their histories at the same
// time, take turns in between, and record their results one after another.
type group struct {
	e      *Experiment
	random *rand.Rand

	mu      sync.Mutex
	changed sync.Cond
	active  int            // runs that may still take turns
	waiting []*Participant // runs that wait for their turns
	slicing slicing
	paused  bool // see Participant.Paused

	disturbed []result.Finding // host interference for which all runs are repeated
	recorded  bool             // a run must be recorded, so the round cannot be repeated
	failed    bool             // a run failed, so the others are incomplete

	misleading *MisleadingError // why the round must be repeated
	culprit    *Arm             // the arm that caused it
}

// Participant is one run in a round that is measured in slices.
type Participant struct {
	group    *group
	arm      *Arm
	previous <-chan struct{} // closed when the previous arm has recorded its run
	load     *Load           // set until the turns are over
	done     int64           // see CatchUp
	err      error
	left     bool
}

// run executes the runs concurrently, and reports which of them recorded nothing.
func (g *group) run(ctx context.Context, arms []*Arm, number int, run RunFunc) (again []bool, err error) {
	again = make([]bool, len(arms))
	errs := make([]error, len(arms))
	previous := make(chan struct{})
	close(previous)

	for i, arm := range arms {
		participant := &Participant{group: g, arm: arm, previous: previous}
		done := make(chan struct{})
		arm.Participant = participant
		previous = done
		go func() {
			defer close(done)
			again[i], errs[i] = g.e.runOnce(ctx, arm, number, run)
			participant.leave(nil, !again[i], errs[i] != nil)
			arm.Participant = nil
			switch {
			case again[i] || errs[i] != nil:
			case len(arm.Scenario.Faults) > 0:
				arm.ReportOnce(finding.TrialsInTurns, nil)
			case g.slicing.slice > 0:
				arm.ReportOnce(finding.InSlices, g.slicing.values())
			}
		}()
	}

	<-previous
	shareUnknownProcesses(arms)
	return again, cmp.Or(errs...)
}

// shareUnknownProcesses extends one arm's warning to the arms that ran concurrently, because they omit no time either.
func shareUnknownProcesses(arms []*Arm) {
	if !slices.ContainsFunc(arms, has(finding.ProcessesUnknown)) {
		return
	}
	for _, arm := range arms {
		arm.ReportOnce(finding.ProcessesUnknown,
			finding.Values{finding.Detail: "that system belongs to another arm, with which this one took turns"})
	}
}

// TakeTurns waits for the other runs, and measures the load in turns with theirs. If it returns false, the round was
// abandoned, and the caller must return [ErrAgain] unless it has found a violation of safety. If s is nil, the load is
// measured in one slice.
func (s *Participant) TakeTurns(l Load) (complete bool, err error) {
	if s == nil {
		latency, err := l.WarmUp()
		if err == nil {
			_, err = l.Slice(min(max(leadLatencies*latency, leadMin), leadMax), l.Length)
		}
		return err == nil, err
	}

	g := s.group
	g.mu.Lock()
	defer g.mu.Unlock()

	l.history = &s.arm.Sliced
	s.load = &l
	s.err = nil
	g.waiting = append(g.waiting, s)
	for s.load != nil {
		if len(g.waiting) == g.active {
			g.takeTurns()
		} else {
			g.changed.Wait()
		}
	}

	return !g.abandoned(), s.err
}

// TakeOneTurn is like [Participant.TakeTurns] for a load that is measured in one piece. cluster is as in [Load].
func (s *Participant) TakeOneTurn(cluster turns.Pausable, measure func() error) (complete bool, err error) {
	if s == nil {
		err := measure()
		return err == nil, err
	}
	return s.TakeTurns(Load{Cluster: cluster, WarmUp: func() (time.Duration, error) { return 0, measure() }})
}

// CatchUp gives each run one more turn, in which it learns by how many operations it is behind the run that has done
// the most. s must not be nil.
func (s *Participant) CatchUp(
	cluster turns.Pausable, done int64, turn func(missing int64) error,
) (complete bool, err error) {
	s.done = done
	return s.TakeOneTurn(cluster, func() error {
		first := slices.MaxFunc(s.group.waiting, func(a, b *Participant) int { return cmp.Compare(a.done, b.done) })
		return turn(first.done - done)
	})
}

// Paused reports whether the clusters are paused between their turns. It is valid from the first turn on, and false if
// s is nil.
func (s *Participant) Paused() bool { return s != nil && s.group.paused }

// Note reports a message about the run. It names the arm unless s is nil, because the progress line names none.
func (s *Participant) Note(p *Progress, text string) {
	if s != nil {
		text = s.arm.Name + "  " + text
	}
	p.Note("%s", text)
}

// abandoned reports whether the turns were not completed.
func (g *group) abandoned() bool { return g.failed || g.misleading != nil }

// takeTurns measures the waiting runs, and releases them.
func (g *group) takeTurns() {
	participants := g.waiting
	if !g.abandoned() {
		var loads []Load
		for _, s := range participants {
			loads = append(loads, *s.load)
		}
		g.paused = pausable(loads) != nil
		i, err := g.measure(loads)
		if m, ok := errors.AsType[*MisleadingError](err); ok {
			g.misleading = m
			g.culprit = participants[i].arm
		} else if err != nil {
			participants[i].err = err
			g.failed = true
		}
	}

	for _, s := range participants {
		s.load = nil
	}
	g.waiting = nil
	g.changed.Broadcast()
}

// measure gives the loads their slices or their trials. After an error, failed is the index of the load that caused it.
func (g *group) measure(loads []Load) (failed int, err error) {
	if loads[0].trials != nil {
		if len(g.disturbed) > 0 && !g.recorded && g.e.RepeatsLeft > 0 { // the round will be repeated
			return 0, nil
		}
		return takeTrialTurns(g.random, loads)
	}

	slicing, failed, err := takeTurns(g.random, loads)
	if slicing.slice > 0 {
		g.slicing = slicing
	}
	return failed, err
}

// Keep replaces [Experiment.Replace] for a run that must be recorded, because it failed or violated safety. It does
// nothing if s is nil.
func (s *Participant) Keep(failed bool) {
	if s != nil {
		s.leave(nil, true, failed)
	}
}

// leave ends the run's turns, and waits until all runs have left and the earlier ones are recorded.
func (s *Participant) leave(disturbed []result.Finding, recorded, failed bool) {
	g := s.group
	g.mu.Lock()
	if !s.left {
		s.left = true
		g.active--
		if len(g.disturbed) == 0 {
			g.disturbed = disturbed
		}
		g.recorded = g.recorded || recorded
		g.failed = g.failed || failed
		if g.active == 0 && (g.recorded || g.abandoned() || !g.e.spendRepeat(g.disturbed)) {
			g.disturbed = nil
		}
		g.changed.Broadcast()
	}

	for g.active > 0 {
		g.changed.Wait()
	}
	g.mu.Unlock()
	<-s.previous
}
