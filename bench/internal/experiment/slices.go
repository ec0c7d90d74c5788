package experiment

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

const (
	// A slice follows a lead-in, whose load is not counted: caches are cold after a pause, and TCP restarts with a small
	// congestion window. A lead-in lasts for leadLatencies times the highest median latency, within the bounds.
	leadLatencies, leadMin, leadMax = 8, 10 * time.Millisecond, 2 * time.Second
	// sliceLeads is the length of a slice in lead-ins.
	sliceLeads = 12
	// Paused clusters whose lead-in is at most shortLeadMax get slices of shortSliceLeads, because a shared host changes
	// its speed within 200 ms. A higher latency may belong to a queue, which needs a longer slice to show its growth.
	shortSliceLeads, shortLeadMax = 4, 80 * time.Millisecond
	// idleMax bounds the wait for a cluster's background work after each turn.
	idleMax = time.Second
	// backgroundMax is the fraction of its measured time for which a cluster may work between its turns. That work does
	// not compete with the cluster's load, as it would in a whole run.
	backgroundMax = 0.1
)

// Load is the load of one run that takes turns with others. Its cluster is idle or paused between the calls.
type Load struct {
	// Length is the time to measure, in all slices together.
	Length time.Duration
	// CPU, if set, shows the cluster's background work.
	CPU turns.CPUClock
	// Cluster, if set, can be paused between its turns. That happens only if all loads of the round allow it, because
	// an idle cluster slows the others down.
	Cluster turns.Pausable
	// WarmUp takes the first turn. It returns the median latency, or the time between two requests if that is more
	// relevant.
	WarmUp func() (time.Duration, error)
	// Slice takes a turn, and returns the time that it measured. That exceeds length if the cluster had a backlog.
	Slice func(lead, length time.Duration) (time.Duration, error)
	// Review, if set, is called after the last slice. It returns the latency as WarmUp does, and for each slice the
	// factor by which the latency changed within it.
	Review func() (latency time.Duration, trends []float64)

	history *sliceHistory
	trials  *Trials // if set, they replace the warm-up and the slices
}

// sliceHistory is what an arm's rounds in slices have shown.
type sliceHistory struct {
	Latency time.Duration // the minimum of the rounds; 0 if unknown
	Trends  []float64

	Fallbacks int // consecutive changes to whole runs
	ResumeAt  int // the first round after the current whole runs
}

// warm returns the latency by which to size the slices. A cold cluster or a busy host raises that of a warm-up.
func (h *sliceHistory) warm(latency time.Duration) time.Duration {
	return min(latency, cmp.Or(h.Latency, latency))
}

// A trend within slices is material if the median latency changes by a factor of trendMin, in the same direction in at
// least the fraction trendAgreement of at least trendSlicesMin slices. Only the latest trendSlicesMax count.
const (
	trendMin, trendAgreement       = 1.25, 0.75
	trendSlicesMin, trendSlicesMax = 8, 64
)

// trend returns the typical change of the latency within the slices of all rounds if it is material, or else 0.
func (h *sliceHistory) trend() float64 {
	sorted := slices.Sorted(slices.Values(h.Trends))
	if len(sorted) < trendSlicesMin {
		return 0
	}

	ratio := stats.Median(sorted)
	agree := 0.0
	for _, one := range sorted {
		if one > 1 == (ratio > 1) {
			agree++
		}
	}

	if max(ratio, 1/ratio) < trendMin || agree < trendAgreement*float64(len(sorted)) {
		return 0
	}
	return ratio
}

// review adds a finished load to its history, and verifies that the latency does not depend on the position within a
// slice.
func (l Load) review() error {
	if l.Review == nil {
		return nil
	}
	h := l.history
	latency, trends := l.Review()
	h.Latency = h.warm(latency)
	h.Trends = append(h.Trends, trends...)
	h.Trends = h.Trends[max(0, len(h.Trends)-trendSlicesMax):]
	if ratio := h.trend(); ratio != 0 {
		why := fmt.Sprintf("the median latency at the end of a slice was %.2g times that at its start", ratio)
		return &MisleadingError{Why: why}
	}
	return nil
}

// MisleadingError is returned by the functions of a [Load] if slices would change what is measured.
type MisleadingError struct {
	Why     string
	Stalled bool // the cluster stalled or failed, which the repeated round may not show
}

// Error implements error.
func (m *MisleadingError) Error() string { return m.Why }

// slicing describes the turns of a round.
type slicing struct {
	slice, lead time.Duration
	paused      bool // the clusters were paused between their turns
}

// sliceMin returns the minimum length of a slice.
func (s slicing) sliceMin() time.Duration {
	if s.paused && s.lead <= shortLeadMax {
		return shortSliceLeads * s.lead
	}
	return sliceLeads * s.lead
}

// values returns the values of the finding that records the slices.
func (s slicing) values() finding.Values {
	values := finding.Values{"slice_ms": s.slice, "lead_ms": s.lead}
	if s.paused {
		values[finding.Paused] = true
		values[finding.Detail] = "the waiting clusters were paused with SIGSTOP"
	}
	return values
}

// pausable returns the clusters of the loads, or nil unless all of them can be paused.
func pausable(loads []Load) (clusters []turns.Pausable) {
	for _, l := range loads {
		if l.Cluster == nil {
			return nil
		}
		clusters = append(clusters, l.Cluster)
	}
	return clusters
}

// takeTurns warms the loads up, and measures them in interleaved slices. After an error, failed is the index of the
// load that caused it.
func takeTurns(random *rand.Rand, loads []Load) (s slicing, failed int, err error) {
	var length time.Duration
	var slowest int
	s.lead = leadMin

	clusters := pausable(loads)
	s.paused = clusters != nil
	waiting := turns.NewWaiting(clusters)
	defer waiting.ResumeAll()

	// beginTurn returns the clock of the background work to wait for after the turn. The work of a paused cluster
	// continues in its own next turn instead.
	beginTurn := func(i int) turns.CPUClock {
		if !s.paused {
			return loads[i].CPU
		}
		time.Sleep(s.lead / leadLatencies) // a node outside of the last quorum may be syncing, and would look slow
		waiting.RunOnly(i)
		return nil
	}

	_, err = turns.Cycle(turns.Orders(random, len(loads), 1)[0], idleMax, func(i int) (turns.CPUClock, error) {
		cpu := beginTurn(i)
		latency, err := loads[i].WarmUp()
		failed = i
		length = max(length, loads[i].Length)
		if lead := leadLatencies * loads[i].history.warm(latency); lead > s.lead {
			s.lead = lead
			slowest = i
		}
		return cpu, err
	})
	if err != nil {
		return s, failed, err
	}

	if s.lead > leadMax {
		return s, slowest, &MisleadingError{Why: fmt.Sprintf("a lead-in would take more than %v", leadMax)}
	}

	cycles := max(1, length/s.sliceMin())
	s.slice = length / cycles
	measured := make([]time.Duration, len(loads))
	background := make([]time.Duration, len(loads))
	for cycle, order := range turns.Orders(random, len(loads), int(cycles)) {
		busy, err := turns.Cycle(order, idleMax, func(i int) (turns.CPUClock, error) {
			due := loads[i].Length - loads[i].Length/cycles*(cycles-1-time.Duration(cycle)) - measured[i]
			if due <= 0 { // a backlog has extended an earlier slice
				return nil, nil
			}
			cpu := beginTurn(i)
			took, err := loads[i].Slice(s.lead, due)
			failed = i
			measured[i] += took
			return cpu, err
		})
		if err != nil {
			return s, failed, err
		}

		for i, l := range loads {
			background[i] += busy[i]
			if cycles > 1 && background[i].Seconds() > backgroundMax*l.Length.Seconds() {
				why := fmt.Sprintf("the cluster kept working between its slices, for %v after %v of load",
					background[i].Round(time.Millisecond), measured[i].Round(time.Millisecond))
				return s, i, &MisleadingError{Why: why}
			}
		}
	}

	waiting.ResumeAll()
	for i, l := range loads {
		if err := l.review(); err != nil {
			return s, i, err
		}
	}
	return s, 0, nil
}
