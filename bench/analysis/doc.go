// Package analysis computes the table of a benchmark result: one value for each arm and metric, and the ratios between
// the arms. It only computes numbers; package reports turns them into text.
//
//	result.Result ──► Metrics (one value per run or trial) ──► Tabulate ──► result.Table ──► pages, gates, CI files
//	                                                                             └──► Effects, Decide ──► summary.json
//
// The table is not stored. Its readers compute it, so that it is also available for older results.
package analysis
