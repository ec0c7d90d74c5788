// Package probe measures the critical path of any replicated server without reading its code. It adds a known delay to
// every fsync or every round trip. The added latency, divided by that delay, is the number of sequential fsyncs or
// round trips that a request waits for.
//
//	product.Product ──► testbed, with FUSE disks and the network lab ──► Run ──► record.Probe ──► package view
//
// Example:
//
//	p, err := probe.Run(ctx, probe.Options{Product: etcd, Dir: dir})
//
// The calling program must meet the requirements of package testbed. To count round trips, it must run inside the
// network lab, which emulates links between network namespaces. If FUSE or the lab is unavailable, Run skips the
// affected measurements, and the result's notes give the reason.
//
// The probe does not determine the order of the waits. docs/how-to/probe.md describes the method and its
// limitations.
//
// # Sampling
//
// Each round sends single requests with delays of 0, 20 and 70 ms, in random order so that host drift affects all
// alike. The slope comes from the two delayed requests, because parallel work hides the first part of a delay. The
// count is the median slope, with a distribution-free 95% confidence interval. A round with a failed request or a
// leader change is discarded. A whole number is stated only if the whole interval rounds to it, and the two delays
// agree. A timer on the path can make them disagree.
package probe
