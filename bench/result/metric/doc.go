// Package metric defines all metrics in one table. A [Metric] has a name and a unit, and says whether higher values are
// better. A [Field] says where a result stores the metric, and what each export format calls it.
//
// Thresholds, the commands compare, ab and list, the analysis of axis effects and the exports all read the table.
// Package result imports this package, so a Field refers to its struct field by name instead of through an accessor
// function. The tests check every name.
//
// To add a metric, add its field to package result, measure it, and add a Metric and its Fields to table.go. Mark it
// Secondary, so that existing gates and stored results keep their outcomes. Then run make golden.
// CONTRIBUTING.md has the steps for a latency. The error rate has no Field: package analysis derives it from the counts
// of operations.
package metric
