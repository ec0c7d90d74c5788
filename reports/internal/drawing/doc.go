// Package drawing draws charts from three primitives, which compute the ranges, ticks, legends and layout:
//
//	Lines  lines, dots, bands and boxes against two numeric axes
//	Rows   dots, intervals and bars in labelled rows, along one numeric axis
//	Grid   a heat map over two settings
//
// Each primitive draws on a [Sheet], and a [Figure] may combine several primitives. [Data] holds the figure's CSV rows
// and its alt text. [Lines.Figure] derives both from the series:
//
//	s := drawing.Series{Style: drawing.Style{Label: "tcp"}}
//	s.Add(1000, 420)
//	s.Add(2000, 610)
//	figure := drawing.Lines{
//		X:      drawing.Axis{Label: "ops/s", Unit: drawing.PerSecond},
//		Y:      drawing.Axis{Label: "p99 (log)", Unit: drawing.Microseconds, Log: true},
//		Panels: []drawing.Panel{{Series: []drawing.Series{s}}},
//	}.Figure("p99", "p99 by load", "One line per arm.", "arm", "ops_per_s")
//
// This package knows nothing about benchmarks but the kinds of bounds.
// A new chart belongs in reports/plot, which lists the steps and the invariants of all charts. Only a chart that is
// inseparable from one chapter's data is drawn in that chapter.
package drawing
