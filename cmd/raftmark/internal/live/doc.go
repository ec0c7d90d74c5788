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
// A Board is the Dashboard in the options of package bench. A command finds its Board in the context; see [With].
// A report for a nil Board is ignored.
package live
