package site

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"maps"
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/tools/stored"
)

// reloaded returns the entry of a result as a later Publish reads it.
func reloaded(t *testing.T, r *result.Result) *entry {
	t.Helper()
	data, err := encodeDigest(&entryOf(r).digest, nil)
	if err != nil {
		t.Fatal(err)
	}
	d, _, err := decodeDigest(data, digestVersion)
	if err != nil {
		t.Fatal(err)
	}
	return &entry{digest: d}
}

// rowsOf returns the rows of a chart's CSV file, each by the names of the columns.
func rowsOf(t *testing.T, f plot.Figure) (rows []map[string]string) {
	t.Helper()
	records, err := csv.NewReader(bytes.NewReader(f.CSV())).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, record := range records[1:] {
		row := map[string]string{}
		for i, name := range records[0] {
			row[name] = record[i]
		}
		rows = append(rows, row)
	}
	return rows
}

// Each trend has four random results with the same load, of which two have the same arms.
func TestTrendPointsAreThoseOfTheTables(t *testing.T) {
	race.SkipSequential(t)
	type key struct{ date, arm, quantity string }
	seen := map[string]int{}
	for seed := range uint64(18) {
		var entries []*entry
		want := map[key]result.Value{}
		for night, own := range []uint64{seed, seed + 300, seed + 600, seed} {
			r, err := result.Open(reporttest.Write(t, reporttest.NewRandom(own).Write))
			if err != nil {
				t.Fatal(err)
			}
			r.Manifest.Started = r.Manifest.Started.AddDate(0, 0, -night)
			entries = append(entries, reloaded(t, r))

			s := model.New(r)
			date := r.Manifest.Started.Format("2006-01-02")
			for _, arm := range analysis.Tabulate(r).Arms {
				seen[string(arm.Status)]++
				for _, v := range arm.Values {
					name := answer.MetricLabel(s, analysis.KeyOf(v))
					if arm.Status != result.StatusOK {
						continue
					}
					want[key{date, arm.Name, name}] = v
					if ratio, ok := s.Results.Ratio(v.Metric, v.At, r.Summary.Arms[0].Name, arm.Name); ok {
						first, _ := s.Results.Arms[0].Value(v.Metric, v.At)
						inverse := map[result.Limit]result.Limit{result.AtLeast: result.AtMost, result.AtMost: result.AtLeast}
						bound := cmp.Or(v.Bound, inverse[first.Bound])
						want[key{date, arm.Name, name + " relative"}] = result.Value{Value: ratio.Ratio, Bound: bound}
					}
				}
			}
		}

		// Every charted quantity must have a row for each value of the tables that its result tracks.
		trend := trendsOf(entries)[0]
		_, figures := trend.section()
		unplotted := maps.Clone(want)
		charted := map[string]bool{}
		for _, f := range figures {
			name := strings.TrimSuffix(strings.TrimPrefix(f.Title, "random: "), ", 4 results")
			if plain, _, isRatio := strings.Cut(name, " relative to "); isRatio {
				name = plain + " relative"
			} else {
				charted[name] = true
			}

			for _, row := range rowsOf(t, f) {
				date, _, _ := strings.Cut(row["result"], " ")
				arm, _, _ := strings.Cut(row["series"], ", fsync")
				v, ok := want[key{date, arm, name}]
				delete(unplotted, key{date, arm, name})

				got, _ := strconv.ParseFloat(row["value"], 64)
				unit := map[metric.Unit]string{metric.Micros: "ms", metric.PerSecond: "ops/s", "": "multiples"}[v.Unit]
				if unit == "ms" {
					got *= 1000
				}
				if !ok || math.Abs(got/v.Value-1) > 1e-5 || row["bound"] != string(v.Bound) || row["unit"] != unit {
					t.Errorf("seed %d, %s: got the row %v, want %+v", seed, f.Title, row, v)
				}
				if v.Bound != result.Exact && !strings.Contains(string(f.SVG()), ">"+string(v.Bound)+" bound<") {
					t.Errorf("seed %d, %s: the legend does not explain the %s bound", seed, f.Title, v.Bound)
				}
				seen[row["bound"]+row["unit"]]++
			}
		}

		for k := range unplotted {
			if isLevel := strings.Contains(k.quantity, "client"); charted[k.quantity] && !isLevel {
				t.Errorf("seed %d: the trend lacks %v", seed, k)
			}
		}
	}

	for _, kind := range []string{"ms", "ops/s", "multiples", "upperms", "lowerops/s", "invalid", "overloaded"} {
		if seen[kind] == 0 {
			t.Errorf("no result had a point or an arm of the kind %q", kind)
		}
	}
}

func TestTrendOfARatioKeepsTheBoundOfItsArm(t *testing.T) {
	race.SkipSequential(t)
	r := stored.OverviewPart(t, stored.Sixth, "latency")
	slowDriver := result.NewFinding(finding.DriverLimit, 0, finding.Values{"limit": 1})
	slowDriver.Arm = r.Summary.Arms[1].Name
	r.Summary.Findings = append(r.Summary.Findings, slowDriver)

	bounds := 0
	_, figures := trendsOf([]*entry{reloaded(t, r), reloaded(t, r)})[0].section()
	for _, f := range figures {
		if !strings.Contains(f.Title, "p50 latency relative to") {
			continue
		}
		for _, row := range rowsOf(t, f) {
			limited := strings.HasPrefix(row["series"], slowDriver.Arm)
			if limited != (row["bound"] == string(result.AtMost)) {
				t.Errorf("%s: got %v, want an upper bound only for %s", f.Title, row, slowDriver.Arm)
			}
			if limited {
				bounds++
			}
		}
	}
	if bounds != 2 {
		t.Errorf("got %d ratios of the limited arm, want one per result", bounds)
	}
}
