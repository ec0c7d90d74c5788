package metric

import (
	"reflect"
	"slices"
	"strings"
)

// Unit is the unit in which a result stores a metric, as summary.csv spells it.
type Unit string

// IsTime reports whether the unit measures a duration.
func (u Unit) IsTime() bool { return u == Micros || u == Millis }

// InSecond returns how many of the unit make a second, or 1 if the unit does not measure a duration.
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

// Metric is a row of the table. A metric that only ab measures has neither Label nor Unit.
type Metric struct {
	Name           string // as flags take it: a family, and for a quantile a dot and the statistic
	Label          string // the name in a sentence
	Unit           Unit
	HigherIsBetter bool
	// Robust marks a median or a rate, which a single stall cannot multiply.
	Robust bool
	// Secondary marks a metric that explains the others. A limit on stored results covers it only by name, and it does
	// not widen the confidence intervals of the primary metrics.
	Secondary bool
	AB        *AB // nil if ab does not measure the metric
}

// AB says how raftmark ab measures a metric.
type AB struct {
	Unit string
	// Concurrent selects the phase. Counts that batching would change come from the serial phase. Counts that the cost
	// of reading the counters would distort at a low rate come from the concurrent phase.
	Concurrent bool
	// Minimum replaces smaller values, so that a count near 0 cannot change by a huge ratio.
	Minimum float64
}

func serial(unit string, minimum float64) *AB { return &AB{Unit: unit, Minimum: minimum} }
func loaded(unit string, minimum float64) *AB {
	return &AB{Unit: unit, Minimum: minimum, Concurrent: true}
}

// All returns the table.
func All() []Metric { return slices.Clone(metrics) }

// Named returns the metric with a name or, for a family such as "response", its first metric. It returns the zero
// Metric for an unknown name.
func Named(name string) Metric {
	if i := slices.IndexFunc(metrics, func(m Metric) bool { return m.Name == name || m.Family() == name }); i >= 0 {
		return metrics[i]
	}
	return Metric{}
}

// Family returns the name without its statistic.
func (m Metric) Family() string {
	family, _, _ := strings.Cut(m.Name, ".")
	return family
}

// In reports whether one of the sources stores the metric's family.
func (m Metric) In(sources ...Source) bool {
	return slices.ContainsFunc(sources, func(s Source) bool { return len(s.Family(m.Family())) > 0 })
}

// Gated reports whether thresholds, compare and effects find the metric in a stored result.
func (m Metric) Gated() bool { return m.In(Steady, Closed, Knee, Fault) }

// PerRun reports whether the metric is one number per run, and not a distribution of operations or trials.
func (m Metric) PerRun() bool { return m.Name == m.Family() && !m.In(Fault) }

// Source is a kind of record in package result.
type Source int

// The sources. The fields of Open, Share and Exchange serve only benchfmt.txt.
const (
	Steady   Source = iota // Steady and SteadyRun
	Closed                 // ClosedPoint
	Knee                   // SaturationRun
	Fault                  // Trial, and the Quantiles of the same name in FaultSummary
	Open                   // OpenPoint
	Share                  // SaturationRow
	Exchange               // ExchangeRow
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

// Field is a metric in the records of one source. The CI files omit a steady-state or closed-loop field
// whose CI spelling is empty. All other spellings are required.
type Field struct {
	Metric
	Path     string // the name of the struct field, and for a quantile a dot and the name of its field
	Benchfmt string // the unit in benchfmt.txt, where times are in seconds
	CSV      string // the column "metric" of summary.csv; the quantiles of one distribution share it
	CI       string // the end of the entry's name in the CI files
}

func field(name, path, benchfmt, csv, ci string) Field {
	return Field{Metric: Named(name), Path: path, Benchfmt: benchfmt, CSV: csv, CI: ci}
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
		if v = reflect.Indirect(v.FieldByName(name)); !v.IsValid() {
			return 0, false
		}
	}
	if v.Float() < 0 {
		return 0, false
	}
	return v.Float(), true
}
