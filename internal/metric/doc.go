// Package metric defines all metrics in one table. A [Metric] has a name and a unit, and says whether higher values are
// better. A [Field] says where a result stores the metric, and what each export format calls it.
//
// Thresholds, the compare and ab commands, the analysis of axis effects and the exports all read the table. Package
// result imports this package, so a Field refers to its struct field by name instead of through an accessor function.
// The tests check every name.
//
// To add a metric, add a Metric and its Fields to table.go, and its name to docs/how-to/gate-ci.md. Mark it Secondary,
// so that existing gates and stored results keep their outcomes. The primary metrics for compare are listed in package
// analysis, because they need corrections for overload.
package metric
