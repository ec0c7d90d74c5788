package capacity

import (
	"cmp"
	"slices"
	"sync"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// reachedShare is the share of the capacity from which the throughput has leveled off.
const reachedShare = 0.8

// throughput is the rate of one number of clients.
type throughput struct {
	clients int
	perS    float64
}

// stillRises reports whether the level with the most clients is below reachedShare of the capacity. The latency of a
// closed loop is about a constant plus clients/capacity, so the two highest levels estimate the capacity. With four
// times the clients, the throughput still rises if it grew by more than 60%. One level cannot show that it does not.
func stillRises(levels []throughput) bool {
	if len(levels) < 2 {
		return true
	}

	sorted := slices.SortedFunc(slices.Values(levels), func(a, b throughput) int { return b.clients - a.clients })
	high := sorted[0]
	low := sorted[1]
	latency := func(t throughput) float64 { return float64(t.clients) / t.perS }
	secondsPerOp := (latency(high) - latency(low)) / float64(high.clients-low.clients)
	return high.perS*secondsPerOp < reachedShare
}

// growth decides which of the levels of capacity.clients_max are measured. The first run to reach a level decides, so
// that all arms and rounds have the same levels. It is safe for concurrent use.
type growth struct {
	mu      sync.Mutex
	fastest []throughput // by level, the maximum over the runs so far
	// decided is complete once a run has finished, so a checkpoint does not need the throughputs behind it.
	decided []decision
}

// decision says whether a level is measured.
type decision struct {
	Level    int
	Included bool
}

// observe records the throughput of a run at a level, counted from 0.
func (g *growth) observe(level int, t throughput) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if level >= len(g.fastest) {
		g.fastest = append(g.fastest, t)
	} else if t.perS > g.fastest[level].perS {
		g.fastest[level] = t
	}
}

// includes reports whether to measure a level. The caller has measured all earlier ones.
func (g *growth) includes(level int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	if i := slices.IndexFunc(g.decided, func(d decision) bool { return d.Level == level }); i >= 0 {
		return g.decided[i].Included
	}

	included := stillRises(g.fastest)
	g.decided = append(g.decided, decision{Level: level, Included: included})
	return included
}

// concurrencyLimit returns a warning if more clients may reach a higher throughput. fastestUs is the minimum service
// time, by which it judges a single level.
func concurrencyLimit(points []result.ClosedPoint, fastestUs float64) []result.Finding {
	if len(points) == 0 {
		return nil
	}

	var levels []throughput
	for _, p := range points {
		levels = append(levels, throughput{p.Proposers, p.PerS})
	}

	top := slices.MaxFunc(points, func(a, b result.ClosedPoint) int { return cmp.Compare(a.Proposers, b.Proposers) })
	ratio := top.P50Us / max(1, fastestUs)
	if top.N == 0 || !stillRises(levels) || (len(levels) == 1 && ratio >= finding.QueueingMin) {
		return nil
	}

	values := finding.Values{"clients": top.Proposers, "ratio": ratio}
	if len(levels) > 1 {
		values[finding.Detail] = "the throughput had not leveled off"
	}
	return []result.Finding{result.NewFinding(finding.ConcurrencyLimit, 0, values)}
}
