// Package clusterview draws a Raft cluster in a browser: the nodes with their roles and terms, the messages between
// them, and each node's log.
//
//	live (a running cluster) ──┐
//	                           ├──► View ──JSON──► web/view.js, web/view.css
//	learn (a simulated one) ───┘
//
// The script only draws a [View]. It contains no protocol logic. A short range of the logs is drawn entry by entry, and
// a long range as bars.
package clusterview
