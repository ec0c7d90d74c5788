package site

import (
	"math"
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
	"github.com/raftmark/raftmark/reports/plot"
)

// quantity is a metric, or its ratio between two arms, that has a chart.
type quantity struct {
	Name           string `json:"name"`
	Unit           string `json:"unit"`
	HigherIsBetter bool   `json:"higher_is_better,omitempty"`
}

// measured is a value or a ratio of a result's table.
type measured struct {
	Quantity quantity     `json:"quantity"`
	Value    number       `json:"value"` // in the unit of the quantity; NaN unless the arm is ok
	Bound    result.Limit `json:"bound,omitempty"`
	// Doubtful is set if a busy host has moved the value.
	Doubtful bool              `json:"doubtful,omitempty"`
	Limits   []plot.TrendLimit `json:"limits,omitempty"`
	Cell     cell              `json:"cell"`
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

// percent is the unit of a share.
const percent = "%"

// chartUnit returns the unit in which a trend shows a value of the table, and how many of the table's units it has.
func chartUnit(unit metric.Unit) (name string, size float64) {
	switch unit {
	case metric.Micros:
		return "ms", 1000
	case metric.PerSecond:
		return "ops/s", 1
	case metric.Bytes:
		return "MiB", 1 << 20
	case metric.Fraction:
		return percent, 0.01
	default:
		return string(unit), 1
	}
}

func measuredOf(name string, higherIsBetter bool, v result.Value) measured {
	unit, size := chartUnit(v.Unit)
	return measured{
		Quantity: quantity{name, unit, higherIsBetter},
		Value:    number(v.Value / size),
		Bound:    v.Bound,
		Doubtful: v.UndisturbedDiffers(),
		Cell:     cell(format.ValueCell(v)),
	}
}

// tracked returns the values of an arm that have a trend or a threshold, and then its ratios.
func tracked(s *model.Study, arm *result.Arm) []measured {
	var values, ratios []measured
	own := s.Results.Arm(arm.Name)
	for _, v := range own.Values {
		if !hasTrend(v, own.Values, arm) {
			continue
		}

		key := analysis.KeyOf(v)
		m := measuredOf(answer.MetricLabel(s, key), key.HigherIsBetter(), v)
		values = append(values, m)
		if ratio, base, ok := ratioToFirst(s, arm, v); ok {
			first, _ := s.Results.Arms[0].Value(v.Metric, v.At)
			bound, bounded := v.Bound.Over(first.Bound)
			if !bounded {
				continue
			}
			ratios = append(ratios, measured{
				Quantity: quantity{m.Quantity.Name + " relative to " + base, "multiples", key.HigherIsBetter()},
				Value:    number(ratio.Ratio),
				Bound:    bound,
				Cell:     cell(format.RatioCell(ratio.Estimate)),
			})
		}
	}

	all := append(withLimits(values, s, own), ratios...)
	if own.Status != result.StatusOK {
		for i, m := range all {
			gap := cell(statusCell(own.Status))
			all[i] = measured{Quantity: m.Quantity, Value: number(math.NaN()), Limits: m.Limits, Cell: gap}
		}
	}
	return all
}

// withLimits adds the limits of an arm's thresholds to its values, and the values that only a threshold tracks.
func withLimits(all []measured, s *model.Study, arm result.TableArm) []measured {
	if s.Results.Gate == nil {
		return all
	}

	for _, c := range s.Results.Gate.Checks {
		if c.Arm != arm.Name {
			continue
		}

		m := checked(s, arm, c)
		i := slices.IndexFunc(all, func(other measured) bool { return other.Quantity == m.Quantity })
		if i < 0 {
			i = len(all)
			all = append(all, m)
		}
		_, size := chartUnit(c.Unit)
		all[i].Limits = append(all[i].Limits, plot.TrendLimit{Threshold: c.Threshold, Value: c.Limit / size})
	}
	return all
}

// checked returns the value to which a check applies. The table lacks some statistics, such as outage.p95.
func checked(s *model.Study, arm result.TableArm, c result.Check) measured {
	key := analysis.KeyOf(result.Value{Metric: c.Metric, At: c.At})
	name := answer.MetricLabel(s, key)
	if key.Definition().Name != c.Metric {
		name = strings.TrimSpace(c.At + " " + c.Metric)
	}
	higherIsBetter := metric.Named(metric.Metric{Name: c.Metric}.Family()).HigherIsBetter
	if v, ok := arm.ValueOrDetail(c.Metric, c.At); ok {
		return measuredOf(name, higherIsBetter, v)
	}

	m := measuredOf(name, higherIsBetter, result.Value{Value: math.NaN(), Unit: c.Unit})
	if c.Value != nil {
		m = measuredOf(name, higherIsBetter, result.Value{Value: *c.Value, Unit: c.Unit, Bound: c.Bound})
	}
	m.Doubtful = c.Outcome == result.GateInconclusive
	m.Cell = cell(format.CheckValue(c))
	return m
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
	if driver != analysis.SystemOf(&s.Manifest, arm).Driver { // setup.ArmOf covers only the arm's own driver
		base += " through " + driver
	}

	ratio, ok = s.Results.Ratio(v.Metric, v.At, first.Name, arm.Name)
	return ratio, base, ok
}
