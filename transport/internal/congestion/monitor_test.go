package congestion

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Each case changes one thing about two connections that send a window of 15 kB per 50 ms, and lose 1% of it.
func TestOnlyLossLimitedConnectionsAreReported(t *testing.T) {
	const length = 10 * time.Second
	for name, c := range map[string]struct {
		change   func(s *Sample, n uint64)
		limited  time.Duration
		warnings int
	}{
		"limited":            {func(*Sample, uint64) {}, length, 1},
		"limited for 2 s":    {func(s *Sample, n uint64) { s.Waiting = n <= 8 }, 2 * time.Second, 0},
		"load is carried":    {func(s *Sample, n uint64) { s.Waiting = n%2 == 0 }, 0, 0},
		"no loss":            {func(s *Sample, _ uint64) { s.Lost = 0 }, 0, 0},
		"saturated link":     {func(s *Sample, _ uint64) { s.RoundTrip *= 2 }, 0, 0},
		"slow receiver":      {func(s *Sample, _ uint64) { s.Sent /= 10 }, 0, 0},
		"nothing is exposed": {func(s *Sample, _ uint64) { *s = Sample{} }, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var m Monitor
			var log bytes.Buffer
			logger := slog.New(slog.NewTextHandler(&log, nil))
			done := make(chan struct{})

			for _, peer := range []raft.NodeID{2, 3} {
				n := uint64(0)
				go m.Watch(Connection{
					Node:   1,
					Peer:   peer,
					Done:   done,
					Logger: logger,
					Remedy: "use-bbr",
					Sample: func() Sample {
						s := Sample{
							Window:       15_000,
							RoundTrip:    52 * time.Millisecond,
							RoundTripMin: 50 * time.Millisecond,
							Sent:         75_000 * n,
							Lost:         750 * n,
							Waiting:      true,
						}
						c.change(&s, n)
						n++
						return s
					},
				})
			}

			<-time.After(length)
			synctest.Wait()
			if got := m.Limited(); got[2] != c.limited || got[3] != c.limited {
				t.Errorf("%s: limited for %v, want %v per peer", name, got, c.limited)
			}
			if got := strings.Count(log.String(), "remedy=use-bbr"); got != c.warnings {
				t.Errorf("%s: got %d warnings, want %d: %s", name, got, c.warnings, &log)
			}

			close(done)
			synctest.Wait()
			if len(m.Limited()) > 0 {
				t.Errorf("%s: closed connections are still listed: %v", name, m.Limited())
			}
		})
	}
}
