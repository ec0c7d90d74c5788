package layout

import (
	"fmt"
	"reflect"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// Topology returns the hosts of a result, or else the places that all its arms share, or nil. It has the links'
// conditions only if the arms share those too.
func Topology(s *model.Study) *result.Topology {
	if t := s.Hosts.Topology(); t != nil {
		return t
	}

	arms := s.Stored().Arms
	if len(arms) == 0 {
		return nil
	}

	shared := arms[0].Topology
	for _, a := range arms {
		if !reflect.DeepEqual(withoutLinks(a.Topology), withoutLinks(shared)) {
			return nil
		}
		if !reflect.DeepEqual(a.Topology, shared) {
			shared = withoutLinks(shared)
		}
	}
	return shared
}

func withoutLinks(t *result.Topology) *result.Topology {
	if t == nil {
		return nil
	}
	plain := *t
	plain.Links = nil
	return &plain
}

// RoundTrips returns the table of the round trips between the places. It is empty if t is nil.
func RoundTrips(t *result.Topology) *table.Table {
	trips := format.Table("Emulated round trips.", 1, "round trip", "nodes")
	if t == nil {
		return trips
	}
	if t.Measured {
		trips.Caption = "Round trips between the hosts, measured before the run."
	}
	if t.ClientPlaces()[0].Name == "" {
		trips.Caption += " The clients are next to every node."
	}
	if len(t.Links) > 0 {
		trips.Caption += " " + linksSentences(t)
	}

	for _, from := range t.Places {
		trips.Columns = append(trips.Columns, table.Column{Name: from.Name})
		cells := []table.Cell{table.Of(placeLabel(t, from.Name)), format.Count(len(from.Nodes))}
		for i, to := range t.Places {
			cell := format.Absent("–")
			if i < len(from.RoundTripsUs) && (from.RoundTripsUs[i] > 0 || to.Name != from.Name) {
				cell = roundTripCell(from.RoundTripsUs[i], t.Measured)
			}
			cells = append(cells, cell)
		}
		trips.Add(cells...)
	}
	return trips
}

// placeLabel adds to the name of a place whether the clients are there.
func placeLabel(t *result.Topology, place string) string {
	for _, clients := range t.ClientShares {
		if clients.Name == place {
			return place + " (" + format.Percent(clients.Share) + " of clients)"
		}
	}
	if place == t.Clients && place != "clients" {
		return place + " (clients)"
	}
	return place
}

// roundTripCell keeps a configured round trip as it was typed.
func roundTripCell(us float64, measured bool) table.Cell {
	if measured {
		return format.TimeCell(us)
	}
	return table.Of(fmt.Sprintf("%g ms", us/1000))
}
