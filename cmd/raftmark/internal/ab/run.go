package ab

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
)

// Default values of the command-line flags.
const (
	DefaultLimit   = 0.1
	DefaultBudget  = 10 * time.Minute
	DefaultClients = 64
	DefaultRounds  = 18
	DefaultTurn    = 60 * time.Millisecond
	DefaultOpen    = 3 * time.Second
	DefaultProfile = 4 * time.Second
)

// phaseMax limits the load duration per cluster in one [Phase], because all its latencies are kept in memory.
const phaseMax = 2 * time.Minute

// Options configure a comparison. They have no implicit defaults. See [Block], [Phase], [Round] and [Turn] for the
// structure of the experiment.
type Options struct {
	Base, New Starter
	// Dir holds the clusters' files. Run empties it after each block, unless a cluster failed.
	Dir string
	// Workload describes the operations of all phases. The serial phase uses it without reads.
	Workload loadgen.Workload
	// Timeout limits each operation.
	Timeout time.Duration
	// Clients is the number of clients in the concurrent phase.
	Clients int
	// Rounds is the number of measured rounds per phase, and Turn is the target duration of one turn of the baseline
	// build. A phase that overruns its planned duration stops early, at the next multiple of six rounds.
	Rounds int
	Turn   time.Duration
	// Open is the duration of the open loop. It sees every stall that recurs at least that often.
	Open time.Duration
	// Maintenance lists the tasks that run during the open loop.
	Maintenance []product.Task
	// Host, if set, records the host's pauses, which are then not attributed to a build.
	Host *hostwatch.Meter
	// Seed determines the operations and the order of turns.
	Seed   uint64
	Limits Limits
	// Budget limits the time spent on blocks. The first block is always completed.
	Budget time.Duration
	// Full keeps the comparison running until the budget is exhausted, even if the outcome is already known.
	Full bool
	// Profile is how long both builds are profiled at the end; 0 disables profiling. If the comparison passes, the builds
	// are profiled only if Full is set.
	Profile time.Duration
	// Progress, if set, is called after each block.
	Progress func(v Verdict, elapsed time.Duration)
}

// Validate returns all validation errors. The messages refer to the command-line flags.
func (o Options) Validate() error {
	var errs valid.Errors
	clientsMax := min(4096, loadgen.InflightBytes/int64(max(1, o.Workload.PayloadMax())))
	errs.Check(o.Clients >= 1 && int64(o.Clients) <= clientsMax, "--clients: %d, want 1 to %d", o.Clients, clientsMax)
	errs.Check(o.Rounds >= 1 && o.Rounds <= 1000, "--rounds: %d, want 1 to 1000", o.Rounds)
	errs.Check(o.Turn >= time.Millisecond && o.Turn <= 10*time.Second, "--turn: %v, want 1ms to 10s", o.Turn)
	errs.Check(time.Duration(o.Rounds)*o.Turn <= phaseMax, "--rounds times --turn: %v, want at most %v",
		time.Duration(o.Rounds)*o.Turn, phaseMax)
	errs.Check(o.Open >= time.Millisecond && o.Open <= phaseMax, "--open-loop: %v, want 1ms to %v", o.Open, phaseMax)
	for _, t := range o.Maintenance {
		errs.Check(t.Every <= o.Open, "--open-loop: %v, want at least the period of the task %s (%v)",
			o.Open, t.Name, t.Every)
	}

	errs.Check(o.Budget >= time.Second && o.Budget <= 24*time.Hour, "--budget: %v, want 1s to 24h", o.Budget)
	errs.Check(o.Profile >= 0 && o.Profile <= time.Minute && o.Profile%time.Second == 0,
		"--cpu-profile: %v, want whole seconds from 0s to 1m", o.Profile)
	return append(errs, o.Limits.Validate()).Err()
}

// Result holds the verdict and the measurements of a comparison.
type Result struct {
	Verdict Verdict
	Blocks  []Block
	// Elapsed is the time spent on blocks.
	Elapsed time.Duration
	// Base and New are empty if the builds were not profiled.
	Base, New Profile
	// ProfileErr explains a missing profile or diagnosis. It does not affect the verdict.
	ProfileErr error
}

type runner struct {
	Options
	random *rand.Rand
	clock  loadgen.Clock
	began  time.Time
	result Result
}

var errBudget = errors.New("the budget is spent")

// Run compares the builds. If it returns an error, the result holds the blocks completed so far. All clusters are
// stopped before Run returns.
func Run(ctx context.Context, o Options) (Result, error) {
	if err := o.Validate(); err != nil {
		return Result{}, err
	}

	r := &runner{Options: o, random: rand.New(rand.NewPCG(o.Seed, 0)), clock: loadgen.NewClock(), began: time.Now()}
	r.result.Verdict = Decide(nil, o.Limits)
	for {
		last, err := r.block(ctx)
		switch {
		case ctx.Err() != nil:
			return r.result, ctx.Err()
		case errors.Is(err, errBudget):
			r.result.Verdict, r.result.Elapsed = Conclude(r.result.Blocks, r.Limits), time.Since(r.began)
			return r.result, nil
		case err != nil || last:
			return r.result, err
		}
	}
}

// block measures one block and updates the result. It reports whether the comparison is over.
func (r *runner) block(ctx context.Context) (last bool, err error) {
	began := time.Now()
	clusters, err := r.start(ctx)
	defer func() { err = r.stop(ctx, clusters, err) }()
	if err != nil {
		return false, err
	}

	// A suspension would count against the build whose turn it was, so its block is discarded, with any error.
	concurrent := r.concurrentLoad()
	suspension := hostwatch.WatchSuspension()
	b, err := r.measureBlock(ctx, clusters, concurrent, began)
	if len(suspension.Stop(0)) > 0 {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	took := time.Since(began)
	b.Seconds = took.Seconds()
	r.result.Blocks = append(r.result.Blocks, b)
	r.result.Elapsed = time.Since(r.began)

	// Start another block only if it is likely to finish within the budget, because a partial block is discarded.
	spent := r.result.Elapsed+took*3/2 > r.Budget
	r.result.Verdict = decide(r.result.Blocks, r.Limits, spent)
	if r.Progress != nil {
		r.Progress(r.result.Verdict, r.result.Elapsed)
	}
	last = spent || (r.result.Verdict.Final() && !r.Full)
	if last && r.Profile > 0 && (r.Full || r.result.Verdict.Outcome != Pass) {
		r.result.Base, r.result.New, r.result.ProfileErr = r.profile(ctx, clusters, concurrent)
	}
	return last, nil
}

// measureBlock runs the phases of a block whose clusters were started at the time began.
func (r *runner) measureBlock(
	ctx context.Context, clusters clusters, concurrent *load, began time.Time,
) (b Block, err error) {
	if b.Serial, err = r.phase(ctx, clusters, r.serialLoad()); err != nil {
		return b, err
	}

	traceStages(ctx, clusters, &b.Serial)
	if b.Concurrent, err = r.phase(ctx, clusters, concurrent); err != nil {
		return b, err
	}
	if err := r.openPhase(ctx, clusters, concurrent, &b); err != nil {
		return b, err
	}

	measured := r.clock.Now()
	if err := countSeries(ctx, clusters, r.serialLoad(), &b.Serial); err != nil {
		return b, err
	}

	b.reduce(r.hostPauses(r.clock.At(began), measured))
	return b, nil
}
