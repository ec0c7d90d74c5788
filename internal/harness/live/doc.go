// Package live shows a running benchmark or local cluster on a web page.
//
//	load generator ──Record──┐
//	faults ──────────Fault───┼──► Board ◄──GET /state── web/live.js
//	nodes ◄──────────Watch───┘                              │
//	  ▲                                                     │
//	  └───────────── Controls ◄──────────────POST /action───┘   only for a local cluster
//
// A [Board] keeps the last minute in memory, and the browser polls it. The run never writes to a browser, so a slow or
// closed browser cannot delay it. Without [Controls], the server has no route that changes anything.
//
// A benchmark gets its Board from the context; see [With]. The methods that a benchmark calls are no-ops on a nil
// Board.
package live
