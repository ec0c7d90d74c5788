package hostwatch

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/program"
)

// StartOwn calls Start with the current executable.
func StartOwn() *Meter {
	own, _ := program.Own() // on error the path is empty, and Start returns nil
	return Start(own)
}

// AwaitQuiet waits until the CPU usage of other processes has stayed below [BusyMin] for one second. It returns early
// if the host provides no samples. After 15 s, it gives up and returns an error with the exit code for an invalid
// measurement.
func AwaitQuiet(ctx context.Context) error {
	m := StartOwn()
	if m == nil {
		return nil
	}
	defer m.Stop()
	return m.awaitQuiet(ctx, clock.New().Now, 15*time.Second)
}

func (m *Meter) awaitQuiet(ctx context.Context, now func() time.Duration, limit time.Duration) error {
	from := now()
	quiet, err := await.Until(ctx, limit, func() bool {
		last := m.Last(time.Second)
		return len(last) > 0 && len(last.Busy()) == 0 || now()-from > limit/3 && m.Last(0) == nil
	})
	if err != nil {
		return exit.Error{Code: exit.Interrupted, Err: fmt.Errorf("interrupted: %w", err)}
	}
	w, used, top := m.Between(from, now()), 0.0, Sample{}
	if quiet || len(w) == 0 {
		return nil
	}
	for _, s := range w {
		if used += s.Others / float64(len(w)); s.Others > top.Others {
			top = s
		}
	}
	return exit.Error{Code: exit.Invalid, Err: fmt.Errorf("INVALID: the host is too busy to measure on: other processes, "+
		"such as %q, used %.0f%% of the CPUs for %v, and the limit is %.0f%%; stop them, or use another host",
		top.Top, 100*used, limit, 100*BusyMin)}
}
