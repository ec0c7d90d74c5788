package sim

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
)

// CampaignOptions configure a campaign: a batch of simulation runs with different seeds.
type CampaignOptions struct {
	// From is the seed of the first run. Later runs use consecutive seeds. Default 1.
	From uint64
	// Seeds is the number of runs. More runs cover rarer event orderings. Default 100.
	Seeds int
	// Parallel is the number of concurrent runs, each on one goroutine. Default GOMAXPROCS.
	Parallel int
	// Run holds the options common to all runs. Its Seed, Trace and Chronicle are ignored.
	Run Options
	// Progress is called after each run, never concurrently, with the coverage so far. Default nil.
	Progress func(done int, sum *Coverage)
}

// Bounds and defaults of CampaignOptions.
const (
	seedsDefault = 100
	seedsMax     = 1 << 40
	parallelMax  = 1 << 10
)

// WithDefaults returns a copy with every zero field set to its default.
func (o CampaignOptions) WithDefaults() CampaignOptions {
	o.From = cmp.Or(o.From, 1)
	o.Seeds = cmp.Or(o.Seeds, seedsDefault)
	o.Parallel = cmp.Or(o.Parallel, runtime.GOMAXPROCS(0))
	o.Run = o.Run.WithDefaults()
	return o
}

// Validate returns all validation errors of o, or nil. Call WithDefaults first.
func (o CampaignOptions) Validate() error {
	errs := valid.Errors{o.Run.Validate()}
	errs.Check(o.Seeds >= 1 && o.Seeds <= seedsMax, "sim.Seeds: %d, need 1 to %d", o.Seeds, seedsMax)
	errs.Check(o.Parallel >= 1 && o.Parallel <= parallelMax, "sim.Parallel: %d, need 1 to %d", o.Parallel, parallelMax)
	return errs.Err()
}

// Summary is the result of a campaign.
type Summary struct {
	Coverage Coverage
	Failures []Result // runs with a violation, sorted by seed
	Took     time.Duration
}

// failuresMax is the number of failed runs after which a campaign stops early.
const failuresMax = 3

// Campaign executes many independent runs in parallel. It stops early after failuresMax failures, or with the context's
// error if ctx is done.
func Campaign(ctx context.Context, o CampaignOptions, now func() time.Time) (Summary, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return Summary{}, fmt.Errorf("configure the simulation: %w", err)
	}

	c := campaign{options: o}
	begun := now()
	var workers sync.WaitGroup
	for range min(o.Parallel, o.Seeds) {
		workers.Go(func() { c.work(ctx) })
	}

	workers.Wait()
	c.sum.Took = now().Sub(begun)
	slices.SortFunc(c.sum.Failures, func(a, b Result) int { return cmp.Compare(a.Options.Seed, b.Options.Seed) })
	if c.err == nil && c.done < o.Seeds && len(c.sum.Failures) == 0 {
		c.err = ctx.Err()
	}
	return c.sum, c.err
}

// campaign is the state shared by the workers.
type campaign struct {
	options CampaignOptions

	mu    sync.Mutex
	taken int
	done  int
	sum   Summary
	err   error
}

func (c *campaign) work(ctx context.Context) {
	for {
		o, more := c.take(ctx)
		if !more {
			return
		}
		result, err := Run(o)
		c.add(&result, err)
	}
}

func (c *campaign) take(ctx context.Context) (Options, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.taken == c.options.Seeds || len(c.sum.Failures) >= failuresMax || c.err != nil || ctx.Err() != nil {
		return Options{}, false
	}
	o := c.options.Run
	o.Trace = nil
	o.Chronicle = nil
	o.Seed = c.options.From + uint64(c.taken)
	c.taken++
	return o, true
}

func (c *campaign) add(r *Result, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		c.err = err
		return
	}
	c.done++
	c.sum.Coverage.Add(&r.Coverage)
	if r.Violation != nil {
		c.sum.Failures = append(c.sum.Failures, *r)
	}
	if c.options.Progress != nil {
		c.options.Progress(c.done, &c.sum.Coverage)
	}
}
