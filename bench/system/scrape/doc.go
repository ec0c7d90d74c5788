// Package scrape reads the Prometheus endpoints of a cluster.
//
//	system file ─► Source ─► Observe, or Start and Round ─► scraped.Cluster
//
// [Observe] samples a running cluster. A benchmark calls [Observer.Round] only before and after its measurement,
// because a scrape costs the server CPU time. A member that does not reply is a result, and a reply that is not valid
// is an error. The package sends only the requests of its [Source].
package scrape
