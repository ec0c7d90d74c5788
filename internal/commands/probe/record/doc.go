// Package record defines the stored result of a probe, and estimates its counts from the samples. It is the only link
// between package probe, which measures, and the packages that draw or predict.
//
//	p, err := record.Open("results/20260101T120000Z-probe-etcd")
//	fsyncs := p.Write().Count(record.Fsyncs) // nil if it was not measured
package record
