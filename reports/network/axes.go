package network

import (
	"slices"

	"github.com/raftmark/raftmark/reports/plot"
)

// axes holds the heat map's round-trip times and loss rates, in ascending order.
type axes struct{ rtts, losses []float64 }

// single reports whether there is only one network.
func (a axes) single() bool { return len(a.rtts)*len(a.losses) == 1 }

func axesOf(cells []*cell) axes {
	var a axes
	for _, c := range cells {
		a.rtts, a.losses = append(a.rtts, c.rttUs), append(a.losses, c.loss)
	}
	slices.Sort(a.rtts)
	slices.Sort(a.losses)
	return axes{slices.Compact(a.rtts), slices.Compact(a.losses)}
}

func (a axes) options(name, title string) plot.ConfigOptions {
	o := plot.ConfigOptions{
		Name:   name,
		Title:  title,
		Across: plot.ConfigAxis{Key: "round_trip_ms", Words: "round-trip time between nodes"},
		Up:     plot.ConfigAxis{Key: "loss_percent", Words: "packet loss"},
	}
	for _, rtt := range a.rtts {
		o.Across.Values = append(o.Across.Values, milliseconds(rtt))
	}
	for _, loss := range a.losses {
		o.Up.Values = append(o.Up.Values, percent(loss))
	}
	return o
}
