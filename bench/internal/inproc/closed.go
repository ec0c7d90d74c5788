package inproc

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/filler"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/loadgen"
)

// proposer is the target of a closed loop. Propose returns once data is committed and applied.
type proposer interface {
	Propose(ctx context.Context, data []byte) error
}

// batcher is a proposer that accepts a batch of commands, and returns once all are committed and applied.
type batcher interface {
	ProposeBatch(ctx context.Context, commands [][]byte) error
}

// closedDrainMax bounds the wait for in-flight commands after the measurement window. It is also the histogram's
// maximum. A command that is still in flight after this timeout is recorded with its elapsed time.
const closedDrainMax = time.Minute

// closedRetry is a proposer's backoff after a failure, which gives the system time to elect a leader.
const closedRetry = 10 * time.Millisecond

// errNotAnswered cancels the commands that are still in flight after closedDrainMax.
var errNotAnswered = fmt.Errorf("commands were not answered within %v", closedDrainMax)

// newClosedLoop returns a loop of n proposers, each with one command in flight. If saturate is set, n is the maximum
// number of proposers; see closedLoop.queued.
func newClosedLoop(p proposer, n, batch, payload int, saturate bool) *closedLoop {
	loop := &closedLoop{
		proposer:  p,
		proposers: n,
		batch:     batch,
		payload:   payload,
		saturate:  saturate,
		responses: hdrhistogram.New(1000, int64(time.Minute), 3),
	}
	loop.fastest.Store(math.MaxInt64)
	return loop
}

// measure applies the load, in slices if participant is not nil. The measurement starts after the warm-up and lasts for
// duration. Throughput counts the commands that overlap that window; see [loadgen.ClosedWork]. Latency covers all
// commands proposed in it, so that the slowest are included. Failed commands are counted and retried, and cause no
// error.
func (l *closedLoop) measure(
	ctx context.Context, participant *experiment.Participant, warmup, duration time.Duration,
) error {
	if participant != nil {
		return l.inSlices(ctx, participant, warmup, duration)
	}
	_, err := l.turn(ctx, warmup, duration, closedDrainMax)
	return err
}

// turn applies the load for a warm-up and a measurement window, waits for the commands in flight, and returns the time
// that it measured. If that wait exceeds drainMax, the system has stalled, and the window extends to the last reply.
func (l *closedLoop) turn(ctx context.Context, warmup, duration, drainMax time.Duration) (time.Duration, error) {
	l.from = time.Now().Add(warmup)
	l.to = l.from.Add(duration)
	l.late = 0
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	active := min(l.started.Swap(0), int64(l.proposers)) // as in the previous turn, if any
	l.growing = l.saturate && active == 0 && warmup > 0
	if active == 0 && !l.growing {
		active = int64(l.proposers)
	}

	for range max(1, active) {
		l.start(ctx)
	}
	err := await.Pause(ctx, warmup)
	var before, after resources
	if err == nil {
		before = readResources()
		err = await.Pause(ctx, duration)
		after = readResources()
	}

	drain := time.AfterFunc(closedDrainMax, func() { cancel(errNotAnswered) })
	defer drain.Stop()

	l.workers.Wait()
	if err == nil {
		err = context.Cause(ctx)
	}

	switch {
	case errors.Is(err, errNotAnswered):
		l.unanswered = true
	case err != nil:
		return 0, fmt.Errorf("closed loop of %d: %w", l.proposers, err)
	case l.last.Sub(l.to) > drainMax:
		duration, after, l.completed = l.last.Sub(l.from), readResources(), l.completed+l.late
	}

	l.measured += duration
	l.used = resources{cpu: l.used.cpu + after.cpu - before.cpu, mallocs: l.used.mallocs + after.mallocs - before.mallocs}
	return duration, nil
}

// result summarizes all turns. If nothing was committed or commands timed out, point.Why gives the reason. CPU time and
// allocations cover the whole process: all nodes and the loop itself. queueing is the ratio of the median service time
// to the minimum service time, which includes the warm-up.
func (l *closedLoop) result() (point result.ClosedPoint, queueing float64) {
	point = l.point()
	if l.unanswered {
		point.Why = errNotAnswered.Error()
	}
	if l.saturate {
		point.Active = min(l.proposers, int(l.started.Load()))
	}
	return point, 1000 * point.P50Us / float64(max(1, l.fastest.Load()))
}

// closedLoop is the state shared by the workers at one concurrency level.
type closedLoop struct {
	proposer proposer
	batch    int // commands per proposal
	payload  int
	saturate bool

	from, to   time.Time // the window of the current turn
	growing    bool      // its warm-up adds proposers
	measured   time.Duration
	used       resources
	unanswered bool

	proposers int
	workers   sync.WaitGroup
	started   atomic.Int64  // number of calls to start
	streams   atomic.Uint64 // number of calls to newSeeds
	fastest   atomic.Int64  // the minimum service time, in nanoseconds

	mu        sync.Mutex
	responses *hdrhistogram.Histogram // latency of commands proposed in the window, in nanoseconds
	completed float64                 // the shares of commands in the window
	late      float64                 // their shares after the current window
	last      time.Time               // the last completion
	failed    int64
	failure   error // the first failure
}

// start starts another proposer, unless all are running.
func (l *closedLoop) start(ctx context.Context) bool {
	worker := int(l.started.Add(1))
	if worker <= l.proposers {
		l.workers.Go(func() { l.work(ctx, worker-1) })
	}
	return worker <= l.proposers
}

// queued reports whether a command's service time indicates queueing. During the warm-up, each command that did not
// queue starts another proposer, as in TCP slow start. This keeps the queue of a slow system short, and gives a fast
// system enough proposers.
func (l *closedLoop) queued(took time.Duration) bool {
	const queueMin = 60 * time.Millisecond
	fastest := l.fastest.Load()
	for int64(took) < fastest && !l.fastest.CompareAndSwap(fastest, int64(took)) {
		fastest = l.fastest.Load()
	}
	return took > queueMin && int64(took)/(finding.QueueingMin+1) > fastest
}

// work proposes until the end of the window. It buffers its latencies and merges them once, so that lock contention
// does not distort the measurement.
func (l *closedLoop) work(ctx context.Context, worker int) {
	key := binary.BigEndian.AppendUint64(nil, uint64(worker))
	value := make([]byte, l.payload)
	seeds := l.newSeeds()
	var own []time.Duration                          // one latency per batch, shared by its commands
	work := loadgen.ClosedWork{To: l.to.Sub(l.from)} // its times count from l.from
	var end time.Time
	for {
		start := time.Now()
		if !start.Before(l.to) || ctx.Err() != nil {
			break
		}

		err := l.commit(ctx, key, value, seeds)
		end = time.Now()
		if err == nil && !l.queued(end.Sub(start)) && l.growing && end.Before(l.from) {
			l.start(ctx)
		}

		if !start.Before(l.from) {
			own = append(own, end.Sub(start)) // include late and unfinished commands, which are the slowest
		}
		if err == nil {
			work.Add(start.Sub(l.from), end.Sub(l.from))
		}
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	completed, late := work.Operations()
	l.completed += completed * float64(l.batch)
	l.late += late * float64(l.batch)
	if end.After(l.last) {
		l.last = end
	}

	for _, d := range own {
		_ = l.responses.RecordValues(min(int64(d), int64(time.Minute)), int64(l.batch)) // always within range
	}
}

// newSeeds returns the seeds of a proposer's values. They differ from those of other proposers, turns and loops.
func (l *closedLoop) newSeeds() rand.Source {
	loop := uint64(l.proposers)<<48 ^ uint64(l.batch)<<32 ^ uint64(l.payload)
	return rand.NewPCG(loop, l.streams.Add(1))
}

// commit retries a command until it is committed. Latency is measured from the first attempt, as a client would see it.
func (l *closedLoop) commit(ctx context.Context, key, value []byte, seeds rand.Source) error {
	for {
		err := l.propose(ctx, key, value, seeds)
		if err == nil || ctx.Err() != nil {
			return err
		}
		l.fail(err)
		if err := await.Pause(ctx, closedRetry); err != nil {
			return err
		}
	}
}

// propose makes one attempt, with new random bytes in each value. It allocates a new buffer, because the log retains
// the data.
func (l *closedLoop) propose(ctx context.Context, key, value []byte, seeds rand.Source) error {
	if l.batch == 1 {
		filler.Random(value, seeds.Uint64())
		return l.proposer.Propose(ctx, kv.AppendSet(nil, key, value, 0))
	}

	commands := make([][]byte, l.batch)
	size := 0
	var all []byte
	for i := range commands {
		filler.Random(value, seeds.Uint64())
		all = kv.AppendSet(all, key, value, 0)
		if i == 0 {
			size = len(all)
			all = append(make([]byte, 0, size*l.batch), all...)
		}
		commands[i] = all[i*size:][:size:size]
	}

	return l.proposer.(batcher).ProposeBatch(ctx, commands)
}

func (l *closedLoop) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed++
	if l.failure == nil {
		l.failure = err
	}
}

// point summarizes the loop. If nothing was committed, it omits latencies and resource usage.
func (l *closedLoop) point() result.ClosedPoint {
	point := result.ClosedPoint{Proposers: l.proposers, PayloadBytes: l.payload, Failed: l.failed}
	if l.batch > 1 {
		point.Batch = l.batch
	}
	if l.failure != nil {
		point.Failure = l.failure.Error()
	}
	if l.completed == 0 || l.responses.TotalCount() == 0 {
		point.Why = "nothing was committed within the measured time"
		return point
	}

	us := func(q float64) float64 { return stats.InHistogram(l.responses, q) / 1000 }
	point.PerS, point.N, point.P50Us = l.completed/l.measured.Seconds(), l.responses.TotalCount(), us(0.5)
	if point.N >= int64(stats.MinSample(0.99)) {
		p99 := us(0.99)
		point.P99Us = &p99
	}

	point.CPUUsPerOp = float64(l.used.cpu.Microseconds()) / l.completed
	point.AllocsPerOp = float64(l.used.mallocs) / l.completed
	return point
}

// resources is a snapshot of this process's resource usage.
type resources struct {
	cpu     time.Duration // user and system
	mallocs uint64
}

func readResources() resources {
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return resources{cpu: hostinfo.ProcessCPU(), mallocs: memory.Mallocs}
}
