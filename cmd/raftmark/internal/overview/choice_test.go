package overview

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// armWith returns an arm whose median and tail both have the given runs.
func armWith(name string, status result.Status, runs ...float64) result.TableArm {
	arm := result.TableArm{Name: name, Status: status}
	for _, name := range []string{metric.ResponseP50, metric.SlowestOf100} {
		v := result.Value{Metric: name, Sample: stats.Group{Values: runs}}
		v.Value = v.Sample.Mean()
		arm.Values = append(arm.Values, v)
		arm.Series = append(arm.Series, &result.Series{Compared: true, Value: v})
	}
	return arm
}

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
		{"stack", ok, ok, stats.Equivalent, stats.Unconfirmed, "stack=a"},
		{"stack", ok, ok, result.NotRanked, result.NotRanked, "stack=a"},
		{"stack", ok, ok, stats.Worse, stats.Better, "stack=a"},
		{"stack", ok, overloaded, stats.Better, stats.Better, "stack=a"},
		{"stack", overloaded, ok, stats.Inconclusive, stats.Inconclusive, "stack=b"},
		{"stack", overloaded, result.StatusInvalid, stats.Better, stats.Better, ""},
		{"rate", ok, ok, stats.Better, stats.Better, "rate=a"},
	} {
		a := armWith(c.axis+"=a", c.first, 100, 100, 100)
		b := armWith(c.axis+"=b", c.second, 49, 50, 51)
		if c.tail == stats.Unconfirmed { // its uncorrected interval is [0.29, 0.87]
			b = armWith(b.Name, c.second, 40, 50, 62.5)
			c.tail = stats.Better
		}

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
