package saturation

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Kind implements the experiment that searches for the highest rate that a cluster sustains.
type Kind struct {
	*run.Clusters
	sums      map[*experiment.Arm]*armSums
	teardown  time.Duration  // how long the next run waits; see teardownMax
	freeBytes func() float64 // of the disk
}

// New returns the Kind for an experiment.
func New(e *experiment.Experiment) *Kind {
	k := &Kind{sums: experiment.TrackEach[armSums](e)}
	experiment.Track(e, &k.teardown)
	k.freeBytes = e.FreeBytes
	k.Clusters = run.NewClusters(e, func(r *run.Run) run.Procedure { return &search{Run: r, kind: k} })
	return k
}

// search is the state of one run's search.
type search struct {
	*run.Run
	kind      *Kind
	rates     *rateSearch // nil before the first rate
	points    []*heldPoint
	burst     *float64 // the highest rate that any attempt sustained; nil if there is no descent
	confirmed bool
	cause     string // the result.Cause of the bound result.BoundRange, if the disk or the time is one
	began     time.Duration
	excused   time.Duration  // see excuse
	diskLimit finding.Values // set if a rate did not fit on the disk
	// knee is the highest sustained rate, and limit and above are the two lowest missed rates; see keepTelemetry.
	knee, limit, above *heldPoint

	preloaded *loadgen.Trace     // the history that all attempts share after a preload, or nil
	previous  *loadgen.Generator // of the preload or the latest attempt; nil without a preload
}

// Do runs the search, and then collects the operations of all attempts.
func (r *search) Do(ctx context.Context) error {
	err := r.saturate(ctx)
	var all []observe.Ops
	for _, p := range r.points {
		all = append(all, p.ops)
	}
	r.SetLoads(observe.Concat(all...), r.recordings())
	return err
}

// KeepsAllOps returns false: there are millions of operations, so only a sample is stored.
func (r *search) KeepsAllOps(time.Duration) bool { return false }

// Summarise adds the search results to the common cluster summary.
func (k *Kind) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	others := k.SummariseClusters(arm, sum)
	saturation, findings := k.sums[arm].summary(arm.Scenario.Saturation)
	sum.Saturation = saturation
	sum.Connections = k.sums[arm].Connections
	return slices.Concat(others, findings)
}

// Write writes the attempts of all arms.
func (k *Kind) Write(out *result.Writer) error {
	var rows, wholeShares []result.SaturationRow
	for _, arm := range k.Arms {
		rows = append(rows, k.sums[arm].Rows...)
		wholeShares = append(wholeShares, k.sums[arm].WholeShares...)
	}

	out.SetWholeShares(wholeShares)
	return errors.Join(out.WriteSaturation(rows), k.WriteTelemetry(out))
}
