// Package telemetry records a process's commit stages, background work and resource counters. Package diagnosis
// analyzes them.
//
//	replica, storage engines ──► Recorder.Add ──► one ring per series ──► Recorder.Journal ──► Encode ──► GET /telemetry
//	Go runtime, /proc, sockets ──► sampler ─────┘
//
// A commit stage is recorded once per batch, not per entry: a [Mark] records that all entries up to an index have
// passed the stage. The marks of all nodes together give the timeline of every commit, without sampling. A [Journal]
// holds the marks of one process for an interval.
//
// Example:
//
//	r := telemetry.NewRecorder(node, clock.Now(), nil)
//	defer r.Close()
//	first := r.Journal(0)        // starts the recording
//	next := r.Journal(first.Now) // the marks since the first call
//
// A recorder is idle until its journal is read, and becomes idle again after a minute without a read. An idle recorder
// has no buffers and no goroutine, and costs one atomic load per call. A nil *Recorder is always idle.
//
// A full ring buffer overwrites its oldest marks; [Journal.From] shows the loss. This package does not analyze marks.
package telemetry
