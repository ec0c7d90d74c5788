// Package allocation lets tests limit how much a function allocates. It is mainly for decoders of untrusted input,
// where it catches an allocation that is based on an unchecked length field.
//
//	allocation.AtMost(t, 2*len(src)+allocation.Slack, func() { _, _ = Decode(src) })
//
// The race detector allocates too, so under it the function is called but not measured.
package allocation
