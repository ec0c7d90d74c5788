// Package procs sets GOMAXPROCS for a node that shares its CPUs with the other nodes of its cluster.
//
// With several Ps, Go wakes a second thread whenever one goroutine hands work to another. That thread takes a CPU from
// another node, and mostly finds nothing to do. With one P, a node works like an event loop: handoffs are free, and
// requests that arrive meanwhile form a batch. But a goroutine that computes or waits for the disk then delays every
// request, so such work must borrow the other Ps:
//
//	limiter.Borrow()
//	defer limiter.Return()
//
// A change stops the world briefly, so it is not for every request.
package procs
