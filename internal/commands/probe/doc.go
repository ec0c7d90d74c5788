// Package probe measures the critical path of any replicated server without reading its code. It adds a known delay to
// every fsync or every round trip. The added latency, divided by that delay, counts how many lie in series.
//
//	product.Product ──► testbed, with FUSE disks and the network lab ──► Run ──► record.Probe ──► package view
//
// Example:
//
//	p, err := probe.Run(ctx, probe.Options{Product: etcd, Dir: dir})
//
// The calling program has the obligations of package testbed. To count round trips, it must have entered the network
// lab. If FUSE or the lab is unavailable, Run measures the rest, and the result's notes give the reason.
//
// The probe does not determine the order of the waits. docs/explanation/critical-path.md has the method and its limits.
package probe
