package core

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/internal/machine"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/loadgen"
)

// proposer is what a closed loop drives: Propose returns when data is committed and applied.
type proposer interface {
	Propose(ctx context.Context, data []byte) error
}

// batcher is a proposer that takes many commands at once, and returns when each is committed and applied.
type batcher interface {
	ProposeBatch(ctx context.Context, commands [][]byte) error
}

// closedDrainMax bounds the wait for the commands that are under way when a point ends. It is the longest time that the
// histogram holds: what has not ended then counts as having taken as long as it was waited for.
const closedDrainMax = time.Minute

// closedRetry is how long a proposer waits after a failure: a system that lost its leader is electing one.
const closedRetry = 10 * time.Millisecond

// errNotAnswered ends the commands that were not answered within closedDrainMax.
var errNotAnswered = fmt.Errorf("commands were not answered within %v", closedDrainMax)

// closedPoint runs n proposers, each with one command under way, for duration after the warm-up: the rate is of what is
// applied within it, the times are of all that is proposed within it. Times of what is applied within it only would
// leave out the slowest. Commands that fail are counted, and proposed again. A point at which nothing is committed, or
// commands are not answered, has a reason in Why; the error is of ctx.
// CPU and allocations are of the whole process: all nodes and the loop itself.
//
// With saturate, n is a maximum; see closedLoop.queued. The second result is the median service time as a multiple of
// the minimum, which includes the warm-up.
func closedPoint(
	ctx context.Context, p proposer, n, batch, payload int, warmup, duration time.Duration, saturate bool,
) (result.ClosedPoint, float64, error) {
	loop := &closedLoop{
		proposer: p, proposers: n, batch: batch, payload: payload, from: time.Now().Add(warmup),
		responses: hdrhistogram.New(1000, int64(time.Minute), 3),
	}
	loop.to = loop.from.Add(duration)
	loop.fastest.Store(math.MaxInt64)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	for loop.start(ctx) && (!saturate || warmup == 0) {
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
	loop.workers.Wait()
	if err == nil {
		err = context.Cause(ctx)
	}
	if err != nil && !errors.Is(err, errNotAnswered) {
		return result.ClosedPoint{}, 0, fmt.Errorf("closed loop of %d: %w", n, err)
	}
	point := loop.point(n, duration, before, after)
	if err != nil {
		point.Why = err.Error()
	}
	if saturate {
		point.Active = min(n, int(loop.started.Load()))
	}
	return point, 1000 * point.P50Us / float64(max(1, loop.fastest.Load())), nil
}

// closedLoop is what the workers of one point share.
type closedLoop struct {
	proposer proposer
	batch    int // commands that are proposed at once
	payload  int
	from, to time.Time

	proposers int
	workers   sync.WaitGroup
	started   atomic.Int64 // calls of start
	fastest   atomic.Int64 // the minimum service time, in nanoseconds

	mu        sync.Mutex
	responses *hdrhistogram.Histogram // of what was proposed in the window, nanoseconds
	completed int64                   // in the window, whenever it was proposed
	failed    int64
	failure   error // the first one
}

// start starts another proposer, unless all are running.
func (l *closedLoop) start(ctx context.Context) bool {
	worker := int(l.started.Add(1))
	if worker <= l.proposers {
		l.workers.Go(func() { l.work(ctx, worker-1) })
	}
	return worker <= l.proposers
}

// queued reports whether a command's service time shows a queue. Until one does, each command of the warm-up starts
// another proposer, as in TCP slow start. A slow arm thus gets a short queue, and a fast one enough proposers.
func (l *closedLoop) queued(took time.Duration) bool {
	const queueMin = 60 * time.Millisecond
	fastest := l.fastest.Load()
	for int64(took) < fastest && !l.fastest.CompareAndSwap(fastest, int64(took)) {
		fastest = l.fastest.Load()
	}
	return took > queueMin && int64(took)/(finding.QueueingMin+1) > fastest
}

// work proposes until the end of the window. It notes its times apart and hands them over once, so that the loop
// measures the cluster and not a lock.
func (l *closedLoop) work(ctx context.Context, worker int) {
	key := binary.BigEndian.AppendUint64(nil, uint64(worker))
	value := make([]byte, l.payload)
	var own []time.Duration // of each batch: all of its commands are answered then
	var completed int64
	for {
		start := time.Now()
		if !start.Before(l.to) || ctx.Err() != nil {
			break
		}
		err := l.commit(ctx, key, value)
		end := time.Now()
		if err == nil && !l.queued(end.Sub(start)) && end.Before(l.from) {
			l.start(ctx)
		}
		if !start.Before(l.from) {
			own = append(own, end.Sub(start)) // also when it ends late or never: the slowest are those that do
		}
		if err == nil && !end.Before(l.from) && end.Before(l.to) {
			completed += int64(l.batch)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.completed += completed
	for _, d := range own {
		_ = l.responses.RecordValues(min(int64(d), int64(time.Minute)), int64(l.batch)) // it has room for each of these
	}
}

// commit proposes a command until it is committed: a client whose command failed tries again, and has waited since the
// first time.
func (l *closedLoop) commit(ctx context.Context, key, value []byte) error {
	for {
		err := l.propose(ctx, key, value)
		if err == nil || ctx.Err() != nil {
			return err
		}
		l.fail(err)
		if err := await.Pause(ctx, closedRetry); err != nil {
			return err
		}
	}
}

// propose proposes commands once, with a fresh buffer for each: the log keeps what it is given.
func (l *closedLoop) propose(ctx context.Context, key, value []byte) error {
	if l.batch == 1 {
		return l.proposer.Propose(ctx, kv.AppendSet(nil, key, value, 0))
	}
	commands, size := make([][]byte, l.batch), 0
	var all []byte
	for i := range commands {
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

// point sums the loop up. Nothing is said of the times and the costs of a point at which nothing was committed.
func (l *closedLoop) point(n int, duration time.Duration, before, after resources) result.ClosedPoint {
	point := result.ClosedPoint{Proposers: n, PayloadBytes: l.payload, Failed: l.failed}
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
	point.PerS, point.N, point.P50Us = float64(l.completed)/duration.Seconds(), l.responses.TotalCount(), us(0.5)
	if point.N >= int64(loadgen.MinimumSample(0.99)) {
		p99 := us(0.99)
		point.P99Us = &p99
	}
	point.CPUUsPerOp = float64((after.cpu - before.cpu).Microseconds()) / float64(l.completed)
	point.AllocsPerOp = float64(after.mallocs-before.mallocs) / float64(l.completed)
	return point
}

// resources is a reading of what the process has used.
type resources struct {
	cpu     time.Duration // user and system
	mallocs uint64
}

func readResources() resources {
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return resources{cpu: machine.ProcessCPU(), mallocs: memory.Mallocs}
}
