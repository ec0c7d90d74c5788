// Package clusterview draws a Raft cluster in a browser: the nodes with their roles and terms, the messages between
// them, and each node's log.
//
//	package live (running cluster) ────┐
//	                                   ├──► View ──JSON──► web/view.js, web/view.css
//	package learn (simulated cluster) ─┘
//
// The script only draws a [View]. It contains no protocol logic. A short range of the logs is drawn entry by entry, and
// a long range as bars.
package clusterview
