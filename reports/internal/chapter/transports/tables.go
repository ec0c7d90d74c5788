package transports

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// roundTripTable returns the p50 round trips.
func roundTripTable(s *model.Study, inFlight int) *table.Table {
	caption := fmt.Sprintf("p50 round trip with %d in flight. Values are geometric means of the runs.", inFlight)
	return bySize(s, caption, result.ModeEcho, inFlight, func(a *model.Arm, at point) table.Cell {
		return lookup.Cell(cellValue(s, a, cellOf(a, at.mode, at.size, at.inFlight), metric.ServiceP50))
	})
}

func streamTable(s *model.Study) *table.Table {
	return bySize(s, "One-way throughput. Values are geometric means of the runs.", result.ModeStream, anyWindow,
		func(a *model.Arm, at point) table.Cell { return at.bandwidth(s, a) })
}

// bySize returns a table with one row per message size and one column per arm. It calls of for each measured point.
func bySize(s *model.Study, caption, mode string, inFlight int, of func(*model.Arm, point) table.Cell) *table.Table {
	t := format.Table(caption, 1, "size")
	for _, a := range armsOf(s) {
		t.Columns = append(t.Columns, table.Column{Name: a.Label})
	}

	for _, size := range sizesOf(s, mode) {
		row := []table.Cell{table.Of(format.Size(size))}
		measured := false
		for _, a := range armsOf(s) {
			cell := format.Missing()
			if cellOf(a, mode, size, inFlight) != nil {
				cell = of(a, point{mode, size, inFlight})
				measured = true
			}
			row = append(row, cell)
		}
		if measured {
			t.Add(row...)
		}
	}

	return t
}

func heartbeatTable(s *model.Study) *table.Table {
	t := s.Table("Heartbeat round trips. The p99 and the max pool all runs, and the other columns omit the "+
		"disturbed ones. The limit applies to the maximum from the intended start.", 1,
		"background", "n", "p50", "p99", "max", "max from intended start", "limit", "background rate", "snapshot time",
		"disturbed runs")
	for _, background := range backgrounds {
		for _, a := range armsOf(s) {
			h := delayOf(a, background[0])
			if h == nil {
				continue
			}

			limit := format.Missing()
			if h.Held != nil && *h.Held {
				limit = table.Cell{Text: format.Duration(h.BoundUs) + " met", Tone: table.Good}
			} else if h.Held != nil {
				limit = table.Cell{Text: format.Duration(h.BoundUs) + " EXCEEDED", Tone: table.Bad}
			}

			q := h.RoundTripUs
			p99, slowest := heartbeatTail(s, a, h)
			a.Row(t, table.Of(background[1]), format.Count(q.N), format.P50(q), lookup.Cell(p99), lookup.Cell(slowest),
				format.Maybe(h.FromDueUs.Max, format.Duration), limit, format.Maybe(h.BesideBytesPerS.Median, format.Bandwidth),
				format.Maybe(h.SnapshotUs.Median, format.Duration), format.Count(h.Disturbed))
		}
	}

	return t
}

func duration(m result.Median) table.Cell { return format.Maybe(m.Median, format.Duration) }
func number(m result.Median) table.Cell   { return format.Maybe(m.Median, format.Significant) }

// costs returns collapsed tables of per-message resource usage: one for each number of in-flight messages, and one for
// streaming.
func costs(s *model.Study) (blocks []page.Block) {
	for _, n := range append(flightsOf(s, result.ModeEcho), anyWindow) {
		mode := result.ModeEcho
		if n == anyWindow {
			mode = result.ModeStream
		}

		t := s.Table("Cost per message, "+pointName(mode, n)+", for both processes together. The columns up to CPU are "+
			"geometric means of all runs, and the others are medians of the undisturbed runs. Bytes "+
			"exclude TCP, UDP and IP headers. Interrupt time has a resolution of 10 ms per point.", 1, "size", "p50", "p99",
			"messages", "CPU", "interrupts", "allocations", "bytes", "segments", "system calls", "disturbed runs")
		for _, size := range sizesOf(s, mode) {
			for _, a := range armsOf(s) {
				if c := cellOf(a, mode, size, n); c != nil {
					value := func(name string) table.Cell { return lookup.Cell(cellValue(s, a, c, name)) }
					a.Row(t, table.Of(format.Size(size)), value(metric.ServiceP50), value(metric.ServiceP99),
						value(metric.Throughput), value(metric.CPU), duration(c.SoftirqUsPerMessage), number(c.AllocsPerMessage),
						number(c.BytesPerMessage), number(c.SegmentsPerMessage), number(c.CallsPerMessage), format.Count(c.Disturbed))
				}
			}
		}

		blocks = append(blocks, layout.Fold(format.Titled(pointName(mode, n)), page.Table{Table: t}))
	}

	return blocks
}

func connectTable(s *model.Study) *table.Table {
	t := s.Table("Time to connect and complete the handshakes of the control and append lanes. CPU is that "+
		"of both processes.",
		1, "connection", "CPU", "bytes", "bytes with headers", "n", "p50", "p90", "p99", "p99.9", "max")
	for _, a := range armsOf(s) {
		for _, c := range a.Exchange.Connections {
			how := "first"
			if c.How == result.ConnectAgain {
				how = "reconnect"
			}
			a.Row(t, append([]table.Cell{table.Of(how), duration(c.CPUUs), number(c.SocketBytes), number(c.LoopbackBytes)},
				format.Quantiles(c.TookUs)...)...)
		}
	}
	return t
}

// settingsTable shows how the transports differ in configuration, such as encryption and buffer sizes.
func settingsTable(s *model.Study) *table.Table {
	t := format.Table("Differences between the transports apart from their protocol, at one end in the first run.",
		1, "property")
	for _, name := range []string{
		"encryption", "resumed handshakes", "congestion control", "sockets per peer", "send buffers", "receive buffers",
		"largest segment", "interface MTU", "segmentation offload",
	} {
		t.Add(table.Of(name))
	}

	for _, a := range armsOf(s) {
		l := &a.Exchange.Ledger
		t.Columns = append(t.Columns, table.Column{Name: a.Label, Text: true})
		for i, text := range []string{
			cmp.Or(l.TLS, "NONE: plaintext"), fmt.Sprintf("%d of %d", l.Resumed, l.Handshakes), l.Congestion,
			fmt.Sprint(l.Connections), buffers(l.SendBufferBytes, l.SendBufferMaxBytes),
			buffers(l.ReceiveBufferBytes, l.ReceiveBufferMaxBytes), size(l.SegmentBytes), size(l.InterfaceMTU), l.Offload,
		} {
			t.Rows[i] = append(t.Rows[i], table.Of(cmp.Or(text, "unknown")))
		}
	}

	return t
}

func size(bytes int) string {
	if bytes <= 0 {
		return ""
	}
	return format.Size(bytes)
}

func buffers(granted [2]int, limit int) string {
	text := strings.Join(format.Distinct(size(granted[0]), size(granted[1])), " to ")
	if text != "" && limit > 0 {
		text += " (limit " + size(limit) + ")"
	}
	return text
}
