package result

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/raftmark/raftmark/bench/result/metric"
)

// writeBenchfmt writes the results in the Go benchmark format. It writes one line per run or trial, which benchstat
// treats as one sample. Times are in seconds. An arm's axes become sub-benchmark names, so that "benchstat -col
// /transport" compares them.
//
// The format is simple (golang.org/design/14313-benchmark-format). It is written directly because x/perf/benchfmt would
// pull in benchstat's statistics. The tests use that package to parse the output.
func (w *Writer) writeBenchfmt(out io.Writer, s Summary) error {
	b := newBenchWriter(out, w.manifest)
	b.config(w.manifest, s.Verdict)
	b.units()
	for _, arm := range s.Arms {
		whole := arm.Whole()
		b.steady(whole)
		b.closed(whole)
		b.open(arm)
		b.saturation(arm)
		b.steps(arm)

		for _, t := range w.trials {
			// If any trial had no failover, omit the other trials of its kind: their mean or median would be too low.
			censored := slices.ContainsFunc(arm.Faults, func(f FaultSummary) bool {
				return f.Kind == t.Kind && f.NoFailover != nil
			})
			if t.Arm == arm.Name && t.NoFailoverMs > 0 {
				b.line(benchName(t.Kind)+subNames(t.Arm), 1, benchValue(t.NoFailoverMs/1e3, noFailoverUnit))
			} else if t.Arm == arm.Name && !censored {
				b.record(benchName(t.Kind)+subNames(t.Arm), 1, metric.Fault, &t)
			}
		}
	}

	b.exchange(w.exchange)
	for i := range s.Arms {
		b.shares(w.shareRows(&s.Arms[i]), s.Verdict)
	}

	b.elections(w.elections)
	return b.err
}

// The units that belong to no metric. Lower is better for both.
const (
	durationUnit   = "sec/op" // the duration of an election or of a step
	noFailoverUnit = "no-failover-within-sec"
)

type benchWriter struct {
	w io.Writer
	// suffix is appended to all names, as in Go's own benchmarks: "-8" for GOMAXPROCS 8. Otherwise a parser would mistake
	// the end of a name like "/election=150-300ms/last=1-3" for that suffix.
	suffix string
	err    error
}

func newBenchWriter(w io.Writer, m Manifest) *benchWriter {
	return &benchWriter{w: w, suffix: "-" + strconv.Itoa(max(1, m.Environment.GOMAXPROCS))}
}

func (b *benchWriter) printf(format string, args ...any) {
	if b.err == nil {
		_, b.err = fmt.Fprintf(b.w, format, args...)
	}
}

// config writes the configuration lines, using Go's standard keys where they exist. benchstat prints a separate table
// for each configuration, so the commit and the seed, which differ between compared results, go in a comment.
func (b *benchWriter) config(m Manifest, verdict Verdict) {
	b.printf("# commit %s, seed %d\n", cmp.Or(m.Commit, "-"), m.Seed)
	for _, c := range [][2]string{
		{"goos", m.Environment.OS},
		{"goarch", m.Environment.Arch},
		{"pkg", "github.com/raftmark/raftmark"},
		{"cpu", m.processors()},
		{"scenario", m.Name},
		{"placement", m.Environment.Placement},
		{"verdict", string(verdict)},
	} {
		if value := strings.Join(strings.Fields(c[1]), " "); value != "" {
			b.printf("%s: %s\n", c[0], value)
		}
	}
}

// processors returns the CPU models that the nodes ran on.
func (m *Manifest) processors() string {
	var models []string
	for i := range m.Hosts {
		if h := &m.Hosts[i]; h.Node != 0 && !slices.Contains(models, h.Environment.CPUModel) {
			models = append(models, h.Environment.CPUModel)
		}
	}
	return cmp.Or(strings.Join(models, " / "), m.Environment.CPUModel)
}

// units writes the unit metadata lines.
func (b *benchWriter) units() {
	better := map[string]string{durationUnit: "lower", noFailoverUnit: "lower"}
	for source := range metric.Sources {
		for _, f := range source.Fields() {
			better[f.Benchfmt] = "lower"
			if f.HigherIsBetter {
				better[f.Benchfmt] = "higher"
			}
		}
	}
	for _, unit := range slices.Sorted(maps.Keys(better)) {
		b.printf("Unit %s better=%s\n", unit, better[unit])
	}
	b.printf("\n")
}

func benchValue(v float64, unit string) string {
	return " " + strconv.FormatFloat(v, 'g', -1, 64) + " " + unit
}

func (b *benchWriter) line(name string, iterations int64, values string) {
	b.printf("Benchmark%s%s %d%s\n", name, b.suffix, max(iterations, 1), values)
}

// record writes a line with the metrics of a record, unless it has none.
func (b *benchWriter) record(name string, iterations int64, source metric.Source, record any) {
	if values := benchValues(source, record); values != "" {
		b.line(name, iterations, values)
	}
}

func benchValues(source metric.Source, record any) string {
	var values strings.Builder
	for _, f := range source.Fields() {
		if v, ok := f.Value(record); ok {
			values.WriteString(benchValue(v/f.Unit.InSecond(), f.Benchfmt))
		}
	}
	return values.String()
}

// steady writes one line per run of the steady phase. Without per-run data, it writes the pooled values, including
// service times.
func (b *benchWriter) steady(arm Arm) {
	name := "Steady" + subNames(arm.Name)
	for _, run := range arm.SteadyRuns {
		b.record(name, int64(run.ResponseUs.N), metric.Steady, &run)
	}
	if s := arm.Steady; s != nil && len(arm.SteadyRuns) == 0 {
		b.record(name, s.OK, metric.Steady, s)
	}
}

// closed writes one line per run and load level of the closed loop. Without per-run data, it writes the medians.
func (b *benchWriter) closed(arm Arm) {
	points := slices.Concat(arm.ClosedRuns...)
	if len(arm.ClosedRuns) == 0 {
		points = arm.Closed
	}
	for _, p := range points {
		if p.N > 0 { // skip load levels that committed nothing
			name := fmt.Sprintf("Closed%s/proposers=%d/payload=%d", subNames(arm.Name), p.Proposers, p.PayloadBytes)
			b.record(name, p.N, metric.Closed, &p)
		}
	}
}

func (b *benchWriter) open(arm Arm) {
	for _, p := range arm.Open {
		b.record(fmt.Sprintf("Open%s/rate=%.0f", subNames(arm.Name), p.OfferedPerS), int64(p.N), metric.Open, &p)
	}
}

// benchName turns "leader-kill" into "LeaderKill": a benchmark's name begins with an upper-case letter.
func benchName(kind string) string {
	var b strings.Builder
	upper := true
	for _, r := range kind {
		switch {
		case !unicode.IsLetter(r) && !unicode.IsDigit(r):
			upper = true
		case upper:
			b.WriteRune(unicode.ToUpper(r))
			upper = false
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// subNames turns "transport=tcp,payload=256B" into "/transport=tcp/payload=256B". It replaces slashes in values,
// because a slash separates sub-benchmark names.
func subNames(arm string) string {
	var b strings.Builder
	for _, axis := range strings.FieldsFunc(arm, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
		b.WriteString("/" + strings.ReplaceAll(axis, "/", "_"))
	}
	return b.String()
}
