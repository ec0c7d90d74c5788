package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
)

// patience is the share of a budget in which the first round may repeat runs that interference broke. After that it
// records them, so that the result is invalid early. Later rounds never record a broken run, because it would
// invalidate all earlier ones.
const patience = 0.25

// errSpent ends the rounds of an experiment whose budget has no room for another run.
var errSpent = errors.New("the budget is spent")

// RunFunc executes one run of an arm in an empty data directory. number is the 1-based round.
type RunFunc func(ctx context.Context, arm *Arm, number int, dir string) error

// EachRound calls round with the arms to measure, until the experiment is complete. Without a budget, that is after the
// scenario's number of runs. With one, further rounds measure the arms that have an open comparison.
func (e *Experiment) EachRound(ctx context.Context, round func(number int, arms []*Arm) error) error {
	for number, arms := e.firstRound(); len(arms) > 0; number++ {
		if err := ctx.Err(); err != nil {
			return err
		}

		e.idle()
		e.Round = number
		started := time.Now()
		err := round(number, arms)
		if err != nil && !errors.Is(err, errSpent) {
			return err
		}
		if err == nil {
			arms = e.next(number, arms)
			e.checkpoint(ctx, number, arms, time.Since(started))
		}
		if err != nil || number == scenario.RunsMax {
			e.Final = names(arms)
			break
		}
	}

	return nil
}

func (e *Experiment) idle() {
	if e.Idle != nil {
		e.Idle()
	}
}

// Afford returns an error that ends [Experiment.EachRound] if less than d of a budget remains. The first round always
// runs.
func (e *Experiment) Afford(number int, d time.Duration) error {
	if e.Pairs != nil && number > 1 && e.Clock.Now()+d > e.Deadline {
		return errSpent
	}
	return nil
}

// next returns the arms of the round after the given one. An arm that leaves never returns, so its run n is always in
// round n. Beyond the scenario's runs, an arm skips its fault trials until the latencies under its conditions are
// decided, because those need many short rounds. It does not wait for their precision, which may be out of reach.
func (e *Experiment) next(number int, arms []*Arm) []*Arm {
	var open []result.Pair
	if e.Pairs != nil {
		pairs := e.Pairs()
		if len(pairs) == 0 && (e.givesUp(number) || number >= max(2, e.Scenario.Runs)) {
			e.Progress.Round("stopping: no two arms are valid and comparable, or only one carries the load")
			return nil
		}
		open = analysis.Open(pairs)
		e.Progress.Round("round %d: %d of %d comparisons decided, %d also precise", number,
			len(pairs)-len(analysis.Inconclusive(pairs)), len(pairs), len(pairs)-len(open))
	}

	if number < e.Scenario.Runs {
		return arms
	}

	conditions := e.conditions()
	running := func(name string) bool { return slices.ContainsFunc(arms, func(a *Arm) bool { return a.Name == name }) }
	open = slices.DeleteFunc(open, func(p result.Pair) bool { return !running(p.From) || !running(p.To) })
	arms = slices.DeleteFunc(slices.Clone(arms), func(a *Arm) bool {
		has := func(pairs []result.Pair, outage bool) bool {
			return slices.ContainsFunc(pairs, func(p result.Pair) bool {
				return (p.Metric == metric.Outage) == outage && conditions[p.From] == conditions[a.Name]
			})
		}
		a.SteadyOnly = len(a.Scenario.Faults) > 0 && (has(analysis.Inconclusive(open), false) || !has(open, true))
		return !slices.ContainsFunc(open, func(p result.Pair) bool { return p.From == a.Name || p.To == a.Name })
	})
	e.lengthen(arms, open)
	return arms
}

// EachRun executes the runs of all rounds. It stops at the first error other than [ErrAgain]. A run's directory is
// removed unless the run fails, violates safety, or sets [Arm.KeepData].
func (e *Experiment) EachRun(ctx context.Context, run RunFunc) error {
	e.warnOfDiskSpace()
	return e.EachRound(ctx, func(number int, arms []*Arm) error {
		for _, group := range e.groups(arms) {
			whole, err := e.runInSlices(ctx, group, number, run)
			if err != nil {
				return err
			}
			for _, arm := range order(whole, number) {
				if err := e.runArm(ctx, arm, number, run); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// conditions returns the [analysis.Conditions] of the arms, or nil if they are not paired.
func (e *Experiment) conditions() map[string]string {
	if e.Pairs == nil && !scenario.Paired(e.Scenario) {
		return nil
	}
	return analysis.Conditions(names(e.Arms))
}

func names(arms []*Arm) (all []string) {
	for _, arm := range arms {
		all = append(all, arm.Name)
	}
	return all
}

// groups splits the arms by their conditions, so that the runs of a pair are adjacent.
func (e *Experiment) groups(arms []*Arm) (groups [][]*Arm) {
	index := map[string]int{}
	conditions := e.conditions()
	for _, arm := range arms {
		key := conditions[arm.Name]
		if _, ok := index[key]; !ok {
			index[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[key]] = append(groups[index[key]], arm)
	}
	return groups
}

// order returns the arms in the order of a round, so that drift in host performance affects all arms equally (see R18
// in docs/contributing/rules.md). Every second round is reversed (ABBA), and the order rotates by one arm after
// each pair of rounds.
func order(arms []*Arm, number int) []*Arm {
	first := (number - 1) / 2 % max(1, len(arms))
	round := slices.Concat(arms[first:], arms[:first])
	if number%2 == 0 {
		slices.Reverse(round)
	}
	return round
}

// runArm executes an arm's whole run of one round, and repeats it while it returns ErrAgain.
func (e *Experiment) runArm(ctx context.Context, arm *Arm, number int, run RunFunc) (err error) {
	for arms := []*Arm{arm}; len(arms) > 0 && err == nil; {
		arms, err = e.runTogether(ctx, arms, number, func() ([]bool, error) {
			again, err := e.runOnce(ctx, arm, number, run)
			return []bool{again}, err
		})
	}
	return err
}

// runTogether executes one run of each arm by calling run, if the budget allows it. It returns the arms whose run must
// be repeated.
func (e *Experiment) runTogether(
	ctx context.Context, arms []*Arm, number int, run func() (again []bool, err error),
) (repeat []*Arm, err error) {
	if err := cmp.Or(ctx.Err(), e.Afford(number, expected(arms))); err != nil {
		return nil, err
	}
	if e.Last == nil || e.Pairs == nil { // otherwise, an interruption would discard the runs of this round
		e.idle()
	}
	if e.Pairs != nil {
		e.RepeatsLeft = 1
		if e.givesUp(number) {
			e.RepeatsLeft = 0
		}
	}

	started := time.Now()
	name := arms[0].Name
	if len(arms) > 1 {
		name = fmt.Sprintf("%d arms", len(arms))
	}

	for range arms {
		e.Progress.BeginRun(name)
	}
	again, err := run()
	e.deleting.Wait()
	if err != nil {
		return nil, err
	}

	took := time.Since(started) / time.Duration(len(arms))
	for i, arm := range arms {
		e.Progress.EndRun(took)
		if !arm.Long {
			*arm.took() = took
		}
		if again[i] {
			e.Progress.OneMore()
			repeat = append(repeat, arm)
		}
	}

	return repeat, nil
}

// expected estimates the time for the next run of all arms.
func expected(arms []*Arm) (sum time.Duration) {
	for _, arm := range arms {
		sum += arm.expected()
	}
	return sum
}

// lengthen makes the next runs long under the conditions where a pair needs that, as far as the budget allows.
func (e *Experiment) lengthen(arms []*Arm, open []result.Pair) {
	for _, arm := range arms {
		arm.Long = false
	}
	for _, group := range e.groups(arms) {
		needed := slices.ContainsFunc(open, func(p result.Pair) bool {
			return p.NeedsLongRun && slices.Contains(names(group), p.From)
		})
		for _, long := range []bool{needed, false} {
			for _, arm := range group {
				arm.Long = long && !scenario.Moves(arm.Scenario.Load)
			}
			if e.Clock.Now()+expected(arms) <= e.Deadline {
				break
			}
		}
	}
}

// givesUp reports whether the given round has exceeded its [patience].
func (e *Experiment) givesUp(number int) bool {
	return number == 1 && float64(e.Deadline-e.Clock.Now()) <= (1-patience)*float64(e.Scenario.Budget)
}

// runOnce executes one run, and reports whether it must be repeated.
func (e *Experiment) runOnce(ctx context.Context, arm *Arm, number int, run RunFunc) (again bool, err error) {
	name := fmt.Sprintf("run%d-%s", number, arm.FileName())
	unsafe := false
	err = e.InDir(name, func(dir string) (bool, error) {
		before := len(arm.Findings)
		arm.KeepData = false
		err := run(ctx, arm, number, dir)
		again = errors.Is(err, ErrAgain)
		if again {
			err = nil
		} else if e.Pairs != nil {
			arm.Scenario.Runs = number
		}
		if !again {
			e.reportFullDisk(arm)
			err = errors.Join(err, e.checkNodesDisk(arm.Findings[before:]))
		}
		unsafe = slices.ContainsFunc(arm.Findings[before:], Unsafe)
		return !arm.KeepData && !unsafe, err
	})

	// After an error, the logs of raftmark's own nodes stay on their hosts. The testbed has copied those of its nodes.
	err = e.leaveHosts(name, unsafe || (err != nil && (arm.Product == nil || ctx.Err() != nil)), err)
	if err != nil && e.Hosts != nil && e.Hosts.Lost() {
		arm.HostLostIn = number
	}
	if err != nil {
		return false, fmt.Errorf("run %d of %s: %w", number, arm.Name, err)
	}

	return again, nil
}
