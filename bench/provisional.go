package bench

import (
	"cmp"
	"time"
)

const (
	// provisionalInterval is the minimum time between two provisional results. A shorter experiment writes none.
	provisionalInterval = time.Minute
	// provisionalPause is the minimum time until the next provisional result, as a multiple of the time that the last one
	// took. Each rewrites all records, which grow with the experiment.
	provisionalPause = 20
)

// planProvisional makes an experiment of the planned length write provisional results: before its first run, and then
// between runs. A load host can be lost at any time, so it has no minimum interval, and waits until each is mirrored.
func (b *bench) planProvisional(planned time.Duration) {
	interval := cmp.Or(b.opts.provisionalEvery, provisionalInterval)
	mirror := func() error { return nil }
	if b.opts.reach != nil {
		interval = 0
		mirror = b.opts.reach.Mirror
	}
	if planned < interval {
		return
	}

	var due time.Time
	b.Idle = func() {
		started := time.Now()
		if started.Before(due) {
			return
		}
		err := b.writeProvisional()
		if err == nil {
			err = mirror()
		}
		if err != nil {
			b.Progress.NoteFailure("write a provisional result: %v", err)
		}
		due = time.Now().Add(cmp.Or(b.opts.provisionalEvery, max(interval, provisionalPause*time.Since(started))))
	}
}

// writeProvisional stores the complete runs as an interrupted result, without changing the experiment. It writes no
// checksums, and the streams stay open.
func (b *bench) writeProvisional() error {
	now := *b
	now.provisional = true
	now.readChanges()
	return now.write(now.conclude(true, nil))
}
