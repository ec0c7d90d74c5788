package longrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/analysis/series"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/table"
)

// namedTrend is a trend with the name and the format of its quantity.
type namedTrend struct {
	series.Trend
	name   string
	format func(float64) string
}

func latencyTrends(all series.Trends) (named []namedTrend) {
	for _, q := range slices.Sorted(maps.Keys(all.Latency)) {
		named = append(named, namedTrend{all.Latency[q], fmt.Sprintf("p%.0f", 100*q), format.Duration})
	}
	return named
}

func memoryTrends(all series.Trends) (named []namedTrend) {
	for _, id := range slices.Sorted(maps.Keys(all.Memory)) {
		named = append(named, namedTrend{all.Memory[id], fmt.Sprintf("the memory of node %d", id), format.Bytes})
	}
	return named
}

func (t namedTrend) verb() string { return [...]string{"fell", "none detected", "rose"}[t.Direction+1] }

// trendSentence names the trends of the latency, and the memory trend that was observed for the longest time.
func trendSentence(all series.Trends) string {
	var sentences, none, changes []string
	for _, t := range latencyTrends(all) {
		if t.Direction != 0 {
			changes = append(changes, t.change())
		}
	}
	if len(changes) > 0 {
		sentences = append(sentences, "Outside of faults, "+format.Listed(changes)+".")
	} else if len(all.Latency) > 0 {
		none = append(none, "latency")
	}
	memory := slices.DeleteFunc(memoryTrends(all), func(t namedTrend) bool { return t.Direction == 0 })
	if len(memory) > 0 {
		t := slices.MaxFunc(memory, func(a, b namedTrend) int {
			return cmp.Or(cmp.Compare(a.Us(), b.Us()), cmp.Compare(a.Last, b.Last))
		})
		sentences = append(sentences, fmt.Sprintf("In %s without a restart, %s.", length(t.Us()), t.change()))
	} else if len(all.Memory) > 0 {
		none = append(none, "the nodes' memory")
	}
	if len(none) > 0 {
		sentences = append(sentences, "No trend was detected in "+strings.Join(none, " or ")+".")
	}
	return strings.Join(sentences, " ")
}

func (t namedTrend) change() string {
	return fmt.Sprintf("%s %s from %s to %s", t.name, t.verb(), t.format(t.First), t.format(t.Last))
}

func trendTable(arms []arm) *table.Table {
	t := format.Table(fmt.Sprintf("Trends in the longest run. The period is divided into %d blocks. A trend is a "+
		"steady change over the blocks (Mann-Kendall test, 1%% level) of at least %.0f%%. Latency excludes the faults. "+
		"Memory covers a node's longest time without a restart or a change of role.", series.Blocks,
		100*series.ChangeMin), 4,
		"arm", "quantity", "trend", "period", "first block", "last block")
	for _, a := range arms {
		for _, n := range append(latencyTrends(a.trends), memoryTrends(a.trends)...) {
			t.Rows = append(t.Rows, []table.Cell{
				table.Of(a.Label), table.Of(strings.TrimPrefix(n.name, "the ")), format.BadIf(n.Direction > 0, n.verb()),
				table.Of(clock(n.FromUs) + " to " + clock(n.ToUs)), table.Of(n.format(n.First)), table.Of(n.format(n.Last)),
			})
		}
	}
	return t
}
