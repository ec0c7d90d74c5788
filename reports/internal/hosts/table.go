package hosts

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// Table returns one row per node, with its host's calibration and the properties that differ between hosts. The caption
// lists the properties that all hosts share.
func (h *Hosts) Table() *table.Table {
	t := format.Table("", 2, "node", "host")
	if len(h.All) == 0 {
		return t
	}

	var own []trait
	var same []string
	for _, trait := range traits() {
		if !h.alike(trait) {
			own = append(own, trait)
			t.Columns = append(t.Columns, table.Column{Name: trait.name, Text: true})
		} else if trait.kind != Program { // identical binaries are expected, so do not list them
			same = append(same, trait.name+" "+trait.of(&h.All[0]))
		}
	}

	for _, name := range []string{"fsync p50", "round trip p50", "clock within"} {
		t.Columns = append(t.Columns, table.Column{Name: name})
	}
	t.Caption = "The hosts of the nodes before the run. Round trips and clock bounds are relative to the load generator."
	if len(same) > 0 {
		t.Caption += " All have: " + strings.Join(same, "; ") + "."
	}

	for i := range h.All {
		host := &h.All[i]
		cells := []table.Cell{table.Of(fmt.Sprint(host.Node)), table.Of(host.Name)}
		for _, trait := range own {
			cells = append(cells, table.Of(trait.of(host)))
		}
		t.Add(append(cells, format.P50(host.FsyncUs), format.P50(host.RoundTripUs), format.TimeCell(host.ClockBoundUs))...)
	}
	return t
}

// UsageTable returns one row per host, with the mean use of its CPUs and network, and its bandwidth to the load. It is
// empty if no host was observed.
func (h *Hosts) UsageTable() *table.Table {
	t := format.Table("Mean use of each host during the measurements. CPU: by its node or the load, and by processes "+
		"outside the benchmark. Bandwidth: of one TCP connection, before the run.", 1,
		"host", "CPU", "other CPU", "received", "sent", "bandwidth from load", "bandwidth to load")
	for _, host := range h.withClients() {
		if u := host.Usage; u != nil {
			t.Add(table.Of(placeName(host)), table.Ofn("%.0f%%", u.CPUPercent), table.Ofn("%.0f%%", u.OthersPercent),
				bitRate(u.ReceivedBitsPerS), bitRate(u.SentBitsPerS), bitRate(host.FromLoadBitsPerS),
				bitRate(host.ToLoadBitsPerS))
		}
	}
	return t
}

// bitRate formats a rate, of which 0 is unknown.
func bitRate(perS float64) table.Cell {
	switch {
	case perS == 0:
		return format.Absent("–")
	case perS < 999.5e6:
		return table.Ofn("%.3g Mbit/s", perS/1e6)
	}
	return table.Ofn("%.3g Gbit/s", perS/1e9)
}
