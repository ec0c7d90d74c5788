package kv

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const timeToSwitch = periodsToSwitch * slowReadsPeriod

// A lookup counts as slow if it waits for the disk itself, and not if a compaction or a snapshot does.
func TestLookupsCountOnlyTheirOwnReads(t *testing.T) {
	for _, ownReadsWait := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			var wait atomic.Bool
			m, keys := coldState(t, 101, func() error {
				if wait.Load() {
					time.Sleep(slowReadsPeriod / 8)
				}
				return nil
			})
			for pair := range slices.Chunk(keys, 2) {
				wait.Store(!ownReadsWait)
				_, closer, err := m.db.Get(append([]byte{prefixData}, pair[0]...))
				mustSucceed(t, err)
				mustSucceed(t, closer.Close())

				wait.Store(ownReadsWait)
				_, err = m.Read(AppendGet(nil, pair[1]))
				mustSucceed(t, err)
			}
			if got := m.reads.slow.Load(); got != ownReadsWait {
				t.Errorf("slow is %v, want %v", got, ownReadsWait)
			}
		})
	}
}

func TestDirectLookupsCountTheirReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var wait atomic.Bool
		m := openTestPebble(t, onTableRead(func() error {
			if wait.Load() {
				time.Sleep(slowReadsPeriod / 8)
			}
			return nil
		}))
		setNumbered(t, m, 100, 1)
		synctest.Wait()
		mustSucceed(t, m.direct.list(m.db))

		wait.Store(true)
		for key := range 100 {
			if _, _, direct, err := lookUpUncached(m, numberedKey(key)); err != nil || !direct {
				t.Fatalf("key %d: direct %v, error %v", key, direct, err)
			}
		}
		wait.Store(false)
		if !m.reads.slow.Load() {
			t.Error("reads are not slow")
		}
	})
}

func TestRareStallsDoNotMakeReadsSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reads slowReads
		for stall := range 2 * periodsToSwitch {
			reads.observeLookup(time.Second, 128)
			time.Sleep(timeToSwitch + 2*slowReadsPeriod)
			if reads.slow.Load() || reads.counting.Load() {
				t.Fatalf("reads are slow or still counted after stall %d", stall)
			}
		}
	})
}

func TestReadsAreSlowOnlyWhileLookupsKeepWaitingForTheDisk(t *testing.T) {
	type lookup struct {
		took       time.Duration
		valueBytes int
	}
	cached := func(n int) []lookup { return slices.Repeat([]lookup{{80 * time.Microsecond, 128}}, n) }
	waited := func(n int) []lookup { return slices.Repeat([]lookup{{time.Millisecond, 128}}, n) }
	for name, c := range map[string]struct {
		pattern []lookup
		want    bool
	}{
		"slow disk":                   {waited(1), true},
		"slow disk, mostly cached":    {slices.Concat(cached(7), waited(1)), true},
		"slow disk, with gaps":        {slices.Concat(waited(600), cached(3500)), true},
		"rotating disk":               {[]lookup{{20 * time.Millisecond, 128}}, true},
		"overloaded disk":             {[]lookup{{60 * time.Millisecond, 128}}, true},
		"failing disk":                {[]lookup{{250 * time.Millisecond, 128}}, true},
		"page cache, throttled CPU":   {slices.Concat(cached(500), []lookup{{60 * time.Millisecond, 128}}), false},
		"page cache":                  {cached(1), false},
		"page cache, preempted":       {slices.Concat(cached(99), waited(1)), false},
		"page cache, short bursts":    {slices.Concat(waited(34), cached(1250)), false},
		"page cache, long bursts":     {slices.Concat(waited(250), cached(3000)), false},
		"page cache, values of 1 MiB": {[]lookup{{500 * time.Microsecond, 1 << 20}}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			var reads slowReads
			began := time.Now()
			decided := (periodsToSwitch + 1) * max(slowReadsPeriod, c.pattern[0].took)
			for i := 0; time.Since(began) < 3*decided; i++ {
				l := c.pattern[i%len(c.pattern)]
				time.Sleep(l.took)
				reads.observeLookup(l.took, l.valueBytes)

				undecided := c.want && time.Since(began) < decided
				if got := reads.slow.Load(); got != c.want && !undecided {
					t.Fatalf("%s: slow is %v after %v, want %v", name, got, time.Since(began), c.want)
				}
			}

			time.Sleep(timeToSwitch + 2*slowReadsPeriod)
			if reads.slow.Load() || reads.counting.Load() {
				t.Errorf("%s: reads are still slow or counted after the last lookup", name)
			}
		})
	}
}
