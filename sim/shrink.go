package sim

import (
	"context"
	"time"
)

// Shrink minimizes a failing run by removing fault classes one at a time and repeatedly halving the duration. It
// returns the smallest failing run, with its violation and the end of its trace, and the number of runs executed.
func Shrink(ctx context.Context, failing Result) (Result, int, error) {
	best := failing
	runs := 0
	best.Options.Trace = nil
	best.Options.Chronicle = nil
	try := func(o Options) (bool, error) {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		runs++
		r, err := Run(o)
		if err == nil && r.Violation != nil {
			best = r
			return true, nil
		}
		return false, err
	}

	if err := shrinkTime(&best, try); err != nil {
		return best, runs, err
	}
	if err := shrinkClasses(&best, try); err != nil {
		return best, runs, err
	}
	if err := shrinkTime(&best, try); err != nil {
		return best, runs, err
	}

	tail, err := Traced(best.Options)
	best.Tail = tail
	return best, runs + 1, err
}

func shrinkClasses(best *Result, try func(Options) (bool, error)) error {
	for _, one := range classesOf(best.Options).List() {
		o := best.Options
		o.Without |= one
		if _, err := try(o); err != nil {
			return err
		}
	}
	return nil
}

func shrinkTime(best *Result, try func(Options) (bool, error)) error {
	for best.Options.Duration/2 >= durationMin {
		o := best.Options
		o.Duration = (o.Duration / 2).Truncate(time.Millisecond)
		if smaller, err := try(o); err != nil || !smaller {
			return err
		}
	}
	return nil
}

// classesOf returns the fault classes that are enabled in a run.
func classesOf(o Options) Class { return drawPlan(o).classes }

// Traced repeats a run and returns the end of its trace.
func Traced(o Options) ([]string, error) {
	var t tail
	o.Trace = t.add
	_, err := Run(o)
	return t.all(), err
}
