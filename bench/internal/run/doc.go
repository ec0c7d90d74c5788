// Package run provides the common parts of experiments on multi-process clusters: a fresh cluster per run, the client
// load, fault injection, the final safety checks, and the recording of results.
//
//	Clusters ──a run──► start ──► ready ──► Procedure.Do ──► collect events ──► check writes, histories, logs
//	                                            │
//	           UnderLoad: warm-up │ steady │ experiment steps │ drain       under one continuous load
//
// In interleaved slices, the warm-up and the steady phase run in turns with other arms instead; see slicedLoad.
//
// Each kind of experiment supplies a [Procedure]. If a run fails, its partial results are recorded.
package run
