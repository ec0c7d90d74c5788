package layout

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// calibration renders the calibration measurements of the idle hosts and compares them with the measured response
// times.
func calibration(s *model.Study) []page.Block {
	c := s.Calibration
	caption := "Calibration of the idle host before the run."
	if len(s.Hosts.All) > 0 {
		caption = "Calibration before the run: fsync of the slowest host, round trip to the farthest one."
	}
	fsync := "fsync of 512 B"
	if delay := s.Setting("sync_delay"); delay != "" {
		fsync = "raw fsync of 512 B, without the injected delay"
		caption += " During the run, every sync took an additional " + delay + " (sync_delay)."
	}
	t := format.Table(caption, 1, "operation", "n", "p50", "p90", "p99", "p99.9", "max")
	var rows []plot.CalibrationRow
	add := func(name string, q result.Quantiles) {
		if q.P50 != nil {
			t.Add(append([]table.Cell{table.Of(name)}, format.Quantiles(q)...)...)
			rows = append(rows, plot.CalibrationRow{Label: name, P50: *q.P50, P99: *cmp.Or(q.P99, new(math.NaN()))})
		}
	}
	add(fsync, c.FsyncUs)
	add("4 KiB overwrite with fdatasync", c.Storage.OverwriteUs)
	add("4 KiB overwrite without a sync", c.Storage.WriteUs)
	add("TCP echo round trip", c.RTTUs)
	for _, peer := range c.Transports {
		name := strings.Join(format.Distinct(peer.Name+" round trip between nodes", peer.Link), ", ")
		add(fmt.Sprintf("%s, %d B append", name, peer.PayloadBytes), peer.RTTUs)
		add(name+", heartbeat", peer.HeartbeatRTTUs)
	}
	add("timer lateness", c.TimerLateUs)

	minimum := s.Table("Response time compared with the estimated minimum latency of a commit: the client's round trip, "+
		"one round trip between nodes and one sync, with any injected delay. A read-heavy load has no ratio.", 0,
		"p50", "estimated minimum", "ratio")
	for _, a := range s.Arms {
		p50 := lookup.Value(s, a, analysis.Key{Name: metric.ResponseP50})
		p99 := lookup.Value(s, a, analysis.Key{Name: metric.ResponseP99})
		if p50.Value == 0 || a.FloorUs == nil || a.Overloaded {
			continue
		}

		ratio := format.Missing()
		if reads, _ := model.Flatten(a.Config)["load.read_share"].(float64); reads < .5 && *a.FloorUs > 0 {
			ratio = model.Marked(table.Of("×"+format.Significant(p50.Value / *a.FloorUs)), p50.Bound == result.AtMost)
		}

		a.Row(minimum, lookup.Cell(p50), format.TimeCell(*a.FloorUs), ratio)
		rows = append(rows, plot.CalibrationRow{Label: "estimated minimum, " + a.Label, P50: *a.FloorUs, P99: math.NaN()},
			plot.CalibrationRow{
				Label:    "response time, " + a.Label,
				P50:      p50.Value,
				P50Bound: p50.Bound,
				P99:      cmp.Or(p99.Value, math.NaN()),
				P99Bound: p99.Bound,
				Measured: true,
			})
	}
	var notes []string
	if st := c.Storage; st.Verdict != "" {
		notes = append(notes, fmt.Sprintf("Storage: %s (file system %s, device %s, write cache %s). The guarantees of the "+
			"device below a virtual machine are not checked.", st.Verdict, cmp.Or(st.Filesystem, "unknown"),
			cmp.Or(st.Device, "unknown"), cmp.Or(st.WriteCache, "unknown")))
	}
	if c.GeneratorMaxPerS > 0 {
		notes = append(notes, "The load generator reached "+format.Rate(c.GeneratorMaxPerS)+" against a null target.")
	}
	return append(Tables(t, minimum), List(notes...), page.Figure{
		Figure:  plot.Calibration("calibration", rows),
		Caption: caption + " A bar spans p50 to p99.",
	})
}
