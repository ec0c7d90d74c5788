package metric

import "reflect"

// CopyLatencies copies the latencies of a steady phase that both records have. Each record is a pointer to a Steady, a
// SteadyRun or a RunLatencies of package result.
func CopyLatencies(to, from any) {
	for _, f := range fields[Steady] {
		if !f.Unit.IsTime() {
			continue
		}

		target := f.Pointer(to)
		source := f.Pointer(from)
		if target != nil && source != nil {
			reflect.ValueOf(target).Elem().Set(reflect.ValueOf(source).Elem())
		}
	}
}

// ScalarLatencies returns the fields of the metrics for which [Metric.ScalarLatency] is true.
func ScalarLatencies() (found []Field) {
	for _, f := range fields[Steady] {
		if f.ScalarLatency() {
			found = append(found, f)
		}
	}
	return found
}

// ScalarLatency reports whether the metric reduces the response times of a run's steady phase to one float64, and is
// not a quantile. An arm stores the mean over its runs.
func (m Metric) ScalarLatency() bool { return m.Unit.IsTime() && m.PerRun() && m.In(Steady) }

// Set stores v in *record. The struct field must be a float64.
func (f Field) Set(record any, v float64) { *f.Pointer(record).(*float64) = v }
