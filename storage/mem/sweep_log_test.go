package mem

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/storage/sweep"
)

// TestSweepLog crashes an in-memory log after each step, with and without a sync delay.
func TestSweepLog(t *testing.T) {
	s := sweep.Start(t, "in-memory log: crash after every step")
	crash := func(l *Log, percent int, seed uint64) *Log { return l.Crash(percent, seed) }
	s.Each(s.Pick(4, 40), func(i int) error {
		l, err := New(Options{SyncDelay: time.Duration(i%4) * 100 * time.Microsecond})
		if err != nil {
			return err
		}
		return sweep.MemoryLog(s, uint64(i), 60, l, crash)
	})
}
