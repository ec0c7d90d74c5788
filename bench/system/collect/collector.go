package collect

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/server/adminhttp"
)

const (
	pollMin, pollMax = 250 * time.Millisecond, 15 * time.Second
	// fillTarget is the fraction of a node's buffers that may fill between two polls.
	fillTarget     = 0.6
	requestTimeout = 2 * time.Second
	// keptMax limits the bytes that a collector keeps. The function thin enforces it. Their analysis needs ten times as
	// much memory.
	keptMax = 12 << 20
)

// Source provides the telemetry of one process.
type Source struct {
	// Read returns the encoded journal of the events after the given time, which is on the source's clock.
	Read func(ctx context.Context, after time.Duration) ([]byte, error)
	// Clock converts a time to the collector's clock, with a bound on the error. It is nil if the clocks are the same.
	Clock func(at time.Duration) (here, bound time.Duration)
}

// Admin returns a Source that reads from a node's admin address.
func Admin(client *http.Client, address string) Source {
	return Source{Read: func(ctx context.Context, after time.Duration) ([]byte, error) {
		return adminhttp.Get(ctx, client, address, fmt.Sprintf("/telemetry?after_ns=%d", after))
	}}
}

// Local returns a Source that reads from a recorder in this process.
func Local(r *telemetry.Recorder) Source {
	return Source{Read: func(_ context.Context, after time.Duration) ([]byte, error) {
		journal := r.Journal(after)
		return journal.Encode(), nil
	}}
}

// poll holds the responses to one round of requests, indexed by source. The entry of a failed source is nil.
type poll struct {
	journals [][]byte
	slowest  time.Duration
}

// Collector polls sources until it is stopped. A source that fails is asked again at the next poll.
type Collector struct {
	sources []Source
	read    []time.Duration // per source: the time up to which its journal has been read
	errs    []error         // per source: the error of the last poll
	polls   []poll
	stop    chan struct{}
	done    chan struct{}
}

// Start enables recording on the sources, and polls them in the background. The caller must call Stop.
func Start(ctx context.Context, sources []Source) *Collector {
	c := &Collector{
		sources: sources,
		read:    make([]time.Duration, len(sources)),
		errs:    make([]error, len(sources)),
		stop:    make(chan struct{}),
		done:    make(chan struct{}),
	}

	for i := range c.read {
		c.read[i] = 1 << 62 // the first poll only fetches the source's current time
	}
	c.poll(ctx)
	go func() {
		defer close(c.done)
		for wait := 2 * pollMin; ; wait = c.poll(ctx) {
			select {
			case <-time.After(wait):
			case <-c.stop:
				c.poll(context.WithoutCancel(ctx)) // collect the telemetry even if the run was interrupted
				return
			}
		}
	}()

	return c
}

// poll reads from all sources, and returns the time until the next poll.
func (c *Collector) poll(ctx context.Context) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	p := poll{journals: make([][]byte, len(c.sources))}
	wait := pollMax
	var asking sync.WaitGroup
	for i, s := range c.sources {
		asking.Go(func() { p.journals[i], c.errs[i] = s.Read(ctx, c.read[i]) })
	}

	asking.Wait()
	for i, data := range p.journals {
		var j telemetry.Journal
		if c.errs[i] == nil {
			j, c.errs[i] = telemetry.DecodeHeader(data)
		}
		if c.errs[i] != nil {
			p.journals[i] = nil
			continue
		}
		if j.From > j.Now {
			p.journals[i] = nil
		} else if j.Fill > 0 {
			wait = min(wait, time.Duration(min(float64(j.Now-j.From)*fillTarget/j.Fill, float64(pollMax))))
		}
		c.read[i], p.slowest = j.Now, max(p.slowest, j.Slowest)
	}

	c.polls = thin(append(c.polls, p), keptMax)
	return max(wait, pollMin)
}

// thin discards half of the polls if their total size exceeds limit bytes. From each pair of polls, it keeps the one
// with the slower commit, so the slowest commit is never lost.
func thin(polls []poll, limit int) []poll {
	for _, p := range polls {
		for _, data := range p.journals {
			limit -= len(data)
		}
	}

	if limit >= 0 {
		return polls
	}

	var kept []poll
	for pair := range slices.Chunk(polls, 2) {
		if last := pair[len(pair)-1]; last.slowest >= pair[0].slowest {
			kept = append(kept, last)
		} else {
			kept = append(kept, pair[0])
		}
	}
	return kept
}

// Stop polls one last time, and stops the collector.
func (c *Collector) Stop() {
	close(c.stop)
	<-c.done
}

// Journals decodes the collected journals, and skips malformed ones. The collector must be stopped.
func (c *Collector) Journals() (journals []diagnosis.Journal) {
	for _, p := range c.polls {
		for i, data := range p.journals {
			decoded, err := telemetry.Decode(data)
			if err != nil {
				continue
			}
			j := diagnosis.Journal{Journal: decoded}
			if clock := c.sources[i].Clock; clock != nil {
				middle := j.From + (j.Now-j.From)/2
				here, bound := clock(middle)
				j.Offset = here - middle
				j.ClockError = bound
			}
			journals = append(journals, j)
		}
	}

	return journals
}
