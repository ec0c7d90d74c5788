package overview

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

func TestFirstArmStaysUnlessAnotherIsConfirmedBetter(t *testing.T) {
	const ok, overloaded = result.StatusOK, result.StatusOverloaded
	for _, c := range []struct {
		axis          string
		first, second result.Status
		median, tail  stats.Outcome
		want          string
	}{
		{"stack", ok, ok, stats.Equivalent, stats.Inconclusive, "stack=a"},
		{"stack", ok, ok, stats.Equivalent, stats.Better, "stack=b"},
		{"stack", ok, ok, result.NotRanked, result.NotRanked, "stack=a"},
		{"stack", ok, ok, stats.Worse, stats.Better, "stack=a"},
		{"stack", ok, overloaded, stats.Better, stats.Better, "stack=a"},
		{"stack", overloaded, ok, stats.Inconclusive, stats.Inconclusive, "stack=b"},
		{"stack", overloaded, result.StatusInvalid, stats.Better, stats.Better, ""},
		{"rate", ok, ok, stats.Better, stats.Better, "rate=a"},
	} {
		values := []result.Value{{Metric: metric.ResponseP50}, {Metric: metric.SlowestOf100}}
		a := result.TableArm{Name: c.axis + "=a", Status: c.first, Values: values}
		b := result.TableArm{Name: c.axis + "=b", Status: c.second, Values: values}
		table := &result.Table{Arms: []result.TableArm{a, b}}
		for name, outcome := range map[string]stats.Outcome{metric.ResponseP50: c.median, metric.SlowestOf100: c.tail} {
			ratio := result.Ratio{
				Metric: name, From: a.Name, To: b.Name,
				Outcome: string(outcome),
			}
			table.Ratios = append(table.Ratios, ratio)
		}

		if got := Choose(table); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
