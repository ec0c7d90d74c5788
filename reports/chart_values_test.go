package reports_test

// This file has the check of each kind of chart; see chartChecks.

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

// sameDigits reports whether two numbers agree in the six digits of a CSV file.
func sameDigits(x, y float64) bool { return math.Abs(x-y) <= 1e-5*math.Abs(y) }

// value returns an arm's value or detail. Its number is 0 if the table lacks it.
func (c *chart) value(arm, name, at string) result.Value {
	v, _ := c.table.Arm(arm).ValueOrDetail(name, at)
	return v
}

// values returns an arm's values and details of the named metrics.
func (c *chart) values(arm string, names ...string) []result.Value {
	row := c.table.Arm(arm)
	return slices.DeleteFunc(slices.Concat(row.Values, row.Details), func(v result.Value) bool {
		return !slices.Contains(names, v.Metric)
	})
}

// stored returns the summary of an arm over all of its time.
func (c *chart) stored(name string) result.Arm {
	i := slices.IndexFunc(c.result.Summary.Arms, func(a result.Arm) bool { return a.Name == name })
	if !c.want(i >= 0, "%q is not the name of an arm", name) {
		return result.Arm{}
	}
	return c.result.Summary.Arms[i].Whole()
}

// wantValue checks a number and its bound.
func (c *chart) wantValue(row chartRow, got float64, bound string, v result.Value) {
	ok := sameDigits(got, v.Value) && bound == string(v.Bound)
	c.want(ok, "got %v, want %v with the bound %q", row, v.Value, v.Bound)
}

// wantPoint checks a point with the range of its runs. Its numbers are those of the table times a factor.
func (c *chart) wantPoint(row chartRow, factor float64, v result.Value) {
	c.wantValue(row, row.number("y")/factor, row["y_bound"], v)
	if len(v.PerRun) > 0 {
		c.wantRange(row.number("low")/factor, row.number("high")/factor, v)
	}
}

func (c *chart) wantRange(low, high float64, v result.Value) {
	ok := sameDigits(low, slices.Min(v.PerRun)) && sameDigits(high, slices.Max(v.PerRun))
	c.want(ok, "got %v to %v, want the range of %v", low, high, v.PerRun)
}

// wantRuns checks that the rows have exactly the runs of a value.
func (c *chart) wantRuns(rows []chartRow, column string, v result.Value) {
	ok := len(rows) == len(v.PerRun)
	for i := 0; ok && i < len(rows); i++ {
		ok = sameDigits(rows[i].number(column), v.PerRun[i]) && rows[i]["run"] == fmt.Sprint(v.Runs[i])
	}
	c.want(ok, "got %v, want the runs %v with %v", rows, v.Runs, v.PerRun)
}

// groups splits the rows wherever one of the columns changes.
func (c *chart) groups(columns ...string) (all [][]chartRow) {
	for i, row := range c.rows {
		if i == 0 || slices.ContainsFunc(columns, func(column string) bool { return row[column] != c.rows[i-1][column] }) {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], row)
	}
	return all
}

func (c *chart) checkPercentiles() {
	families := map[string]string{
		"Steady state": "response", "Reads": "read_response", "Writes": "write_response", "": "commit",
	}
	for _, rows := range c.groups("window", "arm") {
		family, steady := families[rows[0]["window"]]
		if !steady { // the table has no percentiles of the operations around a fault, or of a segment
			continue
		}

		arm := c.stored(rows[0]["arm"])
		for q, name := range map[float64]string{.5: family + ".p50", .99: family + ".p99"} {
			c.wantDot(rows, q, c.value(arm.Name, name, ""))
		}
		for _, row := range rows {
			if row["latency"] == "commit" {
				c.wantQuantileOfAllCommits(row)
			} else if row["latency"] == "response" && arm.Steady != nil {
				c.wantStoredQuantile(row, family, arm.Steady)
			}
		}
	}
}

// wantDot checks the dot at a quantile, which only a value of the table has.
func (c *chart) wantDot(rows []chartRow, q float64, v result.Value) {
	marks := map[string]chartRow{}
	for _, row := range rows {
		if _, mark, ok := strings.Cut(row["latency"], ", "); ok && row.number("quantile") == q {
			marks[mark] = row
		}
	}

	c.wantValue(marks["table"], marks["table"].number("us"), marks["table"]["bound"], v)
	if len(v.PerRun) > 1 {
		c.wantRange(marks["lowest run"].number("us"), marks["highest run"].number("us"), v)
	}
}

// wantQuantileOfAllCommits checks a point of a line against the traced writes, including the disturbed ones.
func (c *chart) wantQuantileOfAllCommits(row chartRow) {
	var all, faster, notSlower float64
	for i := range c.result.Stages {
		if s := &c.result.Stages[i]; s.Arm == row["arm"] && (s.Phase == "steady" || s.Phase == "disturbed") {
			all++
			if us := float64(s.AnsweredUs); sameDigits(us, row.number("us")) {
				notSlower++
			} else if us < row.number("us") {
				faster++
				notSlower++
			}
		}
	}
	rank := row.number("quantile") * all
	c.want(faster <= rank+1 && rank-1 <= notSlower, "got %v, but %v of %v writes are faster", row, faster, all)
}

// wantStoredQuantile checks a point of a line against the summary of all of the time, if that has its quantile.
func (c *chart) wantStoredQuantile(row chartRow, family string, whole *result.Steady) {
	for _, f := range metric.Steady.Family(family) {
		if f.Name == fmt.Sprintf("%s.p%.6g", family, 100*row.number("quantile")) {
			us, _ := f.Value(whole)
			c.want(sameDigits(row.number("us"), us), "got %v, want %v", row, us)
		}
	}
}

func (c *chart) checkRunDots() {
	for _, rows := range c.groups("metric", "arm") {
		v := c.value(rows[0]["arm"], "response."+rows[0]["metric"], "")
		c.wantValue(rows[0], rows[0].number("value_us"), rows[0]["bound"], v)
		c.wantRuns(rows, "response_us", v)
	}
}

// checkCalibration checks the rows of the cluster, which name their arm only by its label.
func (c *chart) checkCalibration() {
	for _, row := range c.rows {
		shown := func(arm result.TableArm) bool {
			p50, p99 := c.value(arm.Name, metric.ResponseP50, ""), c.value(arm.Name, metric.ResponseP99, "")
			return sameDigits(row.number("p50_us"), p50.Value) && row["p50_bound"] == string(p50.Bound) &&
				(p99.Value == 0 || sameDigits(row.number("p99_us"), p99.Value)) && row["p99_bound"] == string(p99.Bound)
		}
		c.want(row["measured"] != "cluster" || slices.ContainsFunc(c.table.Arms, shown), "no arm has %v", row)
	}
}

func (c *chart) checkRatios() {
	for _, row := range c.rows {
		shown := func(r result.Ratio) bool {
			if !sameDigits(row.number("ratio"), r.Ratio) {
				r = r.Inverse()
			}
			return sameDigits(row.number("ratio"), r.Ratio) && sameDigits(row.number("low"), *cmp.Or(r.Low, new(0.0))) &&
				(r.High == nil || sameDigits(row.number("high"), *r.High))
		}
		c.want(slices.ContainsFunc(c.table.Ratios, shown), "the table has no ratio %v", row)
	}
}

func (c *chart) checkLatencyThroughput() {
	latency := capture(`(p\d\d) latency`, c.svg)
	for _, row := range c.rows {
		rates := c.values(row["series"], metric.Throughput)
		i := slices.IndexFunc(rates, func(v result.Value) bool { return sameDigits(row.number("x"), v.Value) })
		if !c.want(i >= 0, "got %v, want one of the arm's throughputs", row) {
			continue
		}

		c.wantValue(row, row.number("x"), row["x_bound"], rates[i])
		family := "service."
		if c.stored(row["series"]).Steady != nil {
			family = "response."
		}
		c.wantPoint(row, 1, c.value(row["series"], family+latency, rates[i].At))
	}
}

func (c *chart) checkByClients() {
	for _, row := range c.rows {
		statistic, _, _ := strings.Cut(row["panel"], ",")
		values := c.values(row["system"], map[string]string{
			"ops/s": metric.Throughput, "p50": metric.ServiceP50, "p99": metric.ServiceP99,
		}[statistic])
		i := slices.IndexFunc(values, func(v result.Value) bool {
			return strings.HasPrefix(v.Point, "proposers="+row["proposers"]+",") && sameDigits(row.number("y"), v.Value)
		})
		if c.want(i >= 0, "got %v, want one of the arm's values with that many clients", row) {
			c.wantPoint(row, 1, values[i])
		}
	}
}

func (c *chart) checkLoadCurve() {
	for _, rows := range c.groups("arm") {
		arm := c.stored(rows[0]["arm"])
		c.want(len(rows) == len(arm.Open), "got %v, want %d rates", rows, len(arm.Open))
		for i, row := range rows {
			for _, q := range []string{"p50", "p99"} {
				if v := c.value(arm.Name, "response."+q, analysis.OpenRate(&arm, i)); row["carried"] == "true" {
					c.wantValue(row, row.number(q+"_us"), row[q+"_bound"], v)
				}
			}
		}
	}
}

func (c *chart) checkBars() {
	name := map[string]string{
		"rates": metric.Throughput, "peak": metric.Throughput, "fixed-rate": metric.ResponseP50,
		"outages": metric.Outage, "region-outages": metric.Outage, "there-and-back": metric.ServiceP50,
	}[c.name]
	for _, rows := range c.groups("panel", "arm") {
		bar := rows[0]
		values := c.values(bar["arm"], name)
		i := slices.IndexFunc(values, func(v result.Value) bool {
			return sameDigits(bar.number("value"), v.Value) && bar["bound"] == string(v.Bound) && bar["unit"] == string(v.Unit)
		})
		if c.want(i >= 0, "got %v, want one of the arm's values of %s", bar, name) {
			c.wantRuns(rows[1:], "value", values[i])
		}
	}
}

func (c *chart) checkBySize() {
	name := map[string]string{"round-trip": metric.ServiceP50, "throughput": metric.Throughput, "cpu": metric.CPU}[c.name]
	for _, row := range c.rows {
		size := row.number("x")
		factor := 1.0
		if row["y_unit"] == "B/s" {
			factor = size
		}

		inFlight := capture(`(\d+) in flight`, row["panel"]) // empty for a stream
		values := c.values(row["series"], name)
		i := slices.IndexFunc(values, func(v result.Value) bool {
			payload, _ := strconv.ParseFloat(capture(`payload=(\d+)`, v.Point), 64)
			return sameDigits(size, payload) && capture(`mode=echo.*in_flight=(\d+)`, v.Point) == inFlight
		})
		if c.want(i >= 0, "got %v, but the table has no %s there", row, name) {
			c.wantPoint(row, factor, values[i])
		}
	}
}

func (c *chart) checkHeartbeats() {
	backgrounds := map[string]string{
		"idle": result.BesideIdle, "saturated": result.BesideAppend, "snapshot": result.BesideSnapshot,
		"control:": result.BesideOneLane,
	}
	for _, row := range c.rows {
		at := "mode=heartbeat,beside=" + backgrounds[strings.Fields(row["beside"])[0]]
		c.wantValue(row, row.number("p99_us"), row["p99_bound"], c.value(row["transport"], metric.ServiceP99, at))
		c.want(row.number("max_us") >= row.number("p99_us"), "got %v, want a maximum of the same runs", row)
	}
}

// checkOutages checks that a chart has each trial of each arm for which the table has an outage.
func (c *chart) checkOutages() {
	for _, arm := range c.table.Arms {
		for _, v := range c.values(arm.Name, metric.Outage) {
			drawn := c.name == "outages-by-fault" || strings.HasSuffix(c.name, "-"+v.At)
			if drawn && arm.Status.Quotable() && v.At != faultkind.NoOp {
				c.wantTrials(arm.Name, v)
			}
		}
	}
}

func (c *chart) wantTrials(arm string, v result.Value) {
	var got []float64
	for _, row := range c.rows {
		if row["arm"] != arm || cmp.Or(row["fault"], v.At) != v.At {
			continue
		}

		got = append(got, 1e3*(row.number("wait_ms")+row.number("outage_ms")))
		if _, hasTick := row["value_ms"]; hasTick {
			c.wantValue(row, 1e3*row.number("value_ms"), row["bound"], v)
		}
		c.want(row["bound"] == string(v.Bound), "got %v, want the bound %q", row, v.Bound)
	}

	want := slices.Sorted(slices.Values(v.PerRun))
	if strings.HasPrefix(c.name, "outage-cdf-") { // equal outages are one step
		want = slices.Compact(want)
	}
	c.want(slices.EqualFunc(got, want, sameDigits), "%s: got the outages %v, want %v", arm, got, want)
}

func (c *chart) checkKnee() {
	for _, rows := range c.groups("arm") {
		last := rows[len(rows)-1]
		if v := c.value(last["arm"], metric.Throughput, analysis.Knee); len(v.PerRun) > 0 {
			c.wantValue(last, last.number("offered_per_s")+last.number("rate_per_s"), last["bound"], v)
		} else {
			c.want(last["kind"]+last["attempts"] != "knee", "got %v, but the table has no knee", last)
		}
	}
}
