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
)

// writeBenchfmt writes the Go benchmark format for benchstat. Each run of the steady phase or closed loop is one line,
// so that the runs form the sample, and so is each trial. Times are in seconds. An arm's axes become sub-benchmark
// names, so that "benchstat -col /transport" compares them.
//
// Note: the format is simple (golang.org/design/14313-benchmark-format). It is written directly because x/perf/benchfmt
// would pull in benchstat's statistics. The tests use that package to parse the output.
func (w *Writer) writeBenchfmt(out io.Writer, s Summary) error {
	b := newBenchWriter(out, w.manifest)
	b.config(w.manifest, s.Verdict)
	b.units()
	for _, arm := range s.Arms {
		b.steady(arm)
		b.closed(arm)
		b.open(arm)
		b.saturation(arm)
		for _, t := range w.trials {
			// A mean or median of the other trials of a kind would be too low.
			censored := slices.ContainsFunc(arm.Faults, func(f FaultSummary) bool {
				return f.Kind == t.Kind && f.NoFailover != nil
			})
			if t.Arm == arm.Name && t.NoFailoverMs > 0 {
				b.line(benchName(t.Kind)+subNames(t.Arm), 1, []benchValue{{t.NoFailoverMs / 1e3, "no-failover-within-sec"}})
			} else if t.Arm == arm.Name && !censored {
				b.trial(t)
			}
		}
	}
	b.exchange(w.exchange)
	b.shares(w.saturation)
	return b.err
}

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

// benchUnits maps each unit to its better direction: higher or lower.
func benchUnits() map[string]string {
	const higher, lower = "higher", "lower"
	return map[string]string{
		"ok/s": higher, "op/s": higher, "msg/s": higher,
		"response-p50-sec": lower, "response-p99-sec": lower, "service-p50-sec": lower, "service-p99-sec": lower,
		"p50-sec": lower, "p99-sec": lower, "outage-sec": lower, "leaderless-sec": lower, "latency-debt-op-sec": lower,
		"cpu-sec/op": lower, "cpu-sec/msg": lower, "allocs/op": lower, "allocs/msg": lower, "wire-B/msg": lower,
	}
}

// benchValue is a value and its unit.
type benchValue struct {
	value float64
	unit  string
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
	units := benchUnits()
	for _, unit := range slices.Sorted(maps.Keys(units)) {
		b.printf("Unit %s better=%s\n", unit, units[unit])
	}
	b.printf("\n")
}

func (b *benchWriter) line(name string, iterations int64, values []benchValue) {
	b.printf("Benchmark%s%s %d", name, b.suffix, max(iterations, 1))
	for _, v := range values {
		b.printf(" %s %s", strconv.FormatFloat(v.value, 'g', -1, 64), v.unit)
	}
	b.printf("\n")
}

// seconds appends us, converted from microseconds to seconds, unless it is nil.
func seconds(values []benchValue, unit string, us *float64) []benchValue {
	if us == nil {
		return values
	}
	return append(values, benchValue{value: *us / 1e6, unit: unit})
}

// steady writes one line per run of the steady phase. Without per-run data, it writes the pooled values, including
// service times.
func (b *benchWriter) steady(arm Arm) {
	name := "Steady" + subNames(arm.Name)
	for i := range arm.SteadyRuns {
		r := &arm.SteadyRuns[i]
		values := seconds([]benchValue{{r.AchievedPerS, "ok/s"}}, "response-p50-sec", r.ResponseUs.P50)
		b.line(name, int64(r.ResponseUs.N), seconds(values, "response-p99-sec", r.ResponseUs.P99))
	}
	if s := arm.Steady; s != nil && len(arm.SteadyRuns) == 0 {
		values := seconds([]benchValue{{s.AchievedPerS, "ok/s"}}, "response-p50-sec", s.ResponseUs.P50)
		values = seconds(values, "response-p99-sec", s.ResponseUs.P99)
		values = seconds(values, "service-p50-sec", s.ServiceUs.P50)
		b.line(name, s.OK, seconds(values, "service-p99-sec", s.ServiceUs.P99))
	}
}

// closed writes one line per run and point of the closed loop. Without per-run data, it writes the medians.
func (b *benchWriter) closed(arm Arm) {
	runs := arm.ClosedRuns
	if len(runs) == 0 {
		runs = [][]ClosedPoint{arm.Closed}
	}
	for _, run := range runs {
		for _, p := range run {
			if p.N == 0 {
				continue // nothing was committed
			}
			name := "Closed" + subNames(arm.Name) +
				"/proposers=" + strconv.Itoa(p.Proposers) + "/payload=" + strconv.Itoa(p.PayloadBytes)
			values := seconds([]benchValue{{p.PerS, "op/s"}}, "service-p50-sec", &p.P50Us)
			values = seconds(values, "service-p99-sec", p.P99Us)
			b.line(name, p.N, append(values,
				benchValue{value: p.CPUUsPerOp / 1e6, unit: "cpu-sec/op"},
				benchValue{value: p.AllocsPerOp, unit: "allocs/op"}))
		}
	}
}

func (b *benchWriter) open(arm Arm) {
	for _, p := range arm.Open {
		name := "Open" + subNames(arm.Name) + "/rate=" + strconv.FormatFloat(p.OfferedPerS, 'f', 0, 64)
		values := seconds([]benchValue{{p.AchievedPerS, "ok/s"}}, "response-p50-sec", &p.P50Us)
		b.line(name, int64(p.N), seconds(values, "response-p99-sec", &p.P99Us))
	}
}

func (b *benchWriter) trial(t Trial) {
	values := []benchValue{
		{value: t.OutageMs / 1e3, unit: "outage-sec"},
		{value: t.LatencyDebtOpS, unit: "latency-debt-op-sec"},
	}
	if t.LeaderlessMs >= 0 { // negative if not observed
		values = append(values, benchValue{value: t.LeaderlessMs / 1e3, unit: "leaderless-sec"})
	}
	b.line(benchName(t.Kind)+subNames(t.Arm), 1, values)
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

// subNames turns "transport=tcp,payload=256B" into "/transport=tcp/payload=256B". A slash would begin another sub-name.
func subNames(arm string) string {
	var b strings.Builder
	for _, axis := range strings.FieldsFunc(arm, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
		b.WriteString("/" + strings.ReplaceAll(axis, "/", "_"))
	}
	return b.String()
}
