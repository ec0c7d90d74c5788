// Package series defines and analyzes result.SeriesFile: one line per interval of a long run, appended while the run is
// in progress. The file is therefore readable after the benchmark was killed.
//
//	Read ──► []Interval of an arm ──► Merge    percentiles over any range
//	                              ──► Worst    the slowest operations, and what coincided with them
//	                              ──► Trends   whether latency or memory rose or fell, steadily or in a step
package series
