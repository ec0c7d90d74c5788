// Package probeview presents the results of package probe as text, as a critical-path diagram and as an HTML page. Each
// output is a pure function of the results.
//
//	fmt.Print(view.Paths(p).Text())
//	figure := view.Figure(etcd, nats)
package probeview
