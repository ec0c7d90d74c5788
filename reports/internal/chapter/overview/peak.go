package overview

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
)

// peak describes the throughput in a closed loop, at the load where it is highest. A comparison also gets the costs at
// one load: the lowest at which an arm has its peak, which all arms have run.
func (p Part) peak() content {
	levels := p.peakLevels()
	key := p.peakKey()
	clients := clientCount(levels[len(levels)-1])
	if len(levels) > 1 {
		clients = format.Grouped(int64(levels[0])) + " to " + clients
	}

	c := content{metrics: []analysis.Key{key}, load: "with " + clients + " in a closed loop"}
	ofSystems := layout.SidesOf(p.Study) != nil
	if ofSystems && p.Setting("load.conns") == connpool.PerClient {
		c.load += " (a connection per client)"
	}

	c.charts = []page.Block{bars{id: "peak", title: "Peak throughput on a small state", axis: "ops/s", key: key}.of(p)}
	c.rows = []row{{p, key, "peak throughput", "Peak " + c.load + "."}}

	at := p.level(levels[0])
	clients = clientCount(levels[0])
	if p.compared {
		c.rows = append(c.rows, row{
			p, analysis.Key{Name: metric.CPU, At: at}, "CPU time per operation", "CPU time of all nodes with " + clients + ".",
		})
	}
	if ofSystems {
		c.rows = append(c.rows,
			row{p, analysis.Key{Name: metric.ServiceP50, At: at}, "p50 with " + clients, ""},
			row{p, analysis.Key{Name: metric.ServiceP99, At: at}, "p99 with " + clients, ""})
	}
	return c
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

func clientCount(n int) string {
	if n == 1 {
		return "1 client"
	}
	return format.Grouped(int64(n)) + " clients"
}
