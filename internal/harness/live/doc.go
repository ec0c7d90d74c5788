// Package live shows a running benchmark or local cluster on a page.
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
// A benchmark finds its Board in the context: see [With]. The methods that a run calls do nothing on a nil Board.
package live
