package longrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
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
		} else {
			none = append(none, t.name)
		}
	}

	if len(changes) > 0 {
		sentences = append(sentences, "Outside of faults, "+format.Listed(changes)+".")
	}

	memory := slices.DeleteFunc(memoryTrends(all), func(t namedTrend) bool { return t.Direction == 0 })
	if len(memory) > 0 {
		t := slices.MaxFunc(memory, func(a, b namedTrend) int {
			return cmp.Or(cmp.Compare(a.Us(), b.Us()), cmp.Compare(a.Last, b.Last))
		})
		sentences = append(sentences, fmt.Sprintf("In %s without a restart, %s.", model.Length(t.Us()), t.change()))
	} else if len(all.Memory) > 0 {
		none = append(none, "the nodes' memory")
	}

	if len(none) > 0 {
		sentences = append(sentences, "No trend or step was detected in "+strings.Join(none, " or ")+".")
	}
	return strings.Join(sentences, " ")
}

func (t namedTrend) change() string {
	if t.Step != nil {
		return t.name + " " + t.step()
	}
	return fmt.Sprintf("%s %s from %s to %s", t.name, t.verb(), t.format(t.First), t.format(t.Last))
}

// step describes the size and the time of the step, which must not be nil.
func (t namedTrend) step() string {
	s := t.Step
	return fmt.Sprintf("%s in a step from %s to %s at about %s", t.verb(), t.format(s.Before), t.format(s.After),
		clock(s.AtUs))
}

func trendTable(arms []arm) *table.Table {
	t := format.Table(fmt.Sprintf("Trends in the longest run. The period is divided into %d blocks. A trend is a "+
		"change of at least %.0f%% that is either steady over the blocks (Mann-Kendall test, 1%% level), or a lasting "+
		"step, with the medians before and after it. Noise can hide either. Latency excludes the faults. Memory covers "+
		"a node's longest time without a restart or a change of role. Its steps in the first %.0f%% of that time, "+
		"up to %.0f min, are ignored, because caches fill.",
		series.Blocks, 100*series.ChangeMin, 100*series.FillShare, series.FillTimeMax.Minutes()), 4,
		"arm", "quantity", "trend", "period", "first block", "last block")

	for _, a := range arms {
		for _, n := range append(latencyTrends(a.trends), memoryTrends(a.trends)...) {
			trend := n.verb()
			if n.Step != nil {
				trend = n.step()
			}
			t.Rows = append(t.Rows, []table.Cell{
				table.Of(a.Label), table.Of(strings.TrimPrefix(n.name, "the ")), format.BadIf(n.Direction > 0, trend),
				table.Of(clock(n.FromUs) + " to " + clock(n.ToUs)), table.Of(n.format(n.First)), table.Of(n.format(n.Last)),
			})
		}
	}

	return t
}
