package network

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	codes "github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// methodSection returns the section on how the study was measured and how to reproduce it, with the given rules.
func (s *Study) methodSection(rules ...string) page.Section {
	first := s.cells[0].Study
	environment := layout.EnvironmentSection(first)
	again := layout.ReproduceSection(first)
	again.Blocks = append(again.Blocks[:2:2], page.Paragraph("`raftmark report DIR` renders this page again from the "+
		"study's directory, byte for byte. Finished networks are not measured again."))

	items := append([]string{
		"Each node and the clients run in their own network namespace on one machine, with the kernel's TCP. An " +
			"emulator delays each packet by half the round trip, and drops packets at random.",
	}, rules...)
	if again := s.again(); len(again) > 0 {
		items = append(items, "Runs in which the load generator or the network emulator was late were discarded and "+
			"repeated: "+format.Listed(again)+".")
	}

	return page.Section{
		ID:       "method",
		Title:    "Method",
		Blocks:   []page.Block{page.List{Items: items}, page.Table{Table: s.wires()}},
		Sections: []page.Section{again, environment},
	}
}

// load describes the load and the Raft timers of the first network.
func (s *Study) load() string {
	config := s.of(s.payload)[0].stacks[0].Config
	text := ""
	if rate, ok := model.Flatten(config)["load.rate"].(string); ok {
		text = fmt.Sprintf(" Clients write values of %s at %s, in an open loop.",
			format.Size(int(s.payload)), rate)
	}
	heartbeat := model.Heartbeat(config)
	low := model.ElectionMin(config)
	high := model.ElectionMax(config)
	if heartbeat > 0 && low > 0 && high > 0 {
		text += fmt.Sprintf(" The heartbeat interval is %g ms, and the election timeout %g to %g ms. Both grow on "+
			"slower networks.", heartbeat, low, high)
	}
	return text
}

// again lists, for each transport configuration, how many runs were discarded and repeated.
func (s *Study) again() (all []string) {
	counts := map[string]int{}
	for _, c := range s.cells {
		for _, f := range c.Summary.Findings {
			if f.Code == codes.MeasuredAgain {
				counts[strings.TrimPrefix(f.Arm, stacks.ArmPrefix)]++
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		all = append(all, fmt.Sprintf("%d with %s", counts[name], s.nameOf(name)))
	}
	return all
}

// builds returns the distinct raftmark commits or versions that were used for the measurements.
func (s *Study) builds() []string {
	var all []string
	for _, c := range s.cells {
		build := c.Manifest.Version
		if len(c.Manifest.Commit) >= 7 {
			build = c.Manifest.Commit[:7]
		}
		if !slices.Contains(all, build) {
			all = append(all, build)
		}
	}
	return all
}

// wires returns the table of the network emulator's measurements.
func (s *Study) wires() *table.Table {
	t := format.Table(
		"The network emulator: idle round-trip time, packets dropped at random, and the p99 of its delivery lag.",
		1, "network", "round trip", "packets", "lost", "lag")
	for _, c := range s.cells {
		var trips, late []float64
		var packets, lost int64
		for _, st := range c.stacks {
			for _, n := range st.Network {
				if n.RTTUs.P50 != nil {
					trips = append(trips, *n.RTTUs.P50)
				}
				late = append(late, n.LateUs.P99)
				packets = packets + n.Packets + n.LostByChance
				lost += n.LostByChance
			}
		}

		if packets == 0 {
			continue
		}

		roundTrip := format.Missing()
		if us := model.Median(trips); us != nil {
			roundTrip = format.TimeCell(*us)
		}

		t.Add(table.Of(s.called(c)), roundTrip, format.Count(packets),
			table.Ofn("%.2f%%", 100*float64(lost)/float64(packets)), format.Over(late, format.Duration))
	}

	return t
}
