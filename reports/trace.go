package reports

import (
	"fmt"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/plot"
)

// TraceOptions selects the trials to draw. The default is the median and the worst trial of each fault kind.
type TraceOptions struct {
	Arm  string // name or label; default: all arms, or the first arm that has the given Trial
	Kind string // fault kind; default: all kinds, or the first kind if Trial is set
	// Trial is the 1-based trial number within the arm and fault kind. Zero selects the median and the worst trial.
	Trial int
}

// TraceTrials draws trials of a stored result as space-time diagrams.
func TraceTrials(dir string, o TraceOptions) ([]plot.Figure, error) {
	r, err := result.Open(dir)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrResult, err)
	}
	if len(r.Events) == 0 {
		return nil, fmt.Errorf("%w: %s has no %s: nothing is known of the nodes", ErrResult, dir, result.EventsFile)
	}
	figures, err := faults.Trace(model.New(r), faults.Asked(o))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrResult, err)
	}
	return figures, nil
}
