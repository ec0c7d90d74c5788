// Package scraped holds the Prometheus metrics of any replicated server, as quantities that do not depend on the
// server's own names and units.
//
//	system file ─► package scrape ─► Cluster ─► package diagnosis
//
// A [Cluster] is stored as JSON. The methods of [Member] reduce its scrapes to rates and distributions. They skip
// failed scrapes, and treat a counter that decreases as reset to zero. The package has no I/O and no thresholds.
package scraped
