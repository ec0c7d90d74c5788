// Package analysis computes the table of a benchmark result: one value for each arm and metric, and the ratios between
// the arms. It only computes numbers; package reports turns them into text.
//
//	result.Result ──► Samples ──► Tabulate ──► result.Table ──► pages, charts, trends, CI files
//	                                                 ├──► package gate ──► summary.json
//	                                                 └──► Effects, Decide ──► summary.json
//
// The values and ratios are not stored. Their readers compute them, so that they are also available for older results.
package analysis
