// Package analysis derives comparable metrics from a benchmark result, and estimates the effect of each axis (a setting
// that the benchmark varies). It only computes numbers; package reports turns them into text.
//
//	result.Result ──► Metrics (one value per run or trial) ──► stats.Matrix ──► Effects
//
// The benchmark stores the effects in summary.json. Reports recompute them, so that they are also available for older
// results.
package analysis
