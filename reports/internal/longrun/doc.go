// Package longrun renders the intervals of long runs: latency, throughput, memory and disk use over time, their trends,
// and the worst intervals. It needs no other records, so it also renders a run that was killed.
package longrun
