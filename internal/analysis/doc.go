// Package analysis derives comparable metrics and axis effects from a result. It produces numbers, never sentences.
//
//	result.Result ──► Metrics (one value per run or trial) ──► stats.Matrix ──► Effects
//
// The benchmark stores the effects in summary.json. Reports compute them again, so older results have them too.
package analysis
