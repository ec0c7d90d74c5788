package study

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Options select what to measure and where to store the results.
type Options struct {
	Dir  string // created if it does not exist
	Plan Plan
	// Executable is passed to bench.Options.
	Executable string
	// Begin is called before each [Cell] is measured, with the number of finished cells and the total. It may be nil.
	Begin func(c Cell, finished, cells int)
	// Report is passed to bench.Options.
	Report func(bench.Update)
}

// Run measures the unfinished cells, until ctx is done. A result that was invalidated by host noise is kept, and the
// next call measures that cell again. An inconclusive cell gets more rounds if it has used less than its share of the
// budget.
//
// If another Run is using the directory, the error wraps [ErrLocked].
func Run(ctx context.Context, o Options) error {
	if err := o.preflight(ctx); err != nil {
		return err
	}

	cellDir := Folder{Path: o.Dir}
	unlock, err := cellDir.Lock()
	if err != nil {
		return err
	}
	defer unlock()

	var spare time.Duration // the budget that earlier cells did not use
	for i, c := range o.Plan.Cells {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}

		c, err := cellDir.withoutSlowStacks(c)
		if err != nil {
			return err
		}

		s, err := o.Plan.scenario(c)
		if err != nil {
			return err
		}

		done, err := cellDir.Finished(c.Name(), s)
		measure, used, extend := cellDir.Measure, scenario.Duration(0), false
		if done {
			measure = cellDir.Extend
			used, extend, err = cellDir.Used(c.Name(), s.Budget)
		}
		if err != nil {
			return fmt.Errorf("cell %s: %w", c.Name(), err)
		}

		if done && !extend {
			continue
		}
		if o.Begin != nil {
			o.Begin(c, i, len(o.Plan.Cells))
		}
		if s.Budget > 0 {
			s.Budget += scenario.Duration((max(0, spare) / time.Duration(len(o.Plan.Cells)-i)).Truncate(time.Second))
		}

		began := time.Now()
		if err := measure(ctx, c.Name(), bench.Options{
			Scenario:   s,
			Executable: o.Executable,
			Report:     o.Report,
			Again:      max(1, len(c.Stacks)*s.Runs/againOneIn),
		}); err != nil {
			return fmt.Errorf("cell %s: %w", c.Name(), err)
		}
		spare += o.Plan.share - time.Duration(used) - time.Since(began)
	}

	return nil
}

// withoutSlowStacks removes the stacks from a cell with the heavy load whose capacity on its network is far too low.
// Their backlog would take most of the cell's time. A comparison needs two stacks, so BBR and FEC stay if fewer remain.
func (f Folder) withoutSlowStacks(c Cell) (Cell, error) {
	if c.Load != stacks.Heavy() {
		return c, nil
	}
	if stored, err := f.summary(c.Name()); err == nil && len(stored.Arms) > 0 { // its capacity may be a repeat
		c.Stacks = nil
		for i := range stored.Arms {
			c.Stacks = append(c.Stacks, strings.TrimPrefix(stored.Arms[i].Name, stacks.ArmPrefix))
		}
		return c, nil
	}

	capacity := c
	capacity.Load = stacks.Capacity()
	capacity.Bandwidth = 0 // a limit can only lower the capacity
	summary, err := f.summary(capacity.Name())
	if err != nil {
		return c, fmt.Errorf("cell %s: %w", capacity.Name(), err)
	}

	all := c.Stacks
	c.Stacks = slices.DeleteFunc(slices.Clone(all), func(stack string) bool { return stacks.TooSlow(&summary, stack) })
	if len(c.Stacks) < 2 {
		c.Stacks = slices.DeleteFunc(slices.Clone(all), func(stack string) bool {
			return stack != stacks.BBR && stack != stacks.FEC && !slices.Contains(c.Stacks, stack)
		})
	}
	return c, nil
}

// preflight returns an error for the first cell that this host cannot measure.
func (o Options) preflight(ctx context.Context) error {
	for _, c := range o.Plan.Cells {
		s, err := o.Plan.scenario(c)
		if err == nil {
			_, err = bench.CheckSystems(ctx, bench.Options{Scenario: s, Dir: o.Dir, Executable: o.Executable})
		}
		if err != nil {
			return fmt.Errorf("cell %s: %w", c.Name(), err)
		}
	}
	return nil
}

// At most one in againOneIn runs of a cell may be repeated, so that a brief disturbance on the host does not invalidate
// the cell.
const againOneIn = 5
