package transports

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/effects"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// Is reports whether the result is a transport benchmark.
func Is(s *model.Study) bool { return len(armsOf(s)) > 0 }

// anyWindow matches any number of in-flight messages. Streaming needs it, because its window depends on the message
// size.
const anyWindow = 0

// statistic extracts one statistic from a measurement.
type statistic func(*result.ExchangeCell) result.Median

func roundTrip(c *result.ExchangeCell) result.Median { return c.P50Us }
func bandwidth(c *result.ExchangeCell) result.Median { return c.BytesPerS }

// Chapter builds the report content for a transport benchmark: round trips, throughput and lane isolation.
func Chapter(s *model.Study) (layout.Chapter, error) {
	c := layout.Chapter{
		Question:  "What does a message between two nodes cost, and does a saturated lane delay heartbeats?",
		Load:      "closed loop between two processes over loopback, without Raft",
		NoCluster: true,
		Method:    method(),
		Limits:    []string{"Loopback has no distance, loss or bandwidth limit."},
	}
	c.Caveats = layout.Sentences(layout.RankUnfair, bias(s)...)

	medians := func(mode string, size, inFlight int, of statistic, format func(float64) string) model.Values {
		return s.Values(func(a *model.Arm) *float64 {
			if cell := cellOf(a, mode, size, inFlight); cell != nil {
				return of(cell).Median
			}
			return nil
		}, format)
	}

	trips := keysOf(s, metric.ServiceP50, result.ModeEcho, 1)
	rates := keysOf(s, metric.Throughput, result.ModeStream, anyWindow)
	c.Metrics = slices.Concat(across(trips), across(rates))
	if sizes := sizesOf(s, result.ModeEcho); len(sizes) > 0 {
		size := nearest(sizes, 256)
		n := flightsOf(s, result.ModeEcho)[0]
		values := medians(result.ModeEcho, size, n, roundTrip, format.Time)
		if len(values) > 0 {
			c.Title = "a round trip of " + format.Size(size) + " takes " + s.Range(values)
		}
		if len(values) > 0 && n > 1 {
			c.Title += fmt.Sprintf(" with %d in flight", n)
		}

		c.Numbers = []page.Number{s.Number("p50 round trip, "+format.Size(size), values)}
		c.Charts = []page.Block{roundTripBars(s, size, n)}
		for _, n := range slices.Compact([]int{n, busyFlight(s)}) {
			c.Tables = append(c.Tables, bySize(s, fmt.Sprintf("p50 round trip with %d in flight", n), result.ModeEcho, n,
				roundTrip, format.Duration))
		}
	}

	if sizes := sizesOf(s, result.ModeStream); len(sizes) > 0 {
		size := nearest(sizes, 128<<10)
		c.Numbers = append(c.Numbers, s.Number("One-way throughput, "+format.Size(size)+" messages",
			medians(result.ModeStream, size, anyWindow, bandwidth, format.Bandwidth)))
		c.Tables = append(c.Tables, bySize(s, "One-way throughput", result.ModeStream, anyWindow, bandwidth,
			format.Bandwidth))
	}

	addHeartbeats(s, &c)
	c.Charts = append(c.Charts, effects.Of(s, c.Metrics).ByLoad(trips, rates), heartbeatFigure(s), throughputFigure(s))
	c.Sections = []page.Section{
		{ID: "costs", Title: "Cost per message", Blocks: append([]page.Block{roundTripFigure(s), cpuFigure(s)}, costs(s)...)},
		{ID: "connections", Title: "Connections", Blocks: layout.Tables(connectTable(s), settingsTable(s))},
	}
	return c, nil
}

// busyFlight returns the number of in-flight messages that represents a busy lane: the largest measured value up to 64.
func busyFlight(s *model.Study) (busy int) {
	for _, n := range flightsOf(s, result.ModeEcho) {
		if n <= 64 || busy == 0 {
			busy = n
		}
	}
	return busy
}

// keysOf returns the key of the named metric for each message size in a mode.
func keysOf(s *model.Study, name, mode string, inFlight int) (keys []analysis.Key) {
	for _, size := range sizesOf(s, mode) {
		if c := cellOf(armsOf(s)[0], mode, size, inFlight); c != nil {
			keys = append(keys, analysis.Key{Name: name, At: analysis.ExchangePoint(mode, size, c.InFlight)})
		}
	}
	return keys
}

// across returns the key that aggregates a metric over all load levels. It returns keys unchanged if there are fewer
// than two.
func across(keys []analysis.Key) []analysis.Key {
	if len(keys) < 2 {
		return keys
	}
	return []analysis.Key{{Name: keys[0].Name, At: analysis.AllPoints}}
}

// addHeartbeats adds each arm's maximum heartbeat latency under a saturated lane, and states whether it met the limit.
func addHeartbeats(s *model.Study, c *layout.Chapter) {
	limit := 0.0
	decided := true
	exceeded := false
	slowest := s.Values(func(a *model.Arm) (worst *float64) {
		for _, background := range []string{result.BesideAppend, result.BesideSnapshot} {
			if h := delayOf(a, background); h != nil && h.FromDueUs.Max != nil {
				worst = new(max(*cmp.Or(worst, new(0.0)), *h.FromDueUs.Max))
				limit = h.BoundUs
				decided, exceeded = decided && h.Held != nil, exceeded || (h.Held != nil && !*h.Held)
			}
		}
		return worst
	}, format.Time)

	c.Tables = append(c.Tables, heartbeatTable(s))
	c.Numbers = append(c.Numbers, s.Number("Slowest heartbeat under a saturated lane", slowest))
	if exceeded {
		c.Caveats = append(c.Caveats, layout.CaveatsOf(layout.RankFailure,
			"While another lane is saturated, heartbeats EXCEED the limit of "+format.Time(limit)+".")...)
	} else if decided && len(slowest) > 0 {
		c.Lead = []string{"While another lane is saturated, all heartbeats stay within the limit of " +
			format.Time(limit) + "."}
	}
}

func method() []string {
	return []string{
		"Two processes open the transport as a node does, and the receiver replies immediately. A fixed number of messages " +
			"is in flight, so round trips are service times. A stream keeps 8 MiB or 1024 messages in flight.",
		"Each point is measured on one transport after the other, in alternating order. Each run has new processes.",
		"Heartbeats follow a fixed schedule. The background traffic is 8 MiB of appends in 1 MiB messages, or 2 MiB of a " +
			"snapshot in 256 KiB chunks. The limit applies from a heartbeat's intended start to its reply.",
		"A point of a run is excluded if other programs used more than a fifth of the CPUs. The result is invalid if a " +
			"message was lost, or if more than a tenth of a transport's points or a third of a point's runs are excluded.",
	}
}

// bias returns cautions about aspects of the setup that favor one transport.
func bias(s *model.Study) []string {
	var parts []string
	for _, a := range armsOf(s) {
		if a.Exchange.Ledger.TLS == "" {
			parts = append(parts, format.Arm(a.Label)+" is not encrypted.")
		}
		if a.Settings()["transport"] == "quic" {
			parts = append(parts, "Loopback favors TCP, which uses segments of up to 64 KiB there, while QUIC uses "+
				"Ethernet-sized packets.")
		}
	}
	return parts
}

// armsOf returns the arms that contain transport measurements.
func armsOf(s *model.Study) []*model.Arm {
	var arms []*model.Arm
	for _, a := range s.Arms {
		if a.Exchange != nil {
			arms = append(arms, a)
		}
	}
	return arms
}

// cellOf returns an arm's measurement for the given mode, size and in-flight count, or nil if there is none.
func cellOf(a *model.Arm, mode string, size, inFlight int) *result.ExchangeCell {
	for i := 0; a.Exchange != nil && i < len(a.Exchange.Cells); i++ {
		c := &a.Exchange.Cells[i]
		if c.Mode == mode && c.SizeBytes == size && (inFlight == anyWindow || c.InFlight == inFlight) && c.Skipped == "" {
			return c
		}
	}
	return nil
}

// sizesOf returns the message sizes that any arm measured in a mode, sorted. flightsOf does the same for in-flight
// counts.
func sizesOf(s *model.Study, mode string) []int {
	return distinct(s, mode, func(c *result.ExchangeCell) int { return c.SizeBytes })
}

func flightsOf(s *model.Study, mode string) []int {
	return distinct(s, mode, func(c *result.ExchangeCell) int { return c.InFlight })
}

func distinct(s *model.Study, mode string, of func(*result.ExchangeCell) int) []int {
	var values []int
	for _, a := range armsOf(s) {
		for i := range a.Exchange.Cells {
			c := &a.Exchange.Cells[i]
			if c.Mode == mode && !slices.Contains(values, of(c)) {
				values = append(values, of(c))
			}
		}
	}
	slices.Sort(values)
	return values
}

// nearest returns the value closest to want.
func nearest(values []int, want int) int {
	distance := func(n int) int { return max(n, want) - min(n, want) }
	return slices.MinFunc(values, func(a, b int) int { return cmp.Compare(distance(a), distance(b)) })
}

func delayOf(a *model.Arm, beside string) *result.LaneDelay {
	for i := 0; a.Exchange != nil && i < len(a.Exchange.Heartbeats); i++ {
		if a.Exchange.Heartbeats[i].Beside == beside {
			return &a.Exchange.Heartbeats[i]
		}
	}
	return nil
}
