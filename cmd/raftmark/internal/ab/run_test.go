package ab

import (
	"context"
	"errors"
	"math"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// fakeBuild is a build whose latencies are computed from its fsync count, so no result depends on the host's speed.
type fakeBuild struct {
	fsyncsPerWrite                  int64
	clustersStarted, clustersClosed atomic.Int64
}

type fakeCluster struct {
	*fakeBuild
	fsyncs, fsyncDelay, preloadedKeys atomic.Int64
}

func (m *fakeBuild) start(_ context.Context, dir string) (Cluster, error) {
	m.clustersStarted.Add(1)
	return &fakeCluster{fakeBuild: m}, os.MkdirAll(dir, 0o755)
}

func (c *fakeCluster) Target() loadgen.Target { return c }
func (c *fakeCluster) PIDs() []int            { return nil }
func (c *fakeCluster) DiskBytes() float64     { return 0 }
func (c *fakeCluster) Err() error             { return nil }
func (c *fakeCluster) Close() error           { c.clustersClosed.Add(1); return nil }

func (c *fakeCluster) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	c.fsyncs.Add(c.fsyncsPerWrite)
	op.Done = op.Intended + time.Duration(c.fsyncsPerWrite*(c.fsyncDelay.Load()+int64(time.Millisecond)))
	go done(op)
}

func (c *fakeCluster) Counts(context.Context) (map[string]float64, error) {
	return map[string]float64{metric.Fsyncs: float64(c.fsyncs.Load())}, nil
}

// Stages always fails. That failure must not change the verdict.
func (c *fakeCluster) Stages(context.Context) ([]Stage, error) {
	return nil, errors.New("no traces")
}

func (c *fakeCluster) Delay(_ context.Context, name string, d time.Duration) (func() error, error) {
	if name == metric.FsyncsInSeries {
		c.fsyncDelay.Store(int64(d))
	}
	return func() error { c.fsyncDelay.Store(0); return nil }, nil
}

// shortRunOptions returns the options of a very short comparison between two fake builds.
func shortRunOptions(t *testing.T, base, candidate Starter) Options {
	return Options{
		Base:    base,
		New:     candidate,
		Dir:     filepath.Join(t.TempDir(), "data"),
		Clients: 2,
		Rounds:  6,
		Turn:    time.Millisecond,
		Open:    5 * time.Millisecond,
		Timeout: time.Minute,
		Budget:  time.Hour,
		Limits:  Limits{All: 0.1, Ignored: []string{metric.Throughput, metric.Stalls}},
	}
}

func TestRunStopsAtFirstConclusiveVerdict(t *testing.T) {
	for fsyncs, want := range map[int64]Outcome{1: Pass, 2: Regression} {
		base := &fakeBuild{fsyncsPerWrite: 1}
		candidate := &fakeBuild{fsyncsPerWrite: fsyncs}
		o := shortRunOptions(t, base.start, candidate.start)
		result, err := Run(t.Context(), o)
		if err != nil || result.Verdict.Outcome != want || len(result.Blocks) != 3 {
			t.Fatalf("got verdict %+v and error %v, want verdict %s after 3 blocks of measurements", result.Verdict, err, want)
		}

		for name, baseValue := range map[string]float64{
			metric.Fsyncs:         1,
			metric.FsyncsInSeries: 1,
			metric.ServiceP50:     1000,
			metric.ResponseP99:    1000,
		} {
			if r := metricRow(result.Verdict, name); r.Base != baseValue || math.Abs(r.Ratio-float64(fsyncs)) > 1e-9 {
				t.Errorf("got metric %+v, want a base value of %v and a ratio of %d", r, baseValue, fsyncs)
			}
		}
		if base.clustersStarted.Load() != 6 || base.clustersClosed.Load() != 6 || candidate.clustersClosed.Load() != 3 {
			t.Errorf("base clusters: %d started and %d closed, want 6 and 6; new clusters: %d closed, want 3",
				base.clustersStarted.Load(), base.clustersClosed.Load(), candidate.clustersClosed.Load())
		}
		if rate := result.Blocks[0].Rate; rate > openRateMax {
			t.Errorf("got an open-loop rate of %v/s, want at most %v/s", rate, openRateMax)
		}

		orders := map[[arms]Arm]bool{}
		for _, r := range result.Blocks[0].Serial.Rounds {
			orders[r.Order] = true
		}
		if _, err := os.Stat(o.Dir); len(orders) != 6 || !errors.Is(err, os.ErrNotExist) {
			t.Errorf("got %d distinct measurement orders and stat error %v, want 6 orders and a removed data directory",
				len(orders), err)
		}
	}
}

func TestRunReportsWhichBuildFailed(t *testing.T) {
	base := &fakeBuild{fsyncsPerWrite: 1}
	startErr := errors.New("broken")
	o := shortRunOptions(t, base.start, func(context.Context, string) (Cluster, error) { return nil, startErr })
	_, err := Run(t.Context(), o)
	if armErr, ok := errors.AsType[*ArmError](err); !ok || armErr.Arm != New || !errors.Is(err, startErr) {
		t.Errorf("got %v, want an ArmError for the new build", err)
	}
	if _, err := os.Stat(o.Dir); err != nil || base.clustersClosed.Load() != 2 {
		t.Errorf("got stat error %v and %d closed clusters, want the data directory to remain and 2 closed clusters", err,
			base.clustersClosed.Load())
	}
}

// failingMaintenanceCluster is a cluster whose maintenance tasks fail with a preloadCountError.
type failingMaintenanceCluster struct{ *fakeCluster }

// Submit counts only the writes that preload the keys, which have their own range of sequence numbers. The number of
// other operations depends on the host's speed.
func (c failingMaintenanceCluster) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	if op.Seq > math.MaxUint32 {
		c.preloadedKeys.Add(1)
	}
	c.fakeCluster.Submit(op, done)
}

func (c failingMaintenanceCluster) Target() loadgen.Target { return c }

// preloadCountError is an error that carries the number of keys that were preloaded before the failure.
type preloadCountError int64

func (n preloadCountError) Error() string { return "no space" }

func (c failingMaintenanceCluster) Maintain(context.Context, string) error {
	return preloadCountError(c.preloadedKeys.Load())
}

func TestMaintenanceFailureAfterPreloadStopsRun(t *testing.T) {
	const keys = 50_000
	start := func(context.Context, string) (Cluster, error) {
		return failingMaintenanceCluster{&fakeCluster{fakeBuild: &fakeBuild{fsyncsPerWrite: 1}}}, nil
	}
	o := shortRunOptions(t, start, start)
	o.Workload = loadgen.Workload{Keys: keys, Preload: true}
	o.Open = 300 * time.Millisecond
	o.Maintenance = []product.Task{{Name: "compact", Every: time.Millisecond}}
	_, err := Run(t.Context(), o)
	if n, ok := errors.AsType[preloadCountError](err); !ok || n != keys {
		t.Errorf("got error %v after %d preloaded keys, want a maintenance error after %d preloaded keys", err, n, keys)
	}
}

func TestInterruptKeepsCompleteBlocks(t *testing.T) {
	build := &fakeBuild{fsyncsPerWrite: 1}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := shortRunOptions(t, build.start, func(ctx context.Context, dir string) (Cluster, error) {
		if build.clustersClosed.Load() > 0 {
			cancel()
		}
		return build.start(ctx, dir)
	})
	result, err := Run(ctx, o)
	if !errors.Is(err, context.Canceled) || len(result.Blocks) != 1 || build.clustersClosed.Load() != 6 {
		t.Errorf("got error %v, %d blocks and %d closed clusters; want context.Canceled, 1 block and 6 closed clusters",
			err, len(result.Blocks), build.clustersClosed.Load())
	}
	if _, err := os.Stat(o.Dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got stat error %v, want the data directory to be removed", err)
	}
}
