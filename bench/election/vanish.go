package election

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Detection holds the settings with which followers detect the loss of the leader's host.
type Detection struct {
	Timeouts  Timeouts
	Heartbeat time.Duration
	Adaptive  bool // raft.Config.AdaptiveTimeout
}

// Detections returns the study's settings: the default, longer and shorter timeouts, and adaptive timeouts.
func Detections() []Detection {
	const msec = time.Millisecond
	return []Detection{
		{Timeouts: ms(150, 300), Heartbeat: 50 * msec},
		{Timeouts: ms(500, 1000), Heartbeat: 50 * msec},
		{Timeouts: ms(75, 150), Heartbeat: 25 * msec},
		{Timeouts: ms(40, 80), Heartbeat: 10 * msec},
		{Timeouts: ms(150, 300), Heartbeat: 10 * msec, Adaptive: true},
		{Timeouts: ms(500, 1000), Heartbeat: 10 * msec, Adaptive: true},
		{Timeouts: ms(500, 1000), Heartbeat: 20 * msec, Adaptive: true},
	}
}

// Place is the environment in which a three-node cluster runs.
type Place struct {
	Name  string
	Model Model
	// One in LossOneIn messages is lost; 0 means no loss. A lost message and those queued behind it are retransmitted when
	// the reply to the next heartbeat reveals the loss.
	LossOneIn int
	// PauseEvery is the mean time between pauses of a server (exponential); 0 means no pauses. Pauses is the distribution
	// of their lengths.
	PauseEvery time.Duration
	Pauses     []Quantile
}

// Quantile is a point on the cumulative distribution of pause lengths. Share is the fraction of pauses that are shorter
// than the duration Below. Values between points are interpolated linearly.
type Quantile struct {
	Share float64
	Below time.Duration
}

func drawPause(rng *rand.Rand, of []Quantile) time.Duration {
	x := rng.Float64()
	i := slices.IndexFunc(of, func(q Quantile) bool { return x < q.Share })
	low := of[i-1]
	high := of[i]
	return low.Below + time.Duration((x-low.Share)/(high.Share-low.Share)*float64(high.Below-low.Below))
}

// Places returns the study's environments.
func Places() []Place {
	lan := Model{
		Name:      "LAN",
		OneWayMin: 40 * time.Microsecond,
		OneWayMax: 100 * time.Microsecond,
		SyncMin:   300 * time.Microsecond,
		SyncMax:   time.Millisecond,
	}
	far := lan
	far.Name = "far"
	far.OneWayMin = 25 * time.Millisecond
	far.OneWayMax = 26 * time.Millisecond
	return []Place{
		{Name: "quiet LAN", Model: lan},
		{Name: "busy neighbour", Model: lan, LossOneIn: 100_000, PauseEvery: busyEvery, Pauses: busyPauses()},
		{Name: "round trips of 50 ms, 0.1 % lost", Model: far, LossOneIn: 1000},
	}
}

// busyEvery and busyPauses model scheduling delays measured on a busy 2-core VM, where other processes (compilers,
// tests, databases) kept 26 threads runnable on average. In 53 minutes, 843 sleeps of 1 ms woke up at least 10 ms late.
// The maximum delay was 232 ms.
const busyEvery = 3770 * time.Millisecond

func busyPauses() []Quantile {
	const tenth = 100 * time.Microsecond
	return []Quantile{
		{0, 100 * tenth}, {0.5, 136 * tenth}, {0.8, 215 * tenth}, {0.9, 309 * tenth}, {0.95, 508 * tenth},
		{0.96, 985 * tenth}, {0.98, 1174 * tenth}, {0.99, 1265 * tenth}, {0.995, 1364 * tenth}, {0.998, 1686 * tenth},
		{1, 2322 * tenth},
	}
}

// Watch is the result of one observation window, in which the leader's host repeatedly failed and recovered.
type Watch struct {
	Place     Place
	Detection Detection
	Length    time.Duration
	// Outages holds the time from each host loss to the new leader's first commit, measured under load and sorted.
	Outages  []time.Duration
	Spurious int // elections while all hosts were up
	Asked    int // pre-vote rounds while all hosts were up
	Messages int // messages sent while all hosts were up and there was no load
}

// VanishOptions configure [Vanish]. Zero fields select the defaults.
type VanishOptions struct {
	// Seed is the source of all randomness. Default 1.
	Seed uint64
	// Length is how long each cluster is observed, in virtual time. Default 24 h.
	Length time.Duration
	// Every is the interval between host losses. Default 10 min.
	Every time.Duration
	// Workers is the number of clusters simulated concurrently. Default one per processor.
	Workers int
}

// Vanish simulates a cluster for each combination of Place and Detection. The results are ordered by place, then by
// detection. It returns an error if ctx is done or a safety invariant is violated.
func Vanish(ctx context.Context, o VanishOptions, places []Place, detections []Detection) ([]Watch, error) {
	o.Seed, o.Workers = cmp.Or(o.Seed, 1), cmp.Or(o.Workers, runtime.GOMAXPROCS(0))
	o.Length, o.Every = cmp.Or(o.Length, 24*time.Hour), cmp.Or(o.Every, 10*time.Minute)
	if o.Every <= 2*vanishGone || o.Length <= o.Every {
		return nil, fmt.Errorf("Every = %v, Length = %v: want Every above %v and below Length",
			o.Every, o.Length, 2*vanishGone)
	}

	watches := make([]Watch, len(places)*len(detections))
	var jobs []job
	for i := range watches {
		p := places[i/len(detections)]
		d := detections[i%len(detections)]
		jobs = append(jobs, job{
			cost: 1,
			run: func() (err error) {
				seed := seedOf(o.Seed, fmt.Sprintf("%s, %+v", p.Name, d), 0)
				watches[i], err = watch(ctx, p, d, o, seed)
				return err
			},
		})
	}

	if err := work(ctx, Options{Workers: o.Workers}, jobs); err != nil {
		return nil, err
	}
	return watches, nil
}

const (
	vanishServers = 3
	vanishTick    = 5 * time.Millisecond // a real node's tick interval
	// vanishGone is how long a host stays down. vanishLoad is how long the load runs before the host fails. The load stops
	// when the host recovers.
	vanishGone = 2 * time.Second
	vanishLoad = 500 * time.Millisecond
)

// vanishing is the simulation state of one observation window.
type vanishing struct {
	*cluster
	out    Watch
	since  time.Duration // start of the current outage; the sentinel "never" if there is none
	asking [servers]bool
	top    raft.Term
}

func watch(ctx context.Context, p Place, d Detection, o VanishOptions, seed uint64) (Watch, error) {
	a := Arm{
		Name:       fmt.Sprintf("%s, %+v", p.Name, d),
		Timeouts:   d.Timeouts,
		Protocol:   product(),
		Priorities: Equal,
		Model:      p.Model,
		servers:    vanishServers,
		heartbeat:  d.Heartbeat,
		adaptive:   d.Adaptive,
	}
	c, err := newCluster(a, vanishTick, seed)
	if err != nil {
		return Watch{}, err
	}

	if err := c.prologue(); err != nil {
		return Watch{}, fmt.Errorf("%s: %w", a.Name, err)
	}

	v := &vanishing{cluster: c, since: never, top: c.nodes[0].Seen.Term}
	v.out = Watch{Place: p, Detection: d, Length: o.Length}
	c.watch = v.onChange
	c.disturbance = &Disturbance{
		PauseEvery: p.PauseEvery,
		LossOneIn:  p.LossOneIn,
		LossDelay:  d.Heartbeat + 2*p.Model.OneWayMax,
	}

	c.pauses = p.Pauses
	c.start()
	if p.PauseEvery > 0 {
		for i := range c.nodes[:c.size] {
			c.pauseLater(i)
		}
	}

	for at := o.Every; at < o.Length && v.err == nil && ctx.Err() == nil; at += o.Every {
		v.vanish(at)
	}
	slices.Sort(v.out.Outages)
	if err := errors.Join(v.err, ctx.Err()); err != nil {
		return Watch{}, fmt.Errorf("%s: %w", a.Name, err)
	}
	return v.out, nil
}

// until advances the simulation to the given time.
func (v *vanishing) until(at time.Duration) {
	for v.err == nil && v.next() <= at {
		v.advance()
	}
	v.now = at
}

// vanish simulates one failure and recovery of the leader's host.
func (v *vanishing) vanish(at time.Duration) {
	before := v.sent
	v.until(at - vanishLoad)
	v.out.Messages += v.sent - before
	v.ratePerS = 1000
	v.proposeLater()
	v.until(at + uniform(v.rng, 0, 100*time.Millisecond))
	if leader := v.leader(); leader >= 0 {
		v.gone = leader
		v.since = v.now
	}
	v.until(at + vanishGone)
	v.gone = -1
	v.since = never
	v.ratePerS = 0
}

// leader returns the index of the leader with the highest term, or -1.
func (v *vanishing) leader() int {
	leader, term := -1, raft.Term(0)
	for i := range v.nodes[:v.size] {
		if n := &v.nodes[i]; n.Leads() && n.Core.Term() > term {
			leader, term = i, n.Core.Term()
		}
	}
	return leader
}

// onChange records a state change at server i.
func (v *vanishing) onChange(i int) {
	n := &v.nodes[i]
	asks := n.Seen.Role == raft.PreCandidate
	if asks && !v.asking[i] && v.gone < 0 {
		v.out.Asked++
	}
	v.asking[i] = asks

	if !n.Leads() || !n.Core.TermCommitted() || n.Seen.Term <= v.top {
		return
	}

	v.top = n.Seen.Term
	switch {
	case v.since != never:
		v.out.Outages = append(v.out.Outages, v.now-v.since)
		v.since = never
	case v.gone < 0:
		v.out.Spurious++
	}
}
