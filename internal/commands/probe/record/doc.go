// Package record defines the stored result of a probe, and estimates its counts from the samples. The packages that
// render probes or predict latency depend only on this package, not on package probe.
//
//	p, err := record.Open("results/20260101T120000Z-probe-etcd")
//	fsyncs := p.Write().Count(record.Fsyncs) // nil if it was not measured
package record
