package election

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"sync"
	"sync/atomic"
)

// Study holds the results of an election simulation.
type Study struct {
	Options Options // with defaults applied
	Arms    []Arm
	Trials  [][]Trial // indexed like Arms
	Steady  []Arm     // fault-free arms
	Hours   [][]Hour  // indexed like Steady
}

// job simulates one trial or one steady-state hour.
type job struct {
	run  func() error
	cost int // weight in progress reports
}

// hourCost is the approximate cost of simulating one steady-state hour, relative to one trial.
const hourCost = 200

// equalTimeoutsCost is the cost of a trial with a fixed election timeout, relative to other trials.
const equalTimeoutsCost = 20

// Run runs the study. It returns an error if ctx is done or a safety invariant is violated.
func Run(ctx context.Context, o Options) (*Study, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, fmt.Errorf("options of the election study: %w", err)
	}
	s := &Study{Options: o, Arms: o.arms(), Steady: o.steadyArms()}
	jobs := append(s.hourJobs(ctx), s.trialJobs(ctx)...) // longest jobs first
	if err := work(ctx, o, jobs); err != nil {
		return nil, err
	}
	return s, nil
}

// TrialsOf returns the number of trials for an arm.
func (o Options) TrialsOf(a Arm) int {
	if a.Timeouts.Min == a.Timeouts.Max {
		return o.TrialsWithoutRandomness
	}
	return o.Trials
}

func (s *Study) trialJobs(ctx context.Context) []job {
	var jobs []job
	s.Trials = make([][]Trial, len(s.Arms))
	for i, a := range s.Arms {
		s.Trials[i] = make([]Trial, s.Options.TrialsOf(a))
		cost := 1
		if a.Timeouts.Min == a.Timeouts.Max {
			cost = equalTimeoutsCost
		}
		for n := range s.Trials[i] {
			jobs = append(jobs, job{
				cost: cost,
				run: func() (err error) {
					s.Trials[i][n], err = runTrial(ctx, a, s.Options, seedOf(s.Options.Seed, "trial of "+a.Name, n))
					return err
				},
			})
		}
	}

	return jobs
}

func (s *Study) hourJobs(ctx context.Context) []job {
	var jobs []job
	s.Hours = make([][]Hour, len(s.Steady))
	for i, a := range s.Steady {
		s.Hours[i] = make([]Hour, s.Options.Hours)
		for n := range s.Hours[i] {
			jobs = append(jobs, job{
				cost: hourCost,
				run: func() (err error) {
					s.Hours[i][n], err = runHour(ctx, a, s.Options, seedOf(s.Options.Seed, "hour of "+a.Name, n))
					return err
				},
			})
		}
	}

	return jobs
}

// seedOf derives a distinct seed for one trial, independent of which other trials exist.
func seedOf(seed uint64, name string, number int) uint64 {
	h := fnv.New64a()
	fmt.Fprintf(h, "%d %s %d", seed, name, number)
	return h.Sum64()
}

// work runs the jobs concurrently, stops after a failure, and returns the errors in job order.
func work(ctx context.Context, o Options, jobs []job) error {
	total := 0
	for _, j := range jobs {
		total += j.cost
	}

	var (
		next, done atomic.Int64
		failed     atomic.Bool
		workers    sync.WaitGroup
		faults     = make([]error, len(jobs))
	)

	for range o.Workers {
		workers.Go(func() {
			for !failed.Load() && ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= len(jobs) {
					return
				}
				faults[i] = jobs[i].run()
				if faults[i] != nil {
					failed.Store(true)
				}
				sum := done.Add(int64(jobs[i].cost))
				if o.Report != nil {
					o.Report(int(sum), total)
				}
			}
		})
	}

	workers.Wait()
	return cmp.Or(ctx.Err(), errors.Join(faults...))
}
