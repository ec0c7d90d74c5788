package inproc

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/internal/experiment"
)

// errAbandoned ends a run whose round was abandoned because of another run, or because slices would mislead.
var errAbandoned = errors.New("the round was abandoned")

// probeLength is how long the warm-up measures the latency, on which the length of a slice depends.
const probeLength = 50 * time.Millisecond

// inSlices measures the loop in turns with the other arms of the round. All their nodes run in this process.
func (l *closedLoop) inSlices(
	ctx context.Context, participant *experiment.Participant, warmup, duration time.Duration,
) error {
	served := func(err error) error {
		if err == nil && (l.unanswered || l.failed > 0) {
			return &experiment.MisleadingError{Why: "commands failed", Stalled: true}
		}
		return err
	}

	complete, err := participant.TakeTurns(experiment.Load{
		Length: duration,
		CPU:    func() (time.Duration, bool) { return hostinfo.ProcessCPU(), true },
		WarmUp: func() (time.Duration, error) {
			_, err := l.turn(ctx, warmup, probeLength, closedDrainMax)
			latency := time.Duration(l.responses.ValueAtQuantile(50))
			if l.responses.TotalCount() == 0 { // no command started in the window
				latency = l.last.Sub(l.from)
			}
			l.responses.Reset()
			l.completed = 0
			l.measured = 0
			l.used = resources{}
			return latency, served(err)
		},
		Slice: func(lead, length time.Duration) (time.Duration, error) {
			took, err := l.turn(ctx, lead, length, lead)
			return took, served(err)
		},
	})
	if err == nil && !complete {
		return errAbandoned
	}

	return err
}
