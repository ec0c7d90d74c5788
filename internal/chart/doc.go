// Package chart draws charts from three primitives, which compute the ranges, ticks, legends and layout:
//
//	Lines   lines, dots, bands and boxes against two numeric axes
//	Rows    dots, intervals and bars in labelled rows, along one numeric axis
//	Grid    shaded cells over two settings
//
// A primitive draws on a [Sheet], and a [Figure] may combine several. [Data] holds the figure's CSV rows and its
// alternative text, which [Lines.Figure] derives from the series:
//
//	s := chart.Series{Style: chart.Style{Label: "tcp"}}
//	s.Add(1000, 420)
//	s.Add(2000, 610)
//	figure := chart.Lines{
//		X:      chart.Axis{Label: "ops/s", Unit: chart.Count},
//		Y:      chart.Axis{Label: "p99 (log)", Unit: chart.Microseconds, Log: true},
//		Panels: []chart.Panel{{Series: []chart.Series{s}}},
//	}.Figure("p99", "p99 by load", "One line per arm.", "arm", "ops_per_s")
//
// A new chart belongs to the package that has its data, and needs no constructor in reports/plot. That package holds
// the released constructors, and states the invariants of all charts.
package chart
