package metric

import (
	"reflect"
	"slices"
	"strings"
)

// Unit is the unit of a stored metric, as written in summary.csv.
type Unit string

// IsTime reports whether the unit measures a duration.
func (u Unit) IsTime() bool { return u == Micros || u == Millis }

// InSecond returns the number of units in one second, or 1 if u is not a unit of time.
func (u Unit) InSecond() float64 {
	switch u {
	case Micros:
		return 1e6
	case Millis:
		return 1e3
	default:
		return 1
	}
}

// Metric describes one metric. Label and Unit are empty if only raftmark ab measures it.
type Metric struct {
	Name           string // name in flags: FAMILY, or FAMILY.STATISTIC for a quantile
	Label          string // name in prose
	ShortLabel     string // name in a narrow table, if Label is too long
	Description    string // one sentence that defines the metric, if Label is not a standard term
	Unit           Unit
	HigherIsBetter bool
	// Robust is set for medians and rates, which are insensitive to a single stall.
	Robust bool
	// Tail is set for measures of the slowest response times. Their comparison considers the stalls of the steady phase,
	// and needs long runs to show equivalence.
	Tail bool
	// Secondary is set for diagnostic metrics. A threshold applies to such a metric only if it names the metric
	// explicitly. Secondary metrics do not widen the confidence intervals of the primary metrics.
	Secondary bool
	// Optional is set if only some loads measure the metric. The others store 0, which the exports omit.
	Optional bool
	// PartOf is set if the metric covers only the reads or only the writes of a load that has both. It names the metric
	// of all operations. Such parts widen the confidence interval of no other kind of metric.
	PartOf string
	AB     *AB // nil if raftmark ab does not measure the metric
}

// AB says how raftmark ab measures a metric.
type AB struct {
	Unit string
	// Concurrent is set if the metric is measured with concurrent requests instead of one request at a time. Counts that
	// depend on batching are measured serially. Other counts are measured concurrently if, at a low request rate, the
	// overhead of reading the counters would distort them.
	Concurrent bool
	// Minimum is a lower clamp on the values, so that a count near 0 cannot produce a huge ratio.
	Minimum float64
	// Load is OpenLoop or AllLoads for a metric that does not belong to one of the closed loops.
	Load string
	// LimitMin is the minimum limit of a metric that is too noisy for the general one. A limit by name overrides it.
	LimitMin float64
}

// The values of AB.Load.
const (
	OpenLoop = "open"
	AllLoads = "all"
)

func serial(unit string, minimum float64) *AB { return &AB{Unit: unit, Minimum: minimum} }
func loaded(unit string, minimum float64) *AB {
	return &AB{Unit: unit, Minimum: minimum, Concurrent: true}
}

// Statistics returns the names of the statistics that results store of a distribution, in ascending order.
func Statistics() []string { return []string{"min", "p50", "p90", "p95", "p99", "p999", "max"} }

// QuantileOf returns the quantile that one of the [Statistics] names, such as 0.99 for "p99" and 1 for "max".
func QuantileOf(statistic string) (q float64, ok bool) {
	i := slices.Index(Statistics(), statistic)
	return []float64{0, .5, .9, .95, .99, .999, 1}[max(0, i)], i >= 0
}

// All returns all metrics.
func All() []Metric { return slices.Clone(metrics) }

// Named returns the metric with the given name. For a family such as "response", it returns the family's first metric.
// It returns the zero Metric for an unknown name.
func Named(name string) Metric { return byName[name] }

// byName has each metric under its name, and the first of each family under that name too.
var byName = func() map[string]Metric {
	all := map[string]Metric{}
	for _, m := range slices.Backward(metrics) {
		all[m.Name] = m
		all[m.Family()] = m
	}
	return all
}()

// Family returns the name without the statistic, such as "response" for "response.p99".
func (m Metric) Family() string {
	family, _, _ := strings.Cut(m.Name, ".")
	return family
}

// In reports whether any of the given record types stores a metric of the same family.
func (m Metric) In(sources ...Source) bool {
	return slices.ContainsFunc(sources, func(s Source) bool { return len(s.Family(m.Family())) > 0 })
}

// Timed reports whether the metric depends on the host's speed, unlike a size or a count.
func (m Metric) Timed() bool { return m.Unit != Bytes && m.Unit != Count }

// Gated reports whether stored results contain the metric in a form that thresholds and comparisons can use.
func (m Metric) Gated() bool { return m.Counted() || m.In(Steady, Closed, Knee, Fault) }

// Counted reports whether the metric is derived from counts of operations, and so has no [Field].
func (m Metric) Counted() bool { return m.Unit == Fraction }

// PerRun reports whether the metric is one number per run, and not a distribution of operations or trials.
func (m Metric) PerRun() bool { return m.Name == m.Family() && !m.In(Fault) }

// Source is a kind of record in package result.
type Source int

// The sources, each with its types in package result. No gate applies to Open, Share, Exchange or Step.
const (
	Steady   Source = iota // Steady and SteadyRun
	Closed                 // ClosedPoint
	Knee                   // SaturationRun
	Fault                  // Trial, and the Quantiles of the same name in FaultSummary
	Open                   // OpenPoint
	Share                  // SaturationRow
	Exchange               // ExchangeRow
	Step                   // Step
	Sources                // the number of sources
)

// Fields returns the metrics that the source stores.
func (s Source) Fields() []Field { return slices.Clone(fields[s]) }

// Family returns the fields of one family of metrics.
func (s Source) Family(family string) (found []Field) {
	for _, f := range fields[s] {
		if f.Family() == family {
			found = append(found, f)
		}
	}
	return found
}

// Field describes how one source stores a metric, and the metric's name in each export format. A field with an
// empty CI name is omitted from the CI files.
type Field struct {
	Metric
	Path     string // struct field name, such as "PerS" or "ResponseUs.P50"
	Benchfmt string // the unit in benchfmt.txt, where times are in seconds
	CSV      string // "metric" column of summary.csv; shared by all quantiles of a distribution
	CI       string // suffix of the entry name in the CI files
}

func field(name, path, benchfmt, csv, ci string) Field {
	return Field{Metric: Named(name), Path: path, Benchfmt: benchfmt, CSV: csv, CI: ci}
}

// optional returns a field whose value 0 means that it was not measured.
func optional(f Field) Field {
	f.Optional = true
	return f
}

// Pointer returns the address of the struct field in *record: a *float64, a **float64 or a *result.Quantiles. It
// returns nil if the record has no such field.
func (f Field) Pointer(record any) any {
	name, _, _ := strings.Cut(f.Path, ".")
	if v := reflect.ValueOf(record).Elem().FieldByName(name); v.IsValid() {
		return v.Addr().Interface()
	}
	return nil
}

// Value returns the metric's value in *record. It returns 0 and false if the value is absent, null or negative.
func (f Field) Value(record any) (float64, bool) {
	v := reflect.ValueOf(record).Elem()
	for name := range strings.SplitSeq(f.Path, ".") {
		v = reflect.Indirect(v.FieldByName(name))
		if !v.IsValid() {
			return 0, false
		}
	}
	if v.Float() < 0 || (f.Optional && v.Float() == 0) {
		return 0, false
	}
	return v.Float(), true
}
