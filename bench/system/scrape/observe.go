package scrape

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
)

const (
	timeout = 3 * time.Second
	// Observe takes about this many scrapes and pings per member, at these minimum mean intervals.
	rounds, roundEvery = 25, 200 * time.Millisecond
	pings, pingEvery   = 250, 20 * time.Millisecond
)

// Source describes the endpoints of a cluster. Its functions take an index of Addresses, and run concurrently.
type Source struct {
	scraped.Guidance
	Addresses []string
	Hint      string // how to correct the addresses if the first round fails
	// Scrape reads a member's metrics. Its error is [product.Fatal] if the member is up, but the request is wrong.
	Scrape func(ctx context.Context, member int) (Values, error)
	// Ping sends a request that needs no disk or peer. It is optional. After a [product.Fatal] error, the member gets no
	// further ping, because rejected requests can fill its log or raise an alert.
	Ping func(ctx context.Context, member int) error
	// Lists returns the lists that a member provides. It is optional.
	Lists func(ctx context.Context, member int) map[scraped.List][]scraped.Item
	// Proc returns the result of [ReadProc] for a member's processes, on their host. It is optional.
	Proc func(ctx context.Context, member int) Values
}

// Exporter is a cluster whose servers may export metrics.
type Exporter interface {
	// Metrics returns nil if they export none.
	Metrics() *Source
}

// SourceOf returns the source of a cluster, or nil if the cluster exports no metrics.
func SourceOf(cluster any) *Source {
	if c, ok := cluster.(Exporter); ok {
		return c.Metrics()
	}
	return nil
}

// Observer accumulates scrapes.
type Observer struct {
	scraped.Cluster
	source *Source
	start  time.Time
}

// Start returns an Observer without scrapes.
func Start(s *Source) *Observer {
	o := &Observer{Guidance: s.Guidance, source: s, start: time.Now()}
	for _, address := range s.Addresses {
		o.Members = append(o.Members, scraped.Member{Address: address})
	}
	return o
}

// Round scrapes all members concurrently. It returns an error if a request is wrong, or if no member has ever replied.
func (o *Observer) Round(ctx context.Context) error {
	start := time.Now()
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("timeout after %v", timeout))
	defer cancel()

	var all sync.WaitGroup
	fatal := make([]error, len(o.Members))
	for i := range o.Members {
		all.Go(func() {
			values, err := o.source.Scrape(ctx, i)
			m, s := &o.Members[i], scraped.Scrape{At: time.Since(o.start).Seconds(), Values: values}
			s.Took = seconds(time.Since(start))
			if err != nil {
				s.Error, s.Hung = err.Error(), await.Expired(ctx) && !product.IsRefused(err)
			} else if o.source.Proc != nil {
				maps.Copy(values, o.source.Proc(ctx, i))
			}
			m.Scrapes = append(m.Scrapes, s)
			if product.IsFatal(err) {
				fatal[i] = fmt.Errorf("scrape %s: %w", m.Address, err)
			}
		})
	}

	all.Wait()
	if slices.ContainsFunc(o.Members, func(m scraped.Member) bool { return m.Scrapes[0].Error == "" }) {
		return cmp.Or(fatal...)
	}
	return cmp.Or(cmp.Or(fatal...), fmt.Errorf("no target replied: %s", o.Members[0].Scrapes[0].Error))
}

// ReadProc returns the quantities that /proc has for the processes and this host, if any.
func ReadProc(pids []int) Values {
	values := Values{}
	var running, waiting float64
	for _, pid := range pids {
		threads, _ := procfs.AllThreads(pid)
		for _, thread := range threads {
			s, _ := thread.Schedstat() // zero if the thread has exited
			running += float64(s.RunningNanoseconds) / 1e9
			waiting += float64(s.WaitingNanoseconds) / 1e9
		}
	}

	if running > 0 {
		values[scraped.Running], values[scraped.RunQueue] = scraped.Value{Sum: running}, scraped.Value{Sum: waiting}
	}
	if fs, err := procfs.NewDefaultFS(); err == nil {
		if io, err := fs.PSIStatsForResource("io"); err == nil && io.Some != nil {
			values[scraped.IOPressure] = scraped.Value{Sum: float64(io.Some.Total) / 1e6}
		}
	}
	return values
}

// Observe scrapes and pings a cluster for a duration. The intervals are random, so that the samples cannot lock onto
// the period of a CPU quota or a heartbeat.
func Observe(ctx context.Context, s *Source, duration time.Duration) (*scraped.Cluster, error) {
	o := Start(s)
	if err := o.Round(ctx); err != nil {
		return nil, fmt.Errorf("%w\n%s", err, s.Hint)
	}

	rejected := make([]bool, len(o.Members))
	window, cancel := context.WithTimeout(ctx, duration)
	defer cancel()

	took := time.Since(o.start)
	random := rand.New(rand.NewPCG(1, 1))
	for more := true; more; more = window.Err() == nil {
		// Pings run only between the rounds, so that they do not wait for a scrape. Slow rounds become rarer.
		gap, cancel := context.WithTimeout(window, jitter(random, max(roundEvery, duration/rounds, took)))
		var all sync.WaitGroup
		for i := range o.Members {
			own := rand.New(rand.NewPCG(random.Uint64(), 0))
			all.Go(func() {
				last := &o.Members[i].Scrapes[len(o.Members[i].Scrapes)-1]
				for gap.Err() == nil {
					due := time.Now().Add(jitter(own, max(pingEvery, duration/pings)))
					if await.Pause(gap, time.Until(due)) == nil && s.Ping != nil && !rejected[i] {
						rejected[i] = product.IsFatal(o.ping(ctx, i))
					}
					last.PingMax = max(last.PingMax, seconds(time.Since(due)))
				}
			})
		}

		all.Wait()
		cancel()
		start := time.Now()
		_ = o.Round(ctx) // the scrapes have the errors
		took = time.Since(start)
	}

	o.readLists(ctx)
	return &o.Cluster, context.Cause(ctx)
}

// readLists asks the members whose last scrape succeeded.
func (o *Observer) readLists(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var all sync.WaitGroup
	for i := range o.Members {
		if m := &o.Members[i]; o.source.Lists != nil && m.Scrapes[len(m.Scrapes)-1].Error == "" {
			all.Go(func() { m.Lists = o.source.Lists(ctx, i) })
		}
	}
	all.Wait()
}

func seconds(d time.Duration) float64 { return d.Round(time.Microsecond).Seconds() }

func jitter(r *rand.Rand, mean time.Duration) time.Duration {
	return mean/2 + time.Duration(r.Int64N(int64(mean)))
}

func (o *Observer) ping(ctx context.Context, i int) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	m, start := &o.Members[i], time.Now()
	err := o.source.Ping(ctx, i)
	if err == nil {
		m.Scrapes[len(m.Scrapes)-1].Pinged = true
		m.Pings = append(m.Pings, seconds(time.Since(start)))
	}
	return err
}
