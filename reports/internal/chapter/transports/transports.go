package transports

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Is reports whether the result is a transport benchmark.
func Is(s *model.Study) bool { return len(armsOf(s)) > 0 }

// anyWindow matches any number of in-flight messages. Streaming needs it, because its window depends on the message
// size.
const anyWindow = 0

// point is one load level.
type point struct {
	mode           string
	size, inFlight int
}

// value returns an arm's value in the result's table: the p50 round trip if one message is in flight, and otherwise the
// messages per second.
func (at point) value(s *model.Study, a *model.Arm) result.Value {
	c := cellOf(a, at.mode, at.size, at.inFlight)
	if c == nil {
		return result.Value{}
	}

	key := analysis.Key{Name: metric.ServiceP50, At: analysis.ExchangePoint(at.mode, at.size, c.InFlight)}
	if c.InFlight > 1 {
		key.Name = metric.Throughput
	}
	return lookup.Value(s, a, key)
}

// bandwidth converts an arm's messages per second to bytes.
func (at point) bandwidth(s *model.Study, a *model.Arm) table.Cell {
	if v := at.value(s, a); v.Metric == metric.Throughput {
		return table.Of(format.Mark(v.Bound) + format.Bandwidth(v.Value*float64(at.size)))
	}
	return format.Missing()
}

// Chapter builds the report content for a transport benchmark: round trips, throughput and lane isolation.
func Chapter(s *model.Study) (layout.Chapter, error) {
	c := layout.Chapter{
		Question:  "What does a message between two nodes cost, and does a saturated lane delay heartbeats?",
		Load:      "closed loop between two processes over loopback, without Raft",
		NoCluster: true,
		Method:    method(),
		Limits:    []string{"Loopback has no distance, loss or bandwidth limit."},

		Caveats: layout.Sentences(layout.RankUnfair, bias(s)...),
	}

	var trip, stream point
	if sizes := sizesOf(s, result.ModeEcho); len(sizes) > 0 {
		trip = point{result.ModeEcho, nearest(sizes, 256), flightsOf(s, result.ModeEcho)[0]}
		c.Charts = []page.Block{roundTripBars(s, trip)}
		for _, n := range slices.Compact([]int{trip.inFlight, busyFlight(s)}) {
			c.Tables = append(c.Tables, roundTripTable(s, n))
		}
	}
	if sizes := sizesOf(s, result.ModeStream); len(sizes) > 0 {
		stream = point{result.ModeStream, nearest(sizes, 128<<10), anyWindow}
		c.Tables = append(c.Tables, streamTable(s))
	}

	for _, at := range []point{trip, stream, {result.ModeEcho, trip.size, busyFlight(s)}} {
		for _, a := range armsOf(s) {
			if v := at.value(s, a); v.Value > 0 && !slices.Contains(c.Metrics, analysis.KeyOf(v)) {
				c.Metrics = append(c.Metrics, analysis.KeyOf(v))
			}
		}
	}
	if len(s.Arms) == 1 {
		describeArm(s, &c, trip, stream)
	}

	addHeartbeats(s, &c)
	c.Charts = append(c.Charts, heartbeatFigure(s))
	bySizes := []page.Block{roundTripFigure(s), throughputFigure(s), cpuFigure(s)}
	c.Sections = []page.Section{
		{ID: "costs", Title: "Cost per message", Blocks: append(bySizes, costs(s)...)},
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

// describeArm sets the title and the key numbers of a single arm.
func describeArm(s *model.Study, c *layout.Chapter, trip, stream point) {
	size := format.Size(trip.size)
	switch v := trip.value(s, s.Arms[0]); v.Metric {
	case metric.ServiceP50:
		c.Title = "a round trip of " + size + " takes " + format.Stated(v)
		c.Numbers = []page.Number{lookup.Number("p50 round trip, "+size, v)}
	case metric.Throughput:
		c.Title = fmt.Sprintf("with %d in flight, round trips of %s reach %s", trip.inFlight, size, format.Stated(v))
	}

	if cell := stream.bandwidth(s, s.Arms[0]); !cell.Blank {
		name := "One-way throughput, " + format.Size(stream.size) + " messages"
		v := stream.value(s, s.Arms[0])
		legend := format.LegendOf(v)
		remark := ""
		if v.UndisturbedDiffers() {
			remark = " (undisturbed: " + format.Bandwidth(v.Undisturbed*float64(stream.size)) + ")"
		}
		c.Numbers = append(c.Numbers, page.Number{Name: name, Value: "*" + cell.Text + "*" + remark, Legend: legend})
	}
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
	}, format.Duration)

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
		"A point of a run is disturbed if other programs used more than a fifth of the CPUs. The result is invalid if a " +
			"message was lost, or if more than a tenth of a transport's points or a third of a point's runs are disturbed.",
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
