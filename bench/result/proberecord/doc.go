// Package proberecord defines the stored result of a probe, which measures a server's critical path with injected
// delays. It estimates the number of sequential fsyncs and round trips from the samples. The packages that render
// probes or predict latency depend only on this package, not on package probe.
//
//	p, err := record.Open("results/20260101T120000Z-probe-etcd")
//	fsyncs := p.Write().Count(record.Fsyncs) // nil if it was not measured
package proberecord
