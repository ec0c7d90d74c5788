// Package metric is the table of metrics. A [Metric] gives a name, a unit and a direction. A [Field] says where a
// result stores the metric, and how each export spells it.
//
// Thresholds, compare, ab, the effects of axes and the exports all read the table. Package result imports it, so a
// Field names its struct field instead of reading it with a function. The tests check every name.
//
// To add a metric, add a Metric and its Fields to table.go, and its name to docs/how-to/gate-ci.md. Mark it Secondary,
// so that existing gates and stored results keep their outcomes. The primary metrics that compare uses are named in
// package analysis, because they need corrections for overload.
package metric
