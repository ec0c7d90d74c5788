package oprow

import (
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// Of returns the row of an operation, with timestamps that count from origin. The caller adds the arm, the run, the
// phase, the step and the wall-clock time.
func Of(e *loadgen.Entry, origin time.Duration) result.OpRow {
	us := func(at time.Duration) int64 {
		if at < 0 || e.Outcome == loadgen.Shed {
			return -1
		}
		return (at - origin).Microseconds()
	}

	return result.OpRow{
		Kind:         e.Kind.String(),
		IntendedUs:   (e.Intended - origin).Microseconds(),
		SentUs:       us(e.Sent),
		DoneUs:       us(e.Done),
		Outcome:      e.Outcome.String(),
		Attempts:     int(e.Attempts),
		Redirects:    int(e.Redirects),
		SampledOneIn: 1,
		ValueBytes:   int(e.ValueBytes),
		Node:         e.Node,
		ResponseUs:   max(1, (e.Response() + time.Microsecond - 1).Microseconds()),
	}
}
