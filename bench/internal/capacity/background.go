package capacity

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/harness/turns"
)

const (
	// backgroundWaitMax bounds each wait for the nodes' work after a turn.
	backgroundWaitMax = 10 * time.Second
	// idleWindow is the time over which idle nodes are observed. It covers the pauses of paced work.
	idleWindow = 100 * time.Millisecond
	// Nodes work in the background if they use more than idleFactor times their idle CPU time, plus idleMargin CPUs.
	idleFactor, idleMargin = 2, 0.05
)

// reading is the CPU time that the nodes have used until a point in time.
type reading struct{ at, cpu time.Duration }

// background measures the flushes and compactions that local nodes finish outside of their turns.
type background struct {
	read func() reading
	pids func() []int

	idle  float64 // the CPUs that the nodes use without load
	since reading // the end of the last turn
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
	busy := turns.AwaitIdle(b.pids(), backgroundWaitMax)
	b.since = b.read()
	if busy == 0 {
		return 0
	}
	return b.since.cpu - from.cpu
}

// paced returns the CPU time of the slower work since the last call or turn, or 0 if the nodes were idle.
func (b *background) paced() time.Duration {
	from, to := b.since, b.read()
	b.since = to
	cpu, elapsed := to.cpu-from.cpu, float64(to.at-from.at)
	if float64(cpu) <= (idleFactor*b.idle+idleMargin)*elapsed {
		return 0
	}
	return cpu - time.Duration(b.idle*elapsed)
}

// rest waits until the nodes are idle, and returns the CPU time of their work until then.
func (b *background) rest(ctx context.Context) (used time.Duration) {
	for range backgroundWaitMax / idleWindow {
		if await.Pause(ctx, idleWindow) != nil {
			break
		}
		more := b.paced()
		if used += more; more == 0 {
			break
		}
	}
	return used
}
