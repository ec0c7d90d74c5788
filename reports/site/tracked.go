package site

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// quantity is a metric, or its ratio between two arms, that has a chart.
type quantity struct {
	Name           string `json:"name"`
	Unit           string `json:"unit"`
	HigherIsBetter bool   `json:"higher_is_better,omitempty"`
}

// measured is a value or a ratio of a result's table.
type measured struct {
	Quantity quantity `json:"quantity"`
	Value    number   `json:"value"` // in the unit of the quantity
	Cell     cell     `json:"cell"`
}

// number is stored as a string, because JSON has no NaN and no infinity.
type number float64

// MarshalText implements [encoding.TextMarshaler].
func (n number) MarshalText() ([]byte, error) {
	return strconv.AppendFloat(nil, float64(n), 'g', -1, 64), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (n *number) UnmarshalText(text []byte) error {
	value, err := strconv.ParseFloat(string(text), 64)
	*n = number(value)
	return err
}

// tracked returns the values of an arm that have a trend, and then its ratios.
func tracked(s *model.Study, arm *result.Arm) []measured {
	const usPerMs = 1000

	var values, ratios []measured
	own := s.Results.Arm(arm.Name).Values
	for _, v := range own {
		if !hasTrend(v, own, arm) {
			continue
		}

		key := analysis.KeyOf(v)
		m := measured{
			Quantity: quantity{answer.MetricLabel(s, key), "ops/s", key.HigherIsBetter()},
			Value:    number(v.Value),
			Cell:     cell(format.ValueCell(v)),
		}
		if v.Unit == metric.Micros {
			m.Quantity.Unit = "ms"
			m.Value /= usPerMs
		}
		values = append(values, m)

		if ratio, base, ok := ratioToFirst(s, arm, v); ok {
			q := quantity{m.Quantity.Name + " relative to " + base, "multiples", key.HigherIsBetter()}
			ratios = append(ratios, measured{q, number(ratio.Ratio), cell(format.RatioCell(ratio.Estimate))})
		}
	}
	return append(values, ratios...)
}

// hasTrend selects among the values of an arm. Of the load levels, it selects the throughput with the most clients and
// the latency with the fewest. The throughput of an open loop has no trend, because the scenario sets it.
func hasTrend(v result.Value, all []result.Value, arm *result.Arm) bool {
	clients, conditions := level(v.At)
	switch {
	case v.At == "":
		return slices.Contains([]string{metric.CommitP50, metric.CommitP99, metric.ResponseP50, metric.ResponseP99}, v.Metric)
	case clients == 0:
		return slices.Contains([]string{metric.Throughput, metric.Outage, metric.Leaderless}, v.Metric)
	}

	listed := func(n int) bool { // the other levels can differ between repeats
		levels := analysis.ListedLevels(arm)
		return len(levels) == 0 || slices.ContainsFunc(levels, func(p result.ClosedPoint) bool { return p.Proposers == n })
	}

	var counts []int
	for _, other := range all {
		if n, same := level(other.At); other.Metric == v.Metric && same == conditions && n > 0 && listed(n) {
			counts = append(counts, n)
		}
	}

	smallEcho := gate.Selector{At: "mode=" + result.ModeEcho + ",payload=256B"}
	if len(counts) == 0 || (arm.Exchange != nil && !smallEcho.Includes(v.At)) {
		return false
	}
	return (v.Metric == metric.Throughput && clients == slices.Max(counts)) ||
		(v.Metric == metric.ServiceP50 && clients == slices.Min(counts))
}

// level divides a load level into its number of clients or messages in flight, and its other settings.
func level(at string) (clients int, conditions string) {
	for setting := range strings.SplitSeq(at, ",") {
		if name, value, _ := strings.Cut(setting, "="); name == "proposers" || name == "in_flight" {
			clients, _ = strconv.Atoi(value)
		} else {
			conditions += setting + ","
		}
	}
	return clients, conditions
}

// ratioToFirst returns the ratio of a median or a throughput to that of the first arm, and that arm's name, if the arms
// of one axis were measured in turns. Unlike a time, it survives a change of the host's speed.
func ratioToFirst(s *model.Study, arm *result.Arm, v result.Value) (ratio result.Ratio, base string, ok bool) {
	first := &s.Summary.Arms[0]
	axes, values := analysis.Axes(first.Name)
	_, paired := analysis.Stopping(s.Result, arm)
	if !paired || len(axes) != 1 || s.Results.Arm(first.Name).Status != result.StatusOK ||
		!slices.Contains([]string{metric.CommitP50, metric.ResponseP50, metric.Throughput}, v.Metric) {
		return result.Ratio{}, "", false
	}

	base = values[0]
	driver := analysis.SystemOf(&s.Manifest, first).Driver
	if driver != analysis.SystemOf(&s.Manifest, arm).Driver { // classOf covers only the arm's own driver
		base += " through " + driver
	}

	ratio, ok = s.Results.Ratio(v.Metric, v.At, first.Name, arm.Name)
	return ratio, base, ok
}
