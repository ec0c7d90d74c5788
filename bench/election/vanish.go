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

// Detection is how followers find out that the machine of their leader is gone.
type Detection struct {
	Timeouts  Timeouts
	Heartbeat time.Duration
	Adaptive  bool // raft.Config.AdaptiveTimeout
}

// Detections returns those of the study: what nodes do by default, longer and shorter timeouts, and the adaptive one.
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

// Place is where a cluster of three runs.
type Place struct {
	Name  string
	Model Model
	// LossOneIn is one in how many messages is lost on its way; 0: none is. It comes again, with all that follow it,
	// when the answer to the next heartbeat has shown that it is missing.
	LossOneIn int
	// PauseEvery is the mean time between pauses of a server (exponential); 0: it has none. Pauses says how long they
	// last.
	PauseEvery time.Duration
	Pauses     []Quantile
}

// Quantile says that a share of all pauses is shorter than Below. Between two of them pauses are spread evenly.
type Quantile struct {
	Share float64
	Below time.Duration
}

func drawPause(rng *rand.Rand, of []Quantile) time.Duration {
	x := rng.Float64()
	i := slices.IndexFunc(of, func(q Quantile) bool { return x < q.Share })
	low, high := of[i-1], of[i]
	return low.Below + time.Duration((x-low.Share)/(high.Share-low.Share)*float64(high.Below-low.Below))
}

// Places returns those of the study.
func Places() []Place {
	lan := Model{
		Name: "LAN", OneWayMin: 40 * time.Microsecond, OneWayMax: 100 * time.Microsecond,
		SyncMin: 300 * time.Microsecond, SyncMax: time.Millisecond,
	}
	far := lan
	far.Name, far.OneWayMin, far.OneWayMax = "far", 25*time.Millisecond, 26*time.Millisecond
	return []Place{
		{Name: "quiet LAN", Model: lan},
		{Name: "busy neighbour", Model: lan, LossOneIn: 100_000, PauseEvery: busyEvery, Pauses: busyPauses()},
		{Name: "round trips of 50 ms, 0.1 % lost", Model: far, LossOneIn: 1000},
	}
}

// busyEvery and busyPauses are how often and how late a process woke from sleeps of 1 ms, where that was 10 ms or more:
// 843 times in 53 minutes on a virtual machine of 2 cores, whose other processes (compilers, tests, databases) kept 26
// threads ready to run on average. The longest time was 232 ms.
const busyEvery = 3770 * time.Millisecond

func busyPauses() []Quantile {
	const tenth = 100 * time.Microsecond
	return []Quantile{
		{0, 100 * tenth}, {0.5, 136 * tenth}, {0.8, 215 * tenth}, {0.9, 309 * tenth}, {0.95, 508 * tenth},
		{0.96, 985 * tenth}, {0.98, 1174 * tenth}, {0.99, 1265 * tenth}, {0.995, 1364 * tenth}, {0.998, 1686 * tenth},
		{1, 2322 * tenth},
	}
}

// Watch is a time in which the machine of the leader vanished now and then, and came back.
type Watch struct {
	Place     Place
	Detection Detection
	Length    time.Duration
	// Outages are the times from each vanishing, under load, to the next leader's first commit, in order of length.
	Outages  []time.Duration
	Needless int // elections while no machine was gone
	Asked    int // rounds of pre-votes while no machine was gone
	Messages int // sent while no machine was gone and no client wrote
}

// VanishOptions are what a study of vanishing leaders is made of. Zero fields mean their defaults.
type VanishOptions struct {
	// Seed is what everything is drawn from. Default 1.
	Seed uint64
	// Length is how long each cluster is watched, in virtual time. Default 24 h.
	Length time.Duration
	// Every is how long it is between two vanishings. Default 10 min.
	Every time.Duration
	// Workers are the clusters that run at a time. Default one a processor.
	Workers int
}

// Vanish watches a cluster in each place with each detection, in their order. It ends early, with an error, when ctx
// does or a rule of safety is broken.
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
		p, d := places[i/len(detections)], detections[i%len(detections)]
		jobs = append(jobs, job{cost: 1, run: func() (err error) {
			seed := seedOf(o.Seed, fmt.Sprintf("%s, %+v", p.Name, d), 0)
			watches[i], err = watch(ctx, p, d, o, seed)
			return err
		}})
	}
	if err := work(ctx, Options{Workers: o.Workers}, jobs); err != nil {
		return nil, err
	}
	return watches, nil
}

const (
	vanishServers = 3
	vanishTick    = 5 * time.Millisecond // of a node
	// vanishGone is how long a machine is gone, and clients write from vanishLoad before to the end of that.
	vanishGone = 2 * time.Second
	vanishLoad = 500 * time.Millisecond
)

// vanishing is a watch under way.
type vanishing struct {
	*cluster
	out    Watch
	since  time.Duration // a leader is gone that has no successor yet; never: none is
	asking [servers]bool
	top    raft.Term
}

func watch(ctx context.Context, p Place, d Detection, o VanishOptions, seed uint64) (Watch, error) {
	a := Arm{
		Name: fmt.Sprintf("%s, %+v", p.Name, d), Timeouts: d.Timeouts, Protocol: product(), Priorities: Equal,
		Model: p.Model, servers: vanishServers, heartbeat: d.Heartbeat, adaptive: d.Adaptive,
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
		PauseEvery: p.PauseEvery, LossOneIn: p.LossOneIn, LossDelay: d.Heartbeat + 2*p.Model.OneWayMax,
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

// until lets time pass.
func (v *vanishing) until(at time.Duration) {
	for v.err == nil && v.next() <= at {
		v.advance()
	}
	v.now = at
}

// vanish runs the cluster up to when its leader's machine vanishes and comes back.
func (v *vanishing) vanish(at time.Duration) {
	before := v.sent
	v.until(at - vanishLoad)
	v.out.Messages += v.sent - before
	v.ratePerS = 1000
	v.proposeLater()
	v.until(at + uniform(v.rng, 0, 100*time.Millisecond))
	if leader := v.leader(); leader >= 0 {
		v.gone, v.since = leader, v.now
	}
	v.until(at + vanishGone)
	v.gone, v.since, v.ratePerS = -1, never, 0
}

// leader returns who leads, or -1.
func (v *vanishing) leader() int {
	leader, term := -1, raft.Term(0)
	for i := range v.nodes[:v.size] {
		if n := &v.nodes[i]; n.Leads() && n.Core.Term() > term {
			leader, term = i, n.Core.Term()
		}
	}
	return leader
}

// look notes what changed at a server.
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
		v.out.Needless++
	}
}
