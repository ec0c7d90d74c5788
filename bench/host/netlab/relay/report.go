package relay

import (
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/internal/stats"
)

// Report holds the packet statistics since the relay started, or for an interval; see [Report.Sub].
type Report struct {
	All   Traffic       `json:"all"`
	Pairs []PairTraffic `json:"pairs"` // in device order, by sender and then receiver; omits pairs without traffic
	// Strange counts packets that were not IPv4 or not addressed to an emulated host. No other counter includes them.
	Strange Count `json:"strange"`
	// Lateness is the time from a packet's scheduled delivery to its actual delivery, on links with a delay. It excludes
	// the time before the relay read the packet.
	Lateness Lateness `json:"lateness"`
	// CPU is the CPU time of the relay process.
	CPU time.Duration `json:"cpu_ns"`
}

// PairTraffic is the traffic from one host to another.
type PairTraffic struct {
	Way
	Traffic
}

// Traffic counts packets by outcome. Each packet is counted once, and packets in flight are not counted yet.
type Traffic struct {
	Passed  Count `json:"passed"`
	Chance  Count `json:"lost_by_chance"`     // see Channel.Loss
	Queue   Count `json:"lost_to_full_queue"` // see Channel.Queue
	Cut     Count `json:"lost_to_cut"`
	Room    Count `json:"lost_for_room"`   // the relay's buffers were full; see PacketsMax, BytesMax
	Refused Count `json:"lost_as_refused"` // the receiver's device rejected the packet
}

// Count is a number of IP packets and their total size, including headers.
type Count struct {
	Packets int64 `json:"packets"`
	Bytes   int64 `json:"bytes"`
}

func (c *Count) add(size int) { c.Packets++; c.Bytes += int64(size) }

func (c Count) plus(sign int64, other Count) Count {
	return Count{c.Packets + sign*other.Packets, c.Bytes + sign*other.Bytes}
}

func (t Traffic) plus(sign int64, other Traffic) Traffic {
	return Traffic{
		Passed:  t.Passed.plus(sign, other.Passed),
		Chance:  t.Chance.plus(sign, other.Chance),
		Queue:   t.Queue.plus(sign, other.Queue),
		Cut:     t.Cut.plus(sign, other.Cut),
		Room:    t.Room.plus(sign, other.Room),
		Refused: t.Refused.plus(sign, other.Refused),
	}
}

// Lateness is a distribution in microseconds, accurate to 1%. All fields are 0 if there were no packets.
type Lateness struct {
	P50 float64 `json:"p50_us"`
	P99 float64 `json:"p99_us"`
	Max float64 `json:"max_us"`
	// Counts is the underlying histogram, which Sub needs.
	Counts []int64 `json:"counts,omitempty"`
}

// latenessMax is the histogram's maximum. Larger values are clamped to it.
const latenessMax = 10 * time.Second

func newLatenessHistogram() *hdrhistogram.Histogram {
	const tenth = int64(100 * time.Nanosecond)
	return hdrhistogram.New(tenth, int64(latenessMax), 2)
}

// trimZeros returns counts without its trailing zeros.
func trimZeros(counts []int64) []int64 {
	for len(counts) > 0 && counts[len(counts)-1] == 0 {
		counts = counts[:len(counts)-1]
	}
	return counts
}

func histogramOf(counts []int64) *hdrhistogram.Histogram {
	all := newLatenessHistogram().Export()
	copy(all.Counts, counts)
	return hdrhistogram.Import(all)
}

// At returns the quantile q in microseconds.
func (l Lateness) At(q float64) float64 {
	if len(l.Counts) == 0 {
		return 0
	}
	return stats.InHistogram(histogramOf(l.Counts), q) / float64(time.Microsecond)
}

func latenessOf(counts []int64) Lateness {
	h := histogramOf(counts)
	l := Lateness{Counts: trimZeros(counts)}
	if h.TotalCount() > 0 {
		us := func(ns float64) float64 { return ns / float64(time.Microsecond) }
		l.P50, l.P99 = us(stats.InHistogram(h, 0.5)), us(stats.InHistogram(h, 0.99))
		l.Max = us(float64(h.Max()))
	}
	return l
}

// Sub returns the difference from an earlier report of the same relay.
func (r Report) Sub(earlier Report) Report {
	r.All = r.All.plus(-1, earlier.All)
	r.Strange = r.Strange.plus(-1, earlier.Strange)
	r.CPU -= earlier.CPU
	before := make(map[Way]Traffic, len(earlier.Pairs))
	for _, p := range earlier.Pairs {
		before[p.Way] = p.Traffic
	}

	var pairs []PairTraffic
	for _, p := range r.Pairs {
		p.Traffic = p.Traffic.plus(-1, before[p.Way])
		if p.Traffic != (Traffic{}) {
			pairs = append(pairs, p)
		}
	}

	r.Pairs = pairs
	counts := slices.Clone(r.Lateness.Counts)
	for i, n := range earlier.Lateness.Counts {
		counts[i] -= n
	}

	r.Lateness = latenessOf(counts)
	return r
}
