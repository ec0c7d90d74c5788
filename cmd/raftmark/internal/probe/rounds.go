package probe

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/stats"
)

// The injected delays are far above the noise of a busy host, and far below typical election timeouts.
const (
	smallDelay = 20 * time.Millisecond
	largeDelay = 70 * time.Millisecond
)

const (
	failuresMax = 10 // consecutive failed rounds
	replyMax    = 200
)

// count runs the measurement rounds. Each round applies every delay once, in random order, so that drift in the host's
// performance affects all delays equally.
func (p *prober) count(ctx context.Context) error {
	if err := p.plan(ctx); err != nil {
		return err
	}

	random := rand.New(rand.NewPCG(1, 1))
	failures := 0
	for began := time.Now(); p.result.Rounds < stats.MinSample(0.5) || time.Since(began) < p.Duration; {
		err := p.round(ctx, random)
		if err == nil {
			p.result.Rounds++
			failures = 0
			continue
		}
		if ctx.Err() != nil || product.IsFatal(err) {
			return err
		}

		p.result.Discarded++
		failures++
		if failures == failuresMax {
			return fmt.Errorf("%w: %d consecutive rounds failed, the last with: %w", ErrUnstable, failures, err)
		}
		if err := p.connect(ctx); err != nil {
			return err
		}
	}

	return nil
}

// plan determines which operations the leader and a follower serve, and which delays to measure for each.
func (p *prober) plan(ctx context.Context) error {
	p.result.DelaysUs = []int64{smallDelay.Microseconds(), largeDelay.Microseconds()}
	places := []proberecord.Place{proberecord.Leader}
	if p.Product.LeaderUnknown {
		places = []proberecord.Place{proberecord.AnyNode}
	} else if p.follower != 0 {
		places = append(places, proberecord.Follower)
	}

	for _, at := range places {
		for _, op := range []proberecord.Op{proberecord.Write, proberecord.Read} {
			path := proberecord.Path{Op: op, At: at, Status: proberecord.Served}
			_, err := p.time(ctx, &path)
			for tries := 1; err != nil && tries < 3; tries++ {
				_, err = p.time(ctx, &path)
			}

			switch {
			case err == nil:
				path.Counts = p.countsOf(&path)
			case at != proberecord.Follower:
				return fmt.Errorf("%s: %w", path.Name(), err)
			case product.IsRefused(err):
				path.Status, path.Reply = proberecord.Refused, fmt.Sprintf("%.*s", replyMax, err)
			default:
				path.Status, path.Reply = proberecord.Failed, fmt.Sprintf("%.*s", replyMax, err)
			}

			p.result.Paths = append(p.result.Paths, path)
		}
	}

	return nil
}

func (p *prober) countsOf(path *proberecord.Path) (counts []proberecord.Count) {
	if p.disks {
		counts = append(counts, proberecord.Count{Of: proberecord.Fsyncs})
	}
	if p.links {
		counts = append(counts, proberecord.Count{Of: proberecord.RoundTrips})
	}
	if p.disks && p.follower != 0 && path.Op == proberecord.Write && path.At == proberecord.Leader {
		counts = append(counts, proberecord.Count{Of: proberecord.LeaderFsyncs},
			proberecord.Count{Of: proberecord.FollowerFsyncs})
	}
	return counts
}

// round takes one latency sample for every combination of operation and delay. A failed round adds no samples.
func (p *prober) round(ctx context.Context, random *rand.Rand) error {
	type trial struct {
		path  *proberecord.Path
		count *proberecord.Count // nil for the request without a delay
		delay time.Duration
	}

	var trials []trial
	for i := range p.result.Paths {
		path := &p.result.Paths[i]
		for j := range path.Counts {
			trials = append(trials, trial{path, &path.Counts[j], smallDelay}, trial{path, &path.Counts[j], largeDelay})
		}
		if path.Status == proberecord.Served {
			trials = append(trials, trial{path: path})
		}
	}

	took := map[trial]int64{}
	for _, i := range random.Perm(len(trials)) {
		t := trials[i]
		delay := func(d time.Duration) error {
			if t.count == nil {
				return nil
			}
			return p.delay(ctx, t.count.Of, d)
		}

		if err := delay(t.delay); err != nil {
			return product.Fatal(err)
		}

		latency, err := p.time(ctx, t.path)
		// Pause so that the server's background work finishes before the next request. The jitter keeps requests from
		// synchronizing with the server's timers.
		pause := time.Duration((1 + random.Float64()) * float64(smallDelay) / 2)
		if t.count != nil && t.count.Of == proberecord.RoundTrips { // wait for delayed packets that are still in flight
			pause += t.delay / 2
		}
		if err := errors.Join(delay(0), await.Pause(ctx, pause)); err != nil {
			return product.Fatal(err)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", t.path.Name(), err)
		}

		took[t] = latency.Microseconds()
	}

	if err := p.sameLeader(ctx); err != nil {
		return err
	}

	for t, us := range took {
		if t.delay == smallDelay {
			t.count.RoundsUs = append(t.count.RoundsUs,
				[]int64{took[trial{path: t.path}], us, took[trial{t.path, t.count, largeDelay}]})
		}
	}
	return nil
}

// time returns the latency of one request.
func (p *prober) time(ctx context.Context, path *proberecord.Path) (_ time.Duration, err error) {
	node := p.leader
	if path.At == proberecord.Follower {
		node = p.follower
	}
	var found bool
	began := time.Now()
	if path.Op == proberecord.Write {
		err = p.write(ctx, node, "probe:write")
	} else if found, err = p.read(ctx, node, readKey); err == nil && !found {
		err = errors.New("the read did not return the written value")
	}
	return time.Since(began), err
}
