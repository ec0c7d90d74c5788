package model

import (
	"cmp"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/plot"
)

// StoredPercentiles returns the percentiles of a summary, in ascending order.
func StoredPercentiles(q result.Quantiles) (line []plot.Percentile) {
	qs := []float64{0, .5, .9, .95, .99, .999}
	for i, us := range []*float64{q.Min, q.P50, q.P90, q.P95, q.P99, q.P999} {
		if us != nil {
			line = append(line, plot.Percentile{Q: qs[i], Us: *us})
		}
	}
	return line
}

// Curve returns the percentiles of the distribution that q summarizes, so that a chart agrees with the tables. The
// parameter latency is "response" or "service". If the result lacks that exported distribution, the line has only
// the [StoredPercentiles].
func (s *Study) Curve(a *Arm, latency string, q result.Quantiles) []plot.Percentile {
	line := StoredPercentiles(q)
	qs := plot.SpectrumQuantiles(q.N)
	for _, p := range s.exportedPercentiles(latency+"-"+a.Name, q) {
		if p.Q <= qs[len(qs)-1] && !slices.ContainsFunc(line, func(other plot.Percentile) bool { return other.Q == p.Q }) {
			line = append(line, p)
		}
	}

	slices.SortFunc(line, func(a, b plot.Percentile) int { return cmp.Compare(a.Q, b.Q) })
	return line
}

// exportedPercentiles reads the named .hgrm file. It returns nil unless the file has the size and the maximum of q,
// because the names of two arms can map to similar file names.
func (s *Study) exportedPercentiles(name string, q result.Quantiles) []plot.Percentile {
	files, _ := fs.Glob(os.DirFS(s.Dir), "*"+result.PercentilesSuffix) // the pattern is valid
	for _, file := range files {
		if q.Max == nil || format.Slug(strings.TrimSuffix(file, result.PercentilesSuffix)) != format.Slug(name) {
			continue
		}

		text, _ := result.ReadFile(filepath.Join(s.Dir, file)) // an export is optional
		line, n := parsePercentiles(string(text))
		if len(line) > 0 && n == q.N && math.Abs(line[len(line)-1].Us-*q.Max) <= *q.Max/500 { // three significant digits
			return line
		}
	}
	return nil
}

// parsePercentiles returns the rows of HdrHistogram's percentile format, and the number of values.
func parsePercentiles(text string) (line []plot.Percentile, n int) {
	for row := range strings.Lines(text) {
		fields := strings.Fields(row)
		if len(fields) < 3 {
			continue
		}

		ms, msErr := strconv.ParseFloat(fields[0], 64)
		q, qErr := strconv.ParseFloat(fields[1], 64)
		count, countErr := strconv.Atoi(fields[2])
		if cmp.Or(msErr, qErr, countErr) == nil && ms >= 0 && !math.IsInf(ms, 1) && q >= 0 && q <= 1 {
			line = append(line, plot.Percentile{Q: q, Us: math.Round(1e3 * ms)})
			n = count
		}
	}
	return line, n
}
