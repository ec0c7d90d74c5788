package readable

import "encoding/json"

// Text returns v in its stored JSON form, in which missing values are null.
func Text(v any) string {
	text, err := json.Marshal(v)
	if err != nil { // NaN or infinity
		return err.Error()
	}
	return string(text)
}

// At selects a quantile from the stored values: minimum, p50, p90, p95, p99, p99.9 and maximum. ok is false if the
// requested quantile is not available.
func At(quantile float64, least, p50, p90, p95, p99, p999, most *float64) (value float64, ok bool) {
	kept := map[float64]*float64{0: least, .5: p50, .9: p90, .95: p95, .99: p99, .999: p999, 1: most}[quantile]
	if kept == nil {
		return 0, false
	}
	return *kept, true
}
