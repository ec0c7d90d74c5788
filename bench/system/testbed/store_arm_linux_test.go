//go:build campaign

package testbed

import (
	"context"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

const (
	storeConns = 64
	turnLength = 500 * time.Millisecond
)

// arm is a raftmark build, or Redis, in one part of TestStore.
type arm struct {
	name    string
	options cluster.Options
	cluster *cluster.Cluster // nil for Redis
	addrs   []string
	pids    []int
	seed    uint64 // counts the loads, so that each draws other keys, and all arms draw the same ones
}

// start starts the nodes of a build, on their earlier data if they have any.
func (a *arm) start(ctx context.Context, t *testing.T) {
	c := must(cluster.Start(ctx, a.options))(t)
	t.Cleanup(func() { _ = c.Close() })
	a.cluster = c
	a.addrs = nil
	a.pids = nil
	for _, n := range c.Nodes() {
		a.addrs = append(a.addrs, n.ClientAddr())
		a.pids = append(a.pids, n.Pid())
	}
}

func (a *arm) signal(sig syscall.Signal) { runningCluster{pids: a.pids}.signal(sig) }

// startSingleNodes returns a paused node of each build.
func startSingleNodes(ctx context.Context, t *testing.T, config server.Config) []*arm {
	arms := buildArms(t, 1, config)
	for _, a := range arms {
		a.start(ctx, t)
		a.signal(syscall.SIGSTOP)
	}
	return arms
}

// startRedis returns a paused Redis server without replicas. It needs no fsync, because only its reads are measured.
func startRedis(ctx context.Context, t *testing.T) *arm {
	p := must(must(systemfile.Load("redis-async"))(t).Product(map[string]string{"durability": "none"}))(t)
	p.Nodes = 1
	c := must(Start(ctx, Options{Product: p, Dir: t.TempDir()}))(t)
	t.Cleanup(func() { _ = c.Close() })
	disableRewrites(t, c)

	a := &arm{name: "redis-server", addrs: []string{c.Found()[0].Address}, pids: must(c.PIDs())(t)}
	a.signal(syscall.SIGSTOP)
	return a
}

// alternate returns the arms in the order of a round.
func alternate(arms []*arm, round int) []*arm {
	arms = slices.Clone(arms)
	if round%2 == 1 {
		slices.Reverse(arms)
	}
	return arms
}

// takeTurns resumes each paused arm for one call of turn, so that its background work stays in its own turns.
func takeTurns(arms []*arm, round int, turn func(*arm)) {
	for _, a := range alternate(arms, round) {
		a.signal(syscall.SIGCONT)
		turn(a)
		a.signal(syscall.SIGSTOP)
	}
}

// storeLoad is a closed loop on storeConns connections.
type storeLoad struct {
	kind     loadgen.OpKind
	workload loadgen.Workload
	depth    int // requests in flight per connection
	count    int // minimum number of operations; 0 runs for turnLength
}

// smallValues chooses uniformly among keys that are scattered over the key range. Fewer keys are a subset of more.
func smallValues(keys int) loadgen.Workload {
	return loadgen.Workload{KeyPrefix: "s:", Keys: keys, Scatter: true, PayloadBytes: 128}
}

// smallWrites writes every key of smallValues.
func smallWrites(keys int) storeLoad {
	w := smallValues(keys)
	w.KeyDist = loadgen.KeysCyclic
	return storeLoad{kind: loadgen.Set, workload: w, depth: 16, count: keys}
}

// largeWrites writes the given bytes in large values. Their keys are drawn from so many that nearly all are new.
func largeWrites(bytes float64) storeLoad {
	w := loadgen.Workload{KeyPrefix: "l:", Keys: loadgen.KeysMax, PayloadBytes: largeValueBytes}
	return storeLoad{kind: loadgen.Set, workload: w, depth: 1, count: int(math.Ceil(bytes / largeValueBytes))}
}

// run applies a load until its last reply. It fails the test if an operation fails or a GET finds no value.
func (a *arm) run(ctx context.Context, t *testing.T, l storeLoad) (operations, seconds float64) {
	a.seed++
	o := loadgen.Options{
		Closed:   true,
		Clients:  storeConns * l.depth,
		Timeout:  time.Minute,
		Seed:     a.seed,
		Workload: l.workload,
		Clock:    loadgen.NewClock(),
	}
	if l.count == 0 {
		o.Duration = turnLength
	}

	connections := resp.Options{Addrs: a.addrs, Conns: storeConns, InflightPerConnMax: l.depth, Clock: o.Clock}
	client := must(resp.New(connections))(t)
	defer client.Close()
	connecting, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	check(t, client.WaitReady(connecting))

	var target loadgen.Target = client
	switch l.kind {
	case loadgen.Get:
		o.Workload.ReadShare = 1
	case loadgen.CAS:
		target = mismatchedCAS{client}
	}

	running, stop := context.WithCancel(ctx)
	defer stop()
	histograms := loadgen.NewHistograms()
	generator := must(loadgen.New(o, target, loadgen.Tee(histograms, &stopAfter{count: int64(l.count), stop: stop})))(t)
	began := time.Now()
	check(t, generator.Run(running))
	seconds = time.Since(began).Seconds()
	check(t, ctx.Err())

	s := histograms.Stats()
	if s.OK == 0 || s.NotOK() > 0 || s.Misses > 0 {
		t.Fatalf("%s: got %d successful operations, %d unsuccessful ones and %d misses, want only successes and no miss: %v",
			a.name, s.OK, s.NotOK(), s.Misses, s.Reasons)
	}
	return float64(s.OK), seconds
}

// stopAfter is a recorder that stops a load after a number of operations, or never if count is 0.
type stopAfter struct {
	count    int64
	stop     func()
	recorded atomic.Int64
}

func (s *stopAfter) Record(*loadgen.Op) {
	if s.recorded.Add(1) == s.count {
		s.stop()
	}
}

// mismatchedCAS sends each SET as a CAS that does not match, so the node reads the old value and keeps it. The
// generator's own CAS would become a SET for each key that it has not yet seen.
type mismatchedCAS struct{ *resp.Target }

func (m mismatchedCAS) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	op.Kind = loadgen.CAS
	op.Old = append(op.Old[:0], "other"...)
	m.Target.Submit(op, done)
}

// writtenBytes returns the bytes that the processes have written to files, less those deleted before their writeback.
func writtenBytes(t *testing.T, pids []int) (bytes float64) {
	for _, pid := range pids {
		io := must(must(procfs.NewProc(pid))(t).IO())(t)
		bytes += float64(io.WriteBytes) - float64(io.CancelledWriteBytes)
	}
	return bytes
}

// awaitIdleDisk waits for the flushes and compactions that a load has left.
func awaitIdleDisk(ctx context.Context, t *testing.T, pids []int) {
	for before := math.Inf(-1); math.Abs(writtenBytes(t, pids)-before) > 1e6; {
		before = writtenBytes(t, pids)
		check(t, await.Pause(ctx, turnLength))
	}
}

// loadPageCache reads the files of a paused node's state machine.
func loadPageCache(t *testing.T, dataDir string) {
	for _, name := range must(filepath.Glob(filepath.Join(storage.MachineDir(dataDir), "*.*")))(t) {
		must(os.ReadFile(name))(t)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
