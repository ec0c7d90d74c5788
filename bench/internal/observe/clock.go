package observe

import (
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// Clock converts a run's clock to an arm's clock: microseconds since the arm's epoch. Runs of different arms are
// interleaved, so an arm's clock skips the time between its runs. Within a run, it is the run's clock minus a constant.
// The run's clock is the host's, or the stitched one for a run in slices.
type Clock struct {
	Name   string
	Run    int
	offset time.Duration // arm = run - offset
	wall   Wall
}

// Wall converts a run's clock to wall-clock time. It ignores a step of the system clock during the run.
type Wall struct {
	Boot   time.Duration // Unix time minus the host's clock
	Stitch Stitch        // zero unless the run's clock is stitched
}

// WallOf reads the system clock.
func WallOf(host clock.Clock) Wall {
	now := time.Now()
	return Wall{Boot: time.Duration(now.UnixNano()) - host.At(now)}
}

// Next returns the clock for a new run. The parameters from and armFrom are the run's start time on the run's clock
// and on the arm's clock, respectively.
func (c Clock) Next(from, armFrom time.Duration) Clock {
	c.offset = from - armFrom
	return c
}

// Dated returns the clock with the number and the wall-clock time of its run.
func (c Clock) Dated(run int, wall Wall) Clock {
	c.Run, c.wall = run, wall
	return c
}

// Us converts a time on the run's clock to microseconds on the arm's clock. It returns -1 for [Never].
func (c Clock) Us(at time.Duration) int64 {
	if at == Never {
		return -1
	}
	return (at - c.offset).Microseconds()
}

// UnixUs converts a time on the run's clock to Unix time in microseconds. It returns -1 for [Never].
func (c Clock) UnixUs(at time.Duration) int64 {
	if at == Never {
		return -1
	}
	return c.unix(at).Microseconds()
}

func (c Clock) unix(at time.Duration) time.Duration {
	return at + c.wall.Stitch.removedAt(at) + c.wall.Boot
}
