// Package procs sets GOMAXPROCS for a node that shares its CPUs with the other nodes of its cluster, or whose reads
// wait for the disk (see [Limiter.BeginBlocking]).
//
// With several Ps (the Go scheduler's logical processors), Go wakes a second thread whenever one goroutine hands work
// to another. That thread takes a CPU from another node, and usually finds no work. With one P, a node behaves like an
// event loop: goroutine handoffs are cheap, and requests that arrive during processing form a batch. However, a
// goroutine that computes or waits for the disk then delays every request, so such work must temporarily restore
// GOMAXPROCS, which this package calls borrowing:
//
//	limiter.Borrow()
//	defer limiter.Return()
//
// Work that pauses after each short step, as in package pace, need not borrow.
//
// Changing GOMAXPROCS briefly stops the world, so do not borrow per request.
package procs
