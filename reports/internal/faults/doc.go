// Package faults renders the report content for fault trials: outages, failover phases and individual trials.
//
//	f := faults.Of(s)
//	err := s.EachOp(f.Take)
//	f.Opening(), f.Headline(), f.Section()
package faults
