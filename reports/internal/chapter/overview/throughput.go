package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
)

// sustained describes the mean throughput of one long closed loop, and its service time.
func (p Part) sustained() content {
	key := p.peakKey()
	length := "over " + p.steadyLength()
	c := content{
		metrics: []analysis.Key{key},
		subject: "throughput " + length,
		load:    p.closedLoad(),
	}
	if len(p.Arms[0].ClosedRuns) == 1 {
		c.form = listed
	}

	tail := analysis.Key{Name: metric.ServiceP99, At: p.level(p.peakLevels()[0])}
	c.lead = "This mean includes the flushes and compactions that the load has started."
	if len(p.Hosts.All) > 0 {
		c.lead = "This mean omits the flushes and compactions that the load leaves, which only local nodes reveal."
	}
	if times := each(p.Arms, func(a *model.Arm) string { return p.text(a, tail) }); times != "" {
		c.lead += " The p99 service time is " + times + ". A closed loop waits for replies, so that time omits the " +
			"queue that a fixed rate would build."
	}

	c.rows = []row{
		{p, key, c.subject, "Throughput " + c.load + "."},
		{p, tail, "its p99 service time", ""},
	}
	return c
}

// capacity describes the throughput in short rounds, at the load where it is highest, and the latency at each rate. It
// gives the costs at one load: the lowest at which an arm has its peak, which all arms have run.
func (p Part) capacity() content {
	key := p.peakKey()
	c := content{metrics: []analysis.Key{key}, subject: "peak throughput", load: p.closedLoad()}
	if !analysis.HasLevels(p.Result) {
		c.subject = "throughput over " + p.steadyLength()
	}
	if !p.compared {
		c.form = pairwise
	}

	level := p.peakLevels()[0]
	at := p.level(level)
	clients := format.Plural(level, "client")
	cpu := analysis.Key{Name: metric.CPU, At: at}
	c.metrics = append(c.metrics, cpu)
	c.lead = "Each run starts with an empty cluster, so these rates may not last."
	c.rows = []row{
		{p, key, c.subject, "Throughput " + c.load + "."},
		{p, cpu, "CPU time per operation", "CPU time of all nodes with " + clients + "."},
	}
	if layout.SidesOf(p.Study) != nil {
		c.rows = append(c.rows,
			row{p, analysis.Key{Name: metric.ServiceP50, At: at}, "p50 with " + clients, ""},
			row{p, analysis.Key{Name: metric.ServiceP99, At: at}, "p99 with " + clients, ""})
	}

	c.charts = []page.Block{bars{id: "peak", title: "Throughput on a small state", axis: "ops/s", key: key}.of(p)}
	if curve, ok := steady.LoadCurve(p.Study).(page.Figure); ok {
		curve.Figure = curve.Named(p.Calls.Names())
		numbers := page.Table{Table: steady.LoadCurveTable(p.Study)}
		c.charts = []page.Block{curve, c.charts[0], layout.Fold("Latency at each rate", numbers)}
	}
	return c
}

// steadyLength returns the measured time of one run, such as "30 s".
func (p Part) steadyLength() string {
	length, _ := time.ParseDuration(p.Arms[0].Settings()["steady"]) // a stored scenario has a valid one
	return fmt.Sprintf("%g s", length.Seconds())
}

// closedLoad names the clients at which the arms have their peaks.
func (p Part) closedLoad() string {
	levels := p.peakLevels()
	clients := format.Plural(levels[len(levels)-1], "client")
	if len(levels) > 1 {
		clients = format.Grouped(int64(levels[0])) + " to " + clients
	}

	load := "with " + clients + " in a closed loop"
	if layout.SidesOf(p.Study) != nil && p.Setting("load.conns") == connpool.PerClient {
		load += " (a connection per client)"
	}
	return load
}

// peakLevels returns the distinct numbers of clients at which the arms have their peaks, in ascending order.
func (p Part) peakLevels() (levels []int) {
	for _, a := range p.Arms {
		levels = append(levels, analysis.Peak(&a.Arm).Proposers)
	}
	slices.Sort(levels)
	return slices.Compact(levels)
}

// peakKey returns the key of the highest throughput. The table has a peak only if there are several levels.
func (p Part) peakKey() analysis.Key {
	key := analysis.Key{Name: metric.Throughput, At: analysis.BestLevel}
	if !p.has(key) {
		key.At = p.level(p.peakLevels()[0])
	}
	return key
}

// level returns the table's name for the load level with a number of clients. If the clients are an axis, the name
// lacks them, and level returns the first.
func (p Part) level(clients int) (at string) {
	for _, v := range p.Results.Arm(p.Arms[0].Name).Values {
		if slices.Contains(strings.Split(v.At, ","), "proposers="+strconv.Itoa(clients)) {
			return v.At
		}
		at = cmp.Or(at, v.At)
	}
	return at
}
