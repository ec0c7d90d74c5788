package result

import "github.com/raftmark/raftmark/internal/readable"

// Types with pointer fields print as JSON, because fmt would print the addresses.

// String implements fmt.Stringer.
func (a Arm) String() string { return readable.Text(a) }

// String implements fmt.Stringer.
func (r SteadyRun) String() string { return readable.Text(r) }

// String implements fmt.Stringer.
func (s SteadyStep) String() string { return readable.Text(s) }

// String implements fmt.Stringer.
func (p ClosedPoint) String() string { return readable.Text(p) }

// String implements fmt.Stringer.
func (p OpenPoint) String() string { return readable.Text(p) }

// String implements fmt.Stringer.
func (m Median) String() string { return readable.Text(m) }

// String implements fmt.Stringer.
func (r SaturationRun) String() string { return readable.Text(r) }

// String implements fmt.Stringer.
func (s FaultSummary) String() string { return readable.Text(s) }

// String implements fmt.Stringer.
func (c Course) String() string { return readable.Text(c) }

// String implements fmt.Stringer.
func (d LaneDelay) String() string { return readable.Text(d) }

// String implements fmt.Stringer.
func (w WirePerCommit) String() string { return readable.Text(w) }

// String implements fmt.Stringer.
func (a ElectionArm) String() string { return readable.Text(a) }

// String implements fmt.Stringer.
func (q Quantiles) String() string { return readable.Text(q) }

// String implements fmt.Stringer.
func (e Estimate) String() string { return readable.Text(e) }

// String implements fmt.Stringer.
func (e Effect) String() string { return readable.Text(e) }

// String implements fmt.Stringer.
func (p Pair) String() string { return readable.Text(p) }

// String implements fmt.Stringer.
func (e ConditionalEffect) String() string { return readable.Text(e) }

// At returns the stored quantile 0, 0.5, 0.9, 0.95, 0.99, 0.999 or 1. It returns false for any other quantile, or if
// the sample was too small.
func (q Quantiles) At(quantile float64) (value float64, ok bool) {
	return readable.At(quantile, q.Min, q.P50, q.P90, q.P95, q.P99, q.P999, q.Max)
}

// String implements fmt.Stringer.
func (s Summary) String() string { return readable.Text(s) }

// String implements fmt.Stringer.
func (s Safety) String() string { return readable.Text(s) }

// String implements fmt.Stringer.
func (s Steady) String() string { return readable.Text(s) }
