package ab

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"time"

	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// warmupRounds is the number of unmeasured rounds at the start of a [Phase].
	warmupRounds = 1
	// ordersCount is the number of permutations of the three clusters (arms).
	ordersCount = 6
	// turnStretchMax limits a [Turn] to this multiple of Options.Turn, so that a very slow build is rejected quickly.
	turnStretchMax = 2
	// The open loop offers each cluster the fraction openShare of the base's throughput, and 1 to openRateMax
	// operations per second, so that three clusters fit on the host at once. It lasts for at least openOperationsMin.
	openShare, openRateMax, openOperationsMin = 0.05, 400, 30
)

// load describes the closed-loop load of a phase.
type load struct {
	loadgen.Options
	turn  time.Duration
	rates []float64 // earlier throughputs of the baseline build, in operations per second
}

func (r *runner) concurrentLoad() *load {
	o := loadgen.Options{Closed: true, Clients: r.Clients, Timeout: r.Timeout, Workload: r.Workload}
	o.Workload.Preload = false // done once, when the cluster starts
	if d := o.Workload.KeyDist; d != loadgen.KeysSequential && d != loadgen.KeysHashed {
		o.Workload.KeyPrefix = "ab:" // share keys across seeds, so that reads find data
	}
	return &load{Options: o, turn: r.Turn}
}

func (r *runner) serialLoad() *load {
	l := r.concurrentLoad()
	l.Clients = 1
	l.Workload.ReadShare = 0
	return l
}

// size returns the operation count and the time limit for each turn of the next round. The count is a multiple of the
// clients, because their replies can come in waves, and a partial wave would take as long as a whole one.
func (l *load) size() (operations int, limit time.Duration) {
	if len(l.rates) == 0 {
		return math.MaxInt, l.turn
	}
	waves := max(4, int(median(l.rates)*l.turn.Seconds())/l.Clients)
	return waves * l.Clients, turnStretchMax * l.turn
}

// orders returns the order of the arms in each of n rounds. Six consecutive rounds use all six orders.
func (r *runner) orders(n int) [][]int { return turns.Orders(r.random, int(arms), n) }

func (r *runner) phase(ctx context.Context, all clusters, l *load) (p Phase, err error) {
	for _, order := range r.orders(warmupRounds) {
		if _, _, err := r.round(ctx, all, l, order); err != nil {
			return p, err
		}
	}

	before, err := readCounts(ctx, all)
	if err != nil {
		return p, err
	}

	planned := time.Now().Add(time.Duration(r.Rounds*int(arms)) * r.Turn)
	for i, order := range r.orders(r.Rounds) {
		if i > 0 && i%ordersCount == 0 && time.Now().After(planned) {
			break // cut a slow phase short, because a verdict needs several blocks
		}
		if len(r.result.Blocks) > 0 && time.Since(r.began) > r.Budget {
			return p, errBudget
		}
		round, more, err := r.round(ctx, all, l, order)
		if err != nil {
			return p, err
		}
		p.Rounds = append(p.Rounds, round)
		for arm := range arms {
			p.measured[arm] = append(p.measured[arm], more[arm]...)
		}
	}

	after, err := readCounts(ctx, all)
	if err != nil {
		return p, err
	}

	for arm := range arms {
		ok, _ := p.operations(arm)
		if ok == 0 {
			return p, blame(arm, errors.New("all operations of a phase failed"))
		}
		values := map[string]float64{}
		for name, count := range after[arm] {
			if earlier, both := before[arm][name]; both {
				values[name] = (count - earlier) / float64(ok)
			}
		}
		p.Totals[arm].Values = values
	}

	return p, nil
}

// openPhase runs an open loop on all clusters at once. Each cluster is thus observed without a gap, and a disturbance
// of the host reaches all three. The arrivals are independent, because clusters in lockstep would wait for each other.
func (r *runner) openPhase(ctx context.Context, all clusters, concurrent *load, b *Block) error {
	b.Rate = max(1, min(openRateMax, openShare*median(concurrent.rates)))
	length := max(r.Open, time.Duration(openOperationsMin/b.Rate*float64(time.Second)))
	b.Open.Rounds = []Round{{Order: [arms]Arm{Base, Control, New}}}
	seed := r.random.Uint64()
	return all.each(func(arm Arm, c Cluster) (err error) {
		o := concurrent.Options
		o.Closed = false
		o.Schedule = loadgen.SchedulePoisson
		o.Rate = b.Rate
		o.Duration = length
		o.Seed = seed + uint64(arm)
		stop := r.maintain(ctx, c)
		b.Open.Rounds[0].Turns[arm], b.Open.measured[arm], err = runTurn(ctx, c, o, math.MaxInt, length+time.Minute)
		b.Open.Totals[arm].Values = peakMemory(c.PIDs())
		return cmp.Or(err, stop(&b.Open.Totals[arm]))
	})
}

// round gives each running cluster one turn, and returns their operations.
func (r *runner) round(
	ctx context.Context, all clusters, l *load, order []int,
) (round Round, measured [arms][]operation, err error) {
	round.Order, l.Seed = [arms]Arm{Arm(order[0]), Arm(order[1]), Arm(order[2])}, r.random.Uint64()
	operations, limit := l.size()
	_, err = turns.Cycle(order, l.turn, func(i int) (_ turns.CPUClock, err error) {
		arm := Arm(i)
		c := all[i]
		if c == nil {
			return nil, nil
		}
		if round.Turns[arm], measured[arm], err = runTurn(ctx, c, l.Options, operations, limit); err != nil {
			return nil, blame(arm, err)
		}

		if arm != New {
			l.rates = append(l.rates, round.Turns[arm].throughput())
		}
		if l.Clients == 1 { // a single client leaves no background work
			return nil, nil
		}
		return turns.ClockOf(c.PIDs()), nil
	})

	return round, measured, err
}

// readCounts returns the counters of each cluster and of its processes.
func readCounts(ctx context.Context, all clusters) (counts [arms]map[string]float64, err error) {
	err = all.each(func(arm Arm, c Cluster) error {
		counts[arm] = processCounts(c.PIDs())
		counter, ok := c.(Counter)
		if !ok {
			return nil
		}
		own, err := counter.Counts(ctx)
		maps.Copy(counts[arm], own)
		return err
	})
	return counts, err
}

// traceStages records each cluster's latency stages. It ignores errors, because stages do not affect the outcome. If a
// node has exited, the next turn detects it.
func traceStages(ctx context.Context, all clusters, into *Phase) {
	_ = all.each(func(arm Arm, c Cluster) (err error) {
		if tracer, ok := c.(Tracer); ok {
			into.Totals[arm].Stages, err = tracer.Stages(ctx)
		}
		return err
	})
}
