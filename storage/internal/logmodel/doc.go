// Package logmodel is a minimal reference model of a raft log. The conformance suite (storagetest) and the crash and
// fault injection tests (sweep) compare real logs with it.
package logmodel
