package capacity

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/internal/await"
)

const (
	// backgroundWaitMax bounds a wait for the nodes' work. After a long load, restLimit applies instead.
	backgroundWaitMax = 10 * time.Second
	// idleWindow is the time over which idle nodes are observed. It covers their heartbeats, and a slow fsync.
	idleWindow = 100 * time.Millisecond
	// probeWindow is the time for which working nodes are observed after a slice. It covers a pause of paced work.
	probeWindow = 20 * time.Millisecond
	// Nodes work in the background if they use more than idleFactor times their idle CPU time, plus idleMargin CPUs.
	idleFactor, idleMargin = 2, 0.05
)

// restLimit bounds the wait for the work that a load of the given length leaves. A paced compaction can take as long as
// the load did.
func restLimit(load time.Duration) time.Duration { return max(backgroundWaitMax, 3*load) }

// reading is the CPU time that the nodes have used until a point in time.
type reading struct{ at, cpu time.Duration }

// background measures the flushes and compactions that the nodes finish outside of their slices.
type background struct {
	read  func() reading
	clock func() turns.CPUClock
	limit time.Duration // of rest

	idle       float64 // the CPUs that the nodes use without load
	since      reading // the last reading
	unfinished bool    // the nodes were still working at the end of the last rest
}

// calibrate observes nodes that have had no load yet.
func (b *background) calibrate(ctx context.Context) error {
	from := b.read()
	err := await.Pause(ctx, idleWindow)
	to := b.read()
	b.idle = float64(to.cpu-from.cpu) / float64(max(1, to.at-from.at))
	return err
}

// afterTurn waits for work at full speed, which would slow the next arm down. It returns the CPU time of that work.
func (b *background) afterTurn() time.Duration {
	from := b.read()
	busy := turns.AwaitIdle(b.clock(), backgroundWaitMax)
	b.since = b.read()
	if busy == 0 {
		return 0
	}
	return b.since.cpu - from.cpu
}

// probe observes nodes whose load has just ended. It returns the CPU time of their work, or 0 if they are idle.
func (b *background) probe(ctx context.Context) time.Duration {
	b.since = b.read()
	if used := b.observe(ctx, probeWindow); used > 0 {
		return used
	}
	return b.observe(ctx, idleWindow)
}

// observe is like takeWork, but first waits for the given time.
func (b *background) observe(ctx context.Context, window time.Duration) time.Duration {
	if await.Pause(ctx, window) != nil {
		return 0
	}
	return b.takeWork()
}

// takeWork returns the CPU time of the work since the last reading, or 0 if the nodes were idle.
func (b *background) takeWork() time.Duration {
	from, to := b.since, b.read()
	b.since = to
	cpu := to.cpu - from.cpu
	elapsed := float64(to.at - from.at)
	if float64(cpu) <= (idleFactor*b.idle+idleMargin)*elapsed {
		return 0
	}
	return cpu - time.Duration(b.idle*elapsed)
}

// rest waits until the nodes are idle, or for the limit, and returns the CPU time of their work until then. Long work
// can pause while it waits for the disk, so the nodes must stay idle for a hundredth of the limit.
func (b *background) rest(ctx context.Context) (used time.Duration) {
	var idle time.Duration
	for range b.limit / idleWindow {
		more := b.observe(ctx, idleWindow)
		used += more
		idle += idleWindow
		if more > 0 {
			idle = 0
		}

		b.unfinished = idle < b.limit/100
		if !b.unfinished {
			break
		}
	}
	return used
}

// pausedTurn measures a slice of a cluster that is paused between its turns. It returns the measured time, and the CPU
// time that the nodes have used since their last slice, just before and after a pause. The nodes then get the time of
// one operation to finish their log writes, which a pause would make look like a disk stall.
func (b *background) pausedTurn(
	ctx context.Context, latency time.Duration, slice func() (time.Duration, error),
) (measured, used time.Duration, err error) {
	used = b.read().cpu - b.since.cpu
	measured, err = slice()
	b.since = b.read()
	if err != nil {
		return 0, 0, err
	}
	return measured, used, await.Pause(ctx, latency)
}

// finishPaused waits for the work that remains after the last pausedTurn, and returns its CPU time.
func (b *background) finishPaused(ctx context.Context) time.Duration {
	used := b.read().cpu - b.since.cpu
	used += b.afterTurn()
	return used + b.rest(ctx)
}

// turn measures a slice of the given length. If the nodes have worked since their last turn, it measures further ones
// until they are idle, up to the time that is left of the level. That work then competes with its own cluster's load,
// and not with another arm's. turn returns the measured time, and the CPU time of the work outside of the slices.
//
// Note: idle nodes get no probe, which would also find brief work. Longer turns cancel less of the host's noise.
func (b *background) turn(
	ctx context.Context, length, left time.Duration, slice func(time.Duration) (time.Duration, error),
) (measured, used time.Duration, err error) {
	used = b.takeWork()
	working := used > 0
	for {
		took, err := slice(length)
		if err != nil {
			return 0, 0, err
		}
		measured += took
		if measured >= left {
			return measured, used + b.afterTurn() + b.rest(ctx), nil
		}
		if !working {
			return measured, used + b.afterTurn(), nil
		}

		more := b.probe(ctx)
		if more == 0 {
			return measured, used, nil
		}
		used += more
		length = min(max(length, idleWindow), left-measured) // the first slice may be a small remainder
	}
}
