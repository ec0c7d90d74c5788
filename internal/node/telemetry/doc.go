// Package telemetry records what a process did and what delayed it, as the input of package diagnosis.
//
//	replica, storage engines ──► Recorder.Add ──► one ring per series ──► Recorder.Journal ──► Encode ──► GET /telemetry
//	Go runtime, /proc, sockets ──► sampler ─────┘
//
// A commit stage is recorded once per batch, not per entry: a [Mark] says that all entries up to an index have passed
// the stage. The marks of all nodes therefore give the path of every commit, and the reader chooses which to keep.
//
// Example:
//
//	r := telemetry.NewRecorder(node, clock.Now(), nil)
//	defer r.Close()
//	first := r.Journal(0)        // starts the recording
//	next := r.Journal(first.Now) // what has happened since
//
// A recorder is idle until its journal is read, and again after a minute without a read. An idle recorder has no
// buffers and no goroutine, and costs one atomic load per call. A nil *Recorder is always idle.
//
// A full ring overwrites its oldest marks, which [Journal.From] reports. The package interprets nothing.
package telemetry
